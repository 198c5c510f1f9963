package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

// TestProvisionComposes verifies the composed resources, and that the SecretCheck has the
// ExternalSecret.
func TestProvisionComposes(t *testing.T) {
	got := composes(t, object(t, asking), map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t)}).GetDesired().GetResources()
	if diff := cmp.Diff(wantKVSecret(t), got["credential"].GetResource(), protocmp.Transform()); diff != "" {
		t.Errorf("BaoSecret: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(wantDelivery(t), got["external-secret"].GetResource(), protocmp.Transform()); diff != "" {
		t.Errorf("ExternalSecret: -want, +got:\n%s", diff)
	}
	want := object(t, `
secretRef: {name: orders-db}
requiredKeys:
- {name: password, required: true, nonEmpty: true, minLength: 16, format: None}
- {name: host, required: true, nonEmpty: true, format: None}
contractGeneration: 4
policy: {requireWorkloadReference: false, requireExternalSecretReady: true}
`, set(map[string]any{"apiVersion": "external-secrets.io/v1", "name": deliveryName}, "externalSecretRef"))
	check := got["check"].GetResource().GetFields()["spec"].GetStructValue().GetFields()["forProvider"].GetStructValue()
	if diff := cmp.Diff(want, check, protocmp.Transform()); diff != "" {
		t.Errorf("SecretCheck: -want, +got:\n%s", diff)
	}
}

