// Package openbao is a Terraform provider for ACL policies and auth method roles of OpenBao.
//
// It is not served to Terraform. upjet generates managed resources from its schemas and calls its
// resources in the same process. No attribute is sensitive, because the provider does not manage
// the secret IDs of AppRoles.
package openbao

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"

	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// API is the part of the OpenBao client that the resources use. openbao.IsNotFound reports whether
// an object does not exist.
type API interface {
	ReadObject(ctx context.Context, o openbao.Object) (openbao.Settings, error)
	WriteObject(ctx context.Context, o openbao.Object, s openbao.Settings) error
	DeleteObject(ctx context.Context, o openbao.Object) error
}

type definition struct {
	kind   openbao.Kind
	schema func() schema.Schema
}

// definitions of the resources by type name.
var definitions = map[string]definition{
	"openbao_policy":               {openbao.KindPolicy, policySchema},
	"openbao_kubernetes_auth_role": {openbao.KindKubernetesRole, kubernetesRoleSchema},
	"openbao_approle_role":         {openbao.KindAppRole, appRoleSchema},
}

// KindOf returns the kind of the objects that a resource manages.
func KindOf(typeName string) openbao.Kind { return definitions[typeName].kind }

// New returns a provider that uses the API. Without an API, only the schemas can be used.
func New(api API) provider.Provider { return &baoProvider{api: api} }

type baoProvider struct{ api API }

func (p *baoProvider) Metadata(_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse) {
	resp.TypeName = "openbao"
}

// Schema implements provider.Provider. The provider has no configuration.
func (p *baoProvider) Schema(context.Context, provider.SchemaRequest, *provider.SchemaResponse) {}

func (p *baoProvider) Configure(context.Context, provider.ConfigureRequest, *provider.ConfigureResponse) {
}

func (p *baoProvider) DataSources(context.Context) []func() datasource.DataSource { return nil }

func (p *baoProvider) Resources(context.Context) []func() resource.Resource {
	resources := make([]func() resource.Resource, 0, len(definitions))
	for name, d := range definitions {
		resources = append(resources, func() resource.Resource { return &objectResource{definition: d, typeName: name, api: p.api} })
	}
	return resources
}
