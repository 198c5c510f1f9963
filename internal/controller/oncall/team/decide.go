package team

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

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

type plan struct {
	steps []step
	// teamOnServer is the object's team as the server has returned it. It is nil until it exists.
	teamOnServer *terdut.Team
	// recreateReason is set if the team existed before and must be created again.
	recreateReason string
	// memberGroup and ownerGroup are the OIDC groups to set, or nil to keep the current ones.
	memberGroup, ownerGroup *string
}

// decide returns the plan for a Team, or a BlockedError if a user must act first.
func decide(mg *v1alpha1.Team, cred *credential.Credential, s *connect.Server, f facts) (plan, error) {
	team, err := findOwnTeam(mg, cred, s, f)
	if err != nil {
		return plan{}, err
	}
	name := nameOf(mg)
	isMissing := team == nil
	needsRename := !isMissing && !hasName(cred, team, name)
	nameHolder := slices.IndexFunc(f.teams, func(t terdut.Team) bool { return t.Name == name })
	if (isMissing || needsRename) && nameHolder >= 0 {
		id, hint := f.teams[nameHolder].ID, ""
		if isMissing {
			hint = fmt.Sprintf(", or set the external name to %d to take the team over", id)
		}
		return plan{}, report.Blocked(v1alpha1.ReasonConflict, "team %d already has the name %q: choose another displayName%s", id, name, hint)
	}

	p := plan{teamOnServer: team}
	addIf := func(needed bool, s step) {
		if needed {
			p.steps = append(p.steps, s)
		}
	}
	// An account that is left from a deleted team goes first, because createTeam forgets its key ids.
	hasAccount := !isMissing && f.account != nil && f.account.TeamID == team.ID
	hasLeftoverAccount := f.account != nil && !hasAccount
	addIf(hasLeftoverAccount, deleteAccount)

	if isMissing {
		p.steps = append(p.steps, createTeam)
		p.recreateReason = recreateReason(cred, s)
	} else {
		needsTakeOver := cred.TeamID == 0
		credentialOutdated := cred.TeamName != name || cred.TeamNameOnServer != team.Name || cred.ServerInfo != s.ServerInfo
		addIf(needsTakeOver, takeOverTeam)
		addIf(needsRename, renameTeam)
		addIf(credentialOutdated && !needsTakeOver && !needsRename, storeTeam) // Those two steps store it too.
	}

	addIf(!hasAccount, createAccount)
	if hasAccount {
		needsNewKey := !f.keyWorks || cred.Trigger != trigger(mg)
		hasUnusedKeys := cred.RetiredKeyID != 0 || len(f.keys) > 1
		addIf(needsNewKey, createKey)
		addIf(needsNewKey || hasUnusedKeys, revokeKeys)
	}
	p.memberGroup, p.ownerGroup = groupsToSet(mg, cred, team)
	addIf(p.memberGroup != nil || p.ownerGroup != nil, setGroups)
	return p, nil
}

// recreateReason returns why a missing team is gone, or an empty string if it never existed.
func recreateReason(cred *credential.Credential, s *connect.Server) string {
	if cred.TeamID == 0 {
		return ""
	}
	if serverWasReset(cred, s) {
		return fmt.Sprintf("the server was reset and has lost team %d", cred.TeamID)
	}
	return fmt.Sprintf("team %d was deleted on the server", cred.TeamID)
}

// hasName reports whether a team has this name, or what the server made of it, such as "ops" for "Ops".
func hasName(cred *credential.Credential, t *terdut.Team, name string) bool {
	return t.Name == name || (cred.TeamName == name && cred.TeamNameOnServer == t.Name)
}

// serverWasReset reports whether the server has lost all teams, because the provider has
// bootstrapped it again since the team was created.
func serverWasReset(cred *credential.Credential, s *connect.Server) bool {
	idsKnown := cred.ServerID != "" && s.ServerID != ""
	return cred.Endpoint == s.Endpoint && idsKnown && cred.ServerID != s.ServerID
}

