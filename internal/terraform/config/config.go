// Package config configures how upjet generates managed resources from the resources of the
// Terraform provider. The generator of the Go types and the controllers use the same configuration.
package config

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/crossplane/upjet/v2/pkg/config"
	"github.com/crossplane/upjet/v2/pkg/registry"
	"github.com/hashicorp/terraform-plugin-sdk/v2/helper/schema"

	"github.com/ryuvia/provider-terdut/internal/terraform/openbao"
)

// Provider returns upjet's configuration for all kinds.
func Provider(ctx context.Context) (*config.Provider, error) {
	tf := openbao.New(nil)
	s, err := schemaOf(ctx, tf)
	if err != nil {
		return nil, err
	}
	emptyMetadata := []byte("name: ryuvia/openbao\nresources: {}\n")
	p := config.NewProvider(s, "openbao", "github.com/ryuvia/provider-terdut", emptyMetadata,
		config.WithRootGroup("access.openbao.terdut.ryuvia.com"),
		config.WithShortName("terdut"),
		config.WithIncludeList(nil), // No resource uses the Terraform CLI.
		config.WithTerraformPluginFrameworkProvider(tf),
		config.WithTerraformPluginFrameworkIncludeList([]string{".+"}),
		config.WithDefaultResourceOptions(configure),
	)
	p.ConfigureResources()
	return p, nil
}

// A kind is the managed resource of a Terraform resource.
type kind struct {
	name         string
	description  string
	externalName config.ExternalName
	// markers are the validation rules of kubebuilder by attribute.
	markers map[string][]string
}

// kinds by the type name of the Terraform resource.
var kinds = map[string]kind{
	"openbao_policy": {
		name:         "Policy",
		description:  "A Policy is an ACL policy of OpenBao. Its external name is the name of the policy.",
		externalName: config.NameAsIdentifier,
		markers: map[string][]string{
			"policy": {
				"+kubebuilder:validation:MinLength=1", "+kubebuilder:validation:MaxLength=65536",
				// The provider puts a rule in HCL before the text, to mark the owner.
				`+kubebuilder:validation:XValidation:rule="!self.matches('^[[:space:]]*[{]')",message="policy must be HCL, not JSON"`,
			},
		},
	},
	"openbao_kubernetes_auth_role": {
		name: "KubernetesAuthRole",
		description: "A KubernetesAuthRole is a role of OpenBao's Kubernetes auth method: which ServiceAccounts can log in, and which policies " +
			"their tokens have. Its external name is the name of the role.",
		externalName: roleName,
		markers:      roleMarkers("kubernetes"),
	},
	"openbao_approle_role": {
		name: "AppRole",
		description: "An AppRole is a role of OpenBao's AppRole auth method. Its external name is the name of the role. " +
			"It does not manage secret IDs.",
		externalName: roleName,
		markers:      roleMarkers("approle"),
	},
}

// roleName is the external name of roles. Their ID also has the mount path of the auth method.
var roleName = config.TemplatedStringAsIdentifier("name", "{{ .parameters.backend }}/{{ .external_name }}")

// Patterns of IP addresses. They do not match IPv4-mapped IPv6 addresses, zones and ports, which
// the server would change.
const (
	ipAddress = `([0-9]{1,3}([.][0-9]{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)`
	cidr      = "^" + ipAddress + "/[0-9]{1,3}$"
	ipOrCIDR  = "^" + ipAddress + "(/[0-9]{1,3})?$"
)

// roleMarkers returns the validation rules of roles. They reject values that the server would store
// in a changed form, because these would be written again in every reconcile.
func roleMarkers(backend string) map[string][]string {
	serviceAccounts := []string{
		"+kubebuilder:validation:MinItems=1",
		`+kubebuilder:validation:XValidation:rule="self.size() == 1 || !self.exists(e, e == '*')",message="* must be the only element"`,
	}
	return map[string][]string{
		"backend": {
			"+kubebuilder:default=" + backend,
			"+kubebuilder:validation:MinLength=1",
			"+kubebuilder:validation:MaxLength=128",
			`+kubebuilder:validation:XValidation:rule="self == oldSelf",message="backend is immutable"`,
			`+kubebuilder:validation:XValidation:rule="self.split('/').all(s, s.size() > 0 && s != '.' && s != '..')",` +
				`message="backend must not have empty, . or .. segments, nor a leading or trailing slash"`,
		},
		"role_id":                          {"+kubebuilder:validation:MaxLength=512", "+kubebuilder:validation:Pattern=`^[^[:space:]](.*[^[:space:]])?$`"},
		"audience":                         {"+kubebuilder:validation:MaxLength=253"},
		"alias_name_source":                {"+kubebuilder:validation:Enum=serviceaccount_uid;serviceaccount_name"},
		"bound_service_account_names":      list(253, "^[a-z0-9.*-]+$", serviceAccounts...),
		"bound_service_account_namespaces": list(63, "^[a-z0-9.*-]+$", serviceAccounts...),
		"secret_id_bound_cidrs":            list(49, cidr),
		"token_bound_cidrs":                list(49, ipOrCIDR),
		"token_policies": list(512, "^[^A-Z,[:space:]]+$",
			`+kubebuilder:validation:XValidation:rule="self.all(p, p != 'root' && !p.startsWith('terdut-owner:'))",`+
				`message="token policies must not be root or begin with terdut-owner:"`),
		"token_type": {"+kubebuilder:validation:Enum=default;service;batch"},
	}
}

// list returns the markers of a list whose items have a maximum length and a pattern.
func list(length int, pattern string, markers ...string) []string {
	return append([]string{
		"+kubebuilder:validation:MaxItems=64",
		fmt.Sprintf("+kubebuilder:validation:items:MaxLength=%d", length),
		"+kubebuilder:validation:items:Pattern=`" + pattern + "`",
	}, markers...)
}

func configure(r *config.Resource) {
	k := kinds[r.Name]
	r.ShortGroup, r.Kind, r.Version = "", k.name, "v1alpha1"
	r.UseAsync = false
	r.ExternalName = k.externalName
	r.MetaResource = &registry.Resource{Name: r.Name, Description: k.description, ArgumentDocs: map[string]string{}}
	for name, f := range r.TerraformResource.Schema {
		// Values that the server chooses are in the status only.
		r.LateInitializer.IgnoredFields = append(r.LateInitializer.IgnoredFields, name)
		// upjet expects a list item of Terraform's documentation, and drops all text up to the first
		// dash. The prefix keeps the description complete.
		r.MetaResource.ArgumentDocs[name] = "- " + f.Description
		markers := k.markers[name]
		if f.Type == schema.TypeFloat {
			// Terraform's JSON schema has only one number type. All numbers here are integers.
			f.Type = schema.TypeInt
			markers = []string{"+kubebuilder:validation:Minimum=0", "+kubebuilder:validation:Maximum=2147483647"}
		}
		// upjet copies the description into the field's Go comment, where controller-gen reads
		// markers.
		f.Description = strings.Join(markers, "\n")
	}
	slices.Sort(r.LateInitializer.IgnoredFields)
}
