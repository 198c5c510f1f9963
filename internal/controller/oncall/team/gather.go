package team

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
)

// facts are the state of the server that a Team depends on.
type facts struct {
	// teams are the candidates: those with the id, the previous name or the new name of the Team.
	teams []terdut.Team
	// managedBy maps the id of a candidate to the name of another Team object that manages it, or to
	// an empty string. It is filled only while this object has no team.
	managedBy map[int64]string
	// account is the service account that the provider has created for the team, or nil.
	account *terdut.ServiceAccount
	// keys are the ids of the account's keys, if the server can list them.
	keys []int64
	// keyWorks is true if the server accepts the stored key, and it belongs to the account.
	keyWorks bool
}

func (f facts) team(id int64) *terdut.Team {
	if i := slices.IndexFunc(f.teams, func(t terdut.Team) bool { return t.ID == id }); i >= 0 {
		return &f.teams[i]
	}
	return nil
}

// gather reads e.facts from the server. It searches with the id and the names in e.cred, the Secret
// that stores what the provider has created for this Team.
func (e *external) gather(ctx context.Context, mg *v1alpha1.Team) error {
	e.facts = facts{managedBy: map[int64]string{}}
	if e.cred.TeamID != 0 {
		if err := e.gatherAccount(ctx, mg); err != nil {
			return err
		}
		return e.gatherTeams(ctx, mg)
	}
	// The object has no team yet. It must not take over the team of another object.
	if err := e.gatherTeams(ctx, mg); err != nil {
		return err
	}
	for _, t := range e.facts.teams {
		owner, err := e.otherOwner(ctx, mg, t.ID)
		if err != nil {
			return err
		}
		e.facts.managedBy[t.ID] = owner
	}
	return nil
}

// gatherAccount reads the service account and its keys, and verifies the stored key.
func (e *external) gatherAccount(ctx context.Context, mg *v1alpha1.Team) error {
	cred, cl := e.cred, e.server.Client
	account, err := cl.FindServiceAccount(ctx, accountName(mg, cred.TeamID))
	if err != nil || account == nil {
		return err
	}
	keys, err := cl.ServiceAccountKeys(ctx, account.ID)
	if err != nil {
		return err
	}
	e.facts.account, e.facts.keys = account, keys.IDs
	// Only send the key to the endpoint that it was created for.
	if cred.Complete() && cred.Endpoint == e.server.Endpoint && cred.ServiceAccountID == account.ID {
		err := cl.WithToken(cred.Token).Verify(ctx)
		if err != nil && !terdut.IsUnauthorized(err) {
			return err
		}
		e.facts.keyWorks = err == nil
	}
	return nil
}

// gatherTeams reads the candidates for the object's team: first by name, then by id.
func (e *external) gatherTeams(ctx context.Context, mg *v1alpha1.Team) error {
	id, err := candidateID(mg, e.cred)
	if err != nil {
		return err
	}
	for _, name := range candidateNames(mg, e.cred) {
		t, err := e.server.Client.FindTeam(ctx, name)
		if terdut.IsAmbiguous(err) && e.cred.TeamID != 0 {
			continue // Several teams have this name. The stored id selects one below.
		}
		if err != nil {
			return err
		}
		if t != nil && e.facts.team(t.ID) == nil {
			e.facts.teams = append(e.facts.teams, *t)
		}
	}
	if id == 0 || e.facts.team(id) != nil {
		return nil
	}
	t, err := e.server.Client.Team(ctx, id)
	if err == nil {
		e.facts.teams = append(e.facts.teams, *t)
	}
	return terdut.IgnoreNotFound(err)
}

// candidateID returns the id of the team to read, or 0. It is the stored id, except for a new
// object: there, a user can set the external name to the id of a team to take over.
func candidateID(mg *v1alpha1.Team, cred *credential.Credential) (int64, error) {
	isNew := cred.TeamID == 0 && cred.PendingTeamName == "" // It has no team, and has sent no create.
	if isNew && !meta.WasDeleted(mg) {
		return identity.ExternalID(mg)
	}
	return cred.TeamID, nil
}

// candidateNames returns the stored name of the team, and the name in the spec if that is new.
func candidateNames(mg *v1alpha1.Team, cred *credential.Credential) []string {
	var names []string
	if cred.PendingTeamName != "" { // A create was interrupted. The server may have lower-cased the name.
		names = []string{cred.PendingTeamName, identity.Folded(cred.PendingTeamName)}
	} else if cred.TeamID != 0 {
		names = []string{cred.TeamNameOnServer}
	}
	nameIsNew := cred.TeamID == 0 || cred.TeamName != nameOf(mg)
	if nameIsNew && !meta.WasDeleted(mg) {
		names = append(names, nameOf(mg))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// otherOwner returns the name of another Team object that manages a team, or an empty string.
func (e *external) otherOwner(ctx context.Context, mg *v1alpha1.Team, id int64) (string, error) {
	all, err := e.store.All(ctx)
	if err != nil {
		return "", err
	}
	for _, c := range all {
		if c.Endpoint != e.server.Endpoint || c.TeamID != id {
			continue
		}
		n := types.NamespacedName{Namespace: c.Owner.Namespace, Name: c.Owner.Name}
		t := &v1alpha1.Team{}
		if err := e.kube.Get(ctx, n, t); err != nil && !kerrors.IsNotFound(err) {
			return "", fmt.Errorf("cannot get Team %q: %w", n, err)
		}
		ownerExists := t.GetUID() == c.Owner.UID // A credential can outlive its Team.
		if ownerExists && c.Owner.UID != mg.GetUID() {
			return n.String(), nil
		}
	}
	return "", nil
}
