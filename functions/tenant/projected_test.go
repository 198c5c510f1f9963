package main

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

const storeAdvice = `External Secrets retries. The cause is in the events of ExternalSecret "` + secretName + `". The store must be Ready, ` +
	`have the server, namespace and mount of ClusterProviderConfig "default", and a role that can read this path.`

func TestSecretProjectedReasons(t *testing.T) {
	cases := map[string]struct {
		reason   string
		observed map[string]*structpb.Struct
		want     string
	}{
		"CannotRead": {
			reason: "External Secrets has one message for all causes.",
			observed: everythingWith("external-secret", without("status"),
				withCondition("Ready", "False", "SecretSyncedError", "could not get secret data from provider", 0)),
			want: `SyncFailed ClusterSecretStore "openbao" cannot read the KV secret "tenants/shop/orders" now. ` + storeAdvice,
		},
		"ReasonUnsaid": {
			reason:   "The reason is not needed.",
			observed: everythingWith("external-secret", withCondition("Ready", "False", "", "could not get secret data from provider", 0)),
			want:     `SyncFailed ClusterSecretStore "openbao" cannot read the KV secret "tenants/shop/orders" now. ` + storeAdvice,
		},
		"BothDown": {
			reason: "The state of the KV secret does not matter.",
			observed: map[string]*structpb.Struct{
				"database":        everything()["database"],
				"credential":      object(everything()["credential"].AsMap(), withCondition("Ready", "False", "Unreachable", "down", 1)),
				"external-secret": observedExternalSecret(withCondition("Ready", "False", "SecretSyncedError", "could not get secret data from provider", 0)),
			},
			want: `SyncFailed ClusterSecretStore "openbao" cannot read the KV secret "tenants/shop/orders" now. ` + storeAdvice,
		},
		"Empty": {
			reason:   "External Secrets reports success for an empty KV secret.",
			observed: everythingWith("external-secret", withCondition("Ready", "True", "SecretSynced", "secret retained due to DeletionPolicy=Retain", 0)),
			want:     `SyncFailed ClusterSecretStore "openbao": the KV secret "tenants/shop/orders" is empty. ` + storeAdvice,
		},
		"CannotWrite": {
			reason:   "An unknown message is copied.",
			observed: everythingWith("external-secret", withCondition("Ready", "False", "SecretSyncedError", "could not update secret", 0)),
			want: `SyncFailed ExternalSecret "` + secretName +
				`": could not update secret. External Secrets retries. The cause is in the events of the ExternalSecret.`,
		},
		"Immutable": {
			reason:   "The message has the next step.",
			observed: everythingWith("external-secret", withCondition("Ready", "False", "SecretSyncedError", "could not update secret, target is immutable", 0)),
			want:     `SecretImmutable Secret "orders-db" is immutable: delete it, so that External Secrets can create it again.`,
		},
		"Owned": {
			reason: "The Secret belongs to another object.",
			observed: everythingWith("external-secret", without("status"),
				withCondition("Ready", "False", "SecretSyncedError", "failed to take ownership of target secret", 0)),
			want: `Conflict Secret "orders-db" belongs to another owner: create the Tenant again with another secretName.`,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			rsp := run(t, request(xr(), tc.observed))
			i := slices.IndexFunc(rsp.GetConditions(), func(c *fnv1.Condition) bool { return c.GetType() == "SecretProjected" })
			got := rsp.GetConditions()[i].GetReason() + " " + rsp.GetConditions()[i].GetMessage()
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("\n%s\nf.RunFunction(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestDatabaseWithoutCredential verifies the message for an existing database whose credential
// cannot be read.
func TestDatabaseWithoutCredential(t *testing.T) {
	reads := withCondition("RoleReady", "False", "CredentialNotReady", "BaoSecret is sealed.", 1)
	for name, tc := range map[string]struct {
		database *structpb.Struct
		want     string
	}{
		"There": {observedDatabase(provisioned, reads), "STATUS_CONDITION_UNKNOWN CredentialNotReady"},
		"New":   {observedDatabase(consumer, yes(1, "PreflightPassed", "Synced"), reads), "STATUS_CONDITION_FALSE Waiting"},
	} {
		t.Run(name, func(t *testing.T) {
			all := everything()
			all["database"] = tc.database
			for _, c := range run(t, request(xr(), all)).GetConditions() {
				if got := c.GetStatus().String() + " " + c.GetReason(); c.GetType() == "DatabaseReady" && got != tc.want {
					t.Errorf("DatabaseReady: got %s, want %s", got, tc.want)
				}
			}
		})
	}
}
