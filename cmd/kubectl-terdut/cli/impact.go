package cli

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
)

// An Impact is whether applications are affected by a problem.
type impact string

const (
	impactNone    impact = "None"
	impactFailing impact = "Failing"
	impactUnknown impact = "Unknown"
)

// serverProblems are problems of a PostgreSQL server that applications probably have too.
var serverProblems = []string{
	string(postgresqlv1alpha1.ReasonInstanceUnreachable), string(postgresqlv1alpha1.ReasonTooManyConnections), string(postgresqlv1alpha1.ReasonReadOnly),
}

// impact returns whether applications work, and a sentence about it. It is empty for objects that
// applications do not use.
func (o *object) impact(p problem) (impact, string) {
	switch o.GetKind() {
	case "Tenant", "PGDatabase":
		return o.loginImpact(p)
	case "TerdutServer":
		return o.serverImpact()
	case "TerdutTeam", "Integration":
		return o.alertImpact()
	case "SecretContract":
		if o.isReady() {
			return "", ""
		}
		return impactUnknown, fmt.Sprintf("Running Pods keep the values that they started with. New Pods that use Secret %q may fail.", o.secret())
	}
	return "", ""
}

// secret returns the name of the Secret that the object delivers or checks.
func (o *object) secret() string {
	for _, path := range [][]string{{"status", "secretRef", "name"}, {"spec", "secretRef", "name"}, {"spec", "forProvider", "loginCheck", "secretRef", "name"}} {
		if s := o.text(path...); s != "" {
			return s
		}
	}
	return ""
}

// notAffected begins the sentence about applications that work.
const notAffected = "Applications are not affected: "

// loginImpact reports whether the delivered login works.
func (o *object) loginImpact(p problem) (impact, string) {
	secret := o.secret()
	if secret == "" {
		return "", ""
	}
	login, db := o.condition(v1alpha1.TypeLoginVerified), o.find(postgresqlv1alpha1.PGDatabaseKind)
	// The provider does not verify the login while it does not run, cannot reconcile the object, or
	// does not know whether the server is the right one.
	unverified := p.object.GetKind() == "Provider" || db != nil && db.condition(typeSynced).Status == metav1.ConditionFalse ||
		slices.Contains([]string{string(postgresqlv1alpha1.ReasonIdentityChanged), string(postgresqlv1alpha1.ReasonRestoredCopy)}, p.Reason)
	switch {
	case p.Reason == string(postgresqlv1alpha1.ReasonDataLost) && p.object.GetKind() == postgresqlv1alpha1.PGDatabaseKind:
		return impactFailing, "Applications probably fail: the provider does not find the database on the server."
	case login.Reason == string(postgresqlv1alpha1.ReasonLoginRejected):
		return impactFailing, fmt.Sprintf("Applications cannot log in: the server rejects the login in Secret %q.", secret)
	case login.Status == metav1.ConditionTrue && slices.Contains(serverProblems, p.Reason):
		return impactUnknown, fmt.Sprintf("Applications are probably affected too. The last login with Secret %q succeeded, but was before this problem.", secret)
	case login.Status == metav1.ConditionTrue && !unverified:
		return impactNone, fmt.Sprintf(notAffected+"the login in Secret %q works.", secret)
	case login.Status != metav1.ConditionTrue && db != nil && db.text("status", "atProvider", "loginVerifiedTime") == "":
		return impactFailing, fmt.Sprintf("Applications that need Secret %q cannot start yet: no login with it has succeeded.", secret)
	}
	return impactUnknown, fmt.Sprintf("Applications may be affected: the login in Secret %q cannot be verified now.", secret)
}

// serverImpact reports whether an on-call server receives alerts.
func (o *object) serverImpact() (impact, string) {
	server := o.condition(v1alpha1.TypeServerReady)
	available := server.Status == metav1.ConditionTrue
	if d := o.find("Deployment"); d != nil {
		n, _, _ := unstructured.NestedInt64(d.Object, "status", "availableReplicas")
		available = n > 0
	}
	switch {
	case !available:
		return impactFailing, "No replica of the on-call server is available, so no alerts arrive."
	case server.Reason == v1alpha1.ReasonRouteRejected:
		return impactUnknown, "The on-call server runs, but senders outside the cluster cannot reach it."
	}
	return impactNone, "The on-call server runs and receives alerts."
}

// alertImpact reports whether the webhooks of a team accept alerts.
func (o *object) alertImpact() (impact, string) {
	integrations := o.all(oncallv1alpha1.IntegrationKind)
	if len(integrations) == 0 {
		return "", ""
	}
	for _, i := range integrations {
		if !i.isReady() {
			return impactUnknown, fmt.Sprintf("The webhook of Integration %q is not ready, so alerts may not arrive.", i.GetName())
		}
	}
	return impactNone, "Alerts arrive: all webhooks are ready."
}
