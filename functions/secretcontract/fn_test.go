package main

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"
	"sigs.k8s.io/yaml"

	"github.com/crossplane/function-sdk-go/logging"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"

	"github.com/ryuvia/provider-terdut/functions/internal/claimtest"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
	"github.com/ryuvia/provider-terdut/functions/secretcontract/internal/secretcontract"
)

const xr = `
apiVersion: terdut.ryuvia.com/v1alpha1
kind: SecretContract
metadata: {namespace: shop, name: orders, uid: xr-uid, generation: 4}
spec:
  crossplane: {compositionRef: {name: secretcontracts.terdut.ryuvia.com}}
  secretRef: {name: orders-db}
  requiredKeys:
  - {name: password, required: true, nonEmpty: true, minLength: 16, format: None}
  checkRequest: deploy-7
`

// checked is a SecretCheck with a result.
const checked = `
apiVersion: secrets.terdut.ryuvia.com/v1alpha1
kind: SecretCheck
metadata: {namespace: shop, name: orders-abc, uid: check-uid, generation: 9}
spec:
  forProvider:
    secretRef: {name: orders-db}
    requiredKeys:
    - {name: password, required: true, nonEmpty: true, minLength: 16, format: None}
    checkRequest: deploy-7
    contractGeneration: 4
status:
  atProvider:
    contractGeneration: 4
    checkRequest: deploy-7
    lastCheckedTime: "2026-11-30T12:00:00Z"
    observedSecret: {name: orders-db, uid: secret-uid, resourceVersion: "77"}
    missingKeyCount: 0
    violationCount: 0
  conditions:
  - {type: SecretExists, status: "True", reason: RulesSatisfied, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
  - {type: KeysValid, status: "True", reason: RulesSatisfied, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
  - {type: ExternalSecretReady, status: "True", reason: NotConfigured, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
  - {type: WorkloadsConfigured, status: "True", reason: NotConfigured, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
  - {type: RotationPolicySatisfied, status: "True", reason: NotConfigured, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
  - {type: WorkloadsCurrent, status: "True", reason: NotConfigured, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
  - {type: Satisfied, status: "True", reason: RulesSatisfied, observedGeneration: 9, lastTransitionTime: "2026-11-30T12:00:00Z"}
`

func object(t *testing.T, manifest string, mods ...func(map[string]any)) *structpb.Struct {
	t.Helper()
	m := map[string]any{}
	if err := yaml.Unmarshal([]byte(manifest), &m); err != nil {
		t.Fatal(err)
	}
	for _, mod := range mods {
		mod(m)
	}
	s, err := structpb.NewStruct(m)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func request(contract *structpb.Struct, check *structpb.Struct) *fnv1.RunFunctionRequest {
	r := &fnv1.RunFunctionRequest{Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: contract}, Resources: map[string]*fnv1.Resource{}}}
	if check != nil {
		r.Observed.Resources["check"] = &fnv1.Resource{Resource: check}
	}
	return r
}

// run calls the function. The response for a claim with the same manifest must be the same.
func run(t *testing.T, r *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
	t.Helper()
	rsp := once(t, r)
	claimtest.SameResponse(t, newFunction(), r, rsp)
	return rsp
}

func newFunction() *composite.Function {
	return &composite.Function{Compose: secretcontract.Compose, Log: logging.NewNopLogger(),
		Now: func() time.Time { return time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC) }}
}

// once calls the function without the claim, for tests that call it often.
func once(t *testing.T, r *fnv1.RunFunctionRequest) *fnv1.RunFunctionResponse {
	t.Helper()
	rsp, err := newFunction().RunFunction(context.Background(), r)
	if err != nil {
		t.Fatal(err)
	}
	return rsp
}

// set changes the value at a path.
func set(v any, path ...string) func(map[string]any) {
	return func(m map[string]any) {
		for _, p := range path[:len(path)-1] {
			m = m[p].(map[string]any)
		}
		m[path[len(path)-1]] = v
	}
}

// verdict sets a condition of a check.
func verdict(ct, status, reason string, generation float64) func(map[string]any) {
	return func(m map[string]any) {
		for _, c := range m["status"].(map[string]any)["conditions"].([]any) {
			if c := c.(map[string]any); c["type"] == ct {
				c["status"], c["reason"], c["observedGeneration"] = status, reason, generation
			}
		}
	}
}

