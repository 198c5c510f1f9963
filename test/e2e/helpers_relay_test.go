package e2e

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local"
)

// A functionRelay is a proxy between Crossplane and a function. It records all messages.
type functionRelay struct {
	// composition is the name of a copy of the product's Composition that uses the relay.
	composition string

	mu        sync.Mutex
	requests  [][]byte
	responses [][]byte
}

// said returns all requests and responses.
func (r *functionRelay) said() (requests, responses [][]byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.requests), slices.Clone(r.responses)
}

// newFunctionRelay starts a relay for the function of a Composition. Crossplane sees another
// function, whose package it never fetches. Call it before creating namespaces, so that they are
// deleted first.
func newFunctionRelay(t *testing.T, composition string) *functionRelay {
	t.Helper()
	c := &unstructured.Unstructured{}
	c.SetGroupVersionKind(schema.GroupVersionKind{Group: "apiextensions.crossplane.io", Version: "v1", Kind: "Composition"})
	if err := p.Client.Get(t.Context(), types.NamespacedName{Name: composition}, c); err != nil {
		t.Fatalf("cannot get Composition: %v", err)
	}
	steps, _, _ := unstructured.NestedSlice(c.Object, "spec", "pipeline")
	ref := steps[0].(map[string]any)["functionRef"].(map[string]any)
	function := ref["name"].(string)
	l := &pkgv1.FunctionRevisionList{}
	if err := p.Client.List(t.Context(), l, client.MatchingLabels{pkgv1.LabelParentPackage: function}); err != nil {
		t.Fatalf("cannot list revisions of the function: %v", err)
	}
	i := slices.IndexFunc(l.Items, func(f pkgv1.FunctionRevision) bool { return f.Status.Endpoint != "" })
	if i < 0 {
		t.Fatalf("function %q is not running", function)
	}

	name := "relay-" + strings.ToLower(rand.Text())
	f := &pkgv1.FunctionRevision{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{pkgv1.LabelParentPackage: name}}}
	f.Spec.DesiredState, f.Spec.Package, f.Spec.Revision = pkgv1.PackageRevisionActive, "registry.invalid/relay:v0", 1
	create(t, f)
	t.Cleanup(func() { _ = p.Client.Delete(context.Background(), f) })
	r := &functionRelay{composition: name}
	endpoint := r.serve(t, l.Items[i].Status.Endpoint, *pkgv1.GetSecretNameWithSuffix(name, pkgv1.TLSServerSecretNameSuffix))
	eventually(t, "the relay to be installed as a function", func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(f), f); err != nil {
			return err
		}
		f.Status.Endpoint, f.Status.Capabilities = endpoint, l.Items[i].Status.Capabilities
		return p.Client.Status().Update(ctx, f)
	})

	ref["name"] = name
	relayed := &unstructured.Unstructured{Object: map[string]any{"spec": c.Object["spec"]}}
	if err := unstructured.SetNestedSlice(relayed.Object, steps, "spec", "pipeline"); err != nil {
		t.Fatal(err)
	}
	relayed.SetGroupVersionKind(c.GroupVersionKind())
	relayed.SetName(name)
	create(t, relayed)
	t.Cleanup(func() { _ = p.Client.Delete(context.Background(), relayed) })
	return r
}

// serve starts the relay with its certificate. It connects to the function with Crossplane's
// certificate.
func (r *functionRelay) serve(t *testing.T, target, serverSecret string) string {
	t.Helper()
	var own, crossplane map[string][]byte
	eventually(t, "the relay's certificate", func(ctx context.Context) error {
		for secret, data := range map[string]*map[string][]byte{serverSecret: &own, "crossplane-tls-client": &crossplane} {
			s := &corev1.Secret{}
			if err := p.Client.Get(ctx, types.NamespacedName{Namespace: local.SystemNamespace, Name: secret}, s); err != nil {
				return err
			}
			if len(s.Data[corev1.TLSCertKey]) == 0 {
				return fmt.Errorf("Secret %q is empty", secret)
			}
			*data = s.Data
		}
		return nil
	})
	pair := func(data map[string][]byte) tls.Certificate {
		t.Helper()
		c, err := tls.X509KeyPair(data[corev1.TLSCertKey], data[corev1.TLSPrivateKeyKey])
		if err != nil {
			t.Fatal("cannot use a certificate of the control plane")
		}
		return c
	}
	ca := x509.NewCertPool()
	if !ca.AppendCertsFromPEM(crossplane["ca.crt"]) {
		t.Fatal("cannot use the control plane's certificate authority")
	}
	to := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: target})
	to.Transport = &http.Transport{
		ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: ca, Certificates: []tls.Certificate{pair(crossplane)}},
	}
	to.ModifyResponse = func(rsp *http.Response) error {
		b, err := io.ReadAll(rsp.Body)
		if err != nil {
			return errors.New("incomplete response of the function")
		}
		r.keep(&r.responses, b)
		rsp.Body = io.NopCloser(bytes.NewReader(b))
		return nil
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatalf("cannot listen: %v", err)
	}
	s := &http.Server{
		ReadHeaderTimeout: 10 * time.Second,
		TLSConfig:         &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair(own)}},
		Handler: http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
			b, err := io.ReadAll(req.Body)
			if err != nil {
				return // Crossplane retries.
			}
			r.keep(&r.requests, b)
			req.Body = io.NopCloser(bytes.NewReader(b))
			to.ServeHTTP(w, req)
		}),
	}
	go func() { _ = s.ServeTLS(l, "", "") }() // It returns when the server is closed.
	t.Cleanup(func() { _ = s.Close() })
	return l.Addr().String()
}

func (r *functionRelay) keep(in *[][]byte, b []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*in = append(*in, b)
}
