package claims

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local/openbao"

	terdutv1alpha1 "github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/test/onplane"
)

func field(u *unstructured.Unstructured, path ...string) string {
	s, _, _ := unstructured.NestedString(u.Object, path...)
	return s
}

func observedGeneration(u *unstructured.Unstructured) int64 {
	g, _, _ := unstructured.NestedInt64(u.Object, "status", "observedGeneration")
	return g
}

// ready waits until a claim is Ready for its current generation.
func ready(t *testing.T, gvk schema.GroupVersionKind, ns, name string) *unstructured.Unstructured {
	t.Helper()
	return waitCondition(t, onplane.Object(gvk, ns, name), "Ready", "True")
}

// waitCondition waits until a condition of a claim has a status for its current generation.
func waitCondition(t *testing.T, u *unstructured.Unstructured, conditionType, want string) *unstructured.Unstructured {
	t.Helper()
	p.Eventually(t, fmt.Sprintf("%s %s to have %s=%s", u.GetKind(), u.GetName(), conditionType, want), func(ctx context.Context) error {
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u); err != nil {
			return err
		}
		if c := onplane.Condition(u, conditionType); string(c.Status) != want || observedGeneration(u) != u.GetGeneration() {
			return fmt.Errorf("it is %s with reason %s for generation %d of %d", c.Status, c.Reason, observedGeneration(u), u.GetGeneration())
		}
		return nil
	})
	return u
}

// gone waits until an object is deleted.
func gone(t *testing.T, u client.Object) {
	t.Helper()
	p.Eventually(t, fmt.Sprintf("%T %s to be deleted", u, u.GetName()), func(ctx context.Context) error {
		err := p.Client.Get(ctx, client.ObjectKeyFromObject(u), u)
		if kerrors.IsNotFound(err) {
			return nil
		}
		return errors.Join(err, errors.New("it exists"))
	})
}

// composite returns the composite of a claim.
func composite(t *testing.T, claim *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	gvk := claim.GroupVersionKind()
	gvk.Kind = "X" + gvk.Kind
	xr := onplane.Object(gvk, "", field(claim, "spec", "resourceRef", "name"))
	if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(xr), xr); err != nil {
		t.Fatalf("cannot get composite: %v", err)
	}
	return xr
}

// waitRecreated waits until a composite was recreated and is Ready.
func waitRecreated(t *testing.T, xr *unstructured.Unstructured) {
	t.Helper()
	p.Eventually(t, "the composite to be recreated", func(ctx context.Context) error {
		recreated := xr.DeepCopy()
		if err := p.Client.Get(ctx, client.ObjectKeyFromObject(xr), recreated); err != nil {
			return err
		}
		if recreated.GetUID() == xr.GetUID() {
			return errors.New("it is still the old one")
		}
		if c := onplane.Condition(recreated, "Ready"); c.Status != "True" {
			return fmt.Errorf("it is not Ready: %s", c.Reason)
		}
		return nil
	})
}

// externalResources is what exists for a Tenant on PostgreSQL and OpenBao. It contains no secret values.
type externalResources struct {
	OID uint32
	// OwnerUID, Owner and State are from the registry.
	OwnerUID, Owner, State string
	// Version, KVOwner, Retained and Exists are about the KV secret.
	Version, KVOwner string
	Retained, Exists bool
}

