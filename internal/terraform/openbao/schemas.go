package openbao

import (
	"maps"

	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/int64default"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/setdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// These schemas are the source of the CRDs: each attribute becomes a field, with its description.

func policySchema() schema.Schema {
	return schema.Schema{Attributes: map[string]schema.Attribute{
		"id":     idAttribute("Name of the policy."),
		"name":   schema.StringAttribute{Description: "Name of the policy. It must be in lower case, without slashes and commas.", Required: true},
		"policy": schema.StringAttribute{Description: "Policy document in HCL.", Required: true},
	}}
}

func kubernetesRoleSchema() schema.Schema {
	return roleSchema("Kubernetes", "kubernetes", map[string]schema.Attribute{
		"bound_service_account_names": schema.SetAttribute{
			Description: "Names of the ServiceAccounts that can log in. An asterisk matches any characters. " +
				`To allow all names, use "*" as the only element.`,
			ElementType: types.StringType, Required: true,
		},
		"bound_service_account_namespaces": schema.SetAttribute{
			Description: "Namespaces of the ServiceAccounts that can log in. An asterisk matches any characters. " +
				`To allow all namespaces, use "*" as the only element.`,
			ElementType: types.StringType, Required: true,
		},
		"audience": stringAttribute("Audience that the token of the ServiceAccount must have. If it is empty, the audience is not checked.", ""),
		"alias_name_source": stringAttribute("Identity of a ServiceAccount in OpenBao: serviceaccount_uid for its UID, or "+
			"serviceaccount_name for its namespace and name. A recreated ServiceAccount has another UID.", "serviceaccount_uid"),
	})
}

func appRoleSchema() schema.Schema {
	return roleSchema("AppRole", "approle", map[string]schema.Attribute{
		"role_id": schema.StringAttribute{
			Description: "Role ID that clients log in with. It must be unique in the auth method. It is not a secret. " +
				"By default, the server generates it.",
			Optional: true, Computed: true,
			PlanModifiers: []planmodifier.String{stringplanmodifier.UseStateForUnknown()},
		},
		"bind_secret_id": boolAttribute("Whether clients need a secret ID to log in. If not, secretIdBoundCidrs or tokenBoundCidrs "+
			"is required. The default is true.", true),
		"secret_id_bound_cidrs": stringSet("CIDR blocks from which clients can log in with a secret ID. An empty list allows all addresses."),
		"secret_id_num_uses":    number("Maximum number of logins with a secret ID. The default 0 means no limit."),
		"secret_id_ttl":         number("TTL of the secret IDs in seconds. The default 0 means that they do not expire."),
	})
}

// roleSchema returns a schema with the common attributes and those of one auth method.
//
// Every optional attribute has a default. Without a default, the plan would not reset an attribute
// that is removed from the spec.
func roleSchema(method, backend string, attributes map[string]schema.Attribute) schema.Schema {
	maps.Copy(attributes, map[string]schema.Attribute{
		"id":   idAttribute("Mount path of the auth method and name of the role, separated by a slash."),
		"name": schema.StringAttribute{Description: "Name of the role, in lower case.", Required: true},
		"backend": stringAttribute("Mount path of the "+method+" auth method, without auth/. The auth method must be mounted already. "+
			"The path cannot be changed.", backend),
		"token_ttl":     seconds("Initial TTL of the tokens. It must not exceed tokenMaxTtl."),
		"token_max_ttl": seconds("Maximum TTL of the tokens, including renewals. The mount and the server can have a lower limit."),
		"token_explicit_max_ttl": seconds("Maximum TTL of the tokens that is fixed when a token is issued. Later changes of the role, " +
			"the mount or the server do not affect it."),
		"token_period": seconds("Period of the tokens. A periodic token can be renewed without limit, each time for this period. " +
			"It is not possible for batch tokens."),
		"token_policies": stringSet("Policies of the tokens, in addition to the default policy. A policy that does not exist grants nothing."),
		"token_bound_cidrs": stringSet("IP addresses and CIDR blocks from which clients can log in and use the tokens. " +
			"An empty list allows all addresses."),
		"token_no_default_policy": boolAttribute("Whether the tokens do not get the default policy.", false),
		"token_num_uses":          number("Maximum number of requests with a token. The default 0 means no limit. It is not possible for batch tokens."),
		"token_type": stringAttribute("Type of the tokens: service, batch, or default for the type that the mount has. "+
			"Batch tokens cannot be renewed or revoked.", "default"),
	})
	return schema.Schema{Attributes: attributes}
}

func idAttribute(description string) schema.Attribute {
	return schema.StringAttribute{
		Description: description, Computed: true,
		PlanModifiers: []planmodifier.String{stringplanmodifier.UseStateForUnknown()},
	}
}

func stringAttribute(description, defaultValue string) schema.Attribute {
	return schema.StringAttribute{Description: description, Optional: true, Computed: true, Default: stringdefault.StaticString(defaultValue)}
}

func boolAttribute(description string, defaultValue bool) schema.Attribute {
	return schema.BoolAttribute{Description: description, Optional: true, Computed: true, Default: booldefault.StaticBool(defaultValue)}
}

func seconds(description string) schema.Attribute {
	return number(description + " In seconds. The default 0 means that the mount and the server decide.")
}

func number(description string) schema.Attribute {
	return schema.Int64Attribute{Description: description, Optional: true, Computed: true, Default: int64default.StaticInt64(0)}
}

func stringSet(description string) schema.Attribute {
	return schema.SetAttribute{
		Description: description, ElementType: types.StringType, Optional: true, Computed: true, Default: setdefault.StaticValue(setOf(nil)),
	}
}
