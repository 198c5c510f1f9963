package faults

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"
)

// An httpProxy is between the provider and OpenBao or the API server. It asks the injector for each
// request whether to forward it or to inject a fault. A panic with http.ErrAbortHandler is how a
// handler aborts a request without a response.
type httpProxy struct {
	*httptest.Server

	server  server
	forward *httputil.ReverseProxy
	// classify returns what a request writes, and the namespace. It returns nothing for other
	// requests.
	classify func(*http.Request) (ns, write string)
}

// newHTTPProxy returns a proxy that is not started yet.
func newHTTPProxy(srv server, target *rest.Config, classify func(*http.Request) (ns, write string)) (*httpProxy, error) {
	u, err := url.Parse(target.Host)
	if err != nil {
		return nil, fmt.Errorf("cannot parse address of %s: %w", srv, err)
	}
	// Requests keep the credentials of the provider.
	t, err := rest.TransportFor(rest.AnonymousClientConfig(target))
	if err != nil {
		return nil, fmt.Errorf("cannot create transport for %s: %w", srv, err)
	}
	p := &httpProxy{server: srv, classify: classify, forward: &httputil.ReverseProxy{
		Rewrite:       func(r *httputil.ProxyRequest) { r.SetURL(u) },
		FlushInterval: -1, // Watches need it.
		Transport:     t,
		ErrorHandler:  func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
	}}
	p.Server = httptest.NewUnstartedServer(p)
	p.EnableHTTP2 = true
	p.Config.ErrorLog = log.New(io.Discard, "", 0) // It would log each closed connection.
	return p, nil
}

// ServeHTTP forwards a request or injects a fault.
func (p *httpProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ns, write := p.classify(r)
	switch f := injector.faultOf(p.server, ns, write); f {
	case "":
		p.forward.ServeHTTP(w, r)
	case faultDown:
		if p.server == serverAPI && write != "" {
			go p.CloseClientConnections() // In a goroutine, because it waits for this request to end.
		}
		panic(http.ErrAbortHandler)
	case faultSealed:
		p.fail(w, http.StatusServiceUnavailable, "Vault is sealed")
	case faultForbidden:
		p.fail(w, http.StatusForbidden, "permission denied")
	case faultError:
		p.fail(w, http.StatusInternalServerError, "internal error")
	case faultConflict:
		p.fail(w, http.StatusConflict, "the object has been modified; please apply your changes to the latest version and try again")
	default:
		// The server must receive the request even if the provider no longer waits for it.
		detached := r.WithContext(context.WithoutCancel(r.Context()))
		interrupt(f, func() { p.forward.ServeHTTP(httptest.NewRecorder(), detached) })
		panic(http.ErrAbortHandler)
	}
}

// fail returns an error in the server's format.
func (p *httpProxy) fail(w http.ResponseWriter, code int, message string) {
	var body any = map[string]any{"errors": []string{message}}
	if p.server == serverAPI {
		reason := metav1.StatusReasonInternalError
		if code == http.StatusConflict {
			reason = metav1.StatusReasonConflict
		}
		body = metav1.Status{
			TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: metav1.StatusFailure, Code: int32(code), Reason: reason, Message: message,
		}
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // The client may have disconnected.
}

var writeMethods = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}

// kvWrite classifies writes to KV secrets at tenants/<namespace>/<name>.
func kvWrite(r *http.Request) (ns, write string) {
	endpoint, below, ok := strings.Cut(strings.TrimPrefix(r.URL.Path, "/v1/"+openbao.Mount+"/"), "/")
	isSecretPath := ok && (endpoint == "data" || endpoint == "metadata")
	if !isSecretPath || !slices.Contains(writeMethods, r.Method) {
		return "", ""
	}
	if segments := strings.Split(below, "/"); len(segments) == 3 {
		ns = segments[1]
	}
	if r.Method == http.MethodDelete {
		return ns, "delete " + endpoint
	}
	return ns, "write " + endpoint
}

// apiWrite classifies writes to namespaced objects. Events and leases are not part of an operation.
func apiWrite(r *http.Request) (ns, write string) {
	_, below, ok := strings.Cut(r.URL.Path, "/namespaces/")
	segments := strings.Split(below, "/")
	if !ok || len(segments) < 2 || !slices.Contains(writeMethods, r.Method) {
		return "", ""
	}
	what := segments[1] // The segments are namespace, resource, name and subresource.
	if what == "events" || what == "leases" {
		return "", ""
	}
	if len(segments) > 3 {
		what += "/" + segments[3]
	}
	return segments[0], strings.ToLower(r.Method) + " " + what
}