// findOwnTeam returns the team of the object, or nil. The server does not store who created a team.
// So findOwnTeam returns a BlockedError if the team may have another owner.
func findOwnTeam(mg *v1alpha1.Team, cred *credential.Credential, s *connect.Server, f facts) (*terdut.Team, error) {
	if cred.TeamID != 0 {
		return findStoredTeam(cred, s, f)
	}
	if cred.PendingTeamName != "" {
		return findPendingTeam(cred.PendingTeamName, f)
	}
	// A user can set the external name to take a team over.
	id, _ := candidateID(mg, cred) // gather has reported an invalid external name.
	if other := f.managedBy[id]; other != "" {
		return nil, report.Blocked(v1alpha1.ReasonConflict, "team %d is already managed by Team %q", id, other)
	}
	return f.team(id), nil
}

// findStoredTeam returns the team with the stored id, or nil. A restored server can give that id to
// another team, so the team must also have the object's service account or the stored name.
func findStoredTeam(cred *credential.Credential, s *connect.Server, f facts) (*terdut.Team, error) {
	if serverWasReset(cred, s) {
		return nil, nil
	}
	team := f.team(cred.TeamID)
	// The name of the account is unique to this object. So the account proves that the stored id
	// still refers to the object's team, even at another endpoint.
	if f.account != nil && f.account.TeamID == cred.TeamID {
		return team, nil
	}
	if cred.Endpoint != s.Endpoint {
		return nil, report.Blocked(v1alpha1.ReasonServerChanged,
			"the config refers to the server %q, and team %d is on %q: nothing is changed until the config refers to that one again",
			s.Endpoint, cred.TeamID, cred.Endpoint)
	}
	if team != nil && !identity.SameName(cred.TeamNameOnServer, team.Name) {
		return nil, report.Blocked(v1alpha1.ReasonConflict,
			"team %d has another name than before and no service account of this object: it may have another owner", cred.TeamID)
	}
	return team, nil
}

// findPendingTeam returns the result of an interrupted create, or nil. That is the team with the
// name, if no other Team object manages it.
func findPendingTeam(name string, f facts) (*terdut.Team, error) {
	var own *terdut.Team
	for _, t := range f.teams {
		if !identity.SameName(name, t.Name) || f.managedBy[t.ID] != "" {
			continue
		}
		if own != nil {
			return nil, report.Blocked(v1alpha1.ReasonConflict, "the result of an interrupted create is team %d or %d: delete one of them", own.ID, t.ID)
		}
		own = &t
	}
	return own, nil
}

// annotationGroups is the annotation with the OIDC groups that were set last. It is only used if
// the server does not return them.
const annotationGroups = "oncall.terdut.ryuvia.com/oidc-groups"

// groupsToSet returns the OIDC groups to set, or nil if the team has them. It does not change
// groups that are not in the spec.
func groupsToSet(mg *v1alpha1.Team, cred *credential.Credential, t *terdut.Team) (member, owner *string) {
	o := mg.Spec.ForProvider.OIDC
	if o == nil {
		return nil, nil
	}
	if t == nil {
		t = &terdut.Team{} // The team will be created without groups.
	}
	if t.HidesGroups {
		if mg.GetAnnotations()[annotationGroups] == encodeGroups(cred, o) {
			return nil, nil
		}
		return o.MemberGroup, o.OwnerGroup
	}
	member, owner = cmp.Or(o.MemberGroup, &t.MemberGroup), cmp.Or(o.OwnerGroup, &t.OwnerGroup)
	if *member == t.MemberGroup && *owner == t.OwnerGroup {
		return nil, nil
	}
	return member, owner
}

// encodeGroups returns the value of the annotation. It includes the incarnation, a random id that
// changes when the team is recreated, because a recreated team has no groups.
func encodeGroups(cred *credential.Credential, o *v1alpha1.OIDCGroups) string {
	b, _ := json.Marshal(o) // It has no type that can fail.
	return cred.Incarnation + " " + string(b)
}

// maxAccountName is the maximum length of the readable part of a service account's name, in bytes.
const maxAccountName = 80

// accountName returns the name of the service account of a Team. It has a digest of the uid, so
// that no other account has the same name. The digest includes the id of the team, because a
// server may keep the account of a deleted team.
func accountName(mg *v1alpha1.Team, team int64) string {
	h := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%s/%d", mg.GetNamespace(), mg.GetName(), mg.GetUID(), team))
	readable := "terdut-team-" + mg.GetNamespace() + "-" + mg.GetName()
	return readable[:min(len(readable), maxAccountName)] + "-" + hex.EncodeToString(h[:8])
}
