package delivery

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	"sigs.k8s.io/yaml"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/composite"
)

// The statuses are from External Secrets 0.16.2 and 1.3.2, which write the same.
func TestProjection(t *testing.T) {
	type want struct {
		Ready, Written bool
		// Reason of the condition while the Secret is not delivered.
		Reason string
	}
	cases := map[string]struct {
		reason string
		status string
		want   want
	}{
		"Delivered": {
			reason: "External Secrets wrote the Secret for the current generation.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 2-0123
binding: {name: orders-db}
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: secret synced}]`,
			want: want{Ready: true, Written: true},
		},
		"DeliveredUnknownMessage": {
			reason: "Success does not depend on the text of a message.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 2-0123
binding: {name: orders-db}
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: all is well}]`,
			want: want{Ready: true, Written: true},
		},
		"OlderGeneration": {
			reason: "The Secret was written for the previous spec.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 1-0123
binding: {name: orders-db}
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: secret synced}]`,
			want: want{Written: true, Reason: v1alpha1.ReasonWaiting},
		},
		"OtherSecret": {
			reason: "The previous spec had another Secret.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 1-0123
binding: {name: orders-old}
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: secret synced}]`,
			want: want{Reason: v1alpha1.ReasonWaiting},
		},
		"EmptyKVSecret": {
			reason: "External Secrets reports success although it created no Secret.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 2-0123
binding: {name: ""}
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: secret retained due to DeletionPolicy=Retain}]`,
			want: want{Reason: v1alpha1.ReasonSyncFailed},
		},
		"EmptyKVSecretUnknownMessage": {
			reason: "Without a binding there is no Secret, whatever the message says.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 2-0123
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: nothing to do}]`,
			want: want{Reason: v1alpha1.ReasonSyncFailed},
		},
		"EmptyKVSecretLater": {
			reason: "The Secret still has the previous version of the KV secret.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 2-0123
binding: {name: orders-db}
conditions: [{type: Ready, status: "True", reason: SecretSynced, message: secret retained due to DeletionPolicy=Retain}]`,
			want: want{Written: true, Reason: v1alpha1.ReasonSyncFailed},
		},
		"ReadFailed": {
			reason: "The store could not be read, and the Secret was never written.",
			status: `
refreshTime: null
binding: {name: ""}
conditions: [{type: Ready, status: "False", reason: SecretSyncedError, message: could not get secret data from provider}]`,
			want: want{Reason: v1alpha1.ReasonSyncFailed},
		},
		"OwnedByExternalSecret": {
			reason: "External Secrets sets the binding before it finds the other owner.",
			status: `
refreshTime: null
binding: {name: orders-db}
conditions: [{type: Ready, status: "False", reason: SecretSyncedError, message: target is owned by another ExternalSecret}]`,
			want: want{Reason: v1alpha1.ReasonConflict},
		},
		"OwnedByOther": {
			reason: "Another controller owns the Secret.",
			status: `
refreshTime: null
binding: {name: orders-db}
conditions: [{type: Ready, status: "False", reason: SecretSyncedError, message: failed to take ownership of target secret}]`,
			want: want{Reason: v1alpha1.ReasonConflict},
		},
		"Immutable": {
			reason: "The Secret was made immutable after it was delivered.",
			status: `
refreshTime: "2026-01-02T03:04:05Z"
syncedResourceVersion: 1-0123
binding: {name: orders-db}
conditions: [{type: Ready, status: "False", reason: SecretSyncedError, message: "could not update secret, target is immutable"}]`,
			want: want{Written: true, Reason: v1alpha1.ReasonSecretImmutable},
		},
		"UnknownFailure": {
			reason: "A failure that is not known must not advise to delete anything.",
			status: `
refreshTime: null
binding: {name: orders-db}
conditions: [{type: Ready, status: "False", reason: ResourceSyncedError, message: target belongs to another owner}]`,
			want: want{Reason: v1alpha1.ReasonSyncFailed},
		},
		"NotReconciled": {
			reason: "External Secrets has not reported anything.",
			status: `{}`,
			want:   want{Reason: v1alpha1.ReasonWaiting},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			es := &structpb.Struct{}
			manifest := "kind: ExternalSecret\nmetadata: {name: orders, generation: 2}\nspec: {target: {name: orders-db}}\nstatus: "
			if err := yaml.Unmarshal([]byte(manifest+strings.ReplaceAll(tc.status, "\n", "\n  ")), es); err != nil {
				t.Fatal(err)
			}
			d := Get(&composite.Builder{Input: composite.Input{Observed: map[string]*structpb.Struct{ResourceExternalSecret: es}}}, "")
			got := want{Ready: d.Synced(), Written: d.Written()}
			if !got.Ready {
				got.Reason = d.DeliveredCondition("SecretProjected", "").Reason
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestSame verifies that an ExternalSecret that a user has added to is up to date, because an update
// would not remove these additions.
func TestSame(t *testing.T) {
	with := func(data map[string]string) Spec {
		es := Spec{}
		if data != nil {
			es.Target.Template = &Template{EngineVersion: "v2", MergePolicy: "Merge", Data: data}
		}
		return es
	}
	for name, tc := range map[string]struct {
		desired, observed map[string]string
		want              bool
	}{
		"None":          {want: true},
		"TemplateAdded": {observed: map[string]string{"A": "1"}, want: true},
		"KeyAdded":      {desired: map[string]string{"A": "1"}, observed: map[string]string{"A": "1", "B": "2"}, want: true},
		"KeyMissing":    {desired: map[string]string{"A": "1", "B": "2"}, observed: map[string]string{"A": "1"}},
		"KeyChanged":    {desired: map[string]string{"A": "1"}, observed: map[string]string{"A": "2"}},
		"NotApplied":    {desired: map[string]string{"A": "1"}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := cmp.Equal(with(tc.desired), withoutAdditions(with(tc.observed), with(tc.desired))); got != tc.want {
				t.Errorf("up to date: want %t, got %t", tc.want, got)
			}
		})
	}
}
