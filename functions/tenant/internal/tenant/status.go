package tenant

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
)

// report returns the composed resources with the status and the conditions of the Tenant. The
// argument is the condition LoginsReady.
func (t *tenant) report(logins composite.Condition) *composite.Composition {
	xr, conditions := t.Composite, t.conditions()
	cause := t.cause(conditions)
	status := t.status(t.phase(cause))
	// Crossplane never removes a condition, so it must stay correct after the last login is removed.
	if len(t.logins) > 0 || composite.HasCondition(xr, v1alpha1.TypeLoginsReady) {
		conditions = append(conditions, logins)
	}
	if status.Phase == v1alpha1.PhaseReady && logins.Status != corev1.ConditionTrue {
		// The database works. Ready waits for all logins.
		status.Phase, cause = v1alpha1.PhaseCredentialProjected, logins
	}
	ready := status.Phase == v1alpha1.PhaseReady
	out := &composite.Composition{
		Resources:    t.Resources,
		Conditions:   append(conditions, composite.Availability(ready, cause)),
		Ready:        ready,
		InProgress:   !ready && t.awaitsFirstLogin() && !slices.ContainsFunc(conditions, failed),
		Requirements: t.Requirements,
	}
	for _, p := range status.PreviousLogins() {
		if p.Overdue {
			out.Warnings = append(out.Warnings, composite.Warning{Reason: "PreviousLoginInUse", Message: p.Summary()})
		}
	}
	if out.IsCreating(t.Input) { // A new Tenant that has been InProgress since its first call.
		t.setCreationStatus(out, status)
	} else {
		t.setFullStatus(out, status)
	}
	return out
}

// setFullStatus sets out.Status. Crossplane writes the status first and the conditions in a second
// update, so a client could read a new status with old conditions. To prevent that, the previous
// status stays until the new conditions are written, and the next call returns the new one.
func (t *tenant) setFullStatus(out *composite.Composition, status *v1alpha1.TenantStatus) {
	xr := t.Composite
	out.Status = t.Encode(status).AsMap()
	// The value 0 means that the status is outdated. Set it in the map, because the struct omits 0.
	out.Status["observedGeneration"] = composite.ObservedGeneration(xr, t.Subject, out.Ready)
	// Clients that wait for Ready read the status next, so it must not be held back then.
	becomesReady := out.Ready && composite.ReportsNotReady(xr)
	if !becomesReady {
		out.KeepStatusWhileConditionsChange(xr, t.Subject) // This can replace out.Status, so it comes first.
	}
	out.EndCreation(xr) // Adds the generation to conditions that setCreationStatus has left.
	// Never hold back Delete: a previous status with Retain would hide a risk of data loss.
	if status.DeletionPolicy == commonv1alpha1.DeletionDelete {
		out.Status["deletionPolicy"] = string(status.DeletionPolicy)
	}
}

// setCreationStatus sets a short out.Status and constant conditions, because each update of a new
// Tenant causes another reconcile. Only the phase changes, when the ExternalSecret is composed.
func (t *tenant) setCreationStatus(out *composite.Composition, s *v1alpha1.TenantStatus) {
	short := &v1alpha1.TenantStatus{Phase: v1alpha1.PhasePlanned, Database: s.Database, Owner: s.Owner, SecretRef: s.SecretRef, DeletionPolicy: s.DeletionPolicy}
	if _, composed := t.Resources[delivery.ResourceExternalSecret]; composed {
		short.Phase = v1alpha1.PhaseExternalSecretCreated // Crossplane creates it before it writes the status.
	}
	out.Status = t.Encode(short).AsMap()
	out.ReportCreation(t.Composite) // Replaces the conditions.
}

// awaitsFirstLogin reports whether the Tenant has a Secret that was never delivered and verified.
func (t *tenant) awaitsFirstLogin() bool {
	ownerIsNew := !t.credential.Written() || t.database.Status.AtProvider.LoginVerifiedTime == nil
	loginIsNew := func(l *additionalLogin) bool { return l.credential.observed.LoginVerifiedTime == nil && !l.expired() }
	return ownerIsNew || slices.ContainsFunc(t.logins, loginIsNew)
}

func failed(c composite.Condition) bool { return c.Status != corev1.ConditionTrue && !inProgress(c) }

func (t *tenant) status(phase v1alpha1.TenantPhase) *v1alpha1.TenantStatus {
	c, observed := t.credential, t.database.Status.AtProvider
	consumer, known := t.connectionSettings()
	if !known {
		// Keep the previous connection settings.
		port, _ := strconv.ParseInt(c.value(keyPort), 10, 32) // Zero is left out.
		consumer.Host, consumer.HostAddr, consumer.Port = c.value(keyHost), c.value(keyHostAddr), int32(port)
	}
	s := &v1alpha1.TenantStatus{
		Phase:          phase,
		Database:       *t.spec.Database,
		Owner:          *t.spec.Owner,
		Host:           consumer.Host,
		HostAddr:       consumer.HostAddr,
		Port:           consumer.Port,
		SecretRef:      &commonv1alpha1.LocalSecretReference{Name: c.Secret},
		KVURL:          c.KV().URL,
		DeletionPolicy: t.deletionPolicy(),
	}
	for _, e := range observed.Extensions {
		s.Extensions = append(s.Extensions, e.Name)
	}
	s.Credential = c.status()
	for _, l := range t.logins {
		s.Logins = append(s.Logins, v1alpha1.TenantLoginStatus{Name: l.entry.Name, Credential: l.credential.status()})
	}
	return s
}

// deletionPolicy returns Delete if deleting the Tenant now could delete anything: a managed resource
// has this policy, or gets it with this response.
func (t *tenant) deletionPolicy() commonv1alpha1.DeletionPolicy {
	policies := []commonv1alpha1.DeletionPolicy{
		t.spec.DeletionPolicy, t.database.Spec.ForProvider.DeletionPolicy, t.credential.BaoSecret.Spec.ForProvider.DeletionPolicy,
	}
	for _, l := range t.logins {
		policies = append(policies, l.pgLogin.Spec.ForProvider.DeletionPolicy, l.credential.BaoSecret.Spec.ForProvider.DeletionPolicy)
	}
	if slices.Contains(policies, commonv1alpha1.DeletionDelete) {
		return commonv1alpha1.DeletionDelete
	}
	return commonv1alpha1.DeletionRetain
}