// TestProvisionSteps verifies the composed resources and the condition Provisioned for each step.
func TestProvisionSteps(t *testing.T) {
	const advice = `External Secrets retries. The cause is in the events of ExternalSecret "NAME". The store must be Ready, have the server, ` +
		`namespace and mount of ClusterProviderConfig "default", and a role that can read this path.`
	check, both, all := []string{"check"}, []string{"check", "credential"}, []string{"check", "credential", "external-secret"}
	cases := map[string]struct {
		reason   string
		observed map[string]*structpb.Struct
		composed []string
		want     string
	}{
		"Nothing": {
			"The check has no result.", nil, check,
			"FALSE Waiting The Secret is created after the SecretCheck has verified that no Secret has this name.",
		},
		"OldLook": {
			"A result for an older generation of the contract is ignored: it may be about another Secret.",
			map[string]*structpb.Struct{"check": looked(t, free, set(3.0, "status", "atProvider", "contractGeneration"))}, check,
			"FALSE Waiting The Secret is created after the SecretCheck has verified that no Secret has this name.",
		},
		"NotApproved": {
			"A check without access to Secrets has no result.",
			map[string]*structpb.Struct{"check": looked(t, verdict("SecretExists", "Unknown", "AccessNotApproved", 9),
				verdict("Satisfied", "False", "AccessNotApproved", 9))},
			check, "FALSE Waiting The Secret is created after the SecretCheck has verified that no Secret has this name.",
		},
		"Foreign": {
			"An existing Secret is not changed, and no KV secret is created.", map[string]*structpb.Struct{"check": looked(t, foreign)}, check,
			`FALSE Conflict Secret "orders-db" exists and does not belong to this contract: create the contract again with the name of another Secret.`,
		},
		"Free": {
			"The KV secret is created first.", map[string]*structpb.Struct{"check": looked(t, free)}, both,
			"FALSE Waiting The Secret is delivered after its data is stored in OpenBao.",
		},
		"NotStored": {
			"The KV secret does not exist, or belongs to another object.",
			map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t, func(m map[string]any) {
				c := m["status"].(map[string]any)["conditions"].([]any)
				for _, ct := range c[:2] {
					ct.(map[string]any)["status"], ct.(map[string]any)["reason"], ct.(map[string]any)["message"] = "False", "Conflict", "a KV secret is there"
				}
			})}, both, "FALSE Conflict a KV secret is there",
		},
		"OlderKVSecret": {
			"A status of an older generation of the BaoSecret is ignored.",
			map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t, set(3.0, "metadata", "generation"))}, both,
			`FALSE Waiting Waiting for BaoSecret "BAOSECRET" to report KVSecretReady for its current spec.`,
		},
		"OtherKVSecret": {
			"A KV secret that does not hold the desired keys is not ready.",
			map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t, set([]any{}, "spec", "forProvider", "data"))}, both,
			`FALSE Waiting Waiting for BaoSecret "BAOSECRET" to report KVSecretReady for its current spec.`,
		},
		"ForeignMeanwhile": {
			"Another user has created the Secret in the meantime.", map[string]*structpb.Struct{"check": looked(t, foreign), "credential": stored(t)}, both,
			`FALSE Conflict Secret "orders-db" exists and does not belong to this contract: create the contract again with the name of another Secret.`,
		},
		"Stored": {
			"The Secret is delivered next.", map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t)}, all,
			"FALSE Waiting The Secret is delivered after its data is stored in OpenBao.",
		},
		"NotDelivered": {
			"The ExternalSecret has no status yet.",
			map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t), "external-secret": wantDelivery(t)}, all,
			`FALSE Waiting External Secrets has not processed the current spec of ExternalSecret "NAME" yet.`,
		},
		"CannotRead": {
			"The message has the next step.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t),
				"external-secret": delivered(t, failing("could not get secret data from provider"))}, all,
			`FALSE SyncFailed ClusterSecretStore "openbao" cannot read the KV secret "contracts/shop/orders" now. ` + advice,
		},
		"Owned": {
			"Another user has created the Secret in the meantime.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t),
				"external-secret": delivered(t, failing("target is owned by another ExternalSecret"))}, all,
			`FALSE Conflict Secret "orders-db" belongs to another owner: create the contract again with the name of another Secret.`,
		},
		"Immutable": {
			"The message has the next step.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t),
				"external-secret": delivered(t, failing("could not update secret, target is immutable"))}, all,
			`FALSE SecretImmutable Secret "orders-db" is immutable: delete it, so that External Secrets can create it again.`,
		},
		"OlderVersion": {
			"The Secret has the previous version.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t, set(4.0, "status", "atProvider", "version")), "external-secret": delivered(t)}, all,
			`FALSE Waiting External Secrets has not processed the current spec of ExternalSecret "NAME" yet.`,
		},
		"Delivered": {"All resources are ready.", map[string]*structpb.Struct{"check": looked(t), "credential": stored(t), "external-secret": delivered(t)}, all,
			"TRUE Available"},
		"TheirKeys": {
			"Keys of other users in the BaoSecret do not matter.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t, func(m map[string]any) {
				p := m["spec"].(map[string]any)["forProvider"].(map[string]any)
				p["data"] = append([]any{map[string]any{"key": "extra", "value": "x"}}, p["data"].([]any)...)
			}), "external-secret": delivered(t)}, all, "TRUE Available",
		},
		"Staying": {
			"Existing resources stay while the check has no result, for example after a change of the contract.",
			map[string]*structpb.Struct{"credential": stored(t), "external-secret": delivered(t)}, all, "TRUE Available",
		},
		"VersionNotWritten": {
			"The status of the ExternalSecret is about the previous version.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t), "external-secret": delivered(t, set(2.0, "metadata", "generation"))}, all,
			`FALSE Waiting External Secrets has not processed the current spec of ExternalSecret "NAME" yet.`,
		},
		"KVSecretGone": {
			"The Secret belongs to this contract, so a deleted BaoSecret is created again.",
			map[string]*structpb.Struct{"check": looked(t), "external-secret": delivered(t)}, all,
			"FALSE Waiting The Secret is delivered after its data is stored in OpenBao.",
		},
		"NotListed": {
			"The Secret belongs to this contract, so deleted resources are created again with the same names.",
			map[string]*structpb.Struct{"check": looked(t), "credential": stored(t)}, all,
			"FALSE Waiting The Secret is delivered after its data is stored in OpenBao.",
		},
		"AnotherTarget": {
			"An ExternalSecret with another target gets this Secret as its target only if no other user has it.",
			map[string]*structpb.Struct{"check": looked(t, foreign), "credential": stored(t),
				"external-secret": delivered(t, set("other", "spec", "target", "name"))}, both,
			`FALSE Conflict Secret "orders-db" exists and does not belong to this contract: create the contract again with the name of another Secret.`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rsp := composes(t, object(t, asking), tc.observed)
			var composed []string
			for n := range rsp.GetDesired().GetResources() {
				composed = append(composed, n)
			}
			slices.Sort(composed)
			if diff := cmp.Diff(tc.composed, composed); diff != "" {
				t.Errorf("\n%s\ncomposed: -want, +got:\n%s", tc.reason, diff)
			}
			want := strings.NewReplacer("NAME", deliveryName, "BAOSECRET", kvName).Replace(tc.want)
			if diff := cmp.Diff(want, said(rsp, "Provisioned")); diff != "" {
				t.Errorf("\n%s\nProvisioned: -want, +got:\n%s", tc.reason, diff)
			}
			ready := rsp.GetDesired().GetComposite().GetReady() == fnv1.Ready_READY_TRUE
			if satisfied := strings.HasPrefix(said(rsp, "Satisfied"), "TRUE"); ready != satisfied {
				t.Errorf("\n%s\ngot ready %t with Satisfied %t", tc.reason, ready, satisfied)
			}
			if ready && tc.want != "TRUE Available" {
				t.Errorf("\n%s\nready, with %s", tc.reason, tc.want)
			}
		})
	}
}

