package access

import (
	"context"
	"fmt"
	"slices"
	"strings"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
	terraform "github.com/ryuvia/provider-terdut/internal/terraform/openbao"
)

// This file keeps the provider from changing policies and roles of other owners. They have no
// metadata, so the mark of ownership is an entry that grants nothing. A role has it as a token policy
// that does not exist. A policy has it as the path of its first rule, which denies access.

const markPrefix = "terdut-owner:"

// ruleStart and ruleEnd enclose the mark in the first rule of a policy. The user's text follows the
// complete rule and is never parsed, so it cannot change, hide or replace the mark.
const (
	ruleStart = `path "`
	ruleEnd   = `" { capabilities = ["deny"] }`
)

// A mark identifies the owner of a policy or role: a claim, a composite or a managed resource. All
// fields are in lower case, because OpenBao converts token policies to lower case.
type mark struct {
	controlPlane, ownerUID string
	// managedUID is the UID of the managed resource that wrote the mark. Only it can delete the object.
	managedUID string
	// namespace and name are those of the owner.
	namespace, name string
}

func (m mark) String() string {
	return markPrefix + strings.Join([]string{m.controlPlane, m.ownerUID, m.managedUID, m.namespace, m.name}, "/")
}

// sameWriter reports whether the same managed resource wrote another mark, which can be nil.
func (m mark) sameWriter(other *mark) bool {
	return other != nil && other.managedUID == m.managedUID && other.controlPlane == m.controlPlane
}

// parseMark returns nil if s is not a mark.
func parseMark(s string) *mark {
	rest, ok := strings.CutPrefix(s, markPrefix)
	parts := strings.Split(rest, "/")
	if !ok || len(parts) != 5 {
		return nil
	}
	return &mark{controlPlane: parts[0], ownerUID: parts[1], managedUID: parts[2], namespace: parts[3], name: parts[4]}
}

// addMark adds a mark to the settings of an object.
func addMark(object openbao.Object, s openbao.Settings, m mark) error {
	if object.Kind != openbao.KindPolicy {
		removeMark(object.Kind, s)
		s["token_policies"] = append(s.List("token_policies"), m.String())
		return nil
	}
	if strings.HasPrefix(object.Name, markPrefix) {
		return &openbao.Error{Reason: openbao.ReasonRejected, Operation: "write a policy whose name begins with " + markPrefix}
	}
	s["policy"] = ruleStart + m.String() + ruleEnd + "\n" + s.Text("policy")
	return nil
}

// removeMark removes the marks from the settings of an object, and returns its mark or nil. A role
// with several marks has no owner.
func removeMark(kind openbao.Kind, s openbao.Settings) *mark {
	if kind == openbao.KindPolicy {
		rule, rest, _ := strings.Cut(s.Text("policy"), "\n")
		m := parseMark(strings.TrimSuffix(strings.TrimPrefix(rule, ruleStart), ruleEnd))
		if m == nil || rule != ruleStart+m.String()+ruleEnd {
			return nil
		}
		s["policy"] = rest
		return m
	}
	var marks []*mark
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

// A mode says what ReadObject does with an object that has the mark of another owner, or no mark.
type mode int

const (
	// modeManage reports a conflict.
	modeManage mode = iota
	// modeObserve reads the object.
	modeObserve
	// modeDelete reports that the object does not exist, so that it is not deleted.
	modeDelete
)

// ownedAPI adds ownership to the API: it writes objects with a mark, reads them without it, and
// protects the objects of other owners.
//
// OpenBao has no check-and-set for policies and roles. If two control planes write the same object
// at the same time, the last write wins, and the other control plane reports a conflict in its next
// reconcile.
type ownedAPI struct {
	terraform.API

	// mark is the mark that this managed resource writes.
	mark   mark
	server v1alpha1.ServerSpec
	mode   mode

	// Results that upjet cannot pass on, for the external client that calls upjet. lastErr is the
	// error of the last call: Terraform diagnostics contain only its text. markOutdated is true if
	// the last object that was read needs a new mark: upjet does not see marks.
	lastErr      error
	markOutdated bool
}

// recordError stores and returns an error. NotFound is not stored: it is not a failure for Terraform.
func (o *ownedAPI) recordError(err error) error {
	o.lastErr = err
	if openbao.IsNotFound(err) {
		o.lastErr = nil
	}
	return err
}

// ReadObject implements terraform.API.
func (o *ownedAPI) ReadObject(ctx context.Context, object openbao.Object) (openbao.Settings, error) {
	s, err := o.API.ReadObject(ctx, object)
	if err != nil {
		return nil, o.recordError(err)
	}
	m := removeMark(object.Kind, s)
	switch o.mode {
	case modeObserve: // Observing does not require ownership.
	case modeDelete:
		if !o.mark.sameWriter(m) {
			err = &openbao.Error{Reason: openbao.ReasonNotFound, Operation: "find an object of this managed resource"}
		}
	case modeManage:
		o.markOutdated = m == nil || *m != o.mark
		err = o.checkOwner(m, object.Path())
	}
	return s, o.recordError(err)
}

// WriteObject implements terraform.API. It adds the mark to the settings.
func (o *ownedAPI) WriteObject(ctx context.Context, object openbao.Object, s openbao.Settings) error {
	if err := addMark(object, s, o.mark); err != nil {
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

// checkOwner returns a conflict unless the managed resource can write the object with the mark m.
// That needs the same owner, or an entry that an administrator has added to spec.adoptions of the
// provider config: for the control plane in the mark, or for this object.
func (o *ownedAPI) checkOwner(m *mark, path string) error {
	problem, from := "was not created by this provider", commonv1alpha1.AdoptionFromUnregistered
	if m != nil {
		sameOwner := m.controlPlane == o.mark.controlPlane && m.ownerUID == o.mark.ownerUID
		sameName := m.namespace == o.mark.namespace && m.name == o.mark.name
		adoptedControlPlanes := commonv1alpha1.Adopted(o.server.Adoptions, commonv1alpha1.AdoptionFromControlPlane)
		if sameOwner || (sameName && slices.Contains(adoptedControlPlanes, m.controlPlane)) {
			return nil
		}
		problem, from = fmt.Sprintf("belongs to %s/%s (%s)", m.namespace, m.name, m.ownerUID), m.ownerUID
	}
	to := o.mark.namespace + "/" + o.mark.name
	if slices.ContainsFunc(o.server.Adoptions, func(a v1alpha1.Adoption) bool { return a.Path == path && a.From == from && a.To == to }) {
		return nil
	}
	entry := connect.AdoptionEntry(v1alpha1.Adoption{Path: path, AdoptionTarget: commonv1alpha1.AdoptionTarget{From: from, To: to}})
	err := fmt.Errorf("%q %s: use another external name, or ask an administrator to add %s under spec.adoptions of the provider config", path, problem, entry)
	return connect.WithReason(err, v1alpha1.ReasonConflict)
}
