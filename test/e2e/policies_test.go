package e2e

import (
	"fmt"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// A policyRow is a combination of policies, with a PGDatabase and a BaoSecret.
type policyRow struct {
	management string
	deletion   commonv1alpha1.DeletionPolicy
	paused     bool

	name, path string
	database   *postgresqlv1alpha1.PGDatabase
	baoSecret  *openbaov1alpha1.BaoSecret
	before     facts
}

// managementLists are values of managementPolicies in JSON. An empty list pauses the object.
var managementLists = map[string]string{
	"All":      `["*"]`,
	"NoDelete": `["Observe","Create","Update","LateInitialize"]`,
	"Observe":  `["Observe"]`,
	"None":     `[]`,
}

func (r *policyRow) String() string {
	return fmt.Sprintf("%s/%s/paused=%t", r.management, r.deletion, r.paused)
}

func (r *policyRow) halted() bool { return r.paused || r.management == "None" }

func (r *policyRow) creates() bool {
	return !r.halted() && (r.management == "All" || r.management == "NoDelete")
}

func (r *policyRow) deletes() bool {
	return !r.halted() && r.management == "All" && r.deletion == commonv1alpha1.DeletionDelete
}

func (r *policyRow) objects() []conditioned { return []conditioned{r.database, r.baoSecret} }

// set sets the policies of the row on both objects, or policies that allow everything.
func (r *policyRow) set(t *testing.T, own bool) {
	t.Helper()
	list, paused := managementLists["All"], "null"
	if own {
		list = managementLists[r.management]
		if r.paused {
			paused = `"true"`
		}
	}
	for _, o := range r.objects() {
		rawPatch(t, o, `{"metadata":{"annotations":{%q:%s}},"spec":{"managementPolicies":%s}}`, meta.AnnotationKeyReconciliationPaused, paused, list)
	}
}

// TestManagementPolicies verifies all combinations of pause, management policies and deletion policy. The
// provider writes only if all of them allow it.
func TestManagementPolicies(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	passwordSecret(t, ns, "password")
	var rows []*policyRow
	for m := range managementLists {
		for _, d := range []commonv1alpha1.DeletionPolicy{commonv1alpha1.DeletionRetain, commonv1alpha1.DeletionDelete} {
			for _, paused := range []bool{false, true} {
				object := strings.ToLower(fmt.Sprintf("%s-%s-%t", m, d, paused))
				r := &policyRow{management: m, deletion: d, paused: paused, name: named(ns) + "_" + object, path: "policies/" + ns + "/" + object}
				r.database, r.baoSecret = newDatabase(ns, object, r.name), newBaoSecret(ns, object, r.path)
				r.database.Spec.ForProvider.DeletionPolicy, r.baoSecret.Spec.ForProvider.DeletionPolicy = d, d
				rows = append(rows, r)
			}
		}
	}

	// These objects are always reconciled, so that the test can wait for reconciles.
	for i := range 4 {
		db, baoSecret := newDatabase(ns, fmt.Sprintf("busy-%d", i), fmt.Sprintf("%s_busy_%d", named(ns), i)),
			newBaoSecret(ns, fmt.Sprintf("busy-%d", i), fmt.Sprintf("policies/%s/busy-%d", ns, i))
		create(t, db)
		create(t, baoSecret)
	}

	// Creation. The objects are paused until all policies are set.
	for _, r := range rows {
		for _, o := range r.objects() {
			pause(o)
			create(t, o)
		}
		r.set(t, true)
	}
	for _, r := range rows {
		if r.creates() {
			bothReady(t, r.objects()...)
		}
	}
	reconcile(t, 1, ns)
	for _, r := range rows {
		if f := snapshot(t, r.name, r.path); len(f) > 0 != r.creates() {
			t.Errorf("%s: created: %t", r, len(f) > 0)
		}
		if r.management == "Observe" && !r.paused {
			// A missing resource is an error for observe-only objects.
			becomes(t, r.database, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcileError)
			becomes(t, r.baoSecret, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcileError)
		}
	}

	// The rest of the test needs existing resources.
	for _, r := range rows {
		r.set(t, false)
	}
	for _, r := range rows {
		bothReady(t, r.objects()...)
		r.set(t, true)
	}
	for _, r := range rows {
		if r.halted() {
			for _, o := range r.objects() {
				becomes(t, o, xpv2.TypeSynced, corev1.ConditionFalse, xpv2.ReasonReconcilePaused)
			}
		}
	}
	reconcile(t, 1, ns)

	// Drift and rotation.
	for _, r := range rows {
		r.before = snapshot(t, r.name, r.path)
		sql(t, "ALTER ROLE "+ident(r.name)+" CONNECTION LIMIT 3")
		rawPatch(t, r.baoSecret, `{"spec":{"forProvider":{"rotation":{"trigger":"new"}}}}`)
	}
	for _, r := range rows {
		if r.creates() {
			eventuallyOnServers(t, r.String()+" to be restored", r.name, r.path, func(f facts) bool {
				return f["role/rolconnlimit"] == r.before["role/rolconnlimit"] && f["kv/metadata/current_version"] == "2"
			})
		}
	}
	reconcile(t, 1, ns)
	for _, r := range rows {
		after := snapshot(t, r.name, r.path)
		if diff := r.before.changes(after); !r.creates() && (len(diff) != 1 || diff[0] != "role/rolconnlimit") {
			t.Errorf("%s: other facts than the drift changed: %q", r, diff)
		}
		r.before = after
	}

	// Deletion.
	for _, r := range rows {
		for _, o := range r.objects() {
			remove(t, o)
		}
	}
	for _, r := range rows {
		if !r.halted() {
			waitForDeletion(t, r.database)
			waitForDeletion(t, r.baoSecret)
		}
	}
	reconcile(t, 1, ns)
	for _, r := range rows {
		after := snapshot(t, r.name, r.path)
		switch {
		case r.deletes():
			if len(after) > 0 {
				t.Errorf("%s: data is left after the deletion: %q", r, after.changes(facts{}))
			}
		case r.creates():
			// Retained resources are marked.
			same(t, r.String(), r.before, after, "database/oid", "role/oid", "role/rolpassword", "kv/data/data", "kv/metadata/versions")
		default:
			if diff := r.before.changes(after); len(diff) > 0 {
				t.Errorf("%s: the deletion changed %q", r, diff)
			}
		}
		for _, o := range r.objects() {
			if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(o), o); r.halted() != (err == nil) {
				t.Errorf("%s: %T exists: %t", r, o, err == nil)
			}
		}
		if r.halted() {
			r.set(t, false)
		}
	}
}

