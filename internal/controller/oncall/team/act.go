package team

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

const (
	reasonCreated        event.Reason = "CreatedTeam"
	reasonTaken          event.Reason = "TookOverTeam"
	reasonGone           event.Reason = "TeamGone"
	reasonRenamed        event.Reason = "RenamedTeam"
	reasonGroups         event.Reason = "SetGroups"
	reasonAccount        event.Reason = "CreatedServiceAccount"
	reasonKey            event.Reason = "CreatedKey"
	reasonRevoked        event.Reason = "RevokedKey"
	reasonDeleted        event.Reason = "DeletedTeam"
	reasonDeletedAccount event.Reason = "DeletedServiceAccount"
	reasonLeft           event.Reason = "LeftTeam"
)

// act runs the steps that decide has planned. They store their results in the Team's credential
// Secret, so that the next reconcile can continue after an interruption.
func (e *external) act(ctx context.Context, mg *v1alpha1.Team) error {
	for _, s := range e.plan.steps {
		if err := e.runStep(ctx, mg, s); err != nil {
			return err
		}
	}
	return nil
}

func (e *external) runStep(ctx context.Context, mg *v1alpha1.Team, s step) error {
	cred, cl, name := e.cred, e.server.Client, nameOf(mg)
	switch s {
	case createTeam:
		return e.create(ctx, mg)
	case takeOverTeam:
		return e.takeOver(ctx, mg)
	case renameTeam:
		if err := cl.RenameTeam(ctx, cred.TeamID, name); err != nil {
			return err
		}
		e.Event(mg, reasonRenamed, "renamed team %d from %q to %q", cred.TeamID, e.plan.teamOnServer.Name, name)
		t, err := cl.Team(ctx, cred.TeamID)
		if err != nil {
			return err
		}
		e.setTeam(name, t)
		return e.store.Save(ctx, cred)
	case storeTeam:
		e.setTeam(name, e.plan.teamOnServer)
		return e.store.Save(ctx, cred)
	case deleteAccount:
		return e.deleteAccount(ctx, mg)
	case createAccount:
		n, err := cl.CreateServiceAccount(ctx, accountName(mg, cred.TeamID), terdut.ScopeTeam, cred.TeamID)
		if err != nil {
			return err // If the account was created anyway, the next reconcile finds it by its name.
		}
		e.Event(mg, reasonAccount, "created service account %d of team %d", n.ID, cred.TeamID)
		cred.SetKey(n.ID, n.Key, trigger(mg))
		return e.store.SaveWithRetry(ctx, cred)
	case createKey:
		return e.createKey(ctx, mg)
	case revokeKeys:
		return e.revokeKeys(ctx, mg)
	case setGroups:
		if err := cl.WithToken(cred.Token).SetTeamGroups(ctx, cred.TeamID, e.plan.memberGroup, e.plan.ownerGroup); err != nil {
			return err
		}
		e.Event(mg, reasonGroups, "set the OIDC groups of team %d", cred.TeamID)
		if e.plan.teamOnServer.HidesGroups {
			return e.storeGroups(ctx, mg)
		}
	}
	return nil
}

// create creates the team. It stores the name before the request and the id after it, so that the
// next reconcile finds the team after an interruption.
func (e *external) create(ctx context.Context, mg *v1alpha1.Team) error {
	cred, name := e.cred, nameOf(mg)
	unlock, ok := e.locks.TryLock(e.server.Endpoint + " " + identity.Folded(name))
	if !ok {
		return report.Blocked(v1alpha1.ReasonConflict, "another object creates a team with the name %q", name)
	}
	defer unlock()
	firstAttempt := cred.PendingTeamName != name
	if firstAttempt {
		// Check again that the name is free: another object may have taken it since Observe. The name
		// in lower case must be free too. Some servers store "Ops" as "ops", so after an interruption
		// an existing team "ops" would be mistaken for the result of this create.
		for _, n := range slices.Compact([]string{name, identity.Folded(name)}) {
			t, err := e.server.Client.FindTeam(ctx, n)
			if err != nil {
				return err
			}
			if t != nil {
				return report.Blocked(v1alpha1.ReasonConflict, "team %d already has the name %q: choose another displayName", t.ID, t.Name)
			}
		}
		cred.PendingTeamName = name
		cred.TeamID, cred.TeamName, cred.TeamNameOnServer = 0, "", ""
		cred.ClearAccount()
		e.setServer()
		if err := e.store.Save(ctx, cred); err != nil {
			return err
		}
		if r := e.plan.recreateReason; r != "" {
			e.Warning(mg, reasonGone, "%s: it is created again", r)
		}
	}
	t, err := e.server.Client.CreateTeam(ctx, name)
	if err != nil {
		if firstAttempt && !terdut.IsUncertain(err) {
			// The server did not create it, so a team that appears later has another owner.
			cred.PendingTeamName = ""
			err = errors.Join(err, e.store.Save(ctx, cred))
		}
		return err
	}
	e.plan.teamOnServer = t // The step setGroups needs it.
	e.setTeam(name, t)
	if err := e.store.SaveWithRetry(ctx, cred); err != nil {
		return err
	}
	e.Event(mg, reasonCreated, "created team %d %q", t.ID, t.Name)
	return nil
}

