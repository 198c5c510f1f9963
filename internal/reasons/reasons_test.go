package reasons

import (
	"slices"
	"strings"
	"testing"
)

func TestFindPrefersTheMostSpecificEntry(t *testing.T) {
	for _, tc := range []struct {
		table                   *Table
		condition, reason, want string
	}{
		{Tenant, "SecretProjected", "Conflict", "another owner has the Secret"},
		{Tenant, "DatabaseReady", "Conflict", "the database, role or Secret"},
		{Tenant, "LoginsReady", "Conflict", "two logins"},
		{Tenant, "CredentialReady", "Sealed", "sealed"},
		{Tenant, "Synced", "ReconcileError", "a function"},
		{Tenant, "DatabaseReady", "ReconcileError", "the managed resource"},
		{TerdutServer, "TeamsReady", "Conflict", "another team"},
		{TerdutServer, "TeamsReady", "ReconcileError", "the managed resource"},
		{TerdutServer, "Bootstrapped", "Conflict", "Bootstrap or ProviderConfig"},
		{PGDatabase, "RoleReady", "ReadOnly", "default_transaction_read_only"},
		{Tenant, "DatabaseReady", "Sealed", ""},
	} {
		if e, ok := tc.table.Find(tc.condition, tc.reason); ok != (tc.want != "") || !strings.Contains(e.Meaning, tc.want) {
			t.Errorf("%s %s %s: got %q, want %q", tc.table.Title, tc.condition, tc.reason, e.Meaning, tc.want)
		}
	}
}

// TestEntriesAreComplete verifies that each problem has an action, and that no entry hides another.
// A reason has one class, because health checks know it only by its name.
func TestEntriesAreComplete(t *testing.T) {
	classes := map[string]Class{}
	for _, table := range Tables {
		for _, e := range table.Entries {
			if e.Meaning == "" || (e.Action == "") != (e.Class == Healthy) {
				t.Errorf("%s %v: meaning %q, action %q", table.Title, e.Names, e.Meaning, e.Action)
			}
			for _, name := range e.Names {
				if found, _ := table.Find(e.Condition, name); found.Meaning != e.Meaning {
					t.Errorf("%s %s: another entry hides it", table.Title, name)
				}
				if class, ok := classes[name]; ok && class != e.Class {
					t.Errorf("%s %s: another table has another class for it", table.Title, name)
				}
				classes[name] = e.Class
			}
		}
		for condition, included := range table.Includes {
			if slices.ContainsFunc(included, func(i *Table) bool { return !slices.Contains(Tables, i) }) {
				t.Errorf("%s %s: an included table is not in Tables", table.Title, condition)
			}
		}
	}
}
