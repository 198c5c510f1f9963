package role

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/test"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	group "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
)

// TestExplain verifies that a conflict describes the next step, with an entry for the provider
// config that users can copy.
func TestExplain(t *testing.T) {
	const pgEntry = "`- " + `{"database":"orders","from":"earlier","to":"shop/orders"}` +
		"` under spec.adoptions of the ClusterProviderConfig \"main\" of PostgreSQL"
	previous := postgresql.Owner{ControlPlane: "here", UID: "earlier", Namespace: "shop", Name: "orders", Holder: "predecessor"}
	other := postgresql.Owner{ControlPlane: "here", UID: "other", Namespace: "billing", Name: "orders", Holder: "x"}
	wrong := []postgresql.Adoption{{Database: "orders", From: "typo", To: "shop/orders"}}
	for name, tc := range map[string]struct {
		kind      postgresql.Kind
		decision  postgresql.Decision
		deleted   bool
		adoptions []postgresql.Adoption
		want      []string
		without   string
	}{
		"retained database": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.RetainedByOther, RegisteredOwner: previous}, false, nil,
			[]string{"hand it over: add " + pgEntry}, "",
		},
		"database of the previous Tenant": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.OwnedByOther, RegisteredOwner: previous}, false, nil, []string{pgEntry}, "",
		},
		"retained role": {
			postgresql.KindRole, postgresql.Decision{Ownership: postgresql.RetainedByOther, RegisteredOwner: previous}, false, nil,
			[]string{`role "orders" was kept`, pgEntry}, "",
		},
		"entry that does not match": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.RetainedByOther, RegisteredOwner: previous}, false, wrong,
			[]string{"the entry for this database does not match, replace it with " + pgEntry}, "",
		},
		"previous object is being deleted": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.OwnedByOther, RegisteredOwner: previous}, true, nil,
			[]string{`PGDatabase "orders-old" is being deleted: this object continues`}, "adoptions",
		},
		"database of another namespace": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.OwnedByOther, RegisteredOwner: other}, false, nil, []string{"choose another name"},
			"adoptions",
		},
		"database without a registry row": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.NotRegistered}, false, nil, []string{`"from":"Unregistered"`}, "",
		},
		"protected role": {
			postgresql.KindRole, postgresql.Decision{Ownership: postgresql.NotRegistered, Protected: true}, false, nil,
			[]string{"cannot be adopted: choose another name"}, "adoptions",
		},
		"system database": {
			postgresql.KindDatabase, postgresql.Decision{Ownership: postgresql.System, Protected: true}, false, nil,
			[]string{"is reserved", "choose another name"}, "adoptions",
		},
	} {
		t.Run(name, func(t *testing.T) {
			predecessor := newDatabase(func(db *v1alpha1.PGDatabase) {
				db.Name, db.UID = "orders-old", "predecessor"
				if tc.deleted {
					db.DeletionTimestamp, db.Finalizers = ptr.To(metav1.Now()), []string{"example.org/x"}
				}
			})
			e, mg := newClient(t, predecessor), newDatabase(controlled)
			e.Config.Object.SetName("main")
			reservation := postgresql.Reservation{Names: e.Names, Owner: postgresql.Owner{Namespace: "shop", Name: "orders"},
				AdoptionRules: postgresql.AdoptionRules{Adoptions: tc.adoptions}}
			err := e.Explain(t.Context(), mg, reservation, &postgresql.ConflictError{Kind: tc.kind, Name: "orders", Decision: tc.decision})
			if group.ReasonOf(err) != v1alpha1.ReasonConflict {
				t.Errorf("want a conflict, got %v", err)
			}
			for _, want := range tc.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("want %s\nin %v", want, err)
				}
			}
			if tc.without != "" && strings.Contains(err.Error(), tc.without) {
				t.Errorf("want no %s in %v", tc.without, err)
			}
		})
	}
}