// TestProvisionStore verifies that the Secret of a contract is first delivered through a store with
// the capabilities of the namespace, unless the contract or the administrator names another one.
func TestProvisionStore(t *testing.T) {
	team := set(map[string]any{"kind": "SecretStore", "name": "team"}, "spec", "provision", "secretStoreRef")
	cases := map[string]struct {
		contract  []func(map[string]any)
		byDefault string
		reads     string
	}{
		"by default": {nil, "Namespace", "terdut-namespace"},
		"the administrator gives each Tenant a role": {nil, "Kubernetes", "terdut-namespace"},
		"the administrator shares a store":           {nil, "Shared", "openbao"},
		"the contract names a store":                 {[]func(map[string]any){team}, "Namespace", "team"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			observed := map[string]*structpb.Struct{"check": looked(t, free), "credential": stored(t, byDefault(tc.byDefault))}
			rsp := composes(t, object(t, asking, tc.contract...), observed)
			spec := rsp.GetDesired().GetResources()["external-secret"].GetResource().GetFields()["spec"].GetStructValue()
			if got := spec.GetFields()["secretStoreRef"].GetStructValue().GetFields()["name"].GetStringValue(); got != tc.reads {
				t.Errorf("the ExternalSecret reads through %q, want %q", got, tc.reads)
			}
		})
	}
}

// TestProvisionCounts verifies that a contract is satisfied only if its own ExternalSecret has
// delivered the Secret.
func TestProvisionCounts(t *testing.T) {
	observed := map[string]*structpb.Struct{"check": looked(t), "credential": stored(t),
		"external-secret": delivered(t, failing("could not update secret, target is immutable"))}
	rsp := composes(t, object(t, asking), observed)
	if got, want := said(rsp, "Satisfied"), strings.Replace(said(rsp, "Provisioned"), "Provisioned", "Satisfied", 1); got != want ||
		!strings.HasPrefix(got, "FALSE SecretImmutable") {
		t.Errorf("Satisfied: got %q, want %q", got, want)
	}
	// The condition has the cause instead of the name of the ExternalSecret, which the user does
	// not know.
	taken := map[string]*structpb.Struct{"check": looked(t, foreign, verdict("Satisfied", "False", "ExternalSecretNotFound", 9))}
	if got := said(composes(t, object(t, asking), taken), "Satisfied"); !strings.HasPrefix(got, "FALSE Conflict Secret") {
		t.Errorf("Satisfied: got %q, want Conflict", got)
	}
	// Problems with the values come first.
	observed["check"] = looked(t, verdict("Satisfied", "False", "TooShort", 9))
	if got := said(composes(t, object(t, asking), observed), "Satisfied"); got != "FALSE TooShort" {
		t.Errorf("Satisfied: got %q, want TooShort", got)
	}
	status := composes(t, object(t, asking), observed).GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().GetFields()
	if got := status["kvURL"].GetStringValue(); got != "https://bao.example.org/v1/kv/data/contracts/shop/orders" {
		t.Errorf("kvURL: got %q", got)
	}
}

