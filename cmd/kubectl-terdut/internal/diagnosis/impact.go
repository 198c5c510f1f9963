package diagnosis

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
)

// An impact is whether applications are affected by a problem.
type impact string

const (
	impactNone    impact = "None"
	impactFailing impact = "Failing"
	impactUnknown impact = "Unknown"
)

// postgresProblems are problems of a PostgreSQL server that applications probably have too.
var postgresProblems = []string{
	string(postgresqlv1alpha1.ReasonInstanceUnreachable), string(postgresqlv1alpha1.ReasonTooManyConnections), string(postgresqlv1alpha1.ReasonReadOnly),
}

// impactOf returns how the problem p affects the applications that use o, and a sentence for the user.
// p can be a condition of another object, such as a composed resource or the provider. Both results
// are empty if there is nothing to report.
func impactOf(o *objects.Object, p problem) (impact, string) {
	switch o.GetKind() {
	case "Tenant", "PGDatabase":
		return loginImpact(o, p)
	case "TerdutServer":
		return onCallServerImpact(o)
	case "TerdutTeam", "Integration":
		return alertImpact(o)
	case "SecretContract":
		if o.IsReady() {
			return "", ""
		}
		return impactUnknown, fmt.Sprintf("Running Pods keep the values that they started with. New Pods that use Secret %q may fail.", secretOf(o))
	}
	return "", ""
}

// secretOf returns the name of the Secret that the object delivers or checks.
func secretOf(o *objects.Object) string {
	return cmp.Or(o.Text("status", "secretRef", "name"), o.Text("spec", "secretRef", "name"), o.Text("spec", "forProvider", "loginCheck", "secretRef", "name"))
}

// loginImpact reports whether the login in the Secret of a Tenant or PGDatabase works. It relies on
// LoginVerified, the result of the provider's last login with that Secret.
func loginImpact(o *objects.Object, p problem) (impact, string) {
	secret := secretOf(o)
	if secret == "" {
		return "", ""
	}
	// Check for a lost database first, because the last login can have succeeded before the loss.
	if p.Reason == string(postgresqlv1alpha1.ReasonDataLost) && p.object.GetKind() == postgresqlv1alpha1.PGDatabaseKind {
		return impactFailing, "Applications probably fail: the provider does not find the database on the server."
	}
	login := o.Condition(v1alpha1.TypeLoginVerified)
	switch login.Reason {
	case string(postgresqlv1alpha1.ReasonLoginRejected):
		return impactFailing, fmt.Sprintf("Applications cannot log in: the server rejects the login in Secret %q.", secret)
	case string(postgresqlv1alpha1.ReasonEndpointUnreachable):
		return impactFailing, fmt.Sprintf("Applications probably fail: the provider cannot log in at the address in Secret %q.", secret)
	}
	db := o.Find(postgresqlv1alpha1.PGDatabaseKind) // o itself, or its composed resource.
	if login.Status != metav1.ConditionTrue {
		if neverVerified := db != nil && db.Text("status", "atProvider", "loginVerifiedTime") == ""; neverVerified {
			return impactFailing, fmt.Sprintf("Applications that need Secret %q cannot start yet: no login with it has succeeded.", secret)
		}
		return impactUnknown, loginNotVerifiable(secret)
	}
	// The last login succeeded. Applications work, unless there is a reason to doubt that result.
	switch {
	case slices.Contains(postgresProblems, p.Reason):
		return impactUnknown, fmt.Sprintf("Applications are probably affected too. The last login with Secret %q succeeded, but was before this problem.", secret)
	case loginVerifiedIsStale(db, p):
		return impactUnknown, loginNotVerifiable(secret)
	case login.Reason == string(postgresqlv1alpha1.ReasonAddressNotChecked):
		return impactUnknown, login.Message // The provider has not tried the address that applications use.
	}
	return impactNone, "Applications are not affected: " + loginWorks(secret)
}

// loginVerifiedIsStale reports whether the provider cannot keep LoginVerified up to date. db can be nil.
func loginVerifiedIsStale(db *objects.Object, p problem) bool {
	providerDown := p.object.GetKind() == "Provider"
	reconcileFails := db != nil && db.Condition(objects.Synced).Status == metav1.ConditionFalse
	mayBeWrongServer := p.Reason == string(postgresqlv1alpha1.ReasonIdentityChanged) || p.Reason == string(postgresqlv1alpha1.ReasonRestoredCopy)
	return providerDown || reconcileFails || mayBeWrongServer
}

func loginWorks(secret string) string { return fmt.Sprintf("the login in Secret %q works.", secret) }

func loginNotVerifiable(secret string) string {
	return fmt.Sprintf("Applications may be affected: the login in Secret %q cannot be verified now.", secret)
}

// onCallServerImpact reports whether an on-call server receives alerts.
func onCallServerImpact(o *objects.Object) (impact, string) {
	serverReady := o.Condition(v1alpha1.TypeServerReady)
	// ServerReady can be False although the server runs, so use it only if the Deployment is not known.
	available := serverReady.Status == metav1.ConditionTrue
	if d := o.Find("Deployment"); d != nil {
		available = objects.Field[int64](d, "status", "availableReplicas") > 0
	}
	switch {
	case !available:
		return impactFailing, "No replica of the on-call server is available, so no alerts arrive."
	case serverReady.Reason == v1alpha1.ReasonRouteRejected:
		return impactUnknown, "The on-call server runs, but senders outside the cluster cannot reach it."
	}
	return impactNone, "The on-call server runs and receives alerts."
}

// alertImpact reports whether the webhooks of a team accept alerts.
func alertImpact(o *objects.Object) (impact, string) {
	integrations := o.All(oncallv1alpha1.IntegrationKind)
	if len(integrations) == 0 {
		return "", ""
	}
	for _, i := range integrations {
		if !i.IsReady() {
			return impactUnknown, fmt.Sprintf("The webhook of Integration %q is not ready, so alerts may not arrive.", i.GetName())
		}
	}
	return impactNone, "Alerts arrive: all webhooks are ready."
}
