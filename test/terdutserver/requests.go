package terdutserver

import (
	"net/http"
	"slices"
)

// A Request that the server received. It contains no key.
type Request struct {
	Method string
	// Route is the pattern of the path, such as /api/teams/{team}.
	Route string
	// Credential is anonymous, invalid, user/NAME or service-account/NAME.
	Credential string
}

// IsWrite reports whether a request can change something.
func (r Request) IsWrite() bool { return r.Method != http.MethodGet && r.Method != http.MethodHead }

// Requests returns all requests since the last ResetRequests.
func (s *Server) Requests() []Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.requests)
}

// ResetRequests deletes the list of requests.
func (s *Server) ResetRequests() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = nil
}

// Count returns the number of requests with a method, a route and a credential. Empty values match
// all.
func (s *Server) Count(method, route, credential string) int {
	return len(filter(s.Requests(), func(r Request) bool { return r.matches(method, route, credential) }))
}

func (r Request) matches(method, route, credential string) bool {
	match := func(want, got string) bool { return want == "" || want == got }
	return match(method, r.Method) && match(route, r.Route) && match(credential, r.Credential)
}

// Writes returns the number of requests that can change something.
func (s *Server) Writes() int { return len(filter(s.Requests(), Request.IsWrite)) }