// TestComposes verifies that the SecretCheck has the spec of the contract and its generation.
func TestComposes(t *testing.T) {
	rsp := run(t, request(object(t, xr), nil))
	want := object(t, `
apiVersion: secrets.terdut.ryuvia.com/v1alpha1
kind: SecretCheck
metadata: {namespace: shop}
spec:
  forProvider:
    secretRef: {name: orders-db}
    requiredKeys:
    - {name: password, required: true, nonEmpty: true, minLength: 16, format: None}
    checkRequest: deploy-7
    contractGeneration: 4
`)
	if diff := cmp.Diff(want, rsp.GetDesired().GetResources()["check"].GetResource(), protocmp.Transform()); diff != "" {
		t.Errorf("SecretCheck: -want, +got:\n%s", diff)
	}
	if n := len(rsp.GetDesired().GetResources()); n != 1 {
		t.Errorf("%d resources are composed, want 1", n)
	}
}

// TestResults verifies which results of a check count, and the conditions of the contract.
func TestResults(t *testing.T) {
	const stale = "Unknown NotChecked"
	cases := map[string]struct {
		reason    string
		check     *structpb.Struct
		ready     fnv1.Ready
		satisfied string
		ttl       time.Duration
		observed  float64 // status.observedGeneration
	}{
		"None":      {"The check does not exist.", nil, fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0},
		"Satisfied": {"The check is satisfied.", object(t, checked), fnv1.Ready_READY_TRUE, "True RulesSatisfied", composite.ReadyTTL, 4},
		"Violated": {
			"The result is copied.", object(t, checked, verdict("Satisfied", "False", "TooShort", 9)), fnv1.Ready_READY_FALSE, "False TooShort", composite.MinTTL, 4,
		},
		"Unknown": {
			"The check has no access to the Secret.", object(t, checked, verdict("Satisfied", "Unknown", "SecretAccessDenied", 9)), fnv1.Ready_READY_FALSE,
			"Unknown SecretAccessDenied", composite.MinTTL, 4,
		},
		"OlderContract": {
			"The check is for an older generation.", object(t, checked, set(3.0, "spec", "forProvider", "contractGeneration"),
				set(3.0, "status", "atProvider", "contractGeneration")),
			fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0,
		},
		"NotEchoed": {
			"The result is for an older generation.", object(t, checked, set(3.0, "status", "atProvider", "contractGeneration")),
			fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0,
		},
		"OldConditions": {
			"A condition is about the previous spec of the check.", object(t, checked, verdict("KeysValid", "True", "RulesSatisfied", 8)), fnv1.Ready_READY_FALSE,
			stale, composite.MinTTL, 0,
		},
		"NotAsked": {
			"The checkRequest was not processed.", object(t, checked, set("deploy-6", "status", "atProvider", "checkRequest")), fnv1.Ready_READY_FALSE, stale,
			composite.MinTTL, 0,
		},
		"OtherRules": {
			"A user has removed a rule from the check.",
			object(t, checked, set([]any{map[string]any{"name": "password", "required": false, "nonEmpty": true, "minLength": 16.0, "format": "None"}}, "spec",
				"forProvider", "requiredKeys")),
			fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0,
		},
		"MoreFields": {
			"A user has added a field that the function does not own.",
			object(t, checked, set([]any{map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "name": "api", "containers": []any{"sidecar"}}}, "spec",
				"forProvider", "workloadRefs")),
			fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0,
		},
		"Paused": {
			"The check is paused.",
			object(t, checked, func(m map[string]any) {
				status := m["status"].(map[string]any)
				status["conditions"] = append(status["conditions"].([]any),
					map[string]any{"type": "Synced", "status": "False", "reason": "ReconcilePaused", "observedGeneration": 9.0})
			}),
			fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0,
		},
		"NoStatus": {
			"The check has no status.", object(t, checked, func(m map[string]any) { delete(m, "status") }), fnv1.Ready_READY_FALSE, stale, composite.MinTTL, 0,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(object(t, xr), tc.check))
			if len(rsp.GetResults()) > 0 {
				t.Fatalf("\n%s\nresults: %v", tc.reason, rsp.GetResults())
			}
			if len(rsp.GetConditions()) != 8 {
				t.Errorf("\n%s\ngot %d conditions, want 8", tc.reason, len(rsp.GetConditions()))
			}
			got := ""
			for _, c := range rsp.GetConditions() {
				if c.GetType() == "Satisfied" {
					got = map[fnv1.Status]string{fnv1.Status_STATUS_CONDITION_TRUE: "True ", fnv1.Status_STATUS_CONDITION_FALSE: "False ",
						fnv1.Status_STATUS_CONDITION_UNKNOWN: "Unknown "}[c.GetStatus()] + c.GetReason()
				}
			}
			if got != tc.satisfied {
				t.Errorf("\n%s\nSatisfied: got %q, want %q", tc.reason, got, tc.satisfied)
			}
			if r := rsp.GetDesired().GetComposite().GetReady(); r != tc.ready {
				t.Errorf("\n%s\nready: got %s, want %s", tc.reason, r, tc.ready)
			}
			// Crossplane sends an event in each reconcile while a composed resource is not ready.
			answer := map[bool]fnv1.Ready{true: fnv1.Ready_READY_TRUE, false: fnv1.Ready_READY_FALSE}[tc.observed > 0]
			if r := rsp.GetDesired().GetResources()["check"].GetReady(); r != answer {
				t.Errorf("\n%s\nSecretCheck ready: got %s, want %s", tc.reason, r, answer)
			}
			if d := rsp.GetMeta().GetTtl().AsDuration(); d != tc.ttl {
				t.Errorf("\n%s\nTTL: got %s, want %s", tc.reason, d, tc.ttl)
			}
			status := rsp.GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().GetFields()
			if g := status["observedGeneration"].GetNumberValue(); g != tc.observed {
				t.Errorf("\n%s\nobservedGeneration: got %v, want %v", tc.reason, g, tc.observed)
			}
			if tc.observed > 0 && status["observedSecret"].GetStructValue().GetFields()["uid"].GetStringValue() != "secret-uid" {
				t.Errorf("\n%s\nthe findings are not copied: %v", tc.reason, status)
			}
		})
	}
}

