package owner

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/test"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var (
	errBoom = errors.New("boom")
	gvk     = schema.GroupVersionKind{Group: "things.example.org", Version: "v1", Kind: "Thing"}
)

// thing returns an object whose controller is Tenant orders with a uid, or without a controller if
// the uid is empty.
func thing(controller types.UID) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	o.SetGroupVersionKind(gvk)
	o.SetNamespace("shop")
	o.SetName("orders-db")
	o.SetUID("thing")
	if controller != "" {
		yes := true
		o.SetOwnerReferences([]metav1.OwnerReference{
			{APIVersion: "v1", Kind: "ConfigMap", Name: "bystander", UID: "bystander"},
			{APIVersion: "terdut.example.org/v1", Kind: "Tenant", Name: "orders", UID: controller, Controller: &yes},
		})
	}
	return o
}

type mod func(*unstructured.Unstructured)

// tenant returns a composite.
func tenant(mods ...mod) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{}}
	o.SetAPIVersion("terdut.example.org/v1")
	o.SetKind("Tenant")
	o.SetNamespace("shop")
	o.SetName("orders")
	o.SetUID("tenant")
	for _, m := range mods {
		m(o)
	}
	return o
}

// refers adds thing to the composed resources of the composite, with changed fields.
func refers(path []string, changes map[string]any) mod {
	ref := map[string]any{"apiVersion": "things.example.org/v1", "kind": "Thing", "name": "orders-db"}
	for k, v := range changes {
		ref[k] = v
	}
	return func(o *unstructured.Unstructured) {
		other := map[string]any{"apiVersion": "v1", "kind": "Other", "name": "first"}
		_ = unstructured.SetNestedSlice(o.Object, []any{other, ref}, path...)
	}
}

func clusterScoped(o *unstructured.Unstructured) { o.SetNamespace("") }

var (
	current = []string{"spec", "crossplane", "resourceRefs"}
	legacy  = []string{"spec", "resourceRefs"}
)

// api returns an API server with at most one composite. It counts reads. The namespace is being
// deleted if ending is set.
func api(composite *unstructured.Unstructured, ending *metav1.Time, err error, reads *int) client.Reader {
	return &test.MockClient{MockGet: func(_ context.Context, k client.ObjectKey, o client.Object) error {
		*reads++
		kind := o.GetObjectKind().GroupVersionKind()
		if kind.Kind == "Namespace" && k.Name == "shop" {
			o.SetDeletionTimestamp(ending)
			return nil
		}
		if err != nil {
			return err
		}
		if composite == nil || k.Name != composite.GetName() || k.Namespace != "shop" || kind != composite.GroupVersionKind() {
			return kerrors.NewNotFound(schema.GroupResource{}, k.Name)
		}
		switch o := o.(type) {
		case *metav1.PartialObjectMetadata:
			o.SetUID(composite.GetUID())
			o.SetDeletionTimestamp(composite.GetDeletionTimestamp())
		case *unstructured.Unstructured:
			o.Object = composite.DeepCopy().Object
		}
		return nil
	}}
}

