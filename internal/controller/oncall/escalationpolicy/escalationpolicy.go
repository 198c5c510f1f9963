// Package escalationpolicy reconciles EscalationPolicies.
//
// Each team has exactly one policy, which is empty at first. So the provider never creates or
// deletes a policy on the server. It replaces the whole policy in one request, and there is no
// moment without one. For the controller, an empty policy does not exist.
package escalationpolicy

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/child"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// Kind describes EscalationPolicies.
var Kind = child.Kind[*v1alpha1.EscalationPolicy]{
	GVK:       v1alpha1.EscalationPolicyGroupVersionKind,
	Object:    &v1alpha1.EscalationPolicy{},
	NewList:   func() resource.ManagedList { return &v1alpha1.EscalationPolicyList{} },
	Condition: v1alpha1.TypePolicyReady,
	Noun:      "policy",
	Single:    true,
	Items: func(_ *child.Connector[*v1alpha1.EscalationPolicy], t *child.Team, mg *v1alpha1.EscalationPolicy) child.Items {
		return &policies{team: t, mg: mg}
	},
}

// Setup starts the controller of EscalationPolicies.
func Setup(mgr ctrl.Manager, o setup.Options) error { return child.Setup(mgr, o, Kind) }

// policies implements child.Items for one reconcile. The controller calls List and Want first.
type policies struct {
	child.Unchecked

	team *child.Team
	mg   *v1alpha1.EscalationPolicy
	// want is what Create and Update send. Want sets it.
	want terdut.EscalationPolicy
	// levelsOnServer is the number of levels for the status. List sets it.
	levelsOnServer int
}

func (p *policies) List(ctx context.Context) ([]child.Item, error) {
	policy, err := p.team.Client.EscalationPolicy(ctx, p.team.ID)
	if err != nil {
		return nil, err
	}
	if len(policy.Levels) == 0 && policy.FallbackTopic == "" {
		return nil, nil // It is empty. RepeatCount is ignored, because the server can have a default.
	}
	p.levelsOnServer = len(policy.Levels)
	return []child.Item{p.item(*policy)}, nil
}

func (p *policies) Want(ctx context.Context) (child.Item, error) {
	var users []terdut.User
	var err error
	if hasUsers(p.mg.Spec.ForProvider) {
		if users, err = p.team.Client.Users(ctx); err != nil {
			return child.Item{}, err
		}
	}
	p.want, err = desired(p.mg.Spec.ForProvider, users)
	return p.item(p.want), err
}

func (p *policies) Create(ctx context.Context) (child.Item, error) {
	if err := p.Update(ctx, 0); err != nil {
		return child.Item{}, err
	}
	return p.item(p.want), nil
}

func (p *policies) Update(ctx context.Context, _ int64) error {
	return p.team.Client.SetEscalationPolicy(ctx, p.team.ID, p.want)
}

func (p *policies) Delete(ctx context.Context, _ int64) error {
	return p.team.Client.SetEscalationPolicy(ctx, p.team.ID, terdut.EscalationPolicy{})
}

func (p *policies) Observed(child.Item) {
	p.mg.Status.AtProvider = v1alpha1.EscalationPolicyObservation{TeamID: p.team.ID, Levels: int32(min(p.levelsOnServer, math.MaxInt32))}
}

// item returns a policy as an item. A policy has no name, so a digest of its content serves both
// to recognise it (Name) and to detect that it needs an update (Values).
func (p *policies) item(v terdut.EscalationPolicy) child.Item {
	b, _ := json.Marshal(v.Sorted()) // It has no type that can fail.
	digest := fmt.Sprintf("%x", sha256.Sum256(b))
	return child.Item{ID: p.team.ID, Name: digest, Values: []string{digest}}
}

func hasUsers(p v1alpha1.EscalationPolicyParameters) bool {
	return slices.ContainsFunc(p.Levels, func(l v1alpha1.EscalationLevel) bool {
		return slices.ContainsFunc(l.Targets, func(t v1alpha1.EscalationTarget) bool { return t.Username != nil })
	})
}

// desired returns the policy for the server, with ids in place of usernames. It returns a
// BlockedError if a username does not identify exactly one user.
func desired(p v1alpha1.EscalationPolicyParameters, users []terdut.User) (terdut.EscalationPolicy, error) {
	ids := map[string][]int64{}
	for _, u := range users {
		if !slices.Contains(ids[u.Username], u.ID) {
			ids[u.Username] = append(ids[u.Username], u.ID)
		}
	}
	var unknown []string
	want := terdut.EscalationPolicy{RepeatCount: int(p.RepeatCount), FallbackTopic: p.FallbackTopic}
	for i, l := range p.Levels {
		d, err := time.ParseDuration(string(l.Timeout))
		if err != nil {
			return terdut.EscalationPolicy{}, fmt.Errorf("timeout %q of level %d is not a duration", l.Timeout, i+1)
		}
		level := terdut.EscalationLevel{Timeout: terdut.Duration(d)}
		for _, t := range l.Targets {
			target := terdut.EscalationTarget{Kind: terdut.TargetKind(t.Kind)}
			if t.Username != nil {
				switch found := ids[*t.Username]; len(found) {
				case 0:
					unknown = append(unknown, *t.Username)
				case 1:
					target.UserID = found[0]
				default:
					slices.Sort(found)
					return terdut.EscalationPolicy{},
						report.Blocked(v1alpha1.ReasonConflict, "the server has several users %q, with the ids %v: rename all but one", *t.Username, found)
				}
			}
			level.Targets = append(level.Targets, target)
		}
		want.Levels = append(want.Levels, level)
	}
	if len(unknown) > 0 {
		slices.Sort(unknown)
		return terdut.EscalationPolicy{}, report.Blocked(v1alpha1.ReasonUnknownUser, "the server has no user %s", strings.Join(slices.Compact(unknown), ", "))
	}
	return want, nil
}
