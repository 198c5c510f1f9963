package access

import (
	"context"
	"slices"
	"strings"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/ownership"
	terraform "github.com/ryuvia/provider-terdut/internal/terraform/openbao"
)

// This file keeps the provider from changing policies and roles of other owners. They have no
// metadata, so the provider stores a mark of ownership in an entry that grants nothing:
//
//	role:   token_policies = [..., "terdut-owner:..."], a policy that does not exist
//	policy: path "terdut-owner:..." { capabilities = ["deny"] }, as the first line
//
// A mark names the owner, usually a composite, and the holder: the managed resource that acts for
// the owner. "Object" means the policy or role in OpenBao.

const markPrefix = "terdut-owner:"

// ruleStart and ruleEnd enclose the mark in the first rule of a policy. The user's text follows the
// complete rule and is never parsed, so it cannot change, hide or replace the mark.
const (
	ruleStart = `path "`
	ruleEnd   = `" { capabilities = ["deny"] }`
)

// formatMark returns a mark as text. All its parts are in lower case, so it does not change when
// OpenBao converts token policies to lower case.
func formatMark(m *ownership.Mark) string {
	return markPrefix + strings.Join([]string{m.ControlPlane, m.UID, m.Holder, m.Namespace, m.Name}, "/")
}

// parseMark returns nil if s is not a mark.
func parseMark(s string) *ownership.Mark {
	rest, ok := strings.CutPrefix(s, markPrefix)
	parts := strings.Split(rest, "/")
	if !ok || len(parts) != 5 {
		return nil
	}
	return &ownership.Mark{ControlPlane: parts[0], UID: parts[1], Holder: parts[2], Namespace: parts[3], Name: parts[4]}
}

// addMark adds a mark to the settings of a role or policy.
func addMark(object openbao.Object, s openbao.Settings, m *ownership.Mark) error {
	if object.Kind != openbao.KindPolicy {
		removeRoleMarks(s) // The role must have exactly one mark.
		s["token_policies"] = append(s.List("token_policies"), formatMark(m))
		return nil
	}
	// If a policy had the name of a mark, every role with that mark would grant it.
	if strings.HasPrefix(object.Name, markPrefix) {
		return &openbao.Error{Reason: openbao.ReasonRejected, Operation: "write a policy whose name begins with " + markPrefix}
	}
	s["policy"] = ruleStart + formatMark(m) + ruleEnd + "\n" + s.Text("policy")
	return nil
}

// removeMark removes the mark from the settings of a role or policy, and returns it or nil.
func removeMark(kind openbao.Kind, s openbao.Settings) *ownership.Mark {
	if kind == openbao.KindPolicy {
		return removePolicyMark(s)
	}
	marks := removeRoleMarks(s)
	if len(marks) != 1 {
		return nil // A role with several marks has no owner, like a role without a mark.
	}
	return marks[0]
}

func removePolicyMark(s openbao.Settings) *ownership.Mark {
	firstLine, userText, _ := strings.Cut(s.Text("policy"), "\n")
	afterStart, hasStart := strings.CutPrefix(firstLine, ruleStart)
	markText, hasEnd := strings.CutSuffix(afterStart, ruleEnd)
	m := parseMark(markText)
	if !hasStart || !hasEnd || m == nil {
		return nil
	}
	s["policy"] = userText
	return m
}

func removeRoleMarks(s openbao.Settings) (removed []*ownership.Mark) {
	policies := s.List("token_policies")
	for _, policy := range policies {
		if m := parseMark(policy); m != nil {
			removed = append(removed, m)
		}
	}
	s["token_policies"] = slices.DeleteFunc(policies, func(policy string) bool { return parseMark(policy) != nil })
	return removed
}

// ownedAPI adds ownership to the API: it writes objects with a mark, reads them without it, and
// protects the objects of other owners.
//
// OpenBao has no check-and-set for policies and roles. If two control planes write the same object
// at the same time, the last write wins, and the other control plane reports a conflict in its next
// reconcile.
type ownedAPI struct {
	terraform.API

	// mark is the mark that this managed resource writes.
	mark      ownership.Mark
	adoptions []v1alpha1.Adoption
	// deleting is true if the managed resource is being deleted.
	deleting bool
	// observing is true if the management policies only allow Observe.
	observing bool

	// The external client calls this API through upjet, which drops the following two results. So the
	// external client reads them here after the call.

	// lastErr is the error of the last call. upjet returns only its text.
	lastErr error
	// markOutdated is true if the object that was read last needs a new mark. upjet never sees marks.
	markOutdated bool
}

// recordError stores err in lastErr, and returns err. It stores nil for NotFound, because Terraform
// does not treat a missing object as a failure.
func (o *ownedAPI) recordError(err error) error {
	if openbao.IsNotFound(err) {
		o.lastErr = nil
	} else {
		o.lastErr = err
	}
	return err
}

// ReadObject implements terraform.API.
func (o *ownedAPI) ReadObject(ctx context.Context, object openbao.Object) (openbao.Settings, error) {
	s, err := o.readAndCheckMark(ctx, object)
	return s, o.recordError(err)
}

// readAndCheckMark returns the settings of an object without its mark. Unless the managed resource
// only observes, it fails if the mark does not allow the deletion or change. For a change, it sets markOutdated.
func (o *ownedAPI) readAndCheckMark(ctx context.Context, object openbao.Object) (openbao.Settings, error) {
	s, err := o.API.ReadObject(ctx, object)
	if err != nil {
		return nil, err
	}
	recorded := removeMark(object.Kind, s)
	if o.deleting {
		if o.mark.SameHolder(recorded) {
			return s, nil
		}
		// The object lacks this managed resource's mark. Report it as missing, so that it is not deleted.
		return s, &openbao.Error{Reason: openbao.ReasonNotFound, Operation: "find an object of this managed resource"}
	}
	if o.observing {
		return s, nil // Observing needs no ownership.
	}
	if !o.mark.CanChange(recorded, object.Path(), o.adoptions) {
		return s, o.mark.Conflict(recorded, object.Path(), "external name")
	}
	o.markOutdated = recorded == nil || *recorded != o.mark
	return s, nil
}

// WriteObject implements terraform.API. It adds the mark to the settings.
func (o *ownedAPI) WriteObject(ctx context.Context, object openbao.Object, s openbao.Settings) error {
	if err := addMark(object, s, &o.mark); err != nil {
		return o.recordError(err)
	}
	// Another owner may have taken the object since Observe. A missing object is created.
	if _, err := o.readAndCheckMark(ctx, object); err != nil && !openbao.IsNotFound(err) {
		return o.recordError(err)
	}
	return o.recordError(o.API.WriteObject(ctx, object, s))
}

// DeleteObject implements terraform.API. It checks the mark first.
func (o *ownedAPI) DeleteObject(ctx context.Context, object openbao.Object) error {
	_, err := o.readAndCheckMark(ctx, object)
	if err == nil {
		err = o.API.DeleteObject(ctx, object)
	}
	// If an auth method is not mounted, its roles do not exist.
	if nothingToDelete := openbao.IsNotFound(err) || openbao.IsMountNotFound(err); nothingToDelete {
		return o.recordError(nil)
	}
	return o.recordError(err)
}