func TestOf(t *testing.T) {
	ours := Identity{UID: "tenant", Namespace: "shop", Name: "orders"}
	type want struct {
		id  Identity
		err error
	}
	cases := map[string]struct {
		reason    string
		object    *unstructured.Unstructured
		composite *unstructured.Unstructured
		err       error
		want      want
	}{
		"Itself": {
			reason: "An object without a controller owns itself. Other owner references do not matter.",
			object: thing(""),
			want:   want{id: Identity{UID: "thing", Namespace: "shop", Name: "orders-db"}},
		},
		"Composite": {
			reason:    "The composite owns its composed resources.",
			object:    thing("tenant"),
			composite: tenant(refers(current, nil)),
			want:      want{id: ours},
		},
		"CompositeBehindClaim": {
			reason:    "Composites with claims keep their references in another field, with namespaces.",
			object:    thing("tenant"),
			composite: tenant(clusterScoped, refers(legacy, map[string]any{"namespace": "shop"})),
			want:      want{id: Identity{UID: "tenant", Name: "orders"}},
		},
		"NotListed": {
			reason:    "The composite does not list the object, so a user has written the owner reference.",
			object:    thing("tenant"),
			composite: tenant(),
			want:      want{err: cmpopts.AnyError},
		},
		"OtherName": {
			reason:    "The composite lists another object of the kind.",
			object:    thing("tenant"),
			composite: tenant(refers(current, map[string]any{"name": "billing-db"})),
			want:      want{err: cmpopts.AnyError},
		},
		"OtherKind": {
			reason:    "The composite lists an object of another kind.",
			object:    thing("tenant"),
			composite: tenant(refers(current, map[string]any{"kind": "Thong"})),
			want:      want{err: cmpopts.AnyError},
		},
		"OtherGroup": {
			reason:    "The composite lists an object of another group.",
			object:    thing("tenant"),
			composite: tenant(refers(current, map[string]any{"apiVersion": "things.example.com/v1"})),
			want:      want{err: cmpopts.AnyError},
		},
		"OtherNamespace": {
			reason:    "The composite lists an object with this name in another namespace.",
			object:    thing("tenant"),
			composite: tenant(clusterScoped, refers(current, map[string]any{"namespace": "bank"})),
			want:      want{err: cmpopts.AnyError},
		},
		"NoNamespace": {
			reason:    "The composite lists a cluster-scoped object.",
			object:    thing("tenant"),
			composite: tenant(clusterScoped, refers(current, nil)),
			want:      want{err: cmpopts.AnyError},
		},
		"BrokenReferences": {
			reason: "The list has an invalid reference.",
			object: thing("tenant"),
			composite: tenant(func(o *unstructured.Unstructured) {
				o.Object["spec"] = map[string]any{"resourceRefs": []any{"orders-db"}}
			}),
			want: want{err: cmpopts.AnyError},
		},
		"Gone": {
			reason: "The controller does not exist.",
			object: thing("tenant"),
			want:   want{err: cmpopts.AnyError},
		},
		"Replaced": {
			reason:    "Another composite with the same name exists.",
			object:    thing("earlier"),
			composite: tenant(refers(current, nil)),
			want:      want{err: cmpopts.AnyError},
		},
		"CannotGet": {
			reason: "The API server does not answer.",
			object: thing("tenant"),
			err:    errBoom,
			want:   want{err: errBoom},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			reads := 0
			id, err := NewResolver(api(tc.composite, nil, tc.err, &reads)).Of(t.Context(), tc.object, gvk)
			if diff := cmp.Diff(tc.want, want{id, err}, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("\n%s\nOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestCache verifies that an owner is cached for one object and controller, and that
// errors are not cached.
func TestCache(t *testing.T) {
	reads := 0
	composite := tenant()
	r := NewResolver(api(composite, nil, nil, &reads))
	ask := func(reason string, o client.Object, wantReads int, wantOK bool) {
		t.Helper()
		reads = 0
		_, err := r.Of(t.Context(), o, gvk)
		if reads != wantReads || (err == nil) != wantOK {
			t.Errorf("%s: want %d reads and success %t, got %d and %v", reason, wantReads, wantOK, reads, err)
		}
	}
	ask("not listed", thing("tenant"), 2, false)
	refers(current, nil)(composite)
	ask("listed", thing("tenant"), 2, true)
	ask("cached", thing("tenant"), 0, true)
	ask("another controller", thing("other"), 1, false)
	ask("no controller", thing(""), 0, true)
	other := thing("tenant")
	other.SetUID("another thing")
	ask("another object", other, 2, true)
	ask("still cached", thing("tenant"), 0, true)
}

// TestOnlyCompositesAreRead verifies that an owner reference cannot make the provider read a
// built-in kind such as a Secret, nor the content of an object with another uid.
func TestOnlyCompositesAreRead(t *testing.T) {
	cases := map[string]struct {
		reason     string
		apiVersion string
		uid        types.UID
		metadata   int
	}{
		"Secret":     {"A Secret is not a composite, and its annotations may contain its data.", "v1", "victim", 0},
		"Deployment": {"A workload is not a composite.", "apps/v1", "victim", 0},
		"Lease":      {"Groups of k8s.io are built in.", "coordination.k8s.io/v1", "victim", 0},
		"Broken":     {"The API version is invalid.", "a/b/c", "victim", 0},
		"OtherUID":   {"Another object has this name.", "terdut.example.org/v1", "guessed", 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			metadata, content := 0, 0
			live := &test.MockClient{MockGet: func(_ context.Context, _ client.ObjectKey, o client.Object) error {
				o.SetUID("victim")
				if _, ok := o.(*metav1.PartialObjectMetadata); ok {
					metadata++
				} else {
					content++
				}
				return nil
			}}
			yes := true
			o := thing("")
			o.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: tc.apiVersion, Kind: name, Name: "victim", UID: tc.uid, Controller: &yes}})
			if _, err := NewResolver(live).Of(t.Context(), o, gvk); err == nil {
				t.Errorf("\n%s\nOf(...): want an error", tc.reason)
			}
			if metadata != tc.metadata || content != 0 {
				t.Errorf("\n%s\nOf(...): %d reads of metadata and %d of content, want %d and none", tc.reason, metadata, content, tc.metadata)
			}
			if alive, err := NewResolver(live).Alive(t.Context(), o); alive || err != nil || content != 0 {
				t.Errorf("\n%s\nAlive(...): got %t and %v, with %d reads of content", tc.reason, alive, err, content)
			}
		})
	}
}

func TestAlive(t *testing.T) {
	deleted := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	type want struct {
		alive bool
		err   error
	}
	cases := map[string]struct {
		reason    string
		object    *unstructured.Unstructured
		composite *unstructured.Unstructured
		ending    *metav1.Time
		err       error
		want      want
	}{
		"Itself": {reason: "No composite creates the object again.", object: thing("")},
		"Alive":  {reason: "The composite creates the object again.", object: thing("tenant"), composite: tenant(), want: want{alive: true}},
		"Terminating": {reason: "The composite is being deleted.", object: thing("tenant"),
			composite: tenant(func(o *unstructured.Unstructured) { o.SetDeletionTimestamp(&deleted) })},
		"Gone":      {reason: "The composite does not exist.", object: thing("tenant")},
		"KindGone":  {reason: "The kind of the composite does not exist.", object: thing("tenant"), err: &apimeta.NoKindMatchError{}},
		"Ending":    {reason: "The namespace is being deleted.", object: thing("tenant"), composite: tenant(), ending: &deleted},
		"Replaced":  {reason: "Another composite has the same name.", object: thing("earlier"), composite: tenant()},
		"CannotGet": {reason: "The API server does not answer.", object: thing("tenant"), err: errBoom, want: want{err: errBoom}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			reads := 0
			alive, err := NewResolver(api(tc.composite, tc.ending, tc.err, &reads)).Alive(t.Context(), tc.object)
			if diff := cmp.Diff(tc.want, want{alive, err}, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("\n%s\nAlive(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
