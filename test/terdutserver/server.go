// Package terdutserver is a stand-in for terdut-server. It implements the part of the REST API that
// the provider uses. Tests can read and change its state, count its requests and inject faults. It
// also runs as a process, see cmd/terdut-server. The state is in memory or in PostgreSQL.
//
// The stand-in can be stricter than the real server: each key has only the permissions that the API
// describes.
package terdutserver

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"time"
)

// Options of a server.
type Options struct {
	// Addr to listen on. Default: a free port of the loopback interface.
	Addr string
	// BaseURL is the start of webhook URLs. Default: the address of the server.
	BaseURL string
	// DatabaseDSN of a PostgreSQL database. PGPASSWORD and the other variables of libpq have the
	// remaining settings. Default: the state is in memory.
	DatabaseDSN string
	// Variant of the API.
	Variant Variant
	// Log gets a line for each request, without keys. Default: no log.
	Log *slog.Logger
}

// A Server is the stand-in. As an http.Handler, it can also be served behind a prefix, a proxy or
// TLS.
type Server struct {
	store   store
	log     *slog.Logger
	mux     *http.ServeMux
	variant Variant
	baseURL string

	// http is nil unless the server listens.
	http *httptest.Server

	mu       sync.Mutex
	faults   []*Fault
	modes    Modes
	requests []Request
}

// New returns a server that does not listen.
func New(o Options) *Server {
	s := &Server{
		store:   store{dsn: o.DatabaseDSN, memory: []byte("{}")},
		log:     cmp.Or(o.Log, slog.New(slog.DiscardHandler)),
		mux:     http.NewServeMux(),
		variant: o.Variant,
		baseURL: strings.TrimRight(o.BaseURL, "/"),
	}
	for pattern := range routes {
		s.mux.HandleFunc(pattern, s.serve)
	}
	return s
}

// Start starts a server that listens. It does not wait for its database: /healthz returns 503 until
// that is available.
func Start(o Options) (*Server, error) {
	s := New(o)
	l, err := net.Listen("tcp", cmp.Or(o.Addr, "127.0.0.1:0"))
	if err != nil {
		return nil, fmt.Errorf("cannot listen on %q: %w", o.Addr, err)
	}
	s.http = &httptest.Server{Listener: l, Config: &http.Server{Handler: s, ReadHeaderTimeout: 10 * time.Second}}
	s.baseURL = cmp.Or(s.baseURL, s.URL())
	s.http.Start()
	return s, nil
}

// URL returns the address of the server.
func (s *Server) URL() string { return "http://" + s.http.Listener.Addr().String() }

// Close closes all connections. The state remains in a database.
func (s *Server) Close() {
	if s.http != nil {
		_ = s.http.Config.Close() // It does not wait for open requests.
	}
	s.store.close()
}

// Snapshot returns a copy of the state, without hashes of keys.
func (s *Server) Snapshot(ctx context.Context) (*State, error) {
	var c *State
	err := s.store.transact(ctx, readOnly, func(st *State) bool {
		c = st
		for i := range c.Keys {
			c.Keys[i].Hash = ""
		}
		for i := range c.Integrations {
			c.Integrations[i].Hash = ""
		}
		return false
	})
	return c, err
}

// Edit changes the state without the API.
func (s *Server) Edit(ctx context.Context, f func(*State)) error {
	return s.store.transact(ctx, readWrite, func(st *State) bool {
		f(st)
		return true
	})
}

// Forget deletes all data. Keys become invalid, and ids start again.
func (s *Server) Forget(ctx context.Context) error {
	return s.Edit(ctx, func(st *State) { *st = *newState() })
}

// AddUser adds a user and returns the id. A server with users cannot be bootstrapped.
func (s *Server) AddUser(ctx context.Context, username, email string) (id int64, err error) {
	err = s.Edit(ctx, func(st *State) { id = st.addUser(username, email).ID })
	return id, err
}

// AddAdmin adds a user and returns an administrator's key.
func (s *Server) AddAdmin(ctx context.Context, username string) (key string, err error) {
	err = s.Edit(ctx, func(st *State) { key = st.issue(Key{UserID: st.addUser(username, username+"@terdut.example").ID}).Key })
	return key, err
}
