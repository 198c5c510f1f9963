package pgdatabase

import (
	"errors"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

func TestConsumer(t *testing.T) {
	server := v1alpha1.ServerSpec{Host: "db.internal", HostAddr: ptr.To("10.0.0.1"), Port: 5432, SSLMode: "verify-full", CABundle: ptr.To("CA")}
	for name, tc := range map[string]struct {
		consumer *v1alpha1.ConsumerEndpoint
		want     v1alpha1.ConsumerObservation
	}{
		"same endpoint as the provider": {nil, v1alpha1.ConsumerObservation{Host: "db.internal", HostAddr: "10.0.0.1", Port: 5432, CABundle: "CA"}},
		"other host": {
			&v1alpha1.ConsumerEndpoint{Host: ptr.To("db.example")}, v1alpha1.ConsumerObservation{Host: "db.example", Port: 5432, CABundle: "CA"},
		},
		"other host and address": {
			&v1alpha1.ConsumerEndpoint{Host: ptr.To("db.example"), HostAddr: ptr.To("192.0.2.1")},
			v1alpha1.ConsumerObservation{Host: "db.example", HostAddr: "192.0.2.1", Port: 5432, CABundle: "CA"},
		},
		"other address": {
			&v1alpha1.ConsumerEndpoint{HostAddr: ptr.To("192.0.2.1")},
			v1alpha1.ConsumerObservation{Host: "db.internal", HostAddr: "192.0.2.1", Port: 5432, CABundle: "CA"},
		},
		"other port and CA": {
			&v1alpha1.ConsumerEndpoint{Port: ptr.To[int32](6432), CABundle: ptr.To("other CA")},
			v1alpha1.ConsumerObservation{Host: "db.internal", HostAddr: "10.0.0.1", Port: 6432, CABundle: "other CA"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := newExternal(t, &fakeServer{})
			e.Config.Server = server
			e.Config.Server.Consumer = tc.consumer
			tc.want.SSLMode = "verify-full"
			if diff := cmp.Diff(tc.want, (&connector{Connector: e.Connector}).consumerOf(t.Context(), newDatabase(), e.Config)); diff != "" {
				t.Errorf("consumerOf(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// TestResolveName verifies that an object keeps its recorded database, and that a changed external
// name is an error.
func TestResolveName(t *testing.T) {
	external := func(n string) func(*v1alpha1.PGDatabase) {
		return func(db *v1alpha1.PGDatabase) { meta.SetExternalName(db, n) }
	}
	noExternal := func(db *v1alpha1.PGDatabase) { db.Annotations = nil }
	spec := func(db *v1alpha1.PGDatabase) { db.Spec.ForProvider.Database = ptr.To("shop db") }
	const changed, del = v1alpha1.ReasonExternalNameChanged, commonv1alpha1.DeletionDelete
	type want struct {
		Database, ExternalName string
		Err                    xpv2.ConditionReason
	}
	for name, tc := range map[string]struct {
		mg       *v1alpha1.PGDatabase
		recorded []string
		want     want
	}{
		"the name of the object is the default":    {newDatabase(noExternal), nil, want{"orders", "orders", ""}},
		"an external name before the creation":     {newDatabase(external("legacy")), nil, want{"legacy", "legacy", ""}},
		"the spec overwrites the external name":    {newDatabase(spec, external("legacy")), []string{"legacy"}, want{"shop db", "shop db", ""}},
		"the recorded database":                    {newDatabase(external("legacy")), []string{"legacy"}, want{"legacy", "legacy", ""}},
		"one of several recorded databases":        {newDatabase(external("legacy")), []string{"first", "legacy"}, want{"legacy", "legacy", ""}},
		"a changed external name":                  {newDatabase(external("other")), []string{"legacy"}, want{"legacy", "other", changed}},
		"changed, with several databases":          {newDatabase(external("other")), []string{"a", "b"}, want{"a", "other", changed}},
		"a removed external name is restored":      {newDatabase(noExternal), []string{"legacy"}, want{"legacy", "legacy", ""}},
		"only observed, another external name":     {newDatabase(onlyObserve, external("other")), []string{"legacy"}, want{"other", "other", ""}},
		"deleted, no external name is written":     {deleted(del, noExternal), nil, want{"orders", "", ""}},
		"deleted, the recorded database is used":   {deleted(del, external("other")), []string{"legacy"}, want{"legacy", "other", ""}},
		"deleted, with several recorded databases": {deleted(del, external("other")), []string{"a", "b"}, want{"a", "other", changed}},
	} {
		t.Run(name, func(t *testing.T) {
			mg := tc.mg
			mg.Finalizers = []string{managed.FinalizerName}
			e := newExternal(t, &fakeServer{databases: tc.recorded}, mg.DeepCopy())
			if err := e.Kube.Get(t.Context(), client.ObjectKeyFromObject(mg), mg); err != nil {
				t.Fatal(err)
			}
			err := errors.Join(e.resolveName(t.Context(), mg))
			stored := &v1alpha1.PGDatabase{}
			if err := e.Kube.Get(t.Context(), client.ObjectKeyFromObject(mg), stored); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, want{e.Names.Database, meta.GetExternalName(stored), connect.ReasonOf(err, "")}); diff != "" {
				t.Errorf("resolveName(...): error %v, -want, +got:\n%s", err, diff)
			}
		})
	}
}
