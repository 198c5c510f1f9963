package team

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// Delete deletes the team, its service account and the credential: the Secret that stores the
// team's id and API key. It finds the team by the credential, not by the spec.
func (e *external) Delete(ctx context.Context, mg *v1alpha1.Team) error {
	if err := e.deleteOrOrphan(ctx, mg); err != nil {
		return err // The credential remains, so the deletion is retried.
	}
	return e.store.Delete(ctx, e.cred)
}

// deleteOrOrphan deletes the team. It orphans the team only if the provider config is deleted too,
// because then the server may never come back: at once if there is no API key, or after the grace
// period if the server cannot be used.
func (e *external) deleteOrOrphan(ctx context.Context, mg *v1alpha1.Team) error {
	configTerminating := e.server != nil && e.server.Deleting // The config or its Bootstrap is being deleted.
	mayOrphan := connect.IsMissingServer(e.configErr) || configTerminating
	if e.configErr != nil {
		// The config is not usable. Use the key of the Bootstrap, which manages the provider's own account.
		fallback, err := e.oncall.ServerOf(ctx, e.cred)
		if err != nil {
			return err
		}
		if fallback == nil {
			return e.orphanOrFailWithoutKey(mg, mayOrphan)
		}
		e.server = fallback // deleteFromServer uses it.
	}
	err := e.deleteFromServer(ctx, mg)
	if !cannotUseServer(err) { // The deletion has succeeded, or has failed for another reason.
		e.outages.Reset(e.cred.Endpoint) // The next outage starts a new grace period.
		return err
	}
	if mayOrphan && e.outages.GracePeriodExpired(e.cred.Endpoint) {
		e.Orphaned(mg, err)
		return nil
	}
	return err
}

// orphanOrFailWithoutKey handles a deletion for which neither the config nor the Bootstrap has a key.
func (e *external) orphanOrFailWithoutKey(mg *v1alpha1.Team, mayOrphan bool) error {
	if !cannotUseServer(e.configErr) { // Other errors of the config are not an outage, and never orphan.
		e.outages.Reset(e.cred.Endpoint)
		return e.configErr
	}
	if mayOrphan {
		e.Orphaned(mg, e.configErr)
		return nil
	}
	return e.configErr
}

// cannotUseServer reports whether the server does not respond or refuses the key, or whether the
// provider config is not usable. It returns false for nil.
func cannotUseServer(err error) bool {
	keyRefused := terdut.IsUnauthorized(err) || terdut.IsForbidden(err)
	r := connect.ReasonOf(err, "")
	configUnusable := r == v1alpha1.ReasonServerNotFound || r == v1alpha1.ReasonConfigNotReady || r == v1alpha1.ReasonServerChanged
	return terdut.IsUnreachable(err) || keyRefused || configUnusable
}

// deleteFromServer deletes the team and its service account, and verifies that they are gone. An
// account without keys can remain, because not every server can delete accounts.
func (e *external) deleteFromServer(ctx context.Context, mg *v1alpha1.Team) error {
	if serverWasReset(e.cred, e.server) {
		return nil // The team is gone, and its id may belong to another team now.
	}
	team, err := e.gatherForDelete(ctx, mg)
	if err != nil {
		return err
	}
	if team == nil && e.facts.account == nil {
		return nil
	}
	if team != nil {
		if err := e.deleteTeam(ctx, mg, team); err != nil {
			return err
		}
	}
	if e.facts.account != nil {
		if err := e.deleteAccount(ctx, mg); err != nil {
			return err
		}
	}
	// Read the server again to verify the result.
	if team, err = e.gatherForDelete(ctx, mg); err != nil {
		return err
	}
	keysRevoked := !e.facts.keyWorks && len(e.facts.keys) == 0
	accountRemoved := e.facts.account == nil || keysRevoked
	if team == nil && accountRemoved {
		return nil
	}
	// The next reconcile deletes again. ReasonUnreachable is only the reason of the condition.
	// terdut.IsUnreachable does not match it, so this error never leads to orphaning.
	return connect.WithReason(errors.New("the team or its service account still exists after it was deleted"), v1alpha1.ReasonUnreachable)
}

// gatherForDelete reads e.facts from the server, and returns the team to delete. That is nil if the
// team is gone or may have another owner.
func (e *external) gatherForDelete(ctx context.Context, mg *v1alpha1.Team) (*terdut.Team, error) {
	if err := e.gather(ctx, mg); err != nil {
		return nil, err
	}
	team, err := findOwnTeam(mg, e.cred, e.server, e.facts)
	if connect.ReasonOf(err, "") == v1alpha1.ReasonConflict {
		e.Event(mg, reasonLeft, "did not delete team %d, which may have another owner", e.cred.TeamID)
		return nil, nil
	}
	return team, err
}

// deleteTeam deletes the team. Some servers refuse that while its service account exists. It then
// deletes the account and tries again, unless a policy, switch or integration still needs its key.
func (e *external) deleteTeam(ctx context.Context, mg *v1alpha1.Team, t *terdut.Team) error {
	err := e.server.Client.DeleteTeam(ctx, t.ID)
	if terdut.IsConflict(err) && e.facts.account != nil {
		used, listErr := e.hasChildren(ctx, mg)
		if listErr != nil {
			return listErr
		}
		if !used {
			if err := e.deleteAccount(ctx, mg); err != nil {
				return err
			}
			err = e.server.Client.DeleteTeam(ctx, t.ID)
		}
	}
	switch {
	case terdut.IsConflict(err):
		return report.Blocked(v1alpha1.ReasonInUse, "%s", err)
	case err != nil && !terdut.IsNotFound(err):
		return err
	}
	e.Event(mg, reasonDeleted, "deleted team %d %q", t.ID, t.Name)
	return nil
}

// hasChildren reports whether a policy, switch or integration refers to the Team.
func (e *external) hasChildren(ctx context.Context, mg *v1alpha1.Team) (bool, error) {
	for _, l := range []resource.ManagedList{&v1alpha1.EscalationPolicyList{}, &v1alpha1.DeadmanSwitchList{}, &v1alpha1.IntegrationList{}} {
		if err := e.kube.List(ctx, l, client.InNamespace(mg.GetNamespace())); err != nil {
			return false, fmt.Errorf("cannot list the objects of the Team: %w", err)
		}
		for _, o := range l.GetItems() {
			if index.RefersToTeam(o, mg) {
				return true, nil
			}
		}
	}
	return false, nil
}