func externalResourcesOf(t *testing.T, ns, name, database string) externalResources {
	t.Helper()
	o := externalResources{}
	for db, query := range map[string]string{
		"postgres": "SELECT coalesce(max(oid::bigint), 0)::oid, '', '', '' FROM pg_database WHERE datname = $1",
		"terdut": `SELECT 0::oid, coalesce(max(owner_uid), ''), coalesce(max(owner_namespace || '/' || owner_name), ''), coalesce(max(state), '')
			FROM terdut_registry.object WHERE kind = 'database' AND name = $1`,
	} {
		c, err := p.Postgres.Connect(t.Context(), db)
		if err != nil {
			t.Fatalf("cannot connect: %v", err)
		}
		var oid uint32
		var uid, owner, state string
		err = c.QueryRow(t.Context(), query, database).Scan(&oid, &uid, &owner, &state)
		_ = c.Close(t.Context())
		if err != nil {
			t.Fatalf("cannot query PostgreSQL: %v", err)
		}
		o.OID, o.OwnerUID, o.Owner, o.State = max(o.OID, oid), o.OwnerUID+uid, o.Owner+owner, o.State+state
	}
	s, err := p.Plane.OpenBao.Root().Logical().ReadWithContext(t.Context(), openbao.Mount+"/metadata/tenants/"+ns+"/"+name)
	if err != nil {
		t.Fatalf("cannot read KV secret: %v", err)
	}
	if s != nil {
		custom, _ := s.Data["custom_metadata"].(map[string]any)
		o.Exists, o.Version = true, fmt.Sprint(s.Data["current_version"])
		o.KVOwner = fmt.Sprint(custom["terdut-owner-uid"])
		_, o.Retained = custom["terdut-retained"]
	}
	return o
}

// connectionLimit returns the connection limit of a role.
func connectionLimit(ctx context.Context, role string) (int, error) {
	c, err := p.Postgres.Connect(ctx, "postgres")
	if err != nil {
		return 0, fmt.Errorf("cannot connect: %w", err)
	}
	defer c.Close(context.Background())
	limit := 0
	if err := c.QueryRow(ctx, "SELECT rolconnlimit FROM pg_roles WHERE rolname = $1", role).Scan(&limit); err != nil {
		return 0, fmt.Errorf("cannot query role: %w", err)
	}
	return limit, nil
}

// An observer checks each version of claims and their composites.
type observer struct {
	mu     sync.Mutex
	errors []string
}

// observe checks the claims of a namespace until the test ends. It ignores a status of an earlier
// generation.
func observe(t *testing.T, gvk schema.GroupVersionKind, ns string, check func(*unstructured.Unstructured) error) {
	t.Helper()
	c, err := client.NewWithWatch(p.Config(), client.Options{Scheme: p.Client.Scheme()})
	if err != nil {
		t.Fatalf("cannot create client: %v", err)
	}
	o := &observer{}
	var done sync.WaitGroup
	ctx, stop := context.WithCancel(context.Background())
	composites := gvk
	composites.Kind = "X" + gvk.Kind
	for _, kind := range []schema.GroupVersionKind{gvk, composites} {
		l := &unstructured.UnstructuredList{}
		l.SetGroupVersionKind(kind)
		w, err := c.Watch(ctx, l)
		if err != nil {
			t.Fatalf("cannot watch %s: %v", kind.Kind, err)
		}
		done.Go(func() {
			defer w.Stop()
			for event := range w.ResultChan() {
				if u, ok := event.Object.(*unstructured.Unstructured); ok {
					o.check(u, ns, check)
				}
			}
		})
	}
	t.Cleanup(func() {
		stop()
		done.Wait()
		for _, f := range o.errors {
			t.Error(f)
		}
	})
}

func (o *observer) check(u *unstructured.Unstructured, ns string, check func(*unstructured.Unstructured) error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if u.GetNamespace() != ns || observedGeneration(u) != u.GetGeneration() {
		return
	}
	if err := check(u); err != nil {
		o.errors = append(o.errors, fmt.Sprintf("%s %s of generation %d: %v", u.GetKind(), u.GetName(), u.GetGeneration(), err))
	}
}

var (
	tenantKind   = terdutv1alpha1.TenantGroupVersionKind
	contractKind = terdutv1alpha1.SecretContractGroupVersionKind
	serverKind   = terdutv1alpha1.TerdutServerGroupVersionKind
	teamKind     = terdutv1alpha1.TerdutTeamGroupVersionKind
)

// patch changes an object with a merge patch.
func patch(t *testing.T, u *unstructured.Unstructured, format string, args ...any) {
	t.Helper()
	if err := p.Client.Patch(t.Context(), u, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, format, args...))); err != nil {
		t.Fatalf("cannot patch %s %q: %v", u.GetKind(), u.GetName(), err)
	}
}
