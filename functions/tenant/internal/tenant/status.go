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

// report returns the composed resources with the status and the conditions of the Tenant.
func (t *tenant) report(loginsReady composite.Condition) *composite.Composition {
	conditions := t.conditions()
	phase, cause := t.phaseAndCause(conditions, loginsReady)
	status, ready := t.status(phase), phase == v1alpha1.PhaseReady
	// Crossplane never removes a condition, so LoginsReady must stay correct after the last login is removed.
	if len(t.logins) > 0 || composite.HasCondition(t.Composite, v1alpha1.TypeLoginsReady) {
		conditions = append(conditions, loginsReady)
	}
	// A Tenant is in progress until each of its Secrets has worked once, unless a step has failed.
	inProgress := !ready && t.hasUnverifiedSecret() && !slices.ContainsFunc(conditions, failed)
	out := &composite.Composition{
		Resources:    t.Resources,
		Conditions:   append(conditions, composite.Availability(ready, cause)),
		Ready:        ready,
		InProgress:   inProgress,
		Requirements: t.Requirements,
	}
	for _, p := range status.PreviousLogins() {
		if p.Overdue {
			out.Warnings = append(out.Warnings, composite.Warning{Reason: "PreviousLoginInUse", Message: p.Summary()})
		}
	}
	if out.IsCreating(t.Input) { // The Tenant is new, has always been in progress, and has not stalled.
		t.setCreationStatus(out, status)
	} else {
		t.setFullStatus(out, status)
	}
	return out
}

// phaseAndCause returns the phase, and the condition that explains why the Tenant is not Ready. The
// database and its owner role decide both. Additional logins count only when those are ready.
func (t *tenant) phaseAndCause(ownerConditions []composite.Condition, loginsReady composite.Condition) (v1alpha1.TenantPhase, composite.Condition) {
	cause := t.cause(ownerConditions)
	phase := t.phase(cause)
	if phase == v1alpha1.PhaseReady && loginsReady.Status != corev1.ConditionTrue {
		return v1alpha1.PhaseCredentialProjected, loginsReady // Stay in the last phase before Ready.
	}
	return phase, cause
}

// setFullStatus sets out.Status for a Tenant whose creation has ended.
//
// Crossplane writes the status first and the conditions in a second update, so a client could read a
// new status with old conditions. Therefore a call that changes conditions keeps the previous status,
// and the next call returns the new one.
func (t *tenant) setFullStatus(out *composite.Composition, status *v1alpha1.TenantStatus) {
	xr := t.Composite
	// A Tenant that becomes Ready gets the new status at once: clients that wait for Ready read it next.
	becomesReady := out.Ready && composite.ReportsNotReady(xr)
	if out.ChangesConditions(xr, t.Subject) && !becomesReady {
		out.UsePreviousStatus(xr, t.Subject)
		// Never postpone the policy Delete: a previous Retain would hide a risk of data loss.
		if status.DeletionPolicy == commonv1alpha1.DeletionDelete {
			out.Status["deletionPolicy"] = string(commonv1alpha1.DeletionDelete)
		}
	} else {
		out.Status = t.Encode(status).AsMap()
		// Set it in the map, because 0 means "outdated" and omitempty would drop it from the struct.
		out.Status["observedGeneration"] = composite.ObservedGeneration(xr, t.Subject, out.Ready)
	}
	out.EndCreation(xr) // Adds observedGeneration to Crossplane's conditions if the creation left it out.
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

// hasUnverifiedSecret reports whether the Tenant has a Secret that was never delivered and verified.
func (t *tenant) hasUnverifiedSecret() bool {
	ownerIsNew := !t.credential.Written() || t.database.Status.AtProvider.LoginVerifiedTime == nil
	loginIsNew := func(l *additionalLogin) bool { return l.credential.roleStatus.LoginVerifiedTime == nil && !l.expired() }
	return ownerIsNew || slices.ContainsFunc(t.logins, loginIsNew)
}

// failed reports whether a step has failed, and does not just wait for an earlier one.
func failed(c composite.Condition) bool { return c.Status != corev1.ConditionTrue && !onlyWaits(c) }

func (t *tenant) status(phase v1alpha1.TenantPhase) *v1alpha1.TenantStatus {
	c, observed := t.credential, t.database.Status.AtProvider
	consumer, known := t.connectionSettings()
	if !known {
		// Keep the previous connection settings.
		port, _ := strconv.ParseInt(c.value(keyPort), 10, 32) // An invalid port becomes 0, which the status omits.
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