// TestUnknownPolicies verifies that unknown policies are rejected, and that the default retains
// data.
func TestUnknownPolicies(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	for what, format := range map[string]string{
		"deletionPolicy":     `{"spec":{"forProvider":{"deletionPolicy":"Orphan"}}}`,
		"no deletionPolicy":  `{"spec":{"forProvider":{"deletionPolicy":""}}}`,
		"managementPolicies": `{"spec":{"managementPolicies":["Sometimes"]}}`,
	} {
		for _, o := range []client.Object{newDatabase(ns, "orders", named(ns)), newBaoSecret(ns, "orders", "x/"+ns)} {
			pause(o)
			if err := p.Client.Create(t.Context(), o); err != nil && !kerrors.IsAlreadyExists(err) {
				t.Fatalf("cannot create %T: %v", o, err)
			}
			err := p.Client.Patch(t.Context(), o, client.RawPatch("application/merge-patch+json", []byte(format)))
			if !kerrors.IsInvalid(err) {
				t.Errorf("%T with unknown %s: got error %v", o, what, err)
			}
		}
	}
	db, baoSecret := newDatabase(ns, "orders", named(ns)), newBaoSecret(ns, "orders", "x/"+ns)
	for _, o := range []client.Object{db, baoSecret} {
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
			t.Fatalf("cannot get %T: %v", o, err)
		}
		remove(t, o)
	}
	if db.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionRetain || baoSecret.Spec.ForProvider.DeletionPolicy != commonv1alpha1.DeletionRetain {
		t.Error("the default policy does not retain data")
	}
}
