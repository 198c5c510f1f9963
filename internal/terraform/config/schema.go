package config

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
)

// schemaOf returns the schemas of a provider in the format of "terraform providers schema -json",
// which upjet reads.
func schemaOf(ctx context.Context, p provider.Provider) ([]byte, error) {
	type object = map[string]any
	schemas, err := providerserver.NewProtocol6(p)().GetProviderSchema(ctx, &tfprotov6.GetProviderSchemaRequest{})
	if err != nil {
		return nil, fmt.Errorf("cannot get the schemas: %w", err)
	}
	if len(schemas.Diagnostics) > 0 {
		d := schemas.Diagnostics[0]
		return nil, fmt.Errorf("cannot get the schemas: %s: %s", d.Summary, d.Detail)
	}
	resources := object{}
	for name, s := range schemas.ResourceSchemas {
		attributes := object{}
		for _, a := range s.Block.Attributes {
			attributes[a.Name] = object{
				"type": a.Type, "description": a.Description, "required": a.Required, "optional": a.Optional, "computed": a.Computed,
			}
		}
		resources[name] = object{"version": s.Version, "block": object{"attributes": attributes}}
	}
	return json.Marshal(object{
		"format_version":   "1.0",
		"provider_schemas": object{"registry.terraform.io/ryuvia/openbao": object{"resource_schemas": resources}},
	})
}