// TestProvisionEnds verifies that the composed resources are deleted when the contract has no
// provision any more.
func TestProvisionEnds(t *testing.T) {
	rsp := composes(t, object(t, xr), map[string]*structpb.Struct{"check": looked(t), "credential": stored(t), "external-secret": delivered(t)})
	if n := len(rsp.GetDesired().GetResources()); n != 1 {
		t.Errorf("%d resources are composed, want 1", n)
	}
	if got := said(rsp, "Provisioned"); got != "TRUE NotConfigured" {
		t.Errorf("Provisioned: got %q", got)
	}
}

// TestProvisionNames verifies that a path is one of the contract's namespace, whatever the contract
// and its composed resources say.
func TestProvisionNames(t *testing.T) {
	path := func(contract *structpb.Struct, observed map[string]*structpb.Struct) string {
		c := composes(t, contract, observed).GetDesired().GetResources()["credential"].GetResource()
		return c.GetFields()["spec"].GetStructValue().GetFields()["forProvider"].GetStructValue().GetFields()["path"].GetStringValue()
	}
	isFree := map[string]*structpb.Struct{"check": looked(t, free)}
	if got := path(object(t, asking), isFree); got != "contracts/shop/orders" {
		t.Errorf("path: got %q", got)
	}
	if got := path(object(t, asking, set("smtp/web", "spec", "provision", "path")), isFree); got != "contracts/shop/smtp/web" {
		t.Errorf("path: got %q", got)
	}
	forged := stored(t, set("contracts/billing/orders", "spec", "forProvider", "path"))
	if got := path(object(t, asking), map[string]*structpb.Struct{"credential": forged}); got != "contracts/shop/orders" {
		t.Errorf("path: got %q", got)
	}
}

// FuzzProvision verifies that the function does not panic.
func FuzzProvision(f *testing.F) {
	f.Add([]byte(`{"metadata":{"namespace":"a","name":"b","uid":"c"},"spec":{"secretRef":{"name":"s"},`+
		`"requiredKeys":[{"name":"k"}],"provision":{"keys":[{"name":"k","generate":{}}]}}}`),
		[]byte(`{"kind":"BaoSecret","metadata":{"namespace":"a","name":"r"}}`),
		[]byte(`{"kind":"ExternalSecret","metadata":{"namespace":"a","name":"e"},"spec":{"target":{"name":"s"},"dataFrom":[{"extract":{"key":"p"}}]}}`))
	f.Fuzz(func(t *testing.T, contract, kvSecret, delivery []byte) {
		x, c, e := &structpb.Struct{}, &structpb.Struct{}, &structpb.Struct{}
		if protojson.Unmarshal(contract, x) != nil || protojson.Unmarshal(kvSecret, c) != nil || protojson.Unmarshal(delivery, e) != nil {
			return
		}
		r := request(x, nil)
		r.Observed.Resources["credential"], r.Observed.Resources["external-secret"] = &fnv1.Resource{Resource: c}, &fnv1.Resource{Resource: e}
		once(t, r)
	})
}

// TestProvisionInput verifies that invalid input is a fatal result without the value.
func TestProvisionInput(t *testing.T) {
	const prefix = "cannot compose resources: composite: "
	for name, tc := range map[string]struct {
		contract *structpb.Struct
		want     string
	}{
		"Unknown":   {object(t, asking, set("x", "spec", "provision", "password")), "spec.provision.password: unknown field"},
		"WrongType": {object(t, asking, set("x", "spec", "provision", "keys")), "spec.provision.keys: must be an array, not string"},
	} {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(tc.contract, nil))
			if len(rsp.GetResults()) != 1 || rsp.GetResults()[0].GetSeverity() != fnv1.Severity_SEVERITY_FATAL {
				t.Fatalf("results: got %v, want one that is fatal", rsp.GetResults())
			}
			if diff := cmp.Diff(prefix+tc.want, rsp.GetResults()[0].GetMessage()); diff != "" {
				t.Errorf("message: -want, +got:\n%s", diff)
			}
		})
	}
}
