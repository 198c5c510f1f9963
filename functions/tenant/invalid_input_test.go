package main

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// fatal returns the message of a fatal result, or an empty string.
func fatal(rsp *fnv1.RunFunctionResponse) string {
	for _, r := range rsp.GetResults() {
		if r.GetSeverity() == fnv1.Severity_SEVERITY_FATAL {
			return r.GetMessage()
		}
	}
	return ""
}

func TestBrokenInput(t *testing.T) {
	cases := map[string]struct {
		reason   string
		xr       *structpb.Struct
		observed map[string]*structpb.Struct
		want     string
	}{
		"Nothing": {
			reason: "The request has no composite resource.",
			want:   "composite: metadata.name: required",
		},
		"NoName":  {xr: xr(without("metadata.name")), want: "composite: metadata.name: required"},
		"NoUID":   {xr: xr(without("metadata.uid")), want: "composite: metadata.uid: required"},
		"NoScope": {xr: xr(without("metadata.namespace")), want: "composite: spec.claimRef: required for a cluster-scoped composite resource"},
		"MetadataType": {
			reason: "The path does not contain the names of Go types.",
			xr:     xr(with("metadata.name", 5)), want: "composite: metadata.name: must be a string, not number",
		},
		"NoSpec":    {xr: xr(without("spec")), want: "composite: spec: required, and must be an object"},
		"SpecType":  {xr: xr(with("spec", "x")), want: "composite: spec: required, and must be an object"},
		"NullSpec":  {xr: xr(with("spec", nil)), want: "composite: spec: required, and must be an object"},
		"FieldType": {xr: xr(with("spec.database", 5)), want: "composite: spec.database: must be a string, not number"},
		"Fraction":  {xr: xr(with("spec.connectionLimit", 1.5)), want: "composite: spec.connectionLimit: must be an integer of 32 bits, not number 1.5"},
		"TooLarge":  {xr: xr(with("spec.connectionLimit", 1e10)), want: "composite: spec.connectionLimit: must be an integer of 32 bits, not number 10000000000"},
		"NaN":       {xr: xr(with("spec.connectionLimit", math.NaN())), want: "composite: spec.connectionLimit: must be an integer of 32 bits, not string"},
		"ListType":  {xr: xr(with("spec.extensions", "pgcrypto")), want: "composite: spec.extensions: must be an array, not string"},
		"Unknown":   {xr: xr(with("spec.databse", "x"), with("spec.zzz", "x")), want: "composite: spec.databse: unknown field"},
		"DeepUnknown": {xr: xr(with("spec.extensions", []any{map[string]any{"name": "a"}, map[string]any{"nam": "b"}})),
			want: "composite: spec.extensions[1].nam: unknown field"},
		"TemplateKey": {xr: xr(with("spec.secretTemplate.data.password", "x")), want: "composite: spec.secretTemplate.data.password: must not be a standard key"},
		"TemplateCode": {
			xr:   xr(with("spec.secretTemplate.data.A", `{{ .uri }}{{ getSecretKey "kube-system" "token" "token" }}`)),
			want: "composite: spec.secretTemplate.data.A: must have a placeholder such as {{ .uri }} after each {{",
		},
		"TemplateLabel": {xr: xr(with("spec.secretTemplate.labels.a", "{{ .password }}")),
			want: "composite: spec.secretTemplate.labels.a: must not contain placeholders"},
		"TemplateAnnotation": {xr: xr(with("spec.secretTemplate.annotations.a", "{{ .password }}")),
			want: "composite: spec.secretTemplate.annotations.a: must not contain placeholders"},
		"LoginName": {xr: xr(with("spec.logins", []any{map[string]any{"name": "a/b", "access": "ReadOnly"}})),
			want: "composite: spec.logins[0].name: must be a DNS label"},
		"AllAccounts": {xr: xr(with("spec.access.kubernetes.serviceAccountName", "*")), want: "composite: spec.access.kubernetes.serviceAccountName: must be"},
		"WindowStart": {xr: xr(with("spec.rotation.window.start", "24:00")), want: "composite: spec.rotation.window.start: must be a time"},
		"WindowDuration": {xr: xr(with("spec.rotation.window", map[string]any{"start": "02:30", "duration": "30m"})),
			want: "composite: spec.rotation.window.duration: must be from 1h to 24h"},
		"WindowDays": {xr: xr(with("spec.rotation.window", map[string]any{"start": "02:30", "days": []any{"Mon"}})),
			want: "composite: spec.rotation.window.days: must be days of the week"},
		"KindOfComposed": {xr: xr(), observed: everythingWith("database", with("kind", "ConfigMap")),
			want: `observed resource "database": kind: must be PGDatabase`},
		"EmptyComposed": {xr: xr(), observed: map[string]*structpb.Struct{"credential": nil}, want: `observed resource "credential": kind: must be BaoSecret`},
		"ComposedWithoutName": {xr: xr(), observed: everythingWith("credential", without("metadata.name")),
			want: `observed resource "credential": metadata.name: required`},
		"StatusOfComposed": {xr: xr(), observed: everythingWith("database", with("status", []any{1})),
			want: `observed resource "database": status: must be an object, not array`},
		"VersionOfComposed": {xr: xr(), observed: everythingWith("credential", with("status.atProvider.version", "x")),
			want: `observed resource "credential": status.atProvider.version: must be an integer of 64 bits, not string`},
		"NothingToKeep": {
			reason: "Neither the PGDatabase nor the BaoSecret has the connection settings.",
			xr:     xr(), observed: map[string]*structpb.Struct{"credential": observedCredential(without("spec.forProvider.data"))},
			want: `BaoSecret "` + credentialName + `": spec.forProvider.data: required while the PGDatabase reports no connection settings`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(tc.xr, tc.observed))
			got := fatal(rsp)
			if diff := cmp.Diff("cannot compose resources: "+tc.want, got[:min(len(got), len("cannot compose resources: "+tc.want))]); diff != "" {
				t.Errorf("\n%s\nf.RunFunction(...): -want, +got:\n%s", tc.reason, diff)
			}
			if len(rsp.GetDesired().GetResources()) > 0 {
				t.Errorf("f.RunFunction(...): fatal result with %d desired resources", len(rsp.GetDesired().GetResources()))
			}
		})
	}
}

func TestInputIsRefused(t *testing.T) {
	req := request(xr(), nil)
	req.Input = object(map[string]any{"kind": "Input"})
	if diff := cmp.Diff("cannot use input: this function has no input", fatal(run(t, req))); diff != "" {
		t.Errorf("f.RunFunction(...): -want, +got:\n%s", diff)
	}
}
