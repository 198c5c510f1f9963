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

const markPrefix = "terdut-owner:"

// ruleStart and ruleEnd enclose the mark in the first rule of a policy. The user's text follows the
// complete rule and is never parsed, so it cannot change, hide or replace the mark.
const (
	ruleStart = `path "`
	ruleEnd   = `" { capabilities = ["deny"] }`
)

// formatMark returns a mark as a name. It is in lower case like all its parts, so it does not change
// when OpenBao converts token policies to lower case.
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

func addMark(object openbao.Object, s openbao.Settings, m *ownership.Mark) error {
	if object.Kind != openbao.KindPolicy {
		removeMark(object.Kind, s)
		s["token_policies"] = append(s.List("token_policies"), formatMark(m))
		return nil
	}
	if strings.HasPrefix(object.Name, markPrefix) {
		return &openbao.Error{Reason: openbao.ReasonRejected, Operation: "write a policy whose name begins with " + markPrefix}
	}
	s["policy"] = ruleStart + formatMark(m) + ruleEnd + "\n" + s.Text("policy")
	return nil
}

// removeMark removes the marks from the settings of an object, and returns its mark or nil. A role
// with several marks has no owner.
func removeMark(kind openbao.Kind, s openbao.Settings) *ownership.Mark {
	if kind == openbao.KindPolicy {
		rule, rest, _ := strings.Cut(s.Text("policy"), "\n")
		m := parseMark(strings.TrimSuffix(strings.TrimPrefix(rule, ruleStart), ruleEnd))
		if m == nil || rule != ruleStart+formatMark(m)+ruleEnd {
			return nil
		}
		s["policy"] = rest
		return m
	}
	var marks []*ownership.Mark
	s["token_policies"] = slices.DeleteFunc(s.List("token_policies"), func(policy string) bool {
		m := parseMark(policy)
		if m != nil {
			marks = append(marks, m)
		}
		return m != nil
	})
	if len(marks) != 1 {
		return nil
	}
	return marks[0]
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
	// deleting and observing are true if the managed resource was deleted, or only observes.
	deleting, observing bool

	// Results that upjet cannot pass on, for the external client that calls upjet. lastErr is the
	// error of the last call: Terraform diagnostics contain only its text. markOutdated is true if
	// the last object that was read needs a new mark: upjet does not see marks.
	lastErr      error
	markOutdated bool
}

// recordError sets lastErr and returns err. nil and NotFound clear lastErr: neither fails in Terraform.
func (o *ownedAPI) recordError(err error) error {
	o.lastErr = err
	if openbao.IsNotFound(err) {
		o.lastErr = nil
	}
	return err
}

// ReadObject implements terraform.API. It also checks ownership, for WriteObject and DeleteObject too.
func (o *ownedAPI) ReadObject(ctx context.Context, object openbao.Object) (openbao.Settings, error) {
	s, err := o.API.ReadObject(ctx, object)
	if err != nil {
		return nil, o.recordError(err)
	}
	recorded := removeMark(object.Kind, s)
	switch {
	case o.deleting && !o.mark.SameHolder(recorded):
		// Another managed resource wrote the object. Report it as missing, so that it is not deleted.
		return s, o.recordError(&openbao.Error{Reason: openbao.ReasonNotFound, Operation: "find an object of this managed resource"})
	case o.deleting, o.observing: // Nothing will be written, so the owner does not matter.
		return s, o.recordError(nil)
	case !o.mark.CanChange(recorded, object.Path(), o.adoptions):
		return s, o.recordError(o.mark.Conflict(recorded, object.Path(), "external name"))
	}
	o.markOutdated = recorded == nil || *recorded != o.mark
	return s, o.recordError(nil)
}

// WriteObject implements terraform.API. It adds the mark to the settings.
func (o *ownedAPI) WriteObject(ctx context.Context, object openbao.Object, s openbao.Settings) error {
	if err := addMark(object, s, &o.mark); err != nil {
		return o.recordError(err)
	}
	// The read fails if another owner has taken the object since Observe.
	if _, err := o.ReadObject(ctx, object); err != nil && !openbao.IsNotFound(err) {
		return err
	}
	return o.recordError(o.API.WriteObject(ctx, object, s))
}

// DeleteObject implements terraform.API. If an auth method is not mounted, its roles do not exist.
func (o *ownedAPI) DeleteObject(ctx context.Context, object openbao.Object) error {
	_, err := o.ReadObject(ctx, object)
	if err == nil {
		err = o.API.DeleteObject(ctx, object)
	}
	if openbao.IsNotFound(err) || openbao.IsMountNotFound(err) {
		err = nil
	}
	return o.recordError(err)
}
