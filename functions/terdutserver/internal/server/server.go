package server

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// A server is a TerdutServer with its composed resources, during one call.
type server struct {
	*composite.Builder

	spec v1alpha1.TerdutServerSpec

	secretCheck *composite.Composed[secretsv1alpha1.SecretCheckSpec, secretsv1alpha1.SecretCheckStatus]
	deployment  *deployment
	service     *composite.Composed[struct{}, struct{}]
	route       *composite.Composed[struct{}, routeStatus]
	bootstrap   *composite.Composed[struct{}, oncallv1alpha1.BootstrapStatus]
	config      *composite.Composed[struct{}, struct{}]
	// teams are the TerdutTeams, in the order of the spec.
	teams []*composite.Composed[struct{}, v1alpha1.TerdutTeamStatus]
	// namesFree is true if no other objects have the names of the Service, the Bootstrap and the
	// ProviderConfig. The function creates no resource until then.
	namesFree bool

	database database
	// connection of the replicas to their database.
	connection connection
	credential credential
}

// composeServer composes an on-call server: its workload, the Bootstrap that creates the provider's
// account on it, its route and its teams. Each step uses the fields that earlier steps have set.
func composeServer(in composite.Input) (*composite.Composition, error) {
	s, err := newServer(in)
	if err != nil {
		return nil, err
	}
	s.database = s.findDatabase()
	s.connection = s.replicaConnection()
	s.composeCredential()
	s.composeWorkload()
	s.composeAccess()
	s.composeRoute()
	s.composeTeams()

	credentialCurrent, serverReady, bootstrapped, teamsReady := s.credentialCondition(), s.serverCondition(), s.bootstrapCondition(), s.teamsCondition()
	// Ready needs these four conditions to be True. The cause is the most urgent one that is not.
	cause := composite.Cause([]composite.Condition{s.database.condition, serverReady, bootstrapped, teamsReady}, v1alpha1.ReasonConflict)
	// credentialCurrent delays Ready only while it waits for a check or a restart. A missing or
	// unreadable Secret does not, because running replicas still work.
	credentialPending := credentialCurrent.Reason == v1alpha1.ReasonWaiting
	ready := cause.Status == corev1.ConditionTrue && !credentialPending
	out := report(s.Builder, ready, cause, s.status(), []composite.Condition{s.database.condition, credentialCurrent, serverReady, bootstrapped, teamsReady})
	return out, s.Err
}

// newServer parses a composite resource and its composed resources.
func newServer(in composite.Input) (*server, error) {
	var spec v1alpha1.TerdutServerSpec
	b, err := composite.NewBuilder(in, &spec)
	if err != nil {
		return nil, err
	}
	name := b.Subject.Name
	defaultServer(&spec, name)
	b.Labels = map[string]string{labelName: appName, labelInstance: name}
	s := &server{
		Builder: b,
		spec:    spec,
		secretCheck: composite.Get[secretsv1alpha1.SecretCheckSpec, secretsv1alpha1.SecretCheckStatus](b, "database-credential",
			secretsv1alpha1.SecretCheckGroupVersionKind),
		deployment: composite.Get[appsv1.DeploymentSpec, appsv1.DeploymentStatus](b, "deployment", appsv1.SchemeGroupVersion.WithKind("Deployment")),
		service:    composite.Get[struct{}, struct{}](b, "service", corev1.SchemeGroupVersion.WithKind("Service")),
		route:      composite.Get[struct{}, routeStatus](b, "route", gatewayAPI.WithKind("HTTPRoute")),
		bootstrap:  composite.Get[struct{}, oncallv1alpha1.BootstrapStatus](b, "bootstrap", oncallv1alpha1.BootstrapGroupVersionKind),
		config:     composite.Get[struct{}, struct{}](b, "provider-config", oncallv1alpha1.SchemeGroupVersion.WithKind("ProviderConfig")),
	}
	// These names have no hash, because other objects refer to them.
	serviceFree := s.service.SetFixedName(names.Service(name))
	bootstrapFree := s.bootstrap.SetFixedName(name)
	configFree := s.config.SetFixedName(name)
	s.namesFree = serviceFree && bootstrapFree && configFree
	return s, nil
}

