package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

type scope int

const (
	namespaced scope = iota
	cluster
)

// A kind of the product.
type kind struct {
	schema.GroupVersionKind

	scope scope
	// sections of the documentation that explain its reasons.
	sections []string
	// server of a provider config, as in the documentation.
	server string
}

// accessVersion is the API group of the kinds that give access to OpenBao. Importing their package
// would make the plugin much larger.
var accessVersion = schema.GroupVersion{Group: "access." + openbaov1alpha1.SchemeGroupVersion.Group, Version: "v1alpha1"}

// kinds are all kinds that can be explained. Composite resources are first.
var kinds = []kind{
	{GroupVersionKind: v1alpha1.TenantGroupVersionKind, sections: []string{reasons.Tenant}},
	{GroupVersionKind: v1alpha1.TerdutServerGroupVersionKind, sections: []string{reasons.TerdutServer}},
	{GroupVersionKind: v1alpha1.TerdutTeamGroupVersionKind, sections: []string{reasons.TerdutTeam}},
	{GroupVersionKind: v1alpha1.SecretContractGroupVersionKind, sections: []string{reasons.SecretContract, reasons.Contract}},

	{GroupVersionKind: postgresqlv1alpha1.PGDatabaseGroupVersionKind, sections: []string{reasons.PGDatabase}},
	{GroupVersionKind: postgresqlv1alpha1.PGLoginGroupVersionKind, sections: []string{reasons.PGLogin, reasons.PGDatabase}},
	{GroupVersionKind: openbaov1alpha1.BaoSecretGroupVersionKind, sections: []string{reasons.BaoSecret}},
	{GroupVersionKind: accessVersion.WithKind("Policy"), sections: []string{reasons.BaoAccess}},
	{GroupVersionKind: accessVersion.WithKind("KubernetesAuthRole"), sections: []string{reasons.BaoAccess}},
	{GroupVersionKind: accessVersion.WithKind("AppRole"), sections: []string{reasons.BaoAccess}},
	{GroupVersionKind: secretsv1alpha1.SecretCheckGroupVersionKind, sections: []string{reasons.Contract}},
	{GroupVersionKind: oncallv1alpha1.BootstrapGroupVersionKind, sections: []string{reasons.Bootstrap}},
	{GroupVersionKind: oncallv1alpha1.TeamGroupVersionKind, sections: []string{reasons.Team}},
	{GroupVersionKind: oncallv1alpha1.EscalationPolicyGroupVersionKind, sections: []string{reasons.TeamObjects}},
	{GroupVersionKind: oncallv1alpha1.DeadmanSwitchGroupVersionKind, sections: []string{reasons.TeamObjects}},
	{GroupVersionKind: oncallv1alpha1.IntegrationGroupVersionKind, sections: []string{reasons.TeamObjects}},

	configKind(postgresqlv1alpha1.SchemeGroupVersion, namespaced, "PostgreSQL"),
	configKind(openbaov1alpha1.SchemeGroupVersion, namespaced, "OpenBao"),
	configKind(oncallv1alpha1.SchemeGroupVersion, namespaced, "on-call"),
	configKind(postgresqlv1alpha1.SchemeGroupVersion, cluster, "PostgreSQL"),
	configKind(openbaov1alpha1.SchemeGroupVersion, cluster, "OpenBao"),
	configKind(oncallv1alpha1.SchemeGroupVersion, cluster, "on-call"),
}

func configKind(gv schema.GroupVersion, s scope, server string) kind {
	name := "ProviderConfig"
	if s == cluster {
		name = "ClusterProviderConfig"
	}
	return kind{GroupVersionKind: gv.WithKind(name), scope: s, sections: []string{reasons.Configs}, server: server}
}

// composites returns the kinds of composite resources.
func composites() []kind { return kinds[:4] }

// kindOf returns what is known about a kind. It is empty for kinds of other products.
func kindOf(gvk schema.GroupVersionKind) kind {
	for _, k := range kinds {
		if k.Group == gvk.Group && k.Kind == gvk.Kind {
			return k
		}
	}
	return kind{}
}

// serves reports whether the API server serves a kind.
func serves(ctx context.Context, kube client.Reader, gvk schema.GroupVersionKind) (bool, error) {
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	err := kube.List(ctx, l, client.Limit(1))
	if meta.IsNoMatchError(err) || kerrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("cannot list objects of kind %s: %w", gvk.Kind, err)
	}
	return true, nil
}

// parseKind returns the kind for its name as in kubectl: tenant, tenants, or with a part of the API
// group, such as policies.access.
func parseKind(name string) (kind, error) {
	resource, group, _ := strings.Cut(strings.ToLower(name), ".")
	var found []kind
	for _, k := range kinds {
		plural, singular := meta.UnsafeGuessKindToResource(k.GroupVersionKind)
		if (resource == plural.Resource || resource == singular.Resource) && strings.HasPrefix(k.Group, group) {
			found = append(found, k)
		}
	}
	switch len(found) {
	case 0:
		return kind{}, fmt.Errorf("%q is not a kind of provider-terdut: use one such as tenant, terdutserver or pgdatabase", name)
	case 1:
		return found[0], nil
	}
	return kind{}, fmt.Errorf("%q is a kind of several API groups: use, for example, %s.%s", name, resource, found[0].Group)
}

// resourceName returns the name of a kind for kubectl. It has the group if another product could
// have the same kind.
func resourceName(gvk schema.GroupVersionKind) string {
	_, singular := meta.UnsafeGuessKindToResource(gvk)
	if gvk.Group == "" || gvk.Group == "apps" || gvk.Group == v1alpha1.SchemeGroupVersion.Group {
		return singular.Resource
	}
	return singular.Resource + "." + gvk.Group
}

// completeObjects returns the composite resources of the namespace as KIND/NAME, for completion in
// shells.
func (c *command) completeObjects(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	kube, namespace, err := c.connect()
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var out []cobra.Completion
	for _, k := range composites() {
		l := &metav1.PartialObjectMetadataList{}
		l.SetGroupVersionKind(k.GroupVersionKind)
		if kube.List(cmd.Context(), l, client.InNamespace(namespace)) != nil {
			continue // Errors cannot be shown during completion.
		}
		for _, o := range l.Items {
			out = append(out, resourceName(k.GroupVersionKind)+"/"+o.Name)
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}