// TestOldFindingsStay verifies that the previous status stays with its generation until there is a
// new result.
func TestOldFindingsStay(t *testing.T) {
	contract := object(t, xr, func(m map[string]any) {
		m["status"] = map[string]any{
			"observedGeneration": 3.0, "violationCount": 2.0, "conditions": []any{map[string]any{"type": "Ready", "status": "True"}},
		}
	})
	got := run(t, request(contract, nil)).GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().AsMap()
	if diff := cmp.Diff(map[string]any{"observedGeneration": 3.0, "violationCount": 2.0}, got); diff != "" {
		t.Errorf("status: -want, +got:\n%s", diff)
	}
}

// TestBrokenInput verifies that invalid input is a fatal result with the path of the field, but
// without its value.
func TestBrokenInput(t *testing.T) {
	cases := map[string]struct {
		xr    *structpb.Struct
		check *structpb.Struct
		want  string
	}{
		"Empty":       {&structpb.Struct{}, nil, "cannot compose resources: composite: metadata.name: required"},
		"UnknownRule": {object(t, xr, set("x", "spec", "entropy")), nil, "cannot compose resources: composite: spec.entropy: unknown field"},
		"WrongType":   {object(t, xr, set("x", "spec", "requiredKeys")), nil, "cannot compose resources: composite: spec.requiredKeys: must be an array, not string"},
		"AnotherKind": {object(t, xr), object(t, checked, set("Team", "kind")), `cannot compose resources: observed resource "check": kind: must be SecretCheck`},
		"BrokenStatus": {object(t, xr), object(t, checked, set("x", "status", "conditions")),
			`cannot compose resources: observed resource "check": status.conditions: must be an array, not string`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(tc.xr, tc.check))
			if len(rsp.GetResults()) != 1 || rsp.GetResults()[0].GetSeverity() != fnv1.Severity_SEVERITY_FATAL {
				t.Fatalf("results: got %v, want one that is fatal", rsp.GetResults())
			}
			if got := rsp.GetResults()[0].GetMessage(); got != tc.want {
				t.Errorf("message: got %q, want %q", got, tc.want)
			}
		})
	}
}

// TestDeterministicOutput verifies that the same request always has the same response.
func TestDeterministicOutput(t *testing.T) {
	r := request(object(t, xr), object(t, checked))
	o := proto.MarshalOptions{Deterministic: true}
	var first []byte
	for i := range 1000 {
		b, err := o.Marshal(once(t, proto.CloneOf(r)))
		if err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			first = b
		}
		if !bytes.Equal(first, b) {
			t.Fatalf("response %d differs", i)
		}
	}
}

// FuzzInput verifies that the function does not panic.
func FuzzInput(f *testing.F) {
	f.Add([]byte(`{"metadata":{"namespace":"a","name":"b","uid":"c"},"spec":{"secretRef":{"name":"s"}}}`), []byte(`{"kind":"SecretCheck"}`))
	f.Fuzz(func(t *testing.T, contract, check []byte) {
		x, c := &structpb.Struct{}, &structpb.Struct{}
		if protojson.Unmarshal(contract, x) != nil || protojson.Unmarshal(check, c) != nil {
			return
		}
		once(t, request(x, c))
	})
}
