package postgres

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// TestMajors starts a server of each supported major version and creates a contrib extension.
func TestMajors(t *testing.T) {
	for major := range embeddedVersions {
		t.Run(fmt.Sprint(major), func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
			defer cancel()
			s, err := Start(ctx, Options{Dir: t.TempDir(), TLS: true, Major: major})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(s.Stop)
			c, err := s.Connect(ctx, "postgres")
			if err != nil {
				t.Fatal("cannot connect as superuser")
			}
			defer c.Close(ctx)
			got := 0
			if err := c.QueryRow(ctx, "SELECT current_setting('server_version_num')::int / 10000").Scan(&got); err != nil || got != major {
				t.Errorf("major version: want %d, got %d, %v", major, got, err)
			}
			if _, err := c.Exec(ctx, "CREATE EXTENSION pgcrypto"); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestDownload verifies that binaries are downloaded only once.
func TestDownload(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	t.Setenv(toolchain.CacheDirEnv, t.TempDir())
	first, err := download(ctx, 18)
	if err != nil || !hasBinaries(first) {
		t.Fatalf("download(...): got folder %q without binaries, %v", first, err)
	}
	t.Setenv("PATH", t.TempDir())
	if second, err := download(ctx, 18); err != nil || second != first {
		t.Errorf("download(...), again: want %q, got %q, %v", first, second, err)
	}
}

func TestNewest(t *testing.T) {
	cases := map[string]struct {
		reason  string
		install []string
		want    string
	}{
		"Newest":     {reason: "The highest number wins: 9 is not newer than 15.", install: []string{"9", "15", "17", "16"}, want: "17"},
		"TooOld":     {reason: "Unsupported versions are not used.", install: []string{"13", "14"}},
		"Incomplete": {reason: "An installation with only the client has no server.", install: nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			if err := os.MkdirAll(filepath.Join(root, "18", "bin"), 0o755); err != nil {
				t.Fatal(err)
			}
			for _, v := range tc.install {
				bin := filepath.Join(root, v, "bin")
				if err := os.MkdirAll(bin, 0o755); err != nil {
					t.Fatal(err)
				}
				for _, b := range []string{"initdb", "postgres"} {
					if err := os.WriteFile(filepath.Join(bin, b), nil, 0o755); err != nil {
						t.Fatal(err)
					}
				}
			}
			want := ""
			if tc.want != "" {
				want = filepath.Join(root, tc.want, "bin")
			}
			if diff := cmp.Diff(want, newest(filepath.Join(root, "*", "bin"))); diff != "" {
				t.Errorf("\n%s\nnewest(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
