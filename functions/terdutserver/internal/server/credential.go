package server

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// This file restarts the replicas when the Secret with their database password changes. Functions
// do not read Secrets, so composeCredential composes a SecretCheck, whose status has the time of the
// last change. restartAnnotations copies that time to the Pod template.

const (
	// annotationRestart of the Pod template is the time of a change of the database's Secret. A new
	// value restarts the replicas, because they read the Secret when they start.
	annotationRestart = "terdut.ryuvia.com/database-credential-changed"
	// restartDelay is how long the Secret must be unchanged before the replicas are restarted. The
	// SecretCheck can report a change 10 seconds late.
	restartDelay = 15 * time.Second
)

// A credential is the state of the Secret with the database password.
type credential struct {
	// secret is the name of the Secret. It is empty if the database has no password.
	secret string
	// checked is true when the SecretCheck has a result.
	checked bool
	// existsCondition is the condition SecretExists of that result.
	existsCondition xpv2.Condition
	// version is the UID and the resource version of the Secret. It is empty if the Secret does not
	// exist or cannot be read.
	version string
	// changedAt is when the data of the Secret last changed.
	changedAt time.Time
}

// missing reports whether the Secret does not exist.
func (c credential) missing() bool {
	return c.checked && c.existsCondition.Status == corev1.ConditionFalse
}

// composeCredential composes the SecretCheck of the database's Secret, and sets s.credential from
// its result.
func (s *server) composeCredential() {
	check, ref := s.secretCheck, s.password()
	if p := check.Spec.ForProvider; ref == nil && !s.database.ready && len(p.RequiredKeys) > 0 {
		// The name of the Secret is unknown until the database is ready again. Take it from the
		// existing SecretCheck, which Crossplane would otherwise delete.
		ref = &commonv1alpha1.LocalSecretKeySelector{Name: p.SecretRef.Name, Key: p.RequiredKeys[0].Name}
	}
	if ref == nil {
		return
	}
	if check.Exists || (s.database.ready && s.namesFree) {
		check.ComposeWithHash(map[string]any{"forProvider": map[string]any{
			"secretRef": map[string]any{"name": ref.Name}, "requiredKeys": []any{map[string]any{"name": ref.Key, "nonEmpty": false}},
		}})
		check.SetReady(true) // A failed check also counts as ready. credentialCondition reports the result.
	}
	s.credential.secret = ref.Name
	s.credential.existsCondition, s.credential.checked = check.Current().Get(secretsv1alpha1.TypeSecretExists)
	seen := check.Status.AtProvider.ObservedSecret
	if seen != nil && seen.Name == ref.Name && s.credential.existsCondition.Status == corev1.ConditionTrue {
		s.credential.version = seen.UID + "/" + seen.ResourceVersion
		if seen.DataChangedTime != nil {
			s.credential.changedAt = seen.DataChangedTime.Time
		}
	}
}

// password returns the Secret key that replicas read the database password from, or nil.
func (s *server) password() *commonv1alpha1.LocalSecretKeySelector {
	for _, v := range s.env() {
		if v.Name == envPassword && v.ValueFrom != nil {
			return v.ValueFrom.SecretKeyRef
		}
	}
	return nil
}

// restartAnnotations returns the annotations of the Pod template. They change when the replicas
// have an outdated credential and the new credential works.
func (s *server) restartAnnotations() map[string]any {
	d := s.deployment
	if !d.Exists {
		return nil // New replicas read the current Secret.
	}
	restart := d.Spec.Template.Annotations[annotationRestart]
	c := s.credential
	// A Tenant reports the version of its Secret that has logged in. Other databases report none.
	works := s.database.ready && (s.database.verifiedSecret == "" || s.database.verifiedSecret == c.version)
	settled := s.Now.Sub(c.changedAt) >= restartDelay
	if c.changedSince(d) && works && settled {
		restart = c.changedAt.UTC().Format(time.RFC3339)
	}
	if restart == "" {
		return nil
	}
	return map[string]any{annotationRestart: restart}
}

// changedSince reports whether the data of the Secret has changed since the Deployment was created
// or restarted for an earlier change.
func (c credential) changedSince(d *deployment) bool {
	created, restarted := d.Metadata.CreationTimestamp.Time, composite.Time(d.Spec.Template.Annotations[annotationRestart])
	return c.changedAt.After(created) && c.changedAt.After(restarted)
}

const messageCredential = "Waiting until all replicas run with the current credential."

// credentialCondition is True when all replicas were started after the last change of the
// database's Secret. The TerdutServer is not ready while it waits.
func (s *server) credentialCondition() composite.Condition {
	const ct = v1alpha1.TypeDatabaseCredentialCurrent
	c := s.credential
	noSecret := c.secret == ""
	unreadable := c.version == ""
	switch {
	case noSecret && s.secretCheck.Exists: // Crossplane still has to delete the SecretCheck.
		return composite.Waiting(ct, messageRemoving)
	case noSecret && s.database.ready:
		return composite.Condition{
			Type: ct, Status: corev1.ConditionTrue, Reason: v1alpha1.ReasonNoCredential, Message: "The server logs in to the database without a Secret.",
		}
	case !c.checked:
		return composite.Waiting(ct, messageCredential)
	case c.missing():
		return composite.False(ct, v1alpha1.ReasonNotFound, "Secret %q does not exist, so new replicas cannot start.", c.secret)
	case unreadable:
		return composite.Condition{Type: ct, Status: corev1.ConditionUnknown, Reason: string(c.existsCondition.Reason), Message: c.existsCondition.Message}
	case !s.deployment.UpToDate || !rolledOut(s.deployment) || c.changedSince(s.deployment):
		return composite.Waiting(ct, messageCredential)
	}
	return composite.Available(ct)
}
