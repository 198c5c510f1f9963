package connect

import (
	"errors"
	"fmt"
	"testing"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
)

// TestSecretCannotBeRead verifies that an error has the reason ConfigNotReady only if a user must
// fix it.
func TestSecretCannotBeRead(t *testing.T) {
	secrets := schema.GroupResource{Resource: "secrets"}
	cases := map[string]struct {
		reason string
		err    error
		want   xpv2.ConditionReason
	}{
		"NotFound":    {"A user must create the Secret.", kerrors.NewNotFound(secrets, "login"), ReasonConfigNotReady},
		"Forbidden":   {"An administrator must grant the permission.", kerrors.NewForbidden(secrets, "login", errBoom), ReasonConfigNotReady},
		"Timeout":     {"The API server is slow.", kerrors.NewServerTimeout(secrets, "get", 1), "None"},
		"Unavailable": {"The API server is down.", kerrors.NewServiceUnavailable("boom"), "None"},
		"Other":       {"The error is unknown.", errBoom, "None"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			a := newAPI(t, localPostgres(), secret("shop", "login", "user", "pass"))
			a.fail = tc.err
			_, _, err := NewPostgres(a, NewSecrets(a, a), nil).Connect(t.Context(), database(KindProviderConfig, "default"))
			if got := ReasonOf(err, "None"); err == nil || got != tc.want {
				t.Errorf("\n%s\nwant reason %s, got %s: %v", tc.reason, tc.want, got, err)
			}
		})
	}
}

// TestIsLocalConfigMissing verifies which errors mean that an object of a deleted namespace no longer exists.
func TestIsLocalConfigMissing(t *testing.T) {
	login := types.NamespacedName{Namespace: "shop", Name: "login"}
	elsewhere := types.NamespacedName{Namespace: "system", Name: "login"}
	wrapped := func(err error) error { return fmt.Errorf("cannot connect: %w", WithReason(err, ReasonConfigNotReady)) }
	cases := map[string]struct {
		reason string
		kind   string
		err    error
		want   bool
	}{
		"Secret": {"The Secret was deleted with its namespace.", KindProviderConfig, wrapped(&MissingSecretError{Secret: login}), true},
		"Config": {
			"The ProviderConfig was deleted with its namespace.", KindProviderConfig,
			wrapped(&missingServerError{kind: KindProviderConfig, name: types.NamespacedName{Namespace: "shop"}}), true,
		},
		"Key":           {"A user can add the missing key.", KindProviderConfig, wrapped(&MissingSecretError{Secret: login, Key: "pass"}), false},
		"ElsewhereGone": {"A user can create the Secret in another namespace again.", KindProviderConfig, wrapped(&MissingSecretError{Secret: elsewhere}), false},
		"ClusterConfig": {"An administrator can create it again.", KindClusterProviderConfig, wrapped(&missingServerError{kind: KindClusterProviderConfig}), false},
		"ClusterSecret": {"An administrator can refer to another Secret.", KindClusterProviderConfig, wrapped(&MissingSecretError{Secret: login}), false},
		"Unknown":       {"The error is unknown.", KindProviderConfig, errBoom, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := IsLocalConfigMissing(tc.err, database(tc.kind, "default")); got != tc.want {
				t.Errorf("%s want %t, got %t", tc.reason, tc.want, got)
			}
		})
	}
	noReference := database(KindProviderConfig, "default")
	noReference.Spec.ProviderConfigReference = nil
	if IsLocalConfigMissing(errors.Join(wrapped(&MissingSecretError{Secret: login})), noReference) {
		t.Error("an object that refers to no config needs none")
	}
}

// TestConfigDeleted verifies that only existing managed resources can use a provider config that is
// being deleted.
func TestConfigDeleted(t *testing.T) {
	at := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	gone := localPostgres(func(pc *v1alpha1.ProviderConfig) { pc.DeletionTimestamp, pc.Finalizers = &at, []string{"in-use"} })
	cases := map[string]struct {
		created time.Duration
		deleted bool
		want    xpv2.ConditionReason
	}{
		"Before":       {created: -time.Hour},
		"After":        {created: time.Hour, want: ReasonConfigNotReady},
		"AfterDeleted": {created: time.Hour, deleted: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			a := newAPI(t, gone, secret("shop", "login", "user", "pass"))
			db := database(KindProviderConfig, "default")
			db.CreationTimestamp = metav1.NewTime(at.Add(tc.created))
			if tc.deleted {
				db.DeletionTimestamp = &at
			}
			_, _, err := NewPostgres(a, NewSecrets(a, a), nil).Connect(t.Context(), db)
			if got := ReasonOf(err, ""); got != tc.want || (err == nil) != (tc.want == "") {
				t.Errorf("want reason %q, got %q: %v", tc.want, got, err)
			}
		})
	}
}
