package local

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"golang.org/x/sync/errgroup"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// This file creates Kubernetes objects as the administrator of the control plane. Requests are
// retried, because the API server can be overloaded while all components start.

const fieldOwner = client.FieldOwner("provider-terdut-local")

// Apply applies YAML documents in order as the administrator, with server-side apply.
func (p *Plane) Apply(ctx context.Context, documents []byte) error {
	objects, err := Parse(documents)
	if err != nil {
		return err
	}
	for _, o := range objects {
		if err := retry(ctx, func() error {
			return p.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(o), fieldOwner, client.ForceOwnership)
		}); err != nil {
			return fmt.Errorf("cannot apply %s %q: %w", o.GetKind(), o.GetName(), err)
		}
	}
	return nil
}

// Parse parses YAML documents and skips empty ones.
func Parse(documents []byte) ([]*unstructured.Unstructured, error) {
	var objects []*unstructured.Unstructured
	decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(documents))
	for {
		o := &unstructured.Unstructured{}
		err := decoder.Decode(&o.Object)
		if errors.Is(err, io.EOF) {
			return objects, nil
		}
		if err != nil {
			return nil, fmt.Errorf("cannot parse YAML: %w", err)
		}
		if len(o.Object) > 0 {
			objects = append(objects, o)
		}
	}
}

// Create creates objects in order. Objects that exist are not an error, because an earlier attempt
// can have created them.
func (p *Plane) Create(ctx context.Context, objects ...client.Object) error {
	for _, o := range objects {
		if err := retry(ctx, func() error { return client.IgnoreAlreadyExists(p.client.Create(ctx, o)) }); err != nil {
			gvk, _ := p.client.GroupVersionKindFor(o) // If the kind is unknown, err names the Go type.
			return fmt.Errorf("cannot create %s %q: %w", gvk.Kind, o.GetName(), err)
		}
	}
	return nil
}

// retry calls f until it succeeds or fails permanently. After a timeout, it returns the last
// transient error.
func retry(ctx context.Context, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, process.StartTimeout)
	defer cancel()
	var result error
	if err := process.Poll(ctx, func(context.Context) error {
		if result = f(); isTransient(result) {
			return result
		}
		return nil // Success or a permanent error ends the polling.
	}); err != nil {
		return err
	}
	return result
}

// isTransient reports whether a request to the API server can succeed later without a change.
func isTransient(err error) bool {
	// Internal errors are not in this list, because the API server also returns them for some
	// invalid requests.
	if kerrors.IsServerTimeout(err) || kerrors.IsTimeout(err) || kerrors.IsTooManyRequests(err) || kerrors.IsServiceUnavailable(err) {
		return true
	}
	return utilnet.IsConnectionRefused(err) || utilnet.IsConnectionReset(err) || utilnet.IsHTTP2ConnectionLost(err) ||
		utilnet.IsProbableEOF(err) || utilnet.IsTimeout(err)
}

// createCRDs creates CustomResourceDefinitions in parallel and waits until the API server serves
// them.
func (p *Plane) createCRDs(ctx context.Context, documents []byte) error {
	crds, err := Parse(documents)
	if err != nil {
		return err
	}
	g, gctx := errgroup.WithContext(ctx)
	names := make([]string, len(crds))
	for i, crd := range crds {
		names[i] = crd.GetName()
		g.Go(func() error { return p.Create(gctx, crd) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return p.WaitForCRDs(ctx, names...)
}

// WaitForCRDs waits until the API server serves CustomResourceDefinitions.
func (p *Plane) WaitForCRDs(ctx context.Context, names ...string) error {
	for _, name := range names {
		crd := &extv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: name}}
		established := func() bool { return apihelpers.IsCRDConditionTrue(crd, extv1.Established) }
		if err := p.waitForObject(ctx, "the kind "+name, crd, established); err != nil {
			return err
		}
	}
	return nil
}

// waitForObject reads an object again until it exists and ready returns true.
func (p *Plane) waitForObject(ctx context.Context, what string, o client.Object, ready func() bool) error {
	return p.WaitFor(ctx, what, func(ctx context.Context) error {
		err := p.client.Get(ctx, client.ObjectKeyFromObject(o), o)
		if err == nil && !ready() {
			return fmt.Errorf("%q is not ready", o.GetName())
		}
		return err
	})
}
