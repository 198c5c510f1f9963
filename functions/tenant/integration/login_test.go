// Package integration logs in to a real PostgreSQL server with what a Tenant delivers.
package integration

import (
	"context"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"text/template"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/ryuvia/provider-terdut/cluster/local/postgres"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
	"github.com/ryuvia/provider-terdut/functions/tenant/internal/tenant"
	bao "github.com/ryuvia/provider-terdut/internal/clients/openbao/template"
)

// Values with characters that need escaping in connection strings.
const (
	database = `d@b/c:d?e#f%41+g "h'i\j k;l=m`
	user     = `u@b/c:d?e#f%41+g "h'i\j k;l=m`
	password = `p@b/c:d?e#f%41+g "h'i\j k;l=m`
)

// TestSecretTemplate verifies that the connection strings of secretTemplate work as they are, with a
// private CA.
func TestSecretTemplate(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	s := serve(ctx, t)
	files := t.TempDir()
	ca, passfile := filepath.Join(files, "ca.crt"), filepath.Join(files, "pgpass")
	secret := deliver(t, s, map[string]any{
		"DATABASE_URL": "{{ .uri }}&sslrootcert=" + ca,
		"JDBC_URL":     "{{.jdbc}}&sslrootcert=" + ca,
		"pgpass":       "{{ .pgpass }}\n",
		"DOTNET":       "{{ .dotnet }};Root Certificate=" + ca,
		"config.json":  `{ "uri": {{ .uri | toJson }}, "login": [{{ .username|toJson }}, {{ .password | toJson }}], "hostaddr": "{{ .hostaddr }}" }`,
		"CUSTOM_URL":   "r2dbc:postgresql://{{ .username | urlquery }}:{{ .password | urlquery }}@{{ .host }}",
		"CA":           "{{ .ca }}",
	})
	for file, key := range map[string]string{ca: "CA", passfile: "pgpass"} {
		if err := os.WriteFile(file, []byte(secret[key]), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	t.Run("URI", func(t *testing.T) { login(ctx, t, secret["DATABASE_URL"]) })
	t.Run("pgpass", func(t *testing.T) {
		quote := func(s string) string { return "'" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(s) + "'" }
		login(ctx, t, "host="+s.Host+" port="+strconv.Itoa(s.Port)+" dbname="+quote(database)+" user="+quote(user)+
			" sslmode=verify-full sslrootcert="+ca+" passfile="+passfile)
	})
	// The drivers for Java and .NET decode these like this.
	t.Run("JDBC", func(t *testing.T) {
		address, query, _ := strings.Cut(secret["JDBC_URL"], "?")
		host, path, _ := strings.Cut(strings.TrimPrefix(address, "jdbc:postgresql://"), "/")
		path, _ = url.QueryUnescape(path)
		values, err := url.ParseQuery(query)
		want := url.Values{"user": {user}, "password": {password}, "sslmode": {"verify-full"}, "sslrootcert": {ca}}
		if diff := cmp.Diff(want, values); diff != "" || err != nil || host != s.Host+":"+strconv.Itoa(s.Port) || path != database {
			t.Errorf("%s: -want, +got:\n%s\n%v", secret["JDBC_URL"], diff, err)
		}
	})
	t.Run("dotnet", func(t *testing.T) {
		quote := func(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }
		want := "Host=localhost;Port=" + strconv.Itoa(s.Port) + ";Database=" + quote(database) + ";Username=" + quote(user) + ";Password=" + quote(password) +
			";SSL Mode=verifyfull;Root Certificate=" + ca
		if diff := cmp.Diff(want, secret["DOTNET"]); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
	t.Run("JSON", func(t *testing.T) {
		got := struct {
			URI, HostAddr string
			Login         []string
		}{}
		if err := json.Unmarshal([]byte(secret["config.json"]), &got); err != nil || got.URI != secret["uri"] || got.HostAddr != "" ||
			!cmp.Equal(got.Login, []string{user, password}) {
			t.Errorf("got %+v, %v", got, err)
		}
	})
	t.Run("Encoded", func(t *testing.T) {
		u, err := url.Parse(strings.TrimPrefix(secret["CUSTOM_URL"], "r2dbc:"))
		if err != nil {
			t.Fatal(err)
		}
		if p, _ := u.User.Password(); u.User.Username() != user || p != password {
			t.Errorf("got %s", u)
		}
	})
}

// serve starts a server with the database and the login.
func serve(ctx context.Context, t *testing.T) *postgres.Server {
	t.Helper()
	s, err := postgres.Start(ctx, postgres.Options{Dir: t.TempDir(), TLS: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Stop)
	admin, err := s.Connect(ctx, "postgres")
	if err != nil {
		t.Fatal("cannot connect as superuser")
	}
	defer admin.Close(ctx) // A test.
	role, name := pgx.Identifier{user}.Sanitize(), pgx.Identifier{database}.Sanitize()
	for _, sql := range []string{"CREATE ROLE " + role + " LOGIN PASSWORD '" + strings.ReplaceAll(password, "'", "''") + "'",
		"CREATE DATABASE " + name + " OWNER " + role} {
		if _, err := admin.Exec(ctx, sql); err != nil {
			t.Fatalf("%s: %v", sql, err)
		}
	}
	return s
}

// login logs in and verifies the names.
func login(ctx context.Context, t *testing.T, connection string) {
	t.Helper()
	c, err := pgx.Connect(ctx, connection)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(ctx) // A test.
	var u, d string
	if err := c.QueryRow(ctx, "SELECT current_user, current_database()").Scan(&u, &d); err != nil || u != user || d != database {
		t.Errorf("logged in as %q to %q, %v", u, d, err)
	}
}

// deliver returns the Secret of a Tenant with a secretTemplate, as the provider and External Secrets
// write it.
func deliver(t *testing.T, s *postgres.Server, data map[string]any) map[string]string {
	t.Helper()
	object := func(kind string, spec, status map[string]any) *structpb.Struct {
		o, err := structpb.NewStruct(map[string]any{"kind": kind, "metadata": map[string]any{"namespace": "shop", "name": "orders", "uid": "uid"}, "spec": spec,
			"status": status})
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	c, err := tenant.Compose(composite.Input{
		Composite: object("Tenant", map[string]any{"database": database, "owner": user, "secretTemplate": map[string]any{"data": data}}, nil),
		Observed: map[string]*structpb.Struct{
			"database": object("PGDatabase", nil, map[string]any{"atProvider": map[string]any{"consumer": map[string]any{
				"host": s.Host, "port": s.Port, "sslMode": "verify-full", "caBundle": string(s.CABundle),
			}}}),
			delivery.ResourceCredential:     object("BaoSecret", nil, nil),
			delivery.ResourceExternalSecret: object("ExternalSecret", nil, nil),
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	secret := map[string]string{}
	kvSecret := c.Resources[delivery.ResourceCredential].Manifest.AsMap()["spec"].(map[string]any)["forProvider"].(map[string]any)["data"].([]any)
	for _, item := range kvSecret {
		item := item.(map[string]any)
		key := item["key"].(string)
		switch {
		case item["value"] != nil:
			secret[key] = item["value"].(string)
		case item["generate"] != nil:
			secret[key] = password
		default:
			if secret[key], err = bao.Render(item["template"].(string), secret); err != nil {
				t.Fatal(err)
			}
		}
	}

	// These functions behave like those of External Secrets.
	functions := template.FuncMap{
		"replace":   func(before, after, s string) string { return strings.ReplaceAll(s, before, after) },
		"splitList": func(separator, s string) []string { return strings.Split(s, separator) },
		"last":      func(l []string) string { return l[len(l)-1] },
		"toJson":    func(v any) (string, error) { b, err := json.Marshal(v); return string(b), err },
	}
	target := c.Resources[delivery.ResourceExternalSecret].Manifest.AsMap()["spec"].(map[string]any)["target"].(map[string]any)["template"].(map[string]any)
	out := map[string]string{"uri": secret["uri"]}
	for key, text := range target["data"].(map[string]any) {
		b := &strings.Builder{}
		if err := template.Must(template.New(key).Option("missingkey=error").Funcs(functions).Parse(text.(string))).Execute(b, secret); err != nil {
			t.Fatal(err)
		}
		out[key] = b.String()
	}
	return out
}
