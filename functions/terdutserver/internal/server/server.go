package server

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// A server composes the resources of a TerdutServer. Three maps have their state by composition
// resource name: s.observed has those that exist, s.applied those that also have the desired spec,
// and s.resources the desired ones with their readiness.
type server struct {
	*composer

	spec     v1alpha1.TerdutServerSpec
	database database
	// connection of the replicas to their database.
	connection connection
	// credential is the state of the Secret with the database password.
	credential credential
	// deployment is nil if it does not exist.
	deployment *deployment
}

// composeServer composes an on-call server: its workload, the Bootstrap that creates the provider's
// account on it, its route and its teams. Each step uses the fields that earlier steps have set.
func composeServer(c *composer) (*composite.Composition, error) {
	s := &server{composer: c}
	var err error
	if s.spec, err = decodeSpec[v1alpha1.TerdutServerSpec](c.in.Composite); err != nil {
		return nil, err
	}
	defaultServer(&s.spec, s.subject.Name)
	s.labels = map[string]any{labelName: appName, labelInstance: s.subject.Name}
	for _, step := range []func() error{s.readDeployment, s.resolveDatabase, s.resolveConnection, s.composeCredential} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	s.composeWorkload()
	s.composeAccess()
	s.composeRoute()
	s.composeTeams()
	credentialCurrent := s.credentialCondition()
	// Only a pending check or restart delays Ready. If the Secret is missing or unreadable, the
	// condition reports that, but running replicas still work.
	credentialPending := credentialCurrent.Reason == v1alpha1.ReasonWaiting
	return &composite.Composition{
		Status: s.status(),
		Conditions: []composite.Condition{
			s.database.condition, credentialCurrent, s.serverCondition(), s.bootstrapCondition(), s.teamsCondition(),
		},
		Ready:        s.database.ready && s.ready() && !credentialPending,
		Requirements: s.requirements(),
	}, nil
}

func (s *server) status() map[string]any {
	out := map[string]any{"serviceName": s.serviceName(), "endpoint": s.endpoint()}
	if b := s.observed[resourceBootstrap]; b != nil && b.Status.AtProvider.CredentialsSecretRef != nil {
		out["credentialsSecretRef"] = map[string]any{"name": b.Status.AtProvider.CredentialsSecretRef.Name}
	}
	var teams []any
	for _, t := range s.spec.Teams {
		team := map[string]any{"name": t.Name, "ready": s.resources[prefixTerdutTeam+t.Name].Ready}
		if o := s.observed[prefixTerdutTeam+t.Name]; o != nil && o.Status.TeamID > 0 {
			team["id"] = o.Status.TeamID
		}
		teams = append(teams, team)
	}
	if len(teams) > 0 {
		out["teams"] = teams
	}
	return out
}

func (s *server) serviceName() string { return names.Service(s.subject.Name) }

// endpoint returns the URL of the server inside the cluster.
func (s *server) endpoint() string {
	return fmt.Sprintf("http://%s.%s.svc:%d", s.serviceName(), s.subject.Namespace, *s.spec.Networking.ServicePort)
}

// serverReady reports whether the server answers at its endpoint. The route does not matter.
func (s *server) serverReady() bool {
	return s.resources[resourceDeployment].Ready && s.resources[resourceService].Ready
}

const messageRemoving = "Resources that were removed from the spec are being deleted."

// serverCondition is True when the server answers at its endpoint and through its Gateway.
func (s *server) serverCondition() composite.Condition {
	const ct = v1alpha1.TypeServerReady
	if c := s.conflict(ct, resourceService); c != nil {
		return *c
	}
	d := s.deployment
	switch {
	case d == nil && s.credential.missing():
		return composite.False(ct, v1alpha1.ReasonNotFound, "The server starts when Secret %q with the password of its database exists.", s.credential.secret)
	case d == nil:
		return composite.Waiting(ct, "The server starts when its database is ready.")
	case !s.serverReady():
		if reason := d.failureReason(); reason != "" && s.applied[resourceDeployment] && s.applied[resourceService] {
			return composite.False(ct, reason, "Deployment %q failed. See its conditions and its Pods.", d.Metadata.Name)
		}
		return composite.Waiting(ct, "Waiting until all replicas of Deployment %q run the current template and are available.", d.Metadata.Name)
	case s.removed(resourceRoute):
		return composite.Waiting(ct, messageRemoving)
	case s.spec.Networking.GatewayListener == "" || s.resources[resourceRoute].Ready:
		return composite.Available(ct)
	case s.observed[resourceRoute] == nil && !s.resources[resourceBootstrap].Ready:
		return composite.Waiting(ct, "The route is created when the server is bootstrapped.")
	}
	if r := s.observed[resourceRoute]; s.applied[resourceRoute] {
		if _, reason := routeStatus(r); reason != "" {
			return composite.False(ct, v1alpha1.ReasonRouteRejected, "The Gateway does not accept HTTPRoute %q: %s. See its status.", r.Metadata.Name, reason)
		}
	}
	return composite.Waiting(ct, "Waiting until the Gateway accepts the route.")
}

