package team

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// A step is one idempotent change of the server and of the credential. The credential is the Secret
// in which the provider stores the team's id and API key.
type step string

const (
	createTeam    step = "create team"
	takeOverTeam  step = "take over team"
	renameTeam    step = "rename team"
	storeTeam     step = "store team"
	deleteAccount step = "delete service account"
	createAccount step = "create service account"
	createKey     step = "create key"
	revokeKeys    step = "revoke other keys"
	setGroups     step = "set OIDC groups"
)

// A plan has the changes for a Team.
type plan struct {
	// own is the team of the object, nil if it must be created.
	own   *terdut.Team
	steps []step
	// recreateReason is set if the team existed before and must be created again.
	recreateReason string
	// member and owner are the OIDC groups to set, or nil to keep the current ones.
	member, owner *string
}

// decide returns the plan for a Team, or a StopError if a user must act first.
func decide(mg *v1alpha1.Team, c *credential.Credential, s *connect.Server, f facts) (p plan, err error) {
	if p.own, err = find(mg, c, s, f); err != nil {
		return p, err
	}
	name := nameOf(mg)
	nameUpToDate := p.own != nil && (p.own.Name == name || (c.TeamName == name && c.TeamNameOnServer == p.own.Name))
	for _, t := range f.teams {
		switch {
		case nameUpToDate || t.Name != name: // No name conflict.
		case p.own == nil:
			return p, report.Stopped(v1alpha1.ReasonConflict,
				"team %d already has the name %q: choose another displayName, or set the external name to %d to take the team over", t.ID, name, t.ID)
		default:
			return p, report.Stopped(v1alpha1.ReasonConflict, "team %d already has the name %q: choose another displayName", t.ID, name)
		}
	}

	add := func(s step, needed bool) {
		if needed {
			p.steps = append(p.steps, s)
		}
	}
	team, account := p.own, f.account
	if team == nil {
		switch {
		case c.TeamID != 0 && serverWasReset(c, s):
			p.recreateReason = fmt.Sprintf("the server was reset and has lost team %d", c.TeamID)
		case c.TeamID != 0:
			p.recreateReason = fmt.Sprintf("team %d was deleted on the server", c.TeamID)
		}
		team = &terdut.Team{}
		add(createTeam, true)
	} else {
		add(takeOverTeam, c.TeamID == 0)
		add(renameTeam, !nameUpToDate)
		add(storeTeam, c.TeamID != 0 && nameUpToDate && !credentialUpToDate(c, s, name, team))
	}
	if account != nil && mustReplaceAccount(c, s, f, team) {
		add(deleteAccount, true)
		account = nil
	}
	add(createAccount, account == nil)
	needsNewKey := account != nil && (!f.keyWorks || c.Trigger != trigger(mg))
	add(createKey, needsNewKey)
	hasUnusedKeys := account != nil && (c.RetiredKeyID != 0 || len(f.keys) > 1)
	add(revokeKeys, needsNewKey || hasUnusedKeys)
	p.member, p.owner = groups(mg, c, team)
	add(setGroups, p.member != nil || p.owner != nil)
	return p, nil
}

// serverWasReset reports whether the server has lost all teams, because the provider has
// bootstrapped it again since the team was created.
func serverWasReset(c *credential.Credential, s *connect.Server) bool {
	return c.Endpoint == s.Endpoint && c.Server != "" && s.ID != "" && c.Server != s.ID
}

