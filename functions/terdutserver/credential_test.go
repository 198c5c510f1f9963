package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
)

const restart = "spec.template.metadata.annotations"

// restartedFor returns a template annotation for a change of the database's Secret.
func restartedFor(at string) mod {
	return with(restart, map[string]any{"terdut.ryuvia.com/database-credential-changed": at})
}

// TestDatabaseCredential verifies when the function restarts the replicas for a new credential.
func TestDatabaseCredential(t *testing.T) {
	const waits = "FALSE Waiting: Waiting until all replicas run with the current credential."
	const created, before, changed1, changed2 = "2026-01-02T02:00:00Z", "2026-01-02T01:00:00Z", "2026-01-02T03:00:00Z", "2026-01-02T03:03:00Z"
	says := func(status, reason, message string) mod { return said("SecretExists", status, reason, message, 1) }
	changedAt := func(at string) mod { return with("status.atProvider.observedSecret.dataChangedTime", at) }
	metadata := func(o map[string]any) {
		changedAt(before)(o)
		with("status.atProvider.observedSecret.resourceVersion", "200")(o)
	}
	rolling := with("status.replicas", 2)
	none := func(map[string]any) {}

	cases := map[string]struct {
		reason     string
		spec       mod
		check      mod
		deployment mod
		restart    string // The annotation of the desired Pod template.
		want       string // DatabaseCredentialCurrent.
		notReady   bool
	}{
		"Current":        {reason: "The Secret has not changed since the Deployment was created.", check: changedAt(before), want: "TRUE Available: "},
		"Refreshed":      {reason: "Only the metadata of the Secret has changed.", check: metadata, want: "TRUE Available: "},
		"Changed":        {reason: "The Secret has changed.", check: changedAt(changed1), restart: changed1, want: waits, notReady: true},
		"ChangedJustNow": {reason: "The Secret can change again.", check: changedAt("2026-01-02T03:03:55Z"), want: waits, notReady: true},
		"Restarted": {
			reason: "The replicas were restarted for this change.", check: changedAt(changed1), deployment: restartedFor(changed1), restart: changed1,
			want: "TRUE Available: ",
		},
		"Rolling": {
			reason: "A replica with the previous credential still exists.", check: changedAt(changed1), restart: changed1, want: waits, notReady: true,
			deployment: func(o map[string]any) { restartedFor(changed1)(o); rolling(o) },
		},
		"ChangedAgain": {
			reason: "The new credential may be necessary to complete the first restart.", check: changedAt(changed2), restart: changed2, want: waits, notReady: true,
			deployment: func(o map[string]any) { restartedFor(changed1)(o); rolling(o) },
		},
		"Older": {
			reason: "A provider that has lost its status reports an earlier time.", check: changedAt(before), deployment: restartedFor(changed1),
			restart: changed1, want: "TRUE Available: ",
		},
		"Unseen": {
			reason: "Without a result, the annotation must not change: that would restart the replicas.", check: says("Unknown", "SecretAccessDenied", "No."),
			deployment: restartedFor(changed1), restart: changed1, want: "UNKNOWN SecretAccessDenied: No.",
		},
		"Missing": {
			reason: "New replicas cannot start.", check: says("False", "SecretNotFound", "x"), deployment: restartedFor(changed1),
			restart: changed1, want: `FALSE NotFound: Secret "db" does not exist, so new replicas cannot start.`,
		},
		"NoPassword": {
			reason: "The spec has no password any more: the SecretCheck is deleted.", notReady: true,
			spec: without("spec.database.passwordSecretRef"), want: "FALSE Waiting: Resources that were removed from the spec are being deleted.",
		},
		"OtherSecret": {
			reason: "The SecretCheck has no result for the new Secret yet.",
			spec:   with("spec.database.passwordSecretRef.name", "other"), notReady: true, want: waits,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for _, m := range []*mod{&tc.spec, &tc.check, &tc.deployment} {
				if *m == nil {
					*m = none
				}
			}
			o := everything()
			o["deployment"] = observed(wantDeployment(tc.deployment), rolledOut, with("metadata.creationTimestamp", created), tc.deployment)
			o = changed(o, credential, tc.check)
			rsp := run(t, request(xr(tc.spec), o, nil))
			if msg := fatal(rsp); msg != "" {
				t.Fatal(msg)
			}
			if diff := cmp.Diff(tc.restart, desiredRestart(rsp)); diff != "" {
				t.Errorf("\n%s\nrestarted for: -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.want, conditionOf(rsp, "DatabaseCredentialCurrent")); diff != "" {
				t.Errorf("\n%s\ncondition: -want, +got:\n%s", tc.reason, diff)
			}
			if ready := rsp.GetDesired().GetComposite().GetReady() == fnv1.Ready_READY_TRUE; ready == tc.notReady {
				t.Errorf("\n%s\nready: %t", tc.reason, ready)
			}
		})
	}
}

