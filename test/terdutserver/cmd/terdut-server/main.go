// Command terdut-server runs the stand-in for terdut-server as a process, with the environment
// variables of the real one:
//
//	TERDUT_LISTEN_ADDR   address to listen on; default :8080
//	TERDUT_BASE_URL      start of webhook URLs
//	TERDUT_DATABASE_DSN  PostgreSQL database; default: the state is in memory
//	PGPASSWORD           password for it
//	TERDUT_CONTROL_ADDR  address at which tests read the state; default: none
//	TERDUT_VARIANT       name of a terdutserver.Variant; default: the documented API
//
// It ignores other settings of the real server. It stops on SIGINT or SIGTERM.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/ryuvia/provider-terdut/test/terdutserver"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "terdut-server:", err)
		os.Exit(1)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	o := terdutserver.Options{
		Addr:        cmp.Or(os.Getenv("TERDUT_LISTEN_ADDR"), ":8080"),
		BaseURL:     os.Getenv("TERDUT_BASE_URL"),
		DatabaseDSN: os.Getenv("TERDUT_DATABASE_DSN"),
		Variant:     terdutserver.Variants()[os.Getenv("TERDUT_VARIANT")],
		Log:         log,
	}
	s, err := terdutserver.Start(o)
	if err != nil {
		return err
	}
	defer s.Close()
	if addr := os.Getenv("TERDUT_CONTROL_ADDR"); addr != "" {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			return fmt.Errorf("cannot listen on %q: %w", addr, err)
		}
		serveState := func(w http.ResponseWriter, r *http.Request) {
			state, err := s.Snapshot(r.Context())
			if err != nil {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			_ = json.NewEncoder(w).Encode(state) // The client can have disconnected.
		}
		c := &http.Server{Handler: http.HandlerFunc(serveState), ReadHeaderTimeout: 10 * time.Second}
		defer c.Close()
		go func() { _ = c.Serve(l) }()
	}
	log.Info("Listening", "url", s.URL())
	<-ctx.Done()
	return nil
}