func (s *server) status() v1alpha1.TerdutServerStatus {
	out := v1alpha1.TerdutServerStatus{
		ServiceName: s.service.Name, Endpoint: s.endpoint(), CredentialsSecretRef: s.bootstrap.Status.AtProvider.CredentialsSecretRef,
	}
	for i, team := range s.teams {
		out.Teams = append(out.Teams, v1alpha1.ServerTeamStatus{Name: s.spec.Teams[i].Name, ID: team.Status.TeamID, Ready: team.Ready()})
	}
	return out
}

// endpoint returns the URL of the server inside the cluster.
func (s *server) endpoint() string {
	return fmt.Sprintf("http://%s.%s.svc:%d", s.service.Name, s.Subject.Namespace, *s.spec.Networking.ServicePort)
}

// answers reports whether the server answers at its endpoint. The route does not matter.
func (s *server) answers() bool { return s.deployment.Ready() && s.service.Ready() }

const (
	messageRemoving    = "Resources that were removed from the spec are being deleted."
	messageNameTaken   = "%s belongs to another owner: create the TerdutServer again with another name."
	messageNoBootstrap = "The provider creates its account when the server answers."
)

// serverCondition is True when the server answers at its endpoint and through its Gateway.
func (s *server) serverCondition() composite.Condition {
	const ct = v1alpha1.TypeServerReady
	switch d := s.deployment; {
	case s.service.NameTaken:
		return composite.False(ct, v1alpha1.ReasonConflict, messageNameTaken, s.service)
	case !d.Exists && s.credential.missing():
		return composite.False(ct, v1alpha1.ReasonNotFound, "The server starts when Secret %q with the password of its database exists.", s.credential.secret)
	case !d.Exists:
		return composite.Waiting(ct, "The server starts when its database is ready.")
	case !s.answers():
		if reason := failureReason(d); reason != "" && d.UpToDate && s.service.UpToDate {
			return composite.False(ct, reason, "%s failed. See its conditions and its Pods.", d)
		}
		return composite.Waiting(ct, "Waiting until all replicas of %s run the current template and are available.", d)
	}

	wantsRoute := s.spec.Networking.GatewayListener != ""
	_, rejection := s.routeAccepted()
	switch {
	case !wantsRoute && s.route.Exists:
		return composite.Waiting(ct, messageRemoving)
	case !wantsRoute || s.route.Ready():
		return composite.Available(ct)
	case !s.route.Exists && !s.bootstrap.Ready():
		return composite.Waiting(ct, "The route is created when the server is bootstrapped.")
	case s.route.UpToDate && rejection != "":
		return composite.False(ct, v1alpha1.ReasonRouteRejected, "The Gateway does not accept %s: %s. See its status.", s.route, rejection)
	}
	return composite.Waiting(ct, "Waiting until the Gateway accepts the route.")
}

// composeAccess composes the provider's account on the server, and the ProviderConfig that refers
// to it.
func (s *server) composeAccess() {
	canCreate := s.answers() && s.namesFree
	if s.bootstrap.Exists || canCreate {
		s.bootstrap.ComposeWithHash(map[string]any{"forProvider": oncallv1alpha1.BootstrapParameters{
			Endpoint: s.endpoint(), AdminUsername: s.spec.Admin.Username, AdminEmail: s.spec.Admin.Email, AdminKeySecretRef: s.spec.Admin.KeySecretRef,
			DeletionPolicy: s.spec.DeletionPolicy, KeyRotation: s.spec.KeyRotation,
		}})
	}
	if s.config.Exists || canCreate {
		s.config.ComposeWithHash(oncallv1alpha1.ProviderConfigSpec{
			BootstrapRef: &oncallv1alpha1.BootstrapReference{Name: s.bootstrap.Name}, AllowedTeams: s.spec.AllowedTeams,
		})
		s.config.SetReady(s.config.Conditions.AreTrue(oncallv1alpha1.TypeHealthy))
	}
}

