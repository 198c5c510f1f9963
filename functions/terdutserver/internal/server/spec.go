package server

import (
	"cmp"

	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/names"
)

// defaultServer sets the defaults of the schema. The API server sets them too, but a composite that
// is rendered without a schema has none.
func defaultServer(spec *v1alpha1.TerdutServerSpec, name string) {
	spec.Admin.Username = cmp.Or(spec.Admin.Username, "admin")
	spec.Admin.Email = cmp.Or(spec.Admin.Email, "admin@terdut.invalid")
	spec.Replicas = cmp.Or(spec.Replicas, ptr.To[int32](1))
	spec.Networking.ServicePort = cmp.Or(spec.Networking.ServicePort, ptr.To[int32](8080))
	spec.Networking.ContainerPort = cmp.Or(spec.Networking.ContainerPort, 8080)
	spec.PasswordLogin = cmp.Or(spec.PasswordLogin, ptr.To(true))
	spec.AllowedTeams.Namespaces.From = cmp.Or(spec.AllowedTeams.Namespaces.From, oncallv1alpha1.NamespacesNone)
	spec.DeletionPolicy = cmp.Or(spec.DeletionPolicy, commonv1alpha1.DeletionRetain)
	if c := spec.Database.PostgresClusterRef; c != nil {
		c.Kind = cmp.Or(c.Kind, v1alpha1.ClusterKindZalando)
	}
	if spec.SecurityContext == nil {
		spec.SecurityContext = &v1alpha1.ServerSecurityContext{}
	}
	spec.SecurityContext.ReadOnlyRootFilesystem = cmp.Or(spec.SecurityContext.ReadOnlyRootFilesystem, ptr.To(true))
	for i := range spec.Teams {
		defaultTeam(&spec.Teams[i].TeamSettings, name+"-"+spec.Teams[i].Name)
	}
}

// defaultTeam sets the defaults of a team. The default names of its Secrets begin with the prefix.
func defaultTeam(t *v1alpha1.TeamSettings, prefix string) {
	for i := range t.DeadmanSwitches {
		t.DeadmanSwitches[i].Severity = cmp.Or(t.DeadmanSwitches[i].Severity, "critical")
	}
	for i, integration := range t.Integrations {
		t.Integrations[i].Kind = cmp.Or(integration.Kind, oncallv1alpha1.IntegrationKindAlertmanager)
		t.Integrations[i].SecretName = cmp.Or(integration.SecretName, oncallv1alpha1.WebhookSecretName(prefix+names.Readable(integration.Name)))
	}
}
