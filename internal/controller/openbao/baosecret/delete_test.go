package baosecret

import (
	"context"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/test"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
)

// deletedBaoSecret returns a BaoSecret with a deletion timestamp.
func deletedBaoSecret(p commonv1alpha1.DeletionPolicy, mods ...func(*v1alpha1.BaoSecret)) *v1alpha1.BaoSecret {
	return newBaoSecret(append(mods, func(s *v1alpha1.BaoSecret) {
		now := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
		s.DeletionTimestamp = &now
		s.Spec.ForProvider.DeletionPolicy = p
	})...)
}

// newUser returns a PGDatabase that uses a password of the BaoSecret.
func newUser() *postgresqlv1alpha1.PGDatabase {
	db := &postgresqlv1alpha1.PGDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db"}}
	db.Spec.ForProvider.Owner.PasswordFrom.BaoSecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "orders", Key: "pass"}
	return db
}

// newLogin returns a PGLogin that uses a password of the BaoSecret.
func newLogin() *postgresqlv1alpha1.PGLogin {
	l := &postgresqlv1alpha1.PGLogin{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "login"}}
	l.Spec.ForProvider.PasswordFrom.BaoSecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "orders", Key: "pass"}
	return l
}

// reconcileDeleted does one reconcile, and reports whether the finalizer can be removed.
func reconcileDeleted(ctx context.Context, e *external, mg *v1alpha1.BaoSecret) (removed bool, err error) {
	o, err := e.Observe(ctx, mg)
	if err != nil || !o.ResourceExists {
		return err == nil, err
	}
	_, err = e.Delete(ctx, mg)
	return false, err
}

func TestDelete(t *testing.T) {
	const (
		del    = commonv1alpha1.DeletionDelete
		retain = commonv1alpha1.DeletionRetain

		deleteMetadata = "DELETE kv/metadata/orders"
	)
	composed := func(s *v1alpha1.BaoSecret) {
		yes := true
		s.OwnerReferences = []metav1.OwnerReference{{APIVersion: "example.org/v1", Kind: "Tenant", Name: "orders", UID: "tenant", Controller: &yes}}
	}
	unneeded := func(s *v1alpha1.BaoSecret) {
		s.Annotations = map[string]string{commonv1alpha1.AnnotationRemoved: "true"}
	}
	put := func(changes map[string]string) func(*kv) {
		return func(k *kv) { k.put("orders", tags(changes), raw("user", `"shop"`)) }
	}
	sealed := func(k *kv) { put(nil)(k); k.down = true }
	type want struct {
		removed  bool
		kvSecret bool
		writes   []string
		ready    xpv2.ConditionReason
		err      xpv2.ConditionReason
	}
	for name, tc := range map[string]struct {
		mg      *v1alpha1.BaoSecret
		server  func(*kv)
		objects []client.Object
		want    want
	}{
		"Delete":                   {mg: deletedBaoSecret(del), server: put(nil), want: want{writes: []string{deleteMetadata}}},
		"Delete, no KV secret":     {mg: deletedBaoSecret(del), server: func(*kv) {}, want: want{removed: true}},
		"Delete, composite exists": {mg: deletedBaoSecret(del, composed), server: put(nil), want: want{removed: true, kvSecret: true}},
		"Delete, in use": {mg: deletedBaoSecret(del), server: put(nil), objects: []client.Object{newUser()},
			want: want{kvSecret: true, ready: v1alpha1.ReasonInUse}},
		"Delete, in use by a login": {mg: deletedBaoSecret(del), server: put(nil), objects: []client.Object{newLogin()},
			want: want{kvSecret: true, ready: v1alpha1.ReasonInUse}},
		"Delete, removed by composite": {mg: deletedBaoSecret(del, composed, unneeded), server: put(nil), want: want{writes: []string{deleteMetadata}}},
		"Delete, no owner": {mg: deletedBaoSecret(del), server: func(k *kv) { k.put("orders", nil, raw("user", `"shop"`)) },
			want: want{removed: true, kvSecret: true}},
		"Delete, another BaoSecret": {mg: deletedBaoSecret(del), server: put(map[string]string{tagHolder: "other"}), want: want{removed: true, kvSecret: true}},
		"Delete, another manager":   {mg: deletedBaoSecret(del), server: put(map[string]string{tagManagedBy: ""}), want: want{removed: true, kvSecret: true}},
		"Delete, another control plane": {mg: deletedBaoSecret(del), server: put(map[string]string{tagControlPlane: "there"}),
			want: want{removed: true, kvSecret: true}},
		"Delete, sealed server": {mg: deletedBaoSecret(del), server: sealed,
			want: want{kvSecret: true, ready: v1alpha1.ReasonDegraded, err: v1alpha1.ReasonDegraded}},
		"default policy": {mg: deletedBaoSecret(""), server: put(nil), want: want{removed: true, kvSecret: true, writes: []string{writeMetadata}}},
		"Retain, no data": {mg: deletedBaoSecret(retain), server: func(k *kv) { k.put("orders", tags(nil)) },
			want: want{removed: true, writes: []string{deleteMetadata}}},
		"Retain, composite exists": {mg: deletedBaoSecret(retain, composed), server: put(nil), want: want{removed: true, kvSecret: true}},
		"Retain, sealed server":    {mg: deletedBaoSecret(retain), server: sealed, want: want{removed: true, kvSecret: true}},
		"Retain, another BaoSecret": {mg: deletedBaoSecret(retain), server: put(map[string]string{tagHolder: "other"}),
			want: want{removed: true, kvSecret: true}},
	} {
		t.Run(name, func(t *testing.T) {
			k, c := newKV(t)
			tc.server(k)
			e := newExternal(t, c, tc.objects...)
			e.owners = owner.NewResolver(&test.MockClient{MockGet: test.NewMockGetFn(nil, func(o client.Object) error {
				o.SetUID("tenant")
				return nil
			})})
			removed, err := reconcileDeleted(t.Context(), e, tc.mg)
			got := want{
				removed: removed, kvSecret: k.kvSecrets["orders"] != nil, writes: k.writes,
				ready: tc.mg.GetCondition(v1alpha1.TypeKVSecretReady).Reason, err: connect.ReasonOf(err, ""),
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("error %v, -want, +got:\n%s", err, diff)
			}
			if r := k.kvSecrets["orders"]; r != nil && (r.custom[tagRetained] != "") != (len(tc.want.writes) > 0) {
				t.Errorf("%s is %q", tagRetained, r.custom[tagRetained])
			}
		})
	}
}

