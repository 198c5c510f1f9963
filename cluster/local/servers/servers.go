// Package servers runs the on-call servers of TerdutServers as processes of this machine.
//
// The control plane has no nodes, so nothing runs the Pods that the controller manager creates. For
// Pods of on-call servers, this package does the work of a kubelet: it runs a stand-in for the
// server with the environment and Secrets of the Pod, and reports its health in the status of the
// Pod. A forward proxy replaces DNS and Services: it sends requests for
// http://NAME.NAMESPACE.svc:PORT to a ready Pod.
package servers

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// AppName is the value of the label app.kubernetes.io/name of on-call servers.
const AppName = "terdut-server"

// Options of Servers.
type Options struct {
	// Binary is the path of the stand-in.
	Binary string
	// Dir is the folder for the volumes of Pods.
	Dir string
	// Logs is the folder with one log file for each Pod.
	Logs string
}

// Servers run until they are stopped.
type Servers struct {
	o      Options
	client client.Client
	proxy  *httptest.Server

	mu         sync.Mutex
	containers map[types.NamespacedName]*container // By name of the Pod.
	// requests counts the requests of the proxy, for round-robin load balancing.
	requests int
}

// Setup adds the controller to a manager and starts the proxy. The manager's cache must have only the
// Pods of on-call servers.
func Setup(mgr ctrl.Manager, o Options) (*Servers, error) {
	s := &Servers{o: o, client: mgr.GetClient(), containers: map[types.NamespacedName]*container{}}
	s.proxy = httptest.NewServer(s.handler())
	return s, ctrl.NewControllerManagedBy(mgr).Named("on-call-servers").For(&corev1.Pod{}).Complete(s)
}

// Stop stops all servers, after the manager has stopped. It may be called more than once.
func (s *Servers) Stop() {
	_ = s.proxy.Config.Close() // It does not wait for open requests.
	s.mu.Lock()
	all := s.containers
	s.containers = nil
	s.mu.Unlock()
	var wg sync.WaitGroup
	for _, c := range all {
		wg.Go(c.stop)
	}
	wg.Wait()
}

// ProxyURL returns the URL of the forward proxy. It forwards a request unchanged if its host is not
// a Service.
func (s *Servers) ProxyURL() *url.URL {
	return &url.URL{Scheme: "http", Host: s.proxy.Listener.Addr().String()}
}

// An Instance is a running server.
type Instance struct {
	// URL is the server's API. Control is the URL with which tests control it, see test/terdutserver.
	URL, Control string
}

// Instances returns the ready servers of a Service.
func (s *Servers) Instances(ctx context.Context, service types.NamespacedName) ([]Instance, error) {
	svc := &corev1.Service{}
	if err := s.client.Get(ctx, service, svc); err != nil {
		return nil, fmt.Errorf("cannot get Service %q: %w", service, err)
	}
	l := &corev1.PodList{}
	if err := s.client.List(ctx, l, client.InNamespace(service.Namespace), client.MatchingLabels(svc.Spec.Selector)); err != nil {
		return nil, fmt.Errorf("cannot list Pods: %w", err)
	}
	var out []Instance
	s.mu.Lock()
	defer s.mu.Unlock()
	for i := range l.Items {
		if c := s.containers[client.ObjectKeyFromObject(&l.Items[i])]; c != nil && c.ready.Load() {
			out = append(out, Instance{URL: "http://" + c.address, Control: "http://" + c.control})
		}
	}
	return out, nil
}

// direct does not use a proxy.
var direct = &http.Transport{MaxIdleConnsPerHost: 16}

// handler returns the handler of the forward proxy.
func (s *Servers) handler() http.Handler {
	fail := func(w http.ResponseWriter, _ *http.Request, err error) {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
	forward := &httputil.ReverseProxy{Transport: direct, Rewrite: func(*httputil.ProxyRequest) {}, ErrorHandler: fail}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodConnect || !r.URL.IsAbs() {
			http.Error(w, "this proxy supports only http URLs", http.StatusNotImplemented)
			return
		}
		labels := strings.Split(strings.TrimSuffix(r.URL.Hostname(), ".cluster.local"), ".")
		if len(labels) == 3 && labels[2] == "svc" { // The host is NAME.NAMESPACE.svc.
			target, err := s.target(r.Context(), types.NamespacedName{Namespace: labels[1], Name: labels[0]}, r.URL.Port())
			if err != nil {
				fail(w, r, err)
				return
			}
			r.URL.Host = target // The Host header does not change.
		}
		forward.ServeHTTP(w, r)
	})
}

// target returns the address of a ready server of a Service. It selects the servers round-robin.
func (s *Servers) target(ctx context.Context, service types.NamespacedName, port string) (string, error) {
	svc := &corev1.Service{}
	if err := s.client.Get(ctx, service, svc); err != nil {
		return "", fmt.Errorf("cannot get Service %q: %w", service, err)
	}
	port = cmp.Or(port, "80")
	if !slices.ContainsFunc(svc.Spec.Ports, func(p corev1.ServicePort) bool { return fmt.Sprint(p.Port) == port }) {
		return "", fmt.Errorf("service %q has no port %s", service, port)
	}
	ready, err := s.Instances(ctx, service)
	if err != nil {
		return "", err
	}
	if len(ready) == 0 {
		return "", fmt.Errorf("service %q has no ready server", service)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests++
	return strings.TrimPrefix(ready[s.requests%len(ready)].URL, "http://"), nil
}
