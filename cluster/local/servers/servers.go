// Package servers runs the on-call servers of TerdutServers as processes of this machine.
//
// The control plane has no nodes, so nothing runs the Pods that the controller manager creates. For
// Pods of on-call servers, this package does the work of a kubelet: it runs a stand-in for the
// server with the environment and Secrets of the Pod, and reports its health in the status of the
// Pod. A forward proxy replaces DNS and Services: it sends requests for
// http://NAME.NAMESPACE.svc:PORT to a ready Pod.
package servers

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// AppName is the value of the label app.kubernetes.io/name of on-call servers.
const AppName = "terdut-server"

// stopGrace is the time between SIGTERM and SIGKILL.
const stopGrace = 5 * time.Second

// Options of Servers.
type Options struct {
	// Config of a client that can read Pods, Services, Secrets and ConfigMaps, and update the
	// status of Pods.
	Config *rest.Config
	// Binary is the path of the stand-in.
	Binary string
	// Dir is the folder for the volumes of Pods.
	Dir string
	// Logs is the folder with one log file for each Pod.
	Logs string
}

// Servers run until they are stopped.
type Servers struct {
	o           Options
	client      client.Client
	cancel      context.CancelFunc
	controllers errgroup.Group
	proxy       *http.Server
	url         *url.URL

	mu   sync.Mutex
	pods map[types.NamespacedName]*pod
	next int
}

// Start starts the controller and the proxy.
func Start(ctx context.Context, o Options) (*Servers, error) {
	selector := labels.SelectorFromSet(labels.Set{"app.kubernetes.io/name": AppName})
	mgr, err := ctrl.NewManager(o.Config, ctrl.Options{
		Scheme:  clientgoscheme.Scheme,
		Logger:  logr.Discard(),
		Metrics: server.Options{BindAddress: "0"},
		Cache:   cache.Options{ByObject: map[client.Object]cache.ByObject{&corev1.Pod{}: {Label: selector}}},
		Client:  client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}, &corev1.ConfigMap{}}}},
		// One process can have several control planes, with controllers of the same name.
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot create controller of on-call servers: %w", err)
	}
	run, cancel := context.WithCancel(context.Background())
	s := &Servers{o: o, client: mgr.GetClient(), cancel: cancel, pods: map[types.NamespacedName]*pod{}}
	if err := ctrl.NewControllerManagedBy(mgr).Named("on-call-servers").For(&corev1.Pod{}).Complete(s); err != nil {
		cancel()
		return nil, fmt.Errorf("cannot create controller of on-call servers: %w", err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		cancel()
		return nil, fmt.Errorf("cannot listen: %w", err)
	}
	s.url = &url.URL{Scheme: "http", Host: l.Addr().String()}
	s.proxy = &http.Server{Handler: s.handler(), ReadHeaderTimeout: 10 * time.Second}
	go func() { _ = s.proxy.Serve(l) }() // Ends when the server is closed.

	s.controllers.Go(func() error { return mgr.Start(run) })
	ctx, stopWaiting := context.WithTimeout(ctx, process.StartTimeout)
	defer stopWaiting()
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		cancel()
		return nil, fmt.Errorf("cannot watch Pods: %w", errors.Join(ctx.Err(), s.controllers.Wait(), s.proxy.Close()))
	}
	return s, nil
}

// Stop stops all servers. It may be called more than once.
func (s *Servers) Stop() {
	_ = s.proxy.Close()
	s.cancel()
	_ = s.controllers.Wait() // After this, no server is started.
	s.mu.Lock()
	all := s.pods
	s.pods = nil
	s.mu.Unlock()
	var wg sync.WaitGroup
	for _, p := range all {
		wg.Go(p.stop)
	}
	wg.Wait()
}

// ProxyURL returns the URL of the forward proxy. It forwards requests for other hosts unchanged.
func (s *Servers) ProxyURL() *url.URL { return s.url }

// An Instance is a running server.
type Instance struct {
	// Pod that the server belongs to.
	Pod types.NamespacedName
	// URL of the server, and Control of the stand-in's control API, see test/terdutserver.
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
		n := client.ObjectKeyFromObject(&l.Items[i])
		if p := s.pods[n]; p != nil && p.ready.Load() {
			out = append(out, Instance{Pod: n, URL: "http://" + p.address, Control: "http://" + p.control})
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
		name := strings.Split(strings.TrimSuffix(r.URL.Hostname(), ".cluster.local"), ".")
		if len(name) == 3 && name[2] == "svc" {
			target, err := s.target(r.Context(), types.NamespacedName{Namespace: name[1], Name: name[0]}, r.URL.Port())
			if err != nil {
				fail(w, r, err)
				return
			}
			r.URL.Host = target // The Host header does not change.
		}
		forward.ServeHTTP(w, r)
	})
}

// target returns the address of a ready server of a Service, in turn.
func (s *Servers) target(ctx context.Context, service types.NamespacedName, port string) (string, error) {
	svc := &corev1.Service{}
	if err := s.client.Get(ctx, service, svc); err != nil {
		return "", fmt.Errorf("cannot get Service %q: %w", service, err)
	}
	if port == "" {
		port = "80"
	}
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
	s.next++
	return strings.TrimPrefix(ready[s.next%len(ready)].URL, "http://"), nil
}
