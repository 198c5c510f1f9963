package postgres

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestServer(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	o := Options{Dir: t.TempDir(), TLS: true, Conf: map[string]string{"log_statement": "all"}}
	s, err := Start(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Stop() })

	type facts struct {
		SSL                bool
		HBA, LogStatements string
	}
	ask := func() facts {
		t.Helper()
		c, err := s.Connect(ctx, "postgres")
		if err != nil {
			t.Fatal("cannot connect as superuser")
		}
		defer c.Close(ctx) // Only read.
		f := facts{}
		err = c.QueryRow(ctx, `SELECT ssl, (SELECT string_agg(DISTINCT auth_method, ',') FROM pg_hba_file_rules), current_setting('log_statement')
			FROM pg_stat_ssl WHERE pid = pg_backend_pid()`).Scan(&f.SSL, &f.HBA, &f.LogStatements)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	want := facts{SSL: true, HBA: "scram-sha-256", LogStatements: "all"}
	if diff := cmp.Diff(want, ask()); diff != "" {
		t.Errorf("first start: -want, +got:\n%s", diff)
	}

	port := s.Port
	if err := s.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, ask()); diff != "" {
		t.Errorf("after a restart: -want, +got:\n%s", diff)
	}
	if s.Port != port {
		t.Errorf("port after a restart: want %d, got %d", port, s.Port)
	}

	s.Stop()
	if _, err := s.Connect(ctx, "postgres"); err == nil {
		t.Error("the stopped server still accepts connections")
	}
}
