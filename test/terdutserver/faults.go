package terdutserver

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"time"
)

// A Fault is a misbehaviour for some requests. A request gets the first fault that matches.
type Fault struct {
	// Method and Route of the requests, such as POST and /api/teams/{team}/integrations. Empty
	// values match all.
	Method string
	Route  string
	// Skip is how many matching requests get a normal response before the fault.
	Skip int
	// Times is how many requests get the fault. 0 is unlimited.
	Times int

	// Commit stores the changes of a request in spite of Drop or Status. With other faults, they are
	// always stored.
	Commit bool
	// Delay before the response.
	Delay time.Duration
	// Drop closes the connection without a response.
	Drop bool
	// Truncate sends the first half of the response and closes the connection.
	Truncate bool
	// Status of the response. With 0, the response of the API is sent.
	Status int
	// ContentType, Body and Header of the response. Default: an error of the API.
	ContentType string
	Body        string
	Header      map[string]string

	// matched counts the matching requests.
	matched int
}

// Modes change the behaviour of the server until they are replaced.
type Modes struct {
	// Shuffle the order of lists, of a policy's levels and of their targets.
	Shuffle bool
	// PageSize splits lists into pages, with Link headers. 0 sends one page.
	PageSize int
	// RefuseDeletes returns 409 for the deletion of a team that is not empty.
	RefuseDeletes bool
	// PrefixSearch returns all names that start with the one in the query.
	PrefixSearch bool
	// FoldNames stores names of teams, switches and integrations trimmed and in lower case.
	FoldNames bool
	// FoldMatchers stores matchers in their canonical form.
	FoldMatchers bool
}

// Inject adds a fault. The returned function removes it.
func (s *Server) Inject(f Fault) (cancel func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = append(s.faults, &f)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.faults = slices.DeleteFunc(s.faults, func(other *Fault) bool { return other == &f })
	}
}

// ClearFaults removes all faults.
func (s *Server) ClearFaults() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults = nil
}

// SetModes replaces the modes.
func (s *Server) SetModes(m Modes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.modes = m
}

// nextFault counts a request, and returns its fault or else the zero Fault. The caller holds s.mu.
func (s *Server) nextFault(r Request) Fault {
	for _, f := range s.faults {
		if r.matches(f.Method, f.Route, "") {
			f.matched++
			usedUp := f.Times != 0 && f.matched > f.Skip+f.Times
			if f.matched > f.Skip && !usedUp {
				return *f
			}
		}
	}
	return Fault{}
}

// commits reports whether a write takes effect.
func (f Fault) commits() bool { return f.Commit || (!f.Drop && f.Status == 0) }

// respond sends a response of the API, changed by the fault.
func (f Fault) respond(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	select {
	case <-time.After(f.Delay):
	case <-r.Context().Done():
	}
	if f.Drop {
		panic(http.ErrAbortHandler)
	}
	if f.Status != 0 {
		status, body = f.Status, []byte(cmp.Or(f.Body, `{"error":"injected fault"}`))
	}
	for k, v := range f.Header {
		w.Header().Set(k, v)
	}
	w.Header().Set("Content-Type", cmp.Or(f.ContentType, "application/json"))
	if f.Truncate {
		// net/http closes the connection after a body that is too short.
		w.Header().Set("Content-Length", strconv.Itoa(len(body)+1))
		body = body[:len(body)/2]
	}
	w.WriteHeader(status)
	_, _ = w.Write(body) // The client can have disconnected.
}
