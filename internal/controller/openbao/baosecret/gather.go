package baosecret

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// facts are all data that decide needs.
type facts struct {
	// owner is the mark of ownership that this BaoSecret writes.
	owner    *ownership.Mark
	kvSecret kvSecret
	// canChange is true unless the KV secret belongs to another owner, and cannot be adopted.
	canChange bool
	// namespaceDenied is true if the KV secret is new, and the provider config excludes the namespace.
	namespaceDenied bool
	// sources are the values from Secrets, by key.
	sources map[string]string
	// sourceError is the error of a Secret that is missing or invalid.
	sourceError error
	// rotationWritten is true if an interrupted rotation has written its version.
	rotationWritten bool
}

// A kvSecret has no metadata if it does not exist, and no data if its current version does not exist
// or was deleted.
type kvSecret struct {
	metadata *openbao.Metadata
	data     map[string]json.RawMessage
}

// version returns the current version, or 0.
func (s kvSecret) version() int {
	if s.metadata == nil {
		return 0
	}
	return s.metadata.CurrentVersion
}

func (e *external) gather(ctx context.Context, mg *v1alpha1.BaoSecret) (*facts, error) {
	secret, err := e.read(ctx, recentVersion(mg))
	if err != nil {
		return nil, err
	}
	f := &facts{kvSecret: secret}
	if setup.OnlyObserves(mg) { // Nothing is decided, so the other facts are not needed.
		return f, nil
	}
	if f.owner, err = e.desiredMark(ctx, mg); err != nil {
		return nil, err
	}
	if f.canChange, err = e.canChange(ctx, f.owner, f.kvSecret.metadata); err != nil {
		return nil, err
	}
	if f.kvSecret.metadata == nil && !wasCreated(mg) {
		allowed, err := connect.Allows(ctx, e.kube, e.cfg.AllowedNamespaces, mg.GetNamespace())
		if err != nil {
			return nil, err
		}
		f.namespaceDenied = !allowed
	}
	f.sources, err = e.sources(ctx, mg)
	if _, missing := errors.AsType[*connect.MissingSecretError](err); missing || errors.Is(err, errNotText) {
		f.sourceError = err
	} else if err != nil {
		return nil, err
	}
	f.rotationWritten, err = e.rotationWritten(ctx, mg.Spec.ForProvider, f.kvSecret)
	return f, err
}

var errNotText = errors.New("it is not valid UTF-8: base64-encode it")

func (e *external) sources(ctx context.Context, mg *v1alpha1.BaoSecret) (map[string]string, error) {
	values := map[string]string{}
	for _, i := range mg.Spec.ForProvider.Data {
		if i.ValueFrom == nil {
			continue
		}
		ref := i.ValueFrom.SecretKeyRef
		v, _, err := e.secrets.Read(ctx, types.NamespacedName{Namespace: mg.Namespace, Name: ref.Name}, ref.Key)
		if err != nil {
			return nil, err
		}
		if !utf8.ValidString(v[0]) {
			// JSON would store another value.
			return nil, fmt.Errorf("cannot store key %q of Secret %q: %w", ref.Key, ref.Name, errNotText)
		}
		values[i.Key] = v[0]
	}
	return values, nil
}

// wasCreated reports whether the KV secret was created. The annotation of the runtime remains if the
// status is lost.
func wasCreated(mg *v1alpha1.BaoSecret) bool {
	return mg.Status.AtProvider.Version > 0 || !meta.GetExternalCreateSucceeded(mg).IsZero()
}