// find returns the team of the object, or nil. It returns a StopError if the team with the stored
// id may have another owner.
func find(mg *v1alpha1.Team, c *credential.Credential, s *connect.Server, f facts) (*terdut.Team, error) {
	// Only the provider creates an account with this name, so the team with the account is the one
	// of this object.
	hasOwnAccount := f.account != nil && f.account.TeamID == c.TeamID
	ref := identity.Reference{ID: c.TeamID, Name: c.TeamNameOnServer, TrustID: hasOwnAccount}
	switch {
	case c.TeamID != 0 && serverWasReset(c, s):
		return nil, nil
	case c.TeamID != 0 && c.Endpoint != s.Endpoint && !hasOwnAccount:
		return nil, report.Stopped(v1alpha1.ReasonServerChanged,
			"the config refers to the server %q, and team %d is on %q: nothing is changed until the config refers to that one again",
			s.Endpoint, c.TeamID, c.Endpoint)
	case c.PendingTeamName != "":
		ref.Unfinished = &identity.Item{Name: c.PendingTeamName}
	case c.TeamID == 0 && meta.WasDeleted(mg):
		return nil, nil
	case c.TeamID == 0:
		// A user can set the external name to let the object take over a team.
		ref.ID, _ = identity.ExternalID(mg)
		ref.TrustID = true
	}
	items := make([]identity.Item, len(f.teams))
	for i, t := range f.teams {
		items[i] = identity.Item{ID: t.ID, Name: t.Name}
	}
	own, err := ref.Find(items, func(i identity.Item) bool { return f.holders[i.ID] != "" })
	if err != nil {
		return nil, report.Stopped(v1alpha1.ReasonConflict, "teams: %s", err)
	}
	if own != nil && f.holders[own.ID] != "" {
		return nil, report.Stopped(v1alpha1.ReasonConflict, "team %d is already managed by Team %q", own.ID, f.holders[own.ID])
	}
	for i, t := range f.teams {
		switch {
		case own != nil && t.ID == own.ID:
			return &f.teams[i], nil
		case own == nil && t.ID == c.TeamID:
			return nil, report.Stopped(v1alpha1.ReasonConflict,
				"team %d has another name than before and no service account of this object: it may have another owner", t.ID)
		}
	}
	return nil, nil
}

// mustReplaceAccount reports whether the service account has outlived its team, or has a key whose
// id the provider cannot find. Only deleting the account revokes such a key.
func mustReplaceAccount(c *credential.Credential, s *connect.Server, f facts, t *terdut.Team) bool {
	keyIsStored := c.Endpoint == s.Endpoint && c.ServiceAccountID == f.account.ID
	return f.account.TeamID != t.ID || (f.keysHidden && !keyIsStored)
}

// credentialUpToDate reports whether the credential has the current team and config.
func credentialUpToDate(c *credential.Credential, s *connect.Server, name string, t *terdut.Team) bool {
	return c.TeamName == name && c.TeamNameOnServer == t.Name &&
		c.Endpoint == s.Endpoint && c.CABundle == s.CABundle && c.Server == s.ID && c.InstanceKeyOwner == s.InstanceKeyOwner && c.Config == configOf(s)
}

// configOf returns the provider config of a server, without its uid.
func configOf(s *connect.Server) credential.Owner {
	kind := connect.KindProviderConfig
	if _, ok := s.Config.(*v1alpha1.ClusterProviderConfig); ok {
		kind = connect.KindClusterProviderConfig
	}
	return credential.Owner{Kind: kind, Namespace: s.Config.GetNamespace(), Name: s.Config.GetName()}
}

// annotationGroups is the annotation with the OIDC groups that were set last. It is only used if
// the server does not return them.
const annotationGroups = "oncall.terdut.ryuvia.com/oidc-groups"

// groups returns the OIDC groups to set, or nil if the team has them. It does not change groups
// that are not in the spec.
func groups(mg *v1alpha1.Team, c *credential.Credential, t *terdut.Team) (member, owner *string) {
	o := mg.Spec.ForProvider.OIDC
	switch {
	case o == nil:
		return nil, nil
	case t.HidesGroups && mg.GetAnnotations()[annotationGroups] == encodeGroups(c, o):
		return nil, nil
	case t.HidesGroups:
		return o.MemberGroup, o.OwnerGroup
	}
	member, owner = cmp.Or(o.MemberGroup, &t.MemberGroup), cmp.Or(o.OwnerGroup, &t.OwnerGroup)
	if *member == t.MemberGroup && *owner == t.OwnerGroup {
		return nil, nil
	}
	return member, owner
}

// encodeGroups returns the value of the annotation. It includes the incarnation, because a
// recreated team has no groups.
func encodeGroups(c *credential.Credential, o *v1alpha1.OIDCGroups) string {
	b, _ := json.Marshal(o) // It has no type that can fail.
	return c.Incarnation + " " + string(b)
}

// maxAccountName is the maximum length of the readable part of a service account's name, in bytes.
const maxAccountName = 80

// accountName returns the name of the service account of a Team. It has a digest of the uid, so
// that no other account has the same name.
func accountName(mg *v1alpha1.Team) string {
	h := sha256.Sum256([]byte(mg.GetNamespace() + "/" + mg.GetName() + "/" + string(mg.GetUID())))
	readable := "terdut-team-" + mg.GetNamespace() + "-" + mg.GetName()
	return readable[:min(len(readable), maxAccountName)] + "-" + hex.EncodeToString(h[:8])
}
