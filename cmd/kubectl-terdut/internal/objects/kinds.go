package objects

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

// A Kind is a kind of provider-terdut, with the table that explains the reasons of its conditions.
type Kind struct {
	schema.GroupVersionKind

	Reasons *reasons.Table
}

const clusterProviderConfig = "ClusterProviderConfig"

// The ClusterProviderConfigs of the servers that Tenants use.
var (
	PostgreSQLConfig = postgresqlv1alpha1.SchemeGroupVersion.WithKind(clusterProviderConfig)
	OpenBaoConfig    = openbaov1alpha1.SchemeGroupVersion.WithKind(clusterProviderConfig)
)

// accessVersion is the API group of the kinds that give access to OpenBao. Importing their package
// would make the plugin much larger.
var accessVersion = schema.GroupVersion{Group: "access." + openbaov1alpha1.SchemeGroupVersion.Group, Version: "v1alpha1"}

// Kinds are all kinds that can be explained. Composites relies on the order: it returns the first four.
var Kinds = []Kind{
	{v1alpha1.TenantGroupVersionKind, reasons.Tenant},
	{v1alpha1.TerdutServerGroupVersionKind, reasons.TerdutServer},
	{v1alpha1.TerdutTeamGroupVersionKind, reasons.TerdutTeam},
	{v1alpha1.SecretContractGroupVersionKind, reasons.SecretContract},

	{postgresqlv1alpha1.PGDatabaseGroupVersionKind, reasons.PGDatabase},
	{postgresqlv1alpha1.PGLoginGroupVersionKind, reasons.PGLogin},
	{openbaov1alpha1.BaoSecretGroupVersionKind, reasons.BaoSecret},
	{accessVersion.WithKind("Policy"), reasons.BaoAccess},
	{accessVersion.WithKind("KubernetesAuthRole"), reasons.BaoAccess},
	{accessVersion.WithKind("AppRole"), reasons.BaoAccess},
	{secretsv1alpha1.SecretCheckGroupVersionKind, reasons.SecretCheck},
	{oncallv1alpha1.BootstrapGroupVersionKind, reasons.Bootstrap},
	{oncallv1alpha1.TeamGroupVersionKind, reasons.Team},
	{oncallv1alpha1.EscalationPolicyGroupVersionKind, reasons.TeamResources},
	{oncallv1alpha1.DeadmanSwitchGroupVersionKind, reasons.TeamResources},
	{oncallv1alpha1.IntegrationGroupVersionKind, reasons.TeamResources},

	{postgresqlv1alpha1.SchemeGroupVersion.WithKind("ProviderConfig"), reasons.PostgreSQL},
	{openbaov1alpha1.SchemeGroupVersion.WithKind("ProviderConfig"), reasons.OpenBao},
	{oncallv1alpha1.SchemeGroupVersion.WithKind("ProviderConfig"), reasons.OnCall},
	{PostgreSQLConfig, reasons.PostgreSQL},
	{OpenBaoConfig, reasons.OpenBao},
	{oncallv1alpha1.SchemeGroupVersion.WithKind(clusterProviderConfig), reasons.OnCall},
}

// Composites returns the kinds of composite resources.
func Composites() []Kind { return Kinds[:4] }

// CompositesNamed returns the composite resources of all kinds that have the given name.
func CompositesNamed(ctx context.Context, kube client.Reader, namespace, name string) (out []*Object, _ error) {
	for _, k := range Composites() {
		if o, err := Get(ctx, kube, k.GroupVersionKind, namespace, name); err == nil {
			out = append(out, o)
		} else if !IsAbsent(err) {
			return nil, err
		}
	}
	return out, nil
}

// IsAbsent reports whether an error means that the object or its kind does not exist.
func IsAbsent(err error) bool { return kerrors.IsNotFound(err) || meta.IsNoMatchError(err) }