// takeOver stores that an existing team belongs to the object, unless another object has taken it
// over since Observe.
func (e *external) takeOver(ctx context.Context, mg *v1alpha1.Team) error {
	t := e.plan.teamOnServer
	unlock, ok := e.locks.TryLock(fmt.Sprintf("%s #%d", e.server.Endpoint, t.ID))
	if !ok {
		return report.Blocked(v1alpha1.ReasonConflict, "another object takes over team %d", t.ID)
	}
	defer unlock()
	if other, err := e.otherOwner(ctx, mg, t.ID); err != nil {
		return err
	} else if other != "" {
		return report.Blocked(v1alpha1.ReasonConflict, "team %d is already managed by Team %q", t.ID, other)
	}
	e.setTeam(t.Name, t)
	if err := e.store.SaveWithRetry(ctx, e.cred); err != nil {
		return err
	}
	e.Event(mg, reasonTaken, "took over team %d %q", t.ID, t.Name)
	return nil
}

// setTeam sets the team and the server in e.cred, without saving it. sentName is the name that the
// provider has sent, which the server may have normalised to t.Name.
func (e *external) setTeam(sentName string, t *terdut.Team) {
	cred := e.cred
	if cred.TeamID == 0 {
		cred.Incarnation = string(uuid.NewUUID()) // It distinguishes a recreated team with the same id.
	}
	cred.TeamID, cred.TeamName, cred.TeamNameOnServer = t.ID, sentName, t.Name
	cred.PendingTeamName = ""
	e.setServer()
}

// storeGroups stores the OIDC groups in an annotation, because the server does not return them.
func (e *external) storeGroups(ctx context.Context, mg *v1alpha1.Team) error {
	o := mg.DeepCopy()
	meta.AddAnnotations(o, map[string]string{annotationGroups: encodeGroups(e.cred, mg.Spec.ForProvider.OIDC)})
	if err := e.kube.Patch(ctx, o, client.MergeFrom(mg.DeepCopy())); err != nil {
		return fmt.Errorf("cannot update annotations: %w", err)
	}
	mg.SetAnnotations(o.GetAnnotations())
	mg.SetResourceVersion(o.GetResourceVersion())
	return nil
}

// setServer sets the server and the provider config in the credential. It removes a key that was
// created for another endpoint, but keeps its id, so that the key can be revoked.
func (e *external) setServer() {
	cred, s := e.cred, e.server
	if cred.Endpoint != s.Endpoint {
		cred.Token, cred.RetiredToken = "", ""
	}
	cred.ServerInfo = s.ServerInfo
}

// createKey creates and stores a key of the account. The previous key is then "retired": it
// works until revokeKeys revokes it.
func (e *external) createKey(ctx context.Context, mg *v1alpha1.Team) error {
	cred, cl, account := e.cred, e.server.Client, e.facts.account.ID
	// The credential can store only one retired key, so revoke that of the last rotation first.
	if err := e.revoke(ctx, mg, account, cred.RetiredKeyID); err != nil {
		return err
	}
	if err := cred.ForgetRetiredKey(ctx, cl); err != nil {
		return err
	}
	k, err := cl.CreateServiceAccountKey(ctx, account)
	if err != nil {
		return err
	}
	e.Event(mg, reasonKey, "created key %d of service account %d", k.ID, account)
	cred.SetKey(account, *k, trigger(mg))
	return e.store.SaveWithRetry(ctx, cred)
}

// revokeKeys revokes all keys of the account except the stored one, after it has verified that the
// server accepts that one.
func (e *external) revokeKeys(ctx context.Context, mg *v1alpha1.Team) error {
	cred, cl := e.cred, e.server.Client
	if err := cl.WithToken(cred.Token).Verify(ctx); err != nil {
		return err
	}
	keys, err := cl.ServiceAccountKeys(ctx, cred.ServiceAccountID)
	if err != nil {
		return err
	}
	if keys.Unsupported { // The server cannot list keys, so only the retired key is known.
		keys.IDs = []int64{cred.RetiredKeyID}
	}
	others := slices.DeleteFunc(keys.IDs, func(id int64) bool { return id == cred.KeyID })
	if err := e.revoke(ctx, mg, cred.ServiceAccountID, others...); err != nil {
		return err
	}
	if cred.RetiredKeyID == 0 {
		return nil // The credential has not changed.
	}
	if err := cred.ForgetRetiredKey(ctx, cl); err != nil {
		return err
	}
	return e.store.Save(ctx, cred)
}

// revoke revokes the keys that exist. It skips the id 0, which stands for no key.
func (e *external) revoke(ctx context.Context, mg *v1alpha1.Team, account int64, keys ...int64) error {
	for _, key := range keys {
		if key == 0 {
			continue
		}
		if err := e.server.Client.DeleteServiceAccountKey(ctx, account, key); err == nil {
			e.Event(mg, reasonRevoked, "revoked key %d of service account %d", key, account)
		} else if !terdut.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// deleteAccount deletes the service account. If the server cannot do that, it revokes all known
// keys of the account instead.
func (e *external) deleteAccount(ctx context.Context, mg *v1alpha1.Team) error {
	id := e.facts.account.ID
	err := e.server.Client.DeleteServiceAccount(ctx, id)
	if err == nil {
		e.Event(mg, reasonDeletedAccount, "deleted service account %d", id)
		return nil
	}
	if !terdut.IsUnsupported(err) && !terdut.IsNotFound(err) {
		return err
	}
	if len(e.facts.keys) == 0 { // The server may be unable to list them.
		return e.revoke(ctx, mg, id, e.cred.RetiredKeyID, e.cred.KeyID)
	}
	return e.revoke(ctx, mg, id, e.facts.keys...)
}
