package child

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/connect/credential"
	"github.com/ryuvia/provider-terdut/internal/controller/index"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// A Team is the connection to the team that an EscalationPolicy, DeadmanSwitch or Integration
// belongs to. What such an object has created in the team is called its item.
type Team struct {
	Object *v1alpha1.Team
	// ID of the team on the server.
	ID int64
	// Client has the API key of the team.
	Client *terdut.Client

	// incarnation is a random id that changes when the team is recreated on the server.
	incarnation string
	// config is the provider config of the Team.
	config credential.Owner
	// leaving is true if the object now refers to another Team, so its item here must be deleted.
	leaving bool
}

// A waitError means that the team of an object is not available. The object is reconciled again
// when its Team changes.
type waitError struct {
	message string
	// teamMissing is true if the Team does not exist. Then the finalizer of a deleted object can
	// be removed.
	teamMissing bool
}

func (e *waitError) Error() string { return e.message }

func waitErrorf(format string, args ...any) error {
	return &waitError{message: fmt.Sprintf(format, args...)}
}

// teamOf returns the team that this reconcile works in, or a waitError. An object can have two
// Teams: the spec refers to one (specTeam), and its item was created in one (boundTeam). If they
// differ, the object has moved, and teamOf returns boundTeam until the item there is deleted.
func (c *Connector[T]) teamOf(ctx context.Context, mg setup.Object) (*Team, error) {
	teams := &v1alpha1.TeamList{}
	if err := c.Kube.List(ctx, teams, client.InNamespace(mg.GetNamespace())); err != nil {
		return nil, fmt.Errorf("cannot list Teams: %w", err)
	}
	if meta.WasDeleted(mg) {
		return c.teamOfDeleted(ctx, mg, teams.Items)
	}
	specTeam, err := specTeamOf(mg, teams.Items)
	if err != nil {
		return nil, err
	}
	boundTeam := boundTeamOf(mg, teams.Items)
	moved := boundTeam != nil && boundTeam.GetUID() != specTeam.GetUID()
	const policiesEnabled = true
	mayDeleteItem := managed.NewManagementPoliciesResolver(policiesEnabled, mg.GetManagementPolicies()).ShouldDelete()
	if moved && mayDeleteItem { // If the management policies forbid that, the item remains in boundTeam.
		previous, err := c.connectTeam(ctx, boundTeam)
		if err != nil {
			return nil, err
		}
		previous.leaving = true
		return previous, nil
	}
	if meta.WasDeleted(specTeam) {
		return nil, waitErrorf("Team %q is being deleted", specTeam.Name)
	}
	team, err := c.connectTeam(ctx, specTeam)
	if err != nil {
		return nil, err
	}
	return team, c.checkAllowed(ctx, team)
}

// teamOfDeleted returns the team from which the item of a deleted object must be deleted.
func (c *Connector[T]) teamOfDeleted(ctx context.Context, mg setup.Object, teams []v1alpha1.Team) (*Team, error) {
	if boundTeam := boundTeamOf(mg, teams); boundTeam != nil {
		return c.connectTeam(ctx, boundTeam)
	}
	// The external name can still be the id of an item in the Team of the spec.
	specTeam, err := specTeamOf(mg, teams)
	if err != nil {
		return nil, err
	}
	return c.connectTeam(ctx, specTeam)
}

// boundTeamOf returns the Team that the object's item was created in, or nil. The object's binding
// annotation has the uid of that Team.
func boundTeamOf(mg client.Object, teams []v1alpha1.Team) *v1alpha1.Team {
	b := bindingOf(mg)
	for i := range teams {
		if b != nil && b.Team == teams[i].GetUID() {
			return &teams[i]
		}
	}
	return nil
}

// specTeamOf returns the Team that the spec refers to, or a waitError.
func specTeamOf(mg client.Object, teams []v1alpha1.Team) (*v1alpha1.Team, error) {
	var team *v1alpha1.Team
	var names []string
	for i := range teams {
		if index.RefersToTeam(mg, &teams[i]) {
			team = &teams[i]
			names = append(names, team.Name)
		}
	}
	if len(names) == 1 {
		return team, nil
	}
	p, _ := index.TeamParametersOf(mg)
	if p.TeamRef != nil {
		return nil, &waitError{message: fmt.Sprintf("Team %q does not exist", p.TeamRef.Name), teamMissing: true}
	}
	selector := labels.FormatLabels(p.TeamSelector.MatchLabels)
	if len(names) == 0 {
		return nil, &waitError{message: "no Team has the labels " + selector, teamMissing: true}
	}
	slices.Sort(names)
	return nil, waitErrorf("more than one Team has the labels %s: %s", selector, strings.Join(names, ", "))
}

// connectTeam returns a Team with a client, or a waitError if it has no API key. The Team need not
// be Ready. Endpoint, id and API key are from the Secret in the provider's namespace, never from a
// spec or a status.
func (c *Connector[T]) connectTeam(ctx context.Context, o *v1alpha1.Team) (*Team, error) {
	cred, err := c.credentials.Team(ctx, o)
	if err != nil {
		return nil, connect.WithReason(err, connect.ReasonOf(err, v1alpha1.ReasonConfigNotReady))
	}
	if !cred.Complete() || cred.TeamID == 0 {
		return nil, waitErrorf("waiting for the API key of Team %q", o.Name)
	}
	cl, err := c.clients.Client(cred.Endpoint, cred.CABundle, cred.Token)
	if err != nil {
		return nil, err
	}
	return &Team{Object: o, ID: cred.TeamID, Client: cl, incarnation: cred.Incarnation, config: cred.Config}, nil
}

// checkAllowed returns a waitError if the provider config no longer allows the namespace of a Team.
// The status of the Team may not show this, because the Team can be paused or refer to another
// config now.
func (c *Connector[T]) checkAllowed(ctx context.Context, team *Team) error {
	kind, n := team.config.Kind, types.NamespacedName{Namespace: team.config.Namespace, Name: team.config.Name}
	var pc resource.ProviderConfig = &v1alpha1.ProviderConfig{}
	if kind == connect.KindClusterProviderConfig {
		pc = &v1alpha1.ClusterProviderConfig{}
	}
	if err := c.Kube.Get(ctx, n, pc); err != nil {
		return client.IgnoreNotFound(err) // A deleted config forbids nothing.
	}
	err := connect.CheckAllowedTeams(ctx, c.Kube, pc, team.Object.Namespace)
	if connect.ReasonOf(err, "") == v1alpha1.ReasonRefNotPermitted {
		return waitErrorf("Team %q must not be changed: %s", team.Object.Name, err)
	}
	return err
}
