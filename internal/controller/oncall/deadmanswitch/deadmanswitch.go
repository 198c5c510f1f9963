// Package deadmanswitch reconciles DeadmanSwitches. A dead man's switch is updated only if it
// differs, because a write can restart its timer.
package deadmanswitch

import (
	"context"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/child"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Kind describes DeadmanSwitches.
var Kind = child.Kind[*v1alpha1.DeadmanSwitch]{
	GVK:       v1alpha1.DeadmanSwitchGroupVersionKind,
	Object:    &v1alpha1.DeadmanSwitch{},
	NewList:   func() resource.ManagedList { return &v1alpha1.DeadmanSwitchList{} },
	Condition: v1alpha1.TypeSwitchReady,
	Noun:      "switch",
	Items: func(_ *child.Connector[*v1alpha1.DeadmanSwitch], t *child.Team, mg *v1alpha1.DeadmanSwitch) child.Items {
		return &switches{team: t, mg: mg}
	},
}

// Setup starts the controller of DeadmanSwitches.
func Setup(mgr ctrl.Manager, o setup.Options) error { return child.Setup(mgr, o, Kind) }

// switches implements child.Items for one reconcile. The controller calls Want before Create and
// Update.
type switches struct {
	child.Unchecked

	team *child.Team
	mg   *v1alpha1.DeadmanSwitch
	// params are what Create and Update send. Want sets them.
	params terdut.DeadmanSwitchParameters
}

func (s *switches) List(ctx context.Context) ([]child.Item, error) {
	all, err := s.team.Client.DeadmanSwitches(ctx, s.team.ID)
	items := make([]child.Item, len(all))
	for i, v := range all {
		items[i] = item(v.ID, v.DeadmanSwitchParameters)
	}
	return items, err
}

// Want converts the spec to s.params, and returns them as an item.
func (s *switches) Want(context.Context) (child.Item, error) {
	p := s.mg.Spec.ForProvider
	d, err := time.ParseDuration(string(p.Timeout))
	if err != nil {
		return child.Item{}, fmt.Errorf("timeout %q is not a duration", p.Timeout)
	}
	s.params = terdut.DeadmanSwitchParameters{Name: ptr.Deref(p.Name, ""), Matcher: p.Matcher, Timeout: terdut.Duration(d), Severity: p.Severity}
	return item(0, s.params), nil
}

func (s *switches) Create(ctx context.Context) (child.Item, error) {
	v, err := s.team.Client.CreateDeadmanSwitch(ctx, s.team.ID, s.params)
	if err != nil {
		return child.Item{}, err
	}
	return item(v.ID, v.DeadmanSwitchParameters), nil
}

func (s *switches) Update(ctx context.Context, id int64) error {
	return s.team.Client.UpdateDeadmanSwitch(ctx, s.team.ID, id, s.params)
}

func (s *switches) Delete(ctx context.Context, id int64) error {
	return s.team.Client.DeleteDeadmanSwitch(ctx, s.team.ID, id)
}

func (s *switches) Observed(i child.Item) {
	s.mg.Status.AtProvider = v1alpha1.DeadmanSwitchObservation{SwitchID: i.ID, TeamID: s.team.ID, Name: i.Name}
}

// item converts a switch. The controller compares Values to decide whether to update it. After an
// interrupted create, it finds the switch by Name and Detail. It also uses Name to detect conflicts
// with other switches, and for the status.
func item(id int64, p terdut.DeadmanSwitchParameters) child.Item {
	timeout, canonicalMatcher := time.Duration(p.Timeout).String(), terdut.CanonicalMatcher(p.Matcher)
	if p.Name == "" {
		p.Name = canonicalMatcher // This is the server's default.
	}
	return child.Item{
		ID: id, Name: p.Name,
		Detail: fmt.Sprintf("%s %s %s", canonicalMatcher, timeout, p.Severity),
		Values: []string{p.Name, p.Matcher, timeout, p.Severity},
	}
}
