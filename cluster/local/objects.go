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
		if err := Retry(ctx, func() error {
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
func Create(ctx context.Context, c client.Client, objects ...client.Object) error {
	for _, o := range objects {
		if err := Retry(ctx, func() error { return client.IgnoreAlreadyExists(c.Create(ctx, o)) }); err != nil {
			return fmt.Errorf("cannot create %s %q: %w", Kind(c, o), o.GetName(), err)
		}
	}
	return nil
}

// Kind returns the kind of an object with its group, as kubectl accepts it.
func Kind(c client.Client, o client.Object) string {
	gvk, err := c.GroupVersionKindFor(o)
	if err != nil {
		return "object"
	}
	return gvk.GroupKind().String()
}

// Retry calls f again while the API server is starting or overloaded.
func Retry(ctx context.Context, f func() error) error {
	ctx, cancel := context.WithTimeout(ctx, process.StartTimeout)
	defer cancel()
	var permanent error
	transient := process.Poll(ctx, func(context.Context) error {
		err := f()
		if isTransient(err) {
			return err
		}
		permanent = err
		return nil // This ends the polling.
	})
	return errors.Join(transient, permanent)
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
		g.Go(func() error { return Create(gctx, p.client, crd) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return p.WaitForCRDs(ctx, names...)
}

// WaitForCRDs waits until the API server serves CustomResourceDefinitions.
func (p *Plane) WaitForCRDs(ctx context.Context, names ...string) error {
	for _, name := range names {
		if err := p.wait(ctx, "the kind "+name, func(ctx context.Context) error {
			crd := &extv1.CustomResourceDefinition{}
			if err := p.client.Get(ctx, client.ObjectKey{Name: name}, crd); err != nil {
				return fmt.Errorf("cannot get CustomResourceDefinition %q: %w", name, err)
			}
			if !apihelpers.IsCRDConditionTrue(crd, extv1.Established) {
				return fmt.Errorf("CustomResourceDefinition %q is not established", name)
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}