// TestSecretOwner verifies that a Secret that was not delivered for the composite is a conflict,
// and that only a delivered Secret is cached.
func TestSecretOwner(t *testing.T) {
	ref := func(apiVersion, kind string, uid types.UID) []metav1.OwnerReference {
		return []metav1.OwnerReference{{APIVersion: apiVersion, Kind: kind, Name: "app", UID: uid, Controller: ptr.To(true)}}
	}
	es := func(uid types.UID, owners []metav1.OwnerReference) *metav1.PartialObjectMetadata {
		return &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "app", UID: uid, OwnerReferences: owners}}
	}
	const conflict, v1 = v1alpha1.ReasonConflict, "external-secrets.io/v1"
	composite := ref("example.org/v1", "Tenant", "tenant")
	composed, byES := newDatabase(controlled, withLoginCheck("app")), ref(v1, "ExternalSecret", "es")

	for name, tc := range map[string]struct {
		mg     *v1alpha1.PGDatabase
		exists bool
		owners []metav1.OwnerReference
		es     *metav1.PartialObjectMetadata
		err    error
		want   xpv2.ConditionReason
		// reads is the number of reads of the ExternalSecret in two reconciles.
		reads int
	}{
		"delivered for the composite":         {composed, true, byES, es("es", composite), nil, "", 1},
		"missing Secret":                      {composed, false, nil, nil, nil, "", 0},
		"no login check":                      {newDatabase(controlled), true, nil, nil, nil, "", 0},
		"no composite":                        {newDatabase(withLoginCheck("app")), true, nil, nil, nil, "", 0},
		"Secret without a controller":         {composed, true, nil, nil, nil, conflict, 0},
		"Secret of a Deployment":              {composed, true, ref("apps/v1", "Deployment", "es"), es("es", composite), nil, conflict, 0},
		"ExternalSecret of another API group": {composed, true, ref("example.org/v1", "ExternalSecret", "es"), es("es", composite), nil, conflict, 0},
		"another kind of External Secrets":    {composed, true, ref(v1, "PushSecret", "es"), es("es", composite), nil, conflict, 0},
		"ExternalSecret of another composite": {composed, true, byES, es("es", ref("example.org/v1", "Tenant", "other")), nil, conflict, 2},
		"ExternalSecret without a composite":  {composed, true, byES, es("es", nil), nil, conflict, 2},
		"replaced ExternalSecret":             {composed, true, byES, es("later", composite), nil, conflict, 2},
		"missing ExternalSecret":              {composed, true, byES, nil, nil, conflict, 2},
		"ExternalSecret that cannot be read":  {composed, true, byES, nil, errBoom, v1alpha1.ReasonFailed, 2},
	} {
		t.Run(name, func(t *testing.T) {
			var objects []client.Object
			if tc.exists {
				s := newSecret("app", "shop", password)
				s.OwnerReferences = tc.owners
				objects = append(objects, s)
			}
			e, reads := newClient(t, objects...), 0
			e.Live = &test.MockClient{MockGet: func(_ context.Context, k client.ObjectKey, o client.Object) error {
				reads++
				switch {
				case tc.err != nil:
					return tc.err
				case tc.es == nil || k.Name != "app" || k.Namespace != "shop":
					return kerrors.NewNotFound(schema.GroupResource{}, k.Name)
				}
				tc.es.DeepCopyInto(o.(*metav1.PartialObjectMetadata))
				return nil
			}}
			var err error
			for range 2 {
				err = errors.Join(e.SecretConflict(t.Context(), tc.mg))
			}
			got := xpv2.ConditionReason("")
			if err != nil {
				got = group.ReasonOf(err)
			}
			if got != tc.want || reads != tc.reads {
				t.Errorf("SecretConflict(...): want reason %q and %d reads, got %q and %d (%v)", tc.want, tc.reads, got, reads, err)
			}
		})
	}
}

// TestSecretUsers verifies which of two composites gets a missing Secret that both name: the one
// that has logged in with it, else the older one. If only the Secret was deleted, its applications
// must not get the login of another database.
func TestSecretUsers(t *testing.T) {
	at := func(second int) metav1.Time { return metav1.NewTime(time.Date(2026, 1, 1, 0, 0, second, 0, time.UTC)) }
	older := func(db *v1alpha1.PGDatabase) { db.CreationTimestamp = at(1) }
	used := func(db *v1alpha1.PGDatabase) { db.Status.AtProvider.LoginVerifiedTime = ptr.To(at(9)) }
	first := func(mods ...func(*v1alpha1.PGDatabase)) *v1alpha1.PGDatabase {
		db := newDatabase(append([]func(*v1alpha1.PGDatabase){controlled, withLoginCheck("app")}, mods...)...)
		if db.CreationTimestamp.IsZero() {
			db.CreationTimestamp = at(2)
		}
		return db
	}
	second := func(mods ...func(*v1alpha1.PGDatabase)) *v1alpha1.PGDatabase {
		return first(append([]func(*v1alpha1.PGDatabase){func(db *v1alpha1.PGDatabase) {
			db.Name, db.UID = "carts", "earlier than uid"
			db.OwnerReferences[0].Name, db.OwnerReferences[0].UID = "carts", "another"
		}}, mods...)...)
	}
	for name, tc := range map[string]struct {
		mg, other *v1alpha1.PGDatabase
		conflict  bool
	}{
		"the other is older":               {first(), second(older), true},
		"the other is younger":             {first(older), second(), false},
		"same age, the uid decides":        {first(), second(), true},
		"used, and the other is older":     {first(used), second(older), false},
		"older, and the other has used it": {first(older), second(used), true},
		"both have used it":                {first(used, older), second(used), false},
		"the other names another Secret":   {first(), second(older, withLoginCheck("else")), false},
		"the other reads its password there": {first(), second(older, withLoginCheck("else"), func(db *v1alpha1.PGDatabase) {
			db.Spec.ForProvider.Owner.PasswordFrom.SecretKeyRef.Name = "app"
		}), false},
		"same composite":             {first(), second(older, func(db *v1alpha1.PGDatabase) { db.OwnerReferences[0].UID = "tenant" }), false},
		"the other has no composite": {first(), second(older, func(db *v1alpha1.PGDatabase) { db.OwnerReferences = nil }), false},
		"other namespace":            {first(), second(older, func(db *v1alpha1.PGDatabase) { db.Namespace = "else" }), false},
		"the other is being deleted": {first(), second(older, func(db *v1alpha1.PGDatabase) {
			db.DeletionTimestamp, db.Finalizers = ptr.To(at(3)), []string{"example.org/x"}
		}), false},
	} {
		t.Run(name, func(t *testing.T) {
			err := errors.Join(newClient(t, tc.mg, tc.other).SecretConflict(t.Context(), tc.mg))
			if (err != nil) != tc.conflict || err != nil && (group.ReasonOf(err) != v1alpha1.ReasonConflict || !strings.Contains(err.Error(), `delivered for "carts"`)) {
				t.Errorf("want a conflict: %t, got %v", tc.conflict, err)
			}
		})
	}
}
