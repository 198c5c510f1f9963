package main

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
)

func createdAgo(d time.Duration) mod {
	return with("metadata.creationTimestamp", time.Now().Add(-d).Format(time.RFC3339))
}

func statusFor(t *testing.T, tenant *structpb.Struct, observed map[string]*structpb.Struct) map[string]any {
	t.Helper()
	return once(t, request(tenant, observed)).GetDesired().GetComposite().GetResource().GetFields()["status"].GetStructValue().AsMap()
}

// TestCreationOmitsDetails verifies that a new Tenant has the conditions of its steps only if one of
// them fails or stalls.
func TestCreationOmitsDetails(t *testing.T) {
	for name, tc := range map[string]struct {
		age        time.Duration
		credential mod
		details    bool
	}{
		"Progress": {0, stored, false},
		"Stalled":  {10 * time.Minute, stored, true},
		"Failure":  {0, withCondition("KVSecretReady", "Unknown", "Sealed", "sealed", 1), true},
	} {
		t.Run(name, func(t *testing.T) {
			observed := map[string]*structpb.Struct{
				"database": observedDatabase(consumer, yes(1, "PreflightPassed")), "credential": observedCredential(tc.credential),
			}
			if got := once(t, request(xr(createdAgo(tc.age)), observed)).GetConditions(); (len(got) > 1) != tc.details {
				t.Errorf("want the conditions of all steps: %t, got %v", tc.details, got)
			}
		})
	}
}

// TestCreationIgnoresStaleCache verifies that a later step has the first status, also if Crossplane
// has not seen that status yet. Each difference would be a write.
func TestCreationIgnoresStaleCache(t *testing.T) {
	created := createdAgo(0)
	first := statusFor(t, xr(created), nil)
	later := statusFor(t, xr(created, with("metadata.generation", 4)), map[string]*structpb.Struct{
		"database": observedDatabase(consumer, yes(1, "PreflightPassed")),
	})
	if diff := cmp.Diff(first, later); diff != "" {
		t.Errorf("-first, +later:\n%s", diff)
	}
}

// TestCreationHasNoGeneration verifies that the conditions of Crossplane get a generation only after the creation.
func TestCreationHasNoGeneration(t *testing.T) {
	first := statusFor(t, xr(createdAgo(0)), nil)
	last := statusFor(t, xr(createdAgo(0), with("status", first)), everything())
	for want, status := range map[int]map[string]any{0: first, 3: last} {
		conditions := fmt.Sprint(status["conditions"])
		if !strings.Contains(conditions, "Creating") || strings.Count(conditions, "observedGeneration") != want {
			t.Errorf("want Creating, and %d conditions with a generation: %s", want, conditions)
		}
	}
}