// bootstrapCondition is True when the provider has its account and the ProviderConfig is healthy.
func (s *server) bootstrapCondition() composite.Condition {
	const ct = v1alpha1.TypeBootstrapped
	account := s.bootstrap.Condition(ct, oncallv1alpha1.TypeBootstrapped, xpv2.TypeReady, xpv2.TypeSynced)
	healthy, healthKnown := s.config.Current().Get(oncallv1alpha1.TypeHealthy)
	switch {
	case s.bootstrap.NameTaken:
		return composite.False(ct, v1alpha1.ReasonConflict, messageNameTaken, s.bootstrap)
	case s.config.NameTaken:
		return composite.False(ct, v1alpha1.ReasonConflict, messageNameTaken, s.config)
	case s.bootstrap.Conditions.None() || account.Reason == string(xpv2.ReasonCreating):
		return composite.Waiting(ct, messageNoBootstrap)
	case !s.bootstrap.UpToDate:
		return composite.Waiting(ct, "%s does not have the desired spec yet.", s.bootstrap)
	case account.Status != corev1.ConditionTrue:
		return account
	case s.config.Ready(): // From here on, the account exists, and only the ProviderConfig matters.
		return composite.Available(ct)
	case healthKnown && !slices.Contains(transientReasons, healthy.Reason):
		return composite.Condition{Type: ct, Status: healthy.Status, Reason: string(healthy.Reason), Message: healthy.Message}
	}
	// The ProviderConfig is about to become healthy. Keep the previous message for this short wait.
	return composite.Waiting(ct, messageNoBootstrap)
}

// prefixTerdutTeam and the name of a team are the composition resource name of its TerdutTeam.
const prefixTerdutTeam = "terdutteam/"

// composeTeams composes one TerdutTeam for each team of the spec.
func (s *server) composeTeams() {
	for _, entry := range s.spec.Teams {
		if entry.DisplayName == nil {
			entry.DisplayName = &entry.Name
		}
		team := composite.Get[struct{}, v1alpha1.TerdutTeamStatus](s.Builder, prefixTerdutTeam+entry.Name, v1alpha1.TerdutTeamGroupVersionKind)
		team.SetNamePrefix(s.Subject.Name + "-" + entry.Name)
		team.DesiredLabels[labelTeam] = entry.Name
		// A new TerdutTeam needs only the ProviderConfig. It waits for the provider's account itself.
		if team.Exists || s.config.UpToDate {
			team.ComposeWithHash(v1alpha1.TerdutTeamSpec{ServerRef: oncallv1alpha1.ServerReference{Name: s.config.Name}, TeamSettings: entry.TeamSettings})
			// A TerdutTeam reports in status.observedGeneration which spec its condition Ready is about.
			// So check that field, and read the condition with WasTrue, which ignores generations.
			statusIsCurrent := team.Status.ObservedGeneration == team.Metadata.Generation
			team.SetReady(statusIsCurrent && team.Conditions.WasTrue(xpv2.TypeReady))
		}
		s.teams = append(s.teams, team)
	}
}

// teamsCondition is True when the server has all teams with their settings. Otherwise it has the
// first problem of a team.
func (s *server) teamsCondition() composite.Condition {
	const ct = v1alpha1.TypeTeamsReady
	ready := s.bootstrap.Ready() && s.config.UpToDate
	for _, team := range s.teams {
		if c := findFailure(ct, team, v1alpha1.TypeTeamReady); c != nil { // Unlike Ready, TeamReady has the cause.
			return *c
		}
		ready = ready && team.Ready()
	}
	switch {
	case anyRemoved(s.Builder, prefixTerdutTeam):
		return composite.Waiting(ct, messageRemoving)
	case !ready:
		return composite.Waiting(ct, "Waiting until the server has all teams with their settings.")
	}
	return composite.Available(ct)
}