// composeAccess composes the provider's account on the server, and the ProviderConfig that refers
// to it.
func (s *server) composeAccess() {
	canCreate := s.serverReady() && s.namesFree()
	name := s.fixedNames()
	bootstrap := oncallv1alpha1.BootstrapParameters{
		Endpoint: s.endpoint(), AdminUsername: s.spec.Admin.Username, AdminEmail: s.spec.Admin.Email, AdminKeySecretRef: s.spec.Admin.KeySecretRef,
		DeletionPolicy: s.spec.DeletionPolicy, KeyRotation: s.spec.KeyRotation,
	}
	s.compose(resourceBootstrap, desired{name: name[resourceBootstrap], spec: map[string]any{"forProvider": bootstrap}}, canCreate, (*object).isReady)

	config := oncallv1alpha1.ProviderConfigSpec{BootstrapRef: &oncallv1alpha1.BootstrapReference{Name: name[resourceBootstrap]}, AllowedTeams: s.spec.AllowedTeams}
	isHealthy := func(o *object) bool { return o.conditions().AreTrue(oncallv1alpha1.TypeHealthy) }
	s.compose(resourceConfig, desired{name: name[resourceConfig], spec: config}, canCreate, isHealthy)
}

const messageNoBootstrap = "The provider creates its account when the server answers."

// bootstrapCondition is True when the provider has its account and the ProviderConfig is healthy.
func (s *server) bootstrapCondition() composite.Condition {
	const ct = v1alpha1.TypeBootstrapped
	if c := s.conflict(ct, resourceBootstrap, resourceConfig); c != nil {
		return *c
	}
	account := s.accountCondition(ct)
	onlyConfigPending := account.Status == corev1.ConditionTrue && !s.resources[resourceConfig].Ready
	if !onlyConfigPending {
		return account
	}
	if s.applied[resourceConfig] {
		healthy, ok := s.observed[resourceConfig].conditions().Get(oncallv1alpha1.TypeHealthy)
		if ok && healthy.Status != corev1.ConditionTrue && !slices.Contains(transientReasons, healthy.Reason) {
			return composite.Condition{Type: ct, Status: healthy.Status, Reason: string(healthy.Reason), Message: healthy.Message}
		}
	}
	// The ProviderConfig is about to become healthy. Keep the previous message for this short wait.
	return composite.Waiting(ct, messageNoBootstrap)
}

// accountCondition is True when the Bootstrap has created the provider's account.
func (s *server) accountCondition(ct string) composite.Condition {
	b := s.observed[resourceBootstrap]
	if b == nil || b.conditions().None() {
		return composite.Waiting(ct, messageNoBootstrap)
	}
	if !s.applied[resourceBootstrap] {
		return composite.Waiting(ct, "Bootstrap %q does not have the desired spec yet.", b.Metadata.Name)
	}
	c := composite.FirstNotTrue(ct, fmt.Sprintf("Bootstrap %q", b.Metadata.Name), b.conditions(),
		oncallv1alpha1.TypeBootstrapped, xpv2.TypeReady, xpv2.TypeSynced)
	if c.Reason == string(xpv2.ReasonCreating) {
		return composite.Waiting(ct, messageNoBootstrap)
	}
	return c
}

// composeTeams composes one TerdutTeam for each team of the spec.
func (s *server) composeTeams() {
	server := oncallv1alpha1.ServerReference{Name: s.fixedNames()[resourceConfig]}
	for _, t := range s.spec.Teams {
		if t.DisplayName == nil {
			t.DisplayName = &t.Name
		}
		resource := prefixTerdutTeam + t.Name
		// It only needs the ProviderConfig. Its Team then waits for the provider's account.
		s.compose(resource, desired{
			name: s.generatedName(resource, s.subject.Name+"-"+t.Name), labels: map[string]any{labelTeam: t.Name},
			spec: v1alpha1.TerdutTeamSpec{ServerRef: server, TeamSettings: t.TeamSettings},
		}, s.applied[resourceConfig], func(o *object) bool {
			return o.Status.GetCondition(xpv2.TypeReady).Status == corev1.ConditionTrue && o.Status.ObservedGeneration == o.Metadata.Generation
		})
	}
}

// teamsCondition is True when the server has all teams with their settings. Otherwise it has the
// first problem of a team.
func (s *server) teamsCondition() composite.Condition {
	const ct = v1alpha1.TypeTeamsReady
	ready := s.resources[resourceBootstrap].Ready && s.applied[resourceConfig]
	for _, t := range s.spec.Teams {
		if problem := s.problem(ct, prefixTerdutTeam+t.Name); problem != nil {
			return *problem
		}
		ready = ready && s.resources[prefixTerdutTeam+t.Name].Ready
	}
	for resource := range s.observed {
		if strings.HasPrefix(resource, prefixTerdutTeam) && s.removed(resource) {
			return composite.Waiting(ct, messageRemoving)
		}
	}
	if !ready {
		return composite.Waiting(ct, "Waiting until the server has all teams with their settings.")
	}
	return composite.Available(ct)
}