// Reasons returns the reasons that the object's kind can have.
func (o *Object) Reasons() *reasons.Table {
	gk := o.GroupVersionKind().GroupKind()
	for _, k := range Kinds {
		if k.Group == gk.Group && k.Kind == strings.TrimPrefix(gk.Kind, "X") { // XTenant is the composite resource of the claim Tenant.
			return k.Reasons
		}
	}
	return reasons.Common
}

// Serves reports whether the API server serves a kind.
func Serves(ctx context.Context, kube client.Reader, gvk schema.GroupVersionKind) (bool, error) {
	_, err := List(ctx, kube, gvk, client.Limit(1))
	if IsAbsent(err) {
		return false, nil
	}
	return err == nil, err
}

// parseKind returns the kind for its name as in kubectl: tenant, tenants, or with a part of the API
// group, such as policies.access.
func parseKind(name string) (Kind, error) {
	resource, group, _ := strings.Cut(strings.ToLower(name), ".")
	var found []Kind
	for _, k := range Kinds {
		plural, singular := meta.UnsafeGuessKindToResource(k.GroupVersionKind)
		if (resource == plural.Resource || resource == singular.Resource) && strings.HasPrefix(k.Group, group) {
			found = append(found, k)
		}
	}
	switch len(found) {
	case 0:
		return Kind{}, fmt.Errorf("%q is not a kind of provider-terdut: use one such as tenant, terdutserver or pgdatabase", name)
	case 1:
		return found[0], nil
	}
	return Kind{}, fmt.Errorf("%q is a kind of several API groups: use, for example, %s.%s", name, resource, found[0].Group)
}

// Resource returns the name of the kind for kubectl. It has the group if another product could
// have the same kind.
func (o *Object) Resource() string {
	gvk := o.GroupVersionKind()
	_, singular := meta.UnsafeGuessKindToResource(gvk)
	if gvk.Group == "" || gvk.Group == "apps" || gvk.Group == v1alpha1.SchemeGroupVersion.Group {
		return singular.Resource
	}
	return singular.Resource + "." + gvk.Group
}

// Find reads the object KIND/NAME and its composed resources.
func Find(ctx context.Context, kube client.Reader, namespace, arg string) (*Object, error) {
	kindName, name, ok := strings.Cut(arg, "/")
	if !ok || name == "" || strings.Contains(name, "/") {
		return nil, fmt.Errorf("%q is not KIND/NAME, for example tenant/orders", arg)
	}
	k, err := parseKind(kindName)
	if err != nil {
		return nil, err
	}
	o, err := Get(ctx, kube, k.GroupVersionKind, namespace, name)
	if kerrors.IsNotFound(err) && k.Kind != clusterProviderConfig {
		return nil, fmt.Errorf("%s %q does not exist in namespace %q: select another one with -n", k.Kind, name, namespace)
	}
	return o, err
}

// PackageNames are the last elements of the images of the provider and the functions.
var PackageNames = []string{"provider-terdut", "function-tenant", "function-terdutserver", "function-secretcontract"}

// Packages returns the provider and the functions of the product.
func Packages(ctx context.Context, kube client.Reader) ([]*Object, error) {
	gv := schema.GroupVersion{Group: "pkg.crossplane.io", Version: "v1"}
	providers, providersErr := List(ctx, kube, gv.WithKind("Provider"))
	functions, functionsErr := List(ctx, kube, gv.WithKind("Function"))
	other := func(o *Object) bool { name, _ := o.Image(); return !slices.Contains(PackageNames, name) }
	return slices.DeleteFunc(slices.Concat(providers, functions), other), cmp.Or(providersErr, functionsErr)
}

// Image returns the last element of a package's image, and its tag if it has one.
func (o *Object) Image() (name, tag string) {
	image, _, _ := strings.Cut(path.Base(o.Text("spec", "package")), "@")
	name, tag, _ = strings.Cut(image, ":")
	return name, tag
}
