package main

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// TestBrokenInput verifies that the function does not change anything if it cannot read its
// input. The API server validates the spec.
func TestBrokenInput(t *testing.T) {
	tenant := with("spec.database", map[string]any{"tenantRef": map[string]any{"name": "db"}})
	for name, tc := range map[string]struct {
		xr       *structpb.Struct
		observed map[string]*structpb.Struct
		required map[string]*fnv1.Resources
		want     string
	}{
		"Nothing":     {want: "composite: metadata.name: required"},
		"NoUID":       {xr: xr(without("metadata.uid")), want: "composite: metadata.uid: required"},
		"NoNamespace": {xr: xr(without("metadata.namespace")), want: "composite: spec.claimRef: required for a cluster-scoped composite resource"},
		"NoSpec":      {xr: xr(without("spec")), want: "composite: spec: required, and must be an object"},
		"NullSpec":    {xr: xr(with("spec", nil)), want: "composite: spec: required, and must be an object"},
		"Unknown":     {xr: xr(with("spec.imgae", "x")), want: "composite: spec.imgae: unknown field"},
		"TeamUnknown": {xr: orders(with("spec.oidc.group", "x")), want: "composite: spec.oidc.group: unknown field"},
		"FieldType":   {xr: xr(with("spec.replicas", "two")), want: "composite: spec.replicas: must be an integer of 32 bits, not string"},
		"TeamType":    {xr: orders(with("spec.integrations", "x")), want: "composite: spec.integrations: must be an array, not string"},
		"NoDatabase":  {xr: xr(with("spec.database", map[string]any{})), want: "composite: spec.database: set exactly one of dsn, postgresClusterRef and tenantRef"},
		"Kind":        {xr: orders(), observed: changed(allReady(), team, with("kind", "ConfigMap")), want: `observed resource "team/orders": kind: must be Team`},
		"Empty":       {xr: xr(), observed: map[string]*structpb.Struct{"bootstrap": nil}, want: `observed resource "bootstrap": kind: must be Bootstrap`},
		"Status": {
			xr: orders(), observed: changed(allReady(), team, with("status", []any{1})), want: `observed resource "team/orders": status: must be an object, not array`,
		},
		"TenantStatus": {
			xr: xr(tenant), required: map[string]*fnv1.Resources{"database-tenant": found(readyTenant(with("status.port", "x")))},
			want: `required resource "database-tenant": status.port: must be an integer of 32 bits, not string`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(tc.xr, tc.observed, tc.required))
			if got, want := fatal(rsp), "cannot compose resources: "+tc.want; !strings.HasPrefix(got, want) {
				t.Errorf("message of the fatal result: want %q, got %q", want, got)
			}
			if len(rsp.GetDesired().GetResources()) > 0 {
				t.Errorf("a fatal result desires %d resources", len(rsp.GetDesired().GetResources()))
			}
		})
	}

	req := request(xr(), nil, nil)
	req.Input = object(map[string]any{"kind": "Input"})
	if got := fatal(run(t, req)); got != "cannot use input: this function has no input" {
		t.Errorf("with an input: %q", got)
	}
}
