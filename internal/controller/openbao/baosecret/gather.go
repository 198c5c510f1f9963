package baosecret

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// facts are all data that decide needs.
type facts struct {
	owner    identity
	kvSecret kvSecret
	// allowed is true if the provider config allows new KV secrets in the namespace.
	allowed bool
	// sources are the values from Secrets, by key.
	sources map[string]string
	// sourceError is the error of a Secret that is missing or invalid.
	sourceError error
	// rotated is true if an interrupted rotation has written its version.
	rotated bool
}

// A kvSecret has no metadata if it does not exist, and no data if its current version does not exist
// or was deleted.
type kvSecret struct {
	metadata *openbao.Metadata
	data     map[string]json.RawMessage
}

// version returns the current version, or 0.
func (r kvSecret) version() int {
	if r.metadata == nil {
		return 0
	}
	return r.metadata.CurrentVersion
}

func (e *external) gather(ctx context.Context, mg *v1alpha1.BaoSecret) (*facts, error) {
	f := &facts{allowed: true}
	var err error
	if f.kvSecret, err = e.read(ctx); err != nil || setup.OnlyObserves(mg) {
		return f, err
	}
	if f.owner, err = e.owner(ctx, mg, f.kvSecret); err != nil {
		return nil, err
	}
	if f.kvSecret.metadata == nil && !wasCreated(mg) {
		if f.allowed, err = connect.Allows(ctx, e.kube, e.cfg.AllowedNamespaces, mg.GetNamespace()); err != nil {
			return nil, err
		}
	}
	f.sources, err = e.sources(ctx, mg)
	if missing := (*connect.MissingSecretError)(nil); errors.As(err, &missing) || errors.Is(err, errNotText) {
		f.sourceError, err = err, nil
	}
	if err != nil {
		return nil, err
	}
	f.rotated, err = e.rotated(ctx, mg.Spec.ForProvider, f.kvSecret)
	return f, err
}

func (e *external) read(ctx context.Context) (kvSecret, error) {
	m, err := e.client.ReadMetadata(ctx, e.mount, e.path)
	if openbao.IsNotFound(err) {
		return kvSecret{}, nil
	}
	if err != nil {
		return kvSecret{}, err
	}
	r := kvSecret{metadata: m}
	if v, ok := m.Current(); !ok || !v.Live(time.Now()) {
		return r, nil
	}
	d, err := e.client.ReadData(ctx, e.mount, e.path, m.CurrentVersion)
	if openbao.IsDeleted(err) || openbao.IsNotFound(err) {
		return r, nil
	}
	if err != nil {
		return kvSecret{}, err
	}
	r.data = d.Values
	return r, nil
}

func (e *external) owner(ctx context.Context, mg *v1alpha1.BaoSecret, r kvSecret) (identity, error) {
	o, err := e.owners.Of(ctx, mg, v1alpha1.BaoSecretGroupVersionKind)
	if err != nil {
		return identity{}, err
	}
	id := identity{controlPlane: e.controlPlane, ownerUID: string(o.UID), owner: o.Namespace + "/" + o.Name, holder: string(mg.GetUID())}
	if e.cfg.Server.AdoptRetained && o.Namespace != "" && r.metadata != nil && r.metadata.CustomMetadata[tagRetained] != "" {
		id.retainedSince, err = connect.NamespaceCreationTime(ctx, e.live, o.Namespace)
	}
	return id, err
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
