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
)

// restartFacts say whether it is safe to restart workloads after their Secret has changed. New Pods
// must be able to log in to their database, and their other Secrets must be valid.
type restartFacts struct {
	// loginVerified reports whether the provider has logged in with the current version of the Secret,
	// for each PGDatabase and PGLogin whose loginCheck names it. It is true if there are none.
	loginVerified bool
	// loginKeys are empty unless a rotation changes the user name in the Secret.
	loginKeys loginKeys
	// otherChecks are the other SecretChecks of the namespace.
	otherChecks []v1alpha1.SecretCheck
	// readErr is set if other SecretChecks, PGDatabases or PGLogins cannot be read.
	readErr error
}

// gatherRestart reads the restartFacts. It stores errors in them, because other checks still work.
func (e *external) gatherRestart(ctx context.Context, mg *v1alpha1.SecretCheck, s *corev1.Secret) *restartFacts {
	logins, loginsErr := e.listLogins(ctx, s)
	others, othersErr := e.listOtherChecks(ctx, mg)
	r := &restartFacts{loginVerified: true, loginKeys: loginKeysOf(s, logins), otherChecks: others, readErr: errors.Join(loginsErr, othersErr)}
	if r.readErr != nil {
		ctrl.LoggerFrom(ctx).Error(r.readErr, "cannot decide about restarts")
	}
	for _, l := range logins {
		// Compare the version too: a True condition can still be about the previous password.
		r.loginVerified = r.loginVerified && l.status == corev1.ConditionTrue && l.verifiedVersion == connect.Version(s)
	}
	return r
}

// A login has the fields with which a PGDatabase or PGLogin tests the credential in a Secret.
type login struct {
	check *postgresqlv1alpha1.LoginCheck
	// second is the second of the two roles between which rotations alternate, or nil.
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
		if err := e.live.List(ctx, l, client.InNamespace(s.Namespace)); err != nil && !notFound(err) {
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

func (e *external) listOtherChecks(ctx context.Context, mg *v1alpha1.SecretCheck) ([]v1alpha1.SecretCheck, error) {
	l := &v1alpha1.SecretCheckList{}
	if err := e.live.List(ctx, l, client.InNamespace(mg.Namespace)); err != nil {
		return nil, fmt.Errorf("cannot list SecretChecks: %w", err)
	}
	return slices.DeleteFunc(l.Items, func(c v1alpha1.SecretCheck) bool { return c.Name == mg.Name || c.DeletionTimestamp != nil }), nil
}

// usesInvalidSecret reports whether new Pods of a workload would get a Secret that another SecretCheck
// of this workload reports as missing, invalid or unusable.
func (r *restartFacts) usesInvalidSecret(w workload) bool {
	return slices.ContainsFunc(r.otherChecks, func(other v1alpha1.SecretCheck) bool {
		p := other.Spec.ForProvider
		namesWorkload := slices.ContainsFunc(p.WorkloadRefs, func(ref contract.Workload) bool { return ref.Kind == w.Kind && ref.Name == w.Name })
		missing := other.GetCondition(v1alpha1.TypeSecretExists).Status == corev1.ConditionFalse
		invalid := other.GetCondition(v1alpha1.TypeKeysValid).Status == corev1.ConditionFalse
		s := statusOf(other.Status.AtProvider.WorkloadStatuses, w.Workload)
		breaksLogin := s != nil && s.Restart != nil && s.Restart.Reason == contract.ReasonRestartWouldBreakLogin
		usesSecret := len(consume.Uses(&w.template.Spec, consume.Target{Secret: p.SecretRef.Name})) > 0
		return namesWorkload && usesSecret && (missing || invalid || breaksLogin)
	})
}