// TestTenantCredential verifies that the replicas are restarted only after a login with the new
// credential of their Tenant.
func TestTenantCredential(t *testing.T) {
	const changed = "2026-01-02T03:00:00Z"
	tenant := with("spec.database", map[string]any{"tenantRef": map[string]any{"name": "db"}})
	e := everything()
	e["deployment"] = observed(wantDeployment(), rolledOut, with("metadata.creationTimestamp", "2026-01-02T02:00:00Z"))
	e[credential] = observed(checkOf("db-db", "password"), seen("db-db"), with("status.atProvider.observedSecret.dataChangedTime", changed))
	for name, tc := range map[string]struct {
		tenant   mod
		verified string
		restart  string
	}{
		"Verified":       {tenant: ready, verified: "s1/100", restart: changed},
		"PreviousSecret": {tenant: ready, verified: "s1/90"},
		"NotReady":       {tenant: with("status.conditions", []any{}), verified: "s1/100"},
	} {
		t.Run(name, func(t *testing.T) {
			db := object(tenantDatabase("tenant-uid", "").AsMap(), with("status.atProvider.loginVerifiedSecret", tc.verified))
			rsp := run(t, request(xr(tenant), e, withRequired(
				withRequired(allFree(), "database-tenant", found(readyTenant(tc.tenant))), "database-tenant-database", found(db))))
			if got := desiredRestart(rsp); got != tc.restart {
				t.Errorf("restarted for %q, want %q", got, tc.restart)
			}
			if rsp.GetDesired().GetComposite().GetReady() != fnv1.Ready_READY_FALSE {
				t.Error("the TerdutServer is ready before its replicas have the new credential")
			}
		})
	}
}

// desiredRestart returns the change of the Secret that the desired Deployment is restarted for.
func desiredRestart(rsp *fnv1.RunFunctionResponse) string {
	v := structpb.NewStructValue(rsp.GetDesired().GetResources()["deployment"].GetResource())
	for _, f := range []string{"spec", "template", "metadata", "annotations", "terdut.ryuvia.com/database-credential-changed"} {
		v = v.GetStructValue().GetFields()[f]
	}
	return v.GetStringValue()
}

// TestDatabaseCredentialFirst verifies that the Deployment is created when the SecretCheck has a
// result, unless the Secret does not exist. The SecretCheck stays if the database is not ready any
// more.
func TestDatabaseCredentialFirst(t *testing.T) {
	tenant := with("spec.database", map[string]any{"tenantRef": map[string]any{"name": "db"}})
	starts := []string{credential, "deployment", "service"}
	cases := map[string]struct {
		reason string
		spec   mod
		check  *structpb.Struct
		want   []string
		server string // ServerReady.
	}{
		"Seen": {reason: "The Secret exists.", check: observed(wantCheck(), seen("db")), want: starts},
		"Stale": {
			reason: "The status is about an older generation.", check: observed(wantCheck(), seen("db"), with("metadata.generation", 2)), want: []string{credential},
		},
		"Another": {
			reason: "The status is about another Secret.", check: observed(checkOf("other", "password"), seen("other")), want: []string{credential},
		},
		"Missing": {
			reason: "The replicas would restart after the Secret is created.", check: observed(wantCheck(), said("SecretExists", "False", "SecretNotFound", "x", 1)),
			want: []string{credential}, server: `FALSE NotFound: The server starts when Secret "db" with the password of its database exists.`,
		},
		"NotApproved": {
			reason: "An administrator has not approved the check.", check: observed(wantCheck(), said("SecretExists", "Unknown", "AccessNotApproved", "x", 1)),
			want: starts,
		},
		"Gone": {reason: "The Tenant is not ready any more.", spec: tenant, check: observed(wantCheck(), seen("db")), want: []string{credential}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.spec == nil {
				tc.spec = func(map[string]any) {}
			}
			rsp := run(t, request(xr(tc.spec), map[string]*structpb.Struct{credential: tc.check}, allFree()))
			if diff := cmp.Diff(tc.want, desiredNames(rsp)); diff != "" {
				t.Errorf("\n%s\ndesired: -want, +got:\n%s", tc.reason, diff)
			}
			if got := conditionOf(rsp, "ServerReady"); tc.server != "" && got != tc.server {
				t.Errorf("\n%s\nServerReady: want %q, got %q", tc.reason, tc.server, got)
			}
		})
	}
}
