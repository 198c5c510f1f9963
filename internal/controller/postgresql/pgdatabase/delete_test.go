package pgdatabase

import (
	"errors"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/test"
	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/owner"
	"github.com/ryuvia/provider-terdut/internal/controller/postgresql/role"
)

// ownedBy sets the owner in both registry rows.
func ownedBy(o postgresql.Owner) func(*postgresql.Facts) {
	return func(f *postgresql.Facts) { f.RoleRow.Owner, f.DatabaseRow.Owner = o, o }
}

// TestOwnedRegistryRows verifies that only the registry rows with this object as their holder belong to it.
func TestOwnedRegistryRows(t *testing.T) {
	tenant := postgresql.Owner{ControlPlane: "here", UID: "tenant", Namespace: "shop", Name: "orders", Holder: "uid"}
	none := postgresql.Owner{}
	with := func(mods ...func(*postgresql.Facts)) func(*postgresql.Facts) {
		return func(f *postgresql.Facts) {
			ownedBy(tenant)(f)
			for _, m := range mods {
				m(f)
			}
		}
	}
	retainRole := func(f *postgresql.Facts) { f.RoleRow.State = postgresql.StateRetained }
	retainDatabase := func(f *postgresql.Facts) { f.DatabaseRow.State = postgresql.StateRetained }
	for name, tc := range map[string]struct {
		mod  func(*postgresql.Facts)
		want postgresql.Owner
	}{
		"object without a composite":       {ownedBy(self), self},
		"object of a composite":            {with(), tenant},
		"interrupted creation":             {with(func(f *postgresql.Facts) { f.DatabaseRow = nil }), tenant},
		"interrupted deletion":             {with(func(f *postgresql.Facts) { f.RoleRow = nil }), tenant},
		"retained role":                    {with(retainRole), tenant},
		"retained role and database":       {with(retainRole, retainDatabase), none},
		"no registry rows":                 {empty, none},
		"another object of the same owner": {ownedBy(postgresql.Owner{ControlPlane: "here", UID: "tenant", Holder: "later"}), none},
		"no holder":                        {ownedBy(postgresql.Owner{ControlPlane: "here", UID: "tenant"}), none},
		"same uid, other control plane":    {ownedBy(postgresql.Owner{ControlPlane: "there", UID: "tenant", Holder: "uid"}), none},
	} {
		t.Run(name, func(t *testing.T) {
			e := newExternal(t, &fakeServer{facts: newServerFacts(tc.mod)})
			r, err := e.Held(t.Context(), deleted(commonv1alpha1.DeletionDelete))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, ptr.Deref(r, postgresql.Reservation{}).Owner); diff != "" {
				t.Errorf("Held(...): -want, +got:\n%s", diff)
			}
		})
	}
	if _, err := newExternal(t, &fakeServer{observeErr: errBoom}).Held(t.Context(), newDatabase()); !errors.Is(err, errBoom) {
		t.Errorf("want errBoom, got %v", err)
	}
}

// TestDelete verifies the deletion: Observe, and then Delete if Observe reports that the database
// exists.
func TestDelete(t *testing.T) {
	const (
		del    = commonv1alpha1.DeletionDelete
		retain = commonv1alpha1.DeletionRetain
	)
	terminate := func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.TerminateConnections = true }
	reported := func(db *v1alpha1.PGDatabase) {
		db.SetConditions(role.Failed(v1alpha1.TypeDatabaseReady, v1alpha1.ReasonInUse, "earlier"))
	}
	other := newServerFacts(ownedBy(postgresql.Owner{ControlPlane: "here", UID: "uid", Holder: "other"}))
	inUse := postgresql.InUseError("orders", 2)
	dropped := changes{DatabaseDropped: true, RoleDropped: true}
	type want struct {
		Gone    bool
		Changes changes
		Events  []event.Reason
		Err     xpv2.ConditionReason
		// Database is the reason of DatabaseReady.
		Database xpv2.ConditionReason
	}
	for name, tc := range map[string]struct {
		mg     *v1alpha1.PGDatabase
		server *fakeServer
		want   want
	}{
		"database and then role": {deleted(del), &fakeServer{facts: newServerFacts()}, want{Changes: dropped}},
		"sessions are terminated": {
			deleted(del, terminate), &fakeServer{facts: newServerFacts()}, want{Changes: changes{SessionsEnded: true, DatabaseDropped: true, RoleDropped: true}},
		},
		"role that owns other objects": {
			deleted(del), &fakeServer{facts: newServerFacts(), kept: &postgresql.KeptRole{}}, want{Changes: dropped, Events: []event.Reason{"RoleKept"}},
		},
		"database in use": {
			deleted(del), &fakeServer{facts: newServerFacts(), databaseErr: inUse}, want{Events: []event.Reason{"InUse"}, Database: v1alpha1.ReasonInUse},
		},
		"still in use, no second event": {deleted(del, reported), &fakeServer{facts: newServerFacts(), databaseErr: inUse}, want{Database: v1alpha1.ReasonInUse}},
		"nothing exists":                {deleted(del), &fakeServer{facts: newServerFacts(empty)}, want{Gone: true}},
		"database of another object":    {deleted(del), &fakeServer{facts: other}, want{Gone: true}},
		"the composite still exists":    {deleted(del, controlled), &fakeServer{facts: newServerFacts()}, want{Gone: true}},
		"server does not answer": {
			deleted(del), &fakeServer{observeErr: unreachable}, want{Err: v1alpha1.ReasonInstanceUnreachable, Database: v1alpha1.ReasonDegraded},
		},
		"retained by default":            {deleted(""), &fakeServer{facts: newServerFacts()}, want{Gone: true, Changes: changes{Retained: true}}},
		"retain, another object":         {deleted(retain), &fakeServer{facts: other}, want{Gone: true}},
		"retain, composite still exists": {deleted(retain, controlled), &fakeServer{facts: newServerFacts()}, want{Gone: true}},
		"retain, no answer":              {deleted(retain), &fakeServer{observeErr: unreachable}, want{Gone: true}},
		"retain fails":                   {deleted(retain), &fakeServer{facts: newServerFacts(), registryErr: errBoom}, want{Gone: true}},
	} {
		t.Run(name, func(t *testing.T) {
			e := newExternal(t, tc.server)
			e.Owners = owner.NewResolver(&test.MockClient{MockGet: test.NewMockGetFn(nil, func(o client.Object) error {
				o.SetUID("tenant")
				return nil
			})})
			o, err := e.Observe(t.Context(), tc.mg)
			gone := err == nil && !o.ResourceExists
			if o.ResourceExists {
				_, err = e.Delete(t.Context(), tc.mg)
			}
			got := want{gone, tc.server.changes, e.Recorder.(*recorder).events, connect.ReasonOf(err, ""), tc.mg.GetCondition(v1alpha1.TypeDatabaseReady).Reason}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("error %v, -want, +got:\n%s", err, diff)
			}
		})
	}
}
