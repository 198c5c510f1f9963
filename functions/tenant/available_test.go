package main

import (
	"testing"

	"google.golang.org/protobuf/types/known/structpb"
)

// TestAvailable verifies that the condition Available has the cause why a Tenant is not Ready, and
// that the phase matches. Causes that a user must resolve come first, then temporary failures, then
// steps that wait.
func TestAvailable(t *testing.T) {
	taken := withCondition("Ready", "False", "SecretSyncedError", "target is owned by another ExternalSecret", 0)
	down := []mod{withCondition("KVSecretReady", "Unknown", "Unreachable", "OpenBao does not answer.", 1),
		withCondition("Ready", "Unknown", "Unreachable", "OpenBao does not answer.", 1)}
	both := func(credential, database, secret []mod) map[string]*structpb.Struct {
		all := everything()
		all["credential"] = object(all["credential"].AsMap(), credential...)
		all["database"] = object(all["database"].AsMap(), database...)
		all["external-secret"] = object(all["external-secret"].AsMap(), secret...)
		return all
	}
	for name, tc := range map[string]struct {
		observed map[string]*structpb.Struct
		want     string
		phase    string
	}{
		"ready": {everything(), "TRUE Available", "Ready"},
		"the Secret of another owner, while OpenBao is down": {
			both(down, nil, []mod{taken}), "FALSE Conflict", "Conflict",
		},
		"a lost database, while OpenBao is down": {
			both(down, []mod{withCondition("PreflightPassed", "False", "DataLost", "The database is gone.", 1),
				withCondition("Ready", "False", "DataLost", "The database is gone.", 1)}, nil),
			"FALSE DataLost", "Failed",
		},
		"an extension that the server does not offer": {
			both(nil, []mod{withCondition("ExtensionsReady", "False", "ExtensionUnavailable", "Check the spelling.", 1),
				withCondition("Ready", "False", "ExtensionUnavailable", "Check the spelling.", 1)}, nil),
			"FALSE ExtensionUnavailable", "Failed",
		},
		"a server that does not answer, before anything was created": {
			map[string]*structpb.Struct{"database": observedDatabase(
				withCondition("PreflightPassed", "Unknown", "InstanceUnreachable", "PostgreSQL does not answer.", 1),
				withCondition("Ready", "Unknown", "InstanceUnreachable", "PostgreSQL does not answer.", 1),
			)},
			"UNKNOWN InstanceUnreachable", "Planned",
		},
		"a new password that has not logged in yet": {
			everythingWith("database", loggedIn(0)), "FALSE Waiting", "CredentialProjected",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := &controlPlane{t: t, rsp: run(t, request(xr(), tc.observed))}
			if got, phase := p.condition("Available"), verdictOf(p.rsp).Phase; got != tc.want || phase != tc.phase {
				t.Errorf("want %s in phase %s, got %s in phase %s", tc.want, tc.phase, got, phase)
			}
		})
	}
}
