package secretcheck

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/contract"
	"github.com/ryuvia/provider-terdut/internal/contract/consume"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
)

// restartFacts say whether it is safe to restart workloads after their Secret has changed. New Pods
// must be able to log in to their database, and their other Secrets must be valid.
type restartFacts struct {
	// loginVerified is false until each PGDatabase and PGLogin that tests the Secret has logged in
	// with its current version.
	loginVerified bool
	// loginKeys are empty unless a rotation changes the user name in the Secret.
	loginKeys loginKeys
	// invalidSecrets has the names of Secrets by index.WorkloadKey.
	invalidSecrets map[string][]string
	// readErr is set if other SecretChecks, PGDatabases or PGLogins cannot be read.
	readErr error
}

// gatherRestart reads the restartFacts. It stores errors in them, because other checks still work.
func (e *external) gatherRestart(ctx context.Context, mg *v1alpha1.SecretCheck, s *corev1.Secret) *restartFacts {
	logins, loginsErr := e.listLogins(ctx, s)
	invalid, invalidErr := e.invalidSecrets(ctx, mg)
	r := &restartFacts{loginVerified: true, loginKeys: loginKeysOf(s, logins), invalidSecrets: invalid, readErr: errors.Join(loginsErr, invalidErr)}
	if r.readErr != nil {
		ctrl.LoggerFrom(ctx).Error(r.readErr, "cannot decide about restarts")
	}
	for _, l := range logins {
		// The condition alone can be about the previous password, as when the server does not respond.
		r.loginVerified = r.loginVerified && l.status == corev1.ConditionTrue && l.verifiedVersion == connect.Version(s)
	}
	return r
}

// A login has the fields with which a PGDatabase or PGLogin tests the credential in a Secret.
type login struct {
	check  *postgresqlv1alpha1.LoginCheck
	second *postgresqlv1alpha1.SecondLogin
	// verifiedVersion is the version of the Secret that last worked.
	verifiedVersion string
	// status is that of the condition LoginVerified.
	status corev1.ConditionStatus
}

// listLogins returns the PGDatabases and PGLogins that test a Secret.
func (e *external) listLogins(ctx context.Context, s *corev1.Secret) ([]login, error) {
	databases, pgLogins := &postgresqlv1alpha1.PGDatabaseList{}, &postgresqlv1alpha1.PGLoginList{}
	for _, l := range []client.ObjectList{databases, pgLogins} {
		if err := e.live.List(ctx, l, client.InNamespace(s.Namespace)); err != nil && !notServed(err) {
			return nil, fmt.Errorf("cannot list PGDatabases and PGLogins: %w", err)
		}
	}
	var all []login
	for _, d := range databases.Items {
		status := d.GetCondition(postgresqlv1alpha1.TypeLoginVerified).Status
		all = append(all, login{d.Spec.ForProvider.LoginCheck, d.Spec.ForProvider.Owner.SecondLogin, d.Status.AtProvider.LoginVerifiedSecret, status})
	}
	for _, l := range pgLogins.Items {
		status := l.GetCondition(postgresqlv1alpha1.TypeLoginVerified).Status
		all = append(all, login{l.Spec.ForProvider.LoginCheck, l.Spec.ForProvider.SecondLogin, l.Status.AtProvider.LoginVerifiedSecret, status})
	}
	return slices.DeleteFunc(all, func(l login) bool { return l.check == nil || l.check.SecretRef.Name != s.Name }), nil
}

// invalidSecrets returns the Secrets that other SecretChecks report as missing, invalid or unusable,
// for each workload that they name.
func (e *external) invalidSecrets(ctx context.Context, mg *v1alpha1.SecretCheck) (map[string][]string, error) {
	l := &v1alpha1.SecretCheckList{}
	if err := e.live.List(ctx, l, client.InNamespace(mg.Namespace)); err != nil {
		return nil, fmt.Errorf("cannot list SecretChecks: %w", err)
	}
	secrets := map[string][]string{}
	for _, other := range l.Items {
		if other.Name == mg.Name || other.DeletionTimestamp != nil {
			continue
		}
		missing := other.GetCondition(v1alpha1.TypeSecretExists).Status == corev1.ConditionFalse
		invalid := other.GetCondition(v1alpha1.TypeKeysValid).Status == corev1.ConditionFalse
		for _, w := range other.Spec.ForProvider.WorkloadRefs {
			s := statusOf(other.Status.AtProvider.WorkloadStatuses, w)
			breaksLogin := s != nil && s.Restart != nil && s.Restart.Reason == contract.ReasonRestartWouldBreakLogin
			if missing || invalid || breaksLogin {
				key := index.WorkloadKey(w.Kind, w.Name)
				secrets[key] = append(secrets[key], other.Spec.ForProvider.SecretRef.Name)
			}
		}
	}
	return secrets, nil
}

// usesInvalidSecret reports whether new Pods of a workload would get one of the invalid Secrets.
func (r *restartFacts) usesInvalidSecret(w workload) bool {
	return slices.ContainsFunc(r.invalidSecrets[index.WorkloadKey(w.Kind, w.Name)], func(secret string) bool {
		return len(consume.Uses(&w.template.Spec, consume.Target{Secret: secret})) > 0
	})
}