// TestDeleteAfterUse verifies that a KV secret is deleted when its last user was removed.
func TestDeleteAfterUse(t *testing.T) {
	k, c := newKV(t)
	k.put("orders", tags(nil), raw("user", `"shop"`))
	db, mg := newUser(), deletedBaoSecret(commonv1alpha1.DeletionDelete)
	e := newExternal(t, c, db)
	if removed, err := reconcileDeleted(t.Context(), e, mg); removed || err != nil || k.kvSecrets["orders"] == nil {
		t.Fatalf("with a user: removed %t, error %v", removed, err)
	}
	if err := e.kube.Delete(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	if removed, err := reconcileDeleted(t.Context(), e, mg); removed || err != nil || k.kvSecrets["orders"] != nil {
		t.Errorf("without a user: removed %t, error %v", removed, err)
	}
	if removed, err := reconcileDeleted(t.Context(), e, mg); !removed || err != nil {
		t.Errorf("without a KV secret: removed %t, error %v", removed, err)
	}
}

// TestDeleteNewOwner verifies that Delete does not delete a KV secret that has got another owner
// since Observe.
func TestDeleteNewOwner(t *testing.T) {
	k, c := newKV(t)
	r := k.put("orders", tags(nil), raw("user", `"shop"`))
	e, mg := newExternal(t, c), deletedBaoSecret(commonv1alpha1.DeletionDelete)
	if o, err := e.Observe(t.Context(), mg); err != nil || !o.ResourceExists {
		t.Fatalf("Observe(...): %v %v", o, err)
	}
	r.custom = tags(map[string]string{tagHolder: "other"})
	if _, err := e.Delete(t.Context(), mg); err != nil || k.kvSecrets["orders"] == nil {
		t.Errorf("the KV secret was deleted, or error %v", err)
	}
}
