package terdutserver

import (
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// A call is one request to the API with the current state.
type call struct {
	*State

	request *http.Request
	caller  caller
	// team and account are those in the path, if the route has them.
	team    *Team
	account *ServiceAccount

	modes   Modes
	variant Variant
	baseURL string
}

// A response of the API. A call with an error status changes nothing.
type response struct {
	status int
	body   any
	// next is the URL of the next page of a list.
	next string
}

type object = map[string]any

var (
	noContent = response{status: http.StatusNoContent}
	notFound  = refuse(http.StatusNotFound, "not found")
	forbidden = refuse(http.StatusForbidden, "the key has no permission")
)

func ok(body any) response            { return response{status: http.StatusOK, body: body} }
func created(body any) response       { return response{status: http.StatusCreated, body: body} }
func invalid(message string) response { return refuse(http.StatusBadRequest, message) }

func refuse(status int, message string) response {
	return response{status: status, body: object{"error": message}}
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// serve handles a request in one transaction, logs it, and applies a fault to the response.
func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	req := Request{Method: r.Method, Route: strings.TrimPrefix(r.Pattern, r.Method+" ")}
	s.mu.Lock()
	fault := s.nextFault(req)
	c := &call{request: r, modes: s.modes, variant: s.variant, baseURL: s.baseURL}
	s.mu.Unlock()

	var rsp response
	err := s.store.transact(r.Context(), req.IsWrite() && fault.commits(), func(st *State) bool {
		c.State, c.caller = st, st.identify(r)
		rsp = routes[r.Pattern].serve(c)
		return rsp.status < http.StatusBadRequest
	})
	if err != nil {
		s.log.Error("Database", "error", err)
		rsp = refuse(http.StatusServiceUnavailable, "the database is not available")
	}
	req.Credential = c.caller.name
	s.mu.Lock()
	s.requests = append(s.requests, req)
	s.mu.Unlock()
	s.log.Info("Request", "method", req.Method, "route", req.Route, "credential", req.Credential, "status", rsp.status)

	if rsp.next != "" && fault.Status == 0 {
		w.Header().Set("Link", "<"+rsp.next+`>; rel="next"`)
	}
	fault.respond(w, r, rsp.status, s.variant.encode(rsp.body))
}

// decode reports whether the body of the request is valid JSON for v. It ignores unknown fields.
func (c *call) decode(v any) bool { return json.NewDecoder(c.request.Body).Decode(v) == nil }

// id returns an id in the path, or 0 if it is not a number. No object has the id 0.
func (c *call) id(name string) int64 {
	n, _ := strconv.ParseInt(c.request.PathValue(name), 10, 64)
	return n
}

// normalizeName returns a name as the server stores it.
func (c *call) normalizeName(name string) string {
	if c.modes.FoldNames {
		return strings.ToLower(strings.TrimSpace(name))
	}
	return name
}

// serveDelete deletes the matching items of a list. It responds with 204, or 404 if there are none.
func serveDelete[T any](list *[]T, match func(T) bool) response {
	if !slices.ContainsFunc(*list, match) {
		return notFound
	}
	*list = slices.DeleteFunc(*list, match)
	return noContent
}
