package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/cli"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/controller/openbao/baosecret"
	pgcontroller "github.com/ryuvia/provider-terdut/internal/controller/postgresql"
)

var (
	deleted = postgresql.Decision{Ownership: postgresql.RetainedByOther, RegisteredOwner: postgresql.Owner{Namespace: "shop", Name: "NAME", UID: "0f7d7a3e"}}
)

// problems are the most likely ones of a Tenant, with the errors of the real clients. Want has the
// kind that reports the problem, its reason, the impact on applications, and a part of the next
// step.
var problems = []struct {
	name string
	// creating is true if the problem prevents the creation. Otherwise the Tenant was Ready before.
	creating              bool
	part, condition       string
	err                   error
	reason, message, want string
}{
	{
		name: "lost database", part: "database", condition: "DatabaseReady", err: postgresql.DataLostError("shop_orders"),
		want: "PGDatabase DataLost Failing: follow the runbook",
	},
	{
		name: "replaced database", part: "database", condition: "DatabaseReady", err: postgresql.ErrIdentityChanged,
		want: "PGDatabase IdentityChanged Unknown: accept it",
	},
	{
		name: "restored cluster", part: "database", condition: "PreflightPassed", err: postgresql.ErrRestoredCopy,
		want: "PGDatabase RestoredCopy Unknown: decide which cluster continues",
	},
	{
		name: "no free connection", part: "database", condition: "RoleReady", err: &postgresql.Error{Op: postgresql.OpConnect, Code: "53300",
			Message: "sorry, too many clients already"}, want: "PGDatabase TooManyConnections Unknown: raise the limit",
	},
	{
		name: "standby", part: "database", condition: "RoleReady", err: &postgresql.Error{Op: postgresql.OpCreateRole, Code: "25006",
			Message: "cannot execute CREATE ROLE in a read-only transaction"}, want: "PGDatabase ReadOnly Unknown: address of the primary",
	},
	{
		name: "missing privilege", creating: true, part: "database", condition: "DatabaseReady", err: &postgresql.Error{Op: postgresql.OpCreateDatabase,
			Code: "42501", Message: "permission denied to create database", Privilege: "CREATEDB"},
		want: "PGDatabase InsufficientPrivilege Failing: grant the privilege",
	},
	{
		name: "rejected login", part: "database", condition: "LoginVerified", err: &postgresql.Error{Op: postgresql.OpLogin, Code: "28P01",
			Message: "password authentication failed"}, want: "PGDatabase LoginRejected Failing: follow the message",
	},
	{
		name: "retained database", creating: true, part: "database", condition: "PreflightPassed", err: &postgresql.ConflictError{Kind: "database",
			Name: "shop_orders", Decision: deleted}, want: "PGDatabase Conflict Failing: kubectl terdut adopt -n shop tenant/",
	},
	{
		name: "namespace that is not allowed", creating: true, part: "database", condition: "PreflightPassed", reason: "RefNotPermitted",
		message: "ClusterProviderConfig does not allow new databases", want: "PGDatabase RefNotPermitted Failing: allowedNamespaces",
	},
	{
		name: "limit", creating: true, part: "database", condition: "PreflightPassed", reason: "LimitExceeded", message: "connectionLimit 500 is higher than 100",
		want: "PGDatabase LimitExceeded Failing: lower connectionLimit",
	},
	{
		name: "missing extension", creating: true, part: "database", condition: "PreflightPassed", reason: "ExtensionUnavailable",
		message: "the server does not have extension postgis", want: "PGDatabase ExtensionUnavailable Failing: install the files",
	},

	{
		name: "sealed OpenBao", part: "credential", condition: "KVSecretReady", err: &openbao.Error{Reason: openbao.ReasonSealed, Operation: "read data"},
		want: "BaoSecret Sealed None: bao operator unseal",
	},
	{
		name: "missing capability", part: "credential", condition: "KVSecretReady", err: &openbao.Error{Reason: openbao.ReasonPermissionDenied,
			Operation: "write data", Capability: "update", APIPath: "kv/data/x"}, want: "BaoSecret PermissionDenied None: correct the credentials or the policy",
	},
	{
		name: "OpenBao does not answer", part: "credential", condition: "KVSecretReady", err: &openbao.Error{Reason: openbao.ReasonUnreachable,
			Operation: "read data"}, want: "BaoSecret Unreachable None: fix the cause in the message",
	},
	{
		name: "missing engine", creating: true, part: "credential", condition: "KVSecretReady", err: &openbao.Error{Reason: openbao.ReasonMountNotFound,
			Operation: "read metadata"}, want: "BaoSecret MountNotFound Failing: enable it",
	},
	{
		name: "lost password", part: "credential", condition: "KVSecretReady", reason: "DataLost", message: "record disappeared",
		want: "BaoSecret DataLost None: follow the runbook",
	},
	{
		name: "retained record", creating: true, part: "credential", condition: "KVSecretReady", reason: "Conflict", message: "record belongs to shop/orders",
		want: "BaoSecret Conflict Failing: kubectl terdut adopt -n shop tenant/",
	},

	{
		name: "External Secrets cannot read", creating: true, part: "external-secret", reason: "SecretSyncedError",
		message: "could not get secret data from provider", want: "Tenant SyncFailed Failing: kubectl -n shop describe externalsecret",
	},
	{
		name: "Secret of another owner", creating: true, part: "external-secret", reason: "SecretSyncedError", message: "failed to take ownership of target secret",
		want: "Tenant Conflict Failing: another secretName",
	},
	{
		name: "immutable Secret", part: "external-secret", reason: "SecretSyncedError", message: "could not update secret, target is immutable",
		want: "Tenant SecretImmutable None: kubectl -n shop delete secret",
	},
}

// testExplain verifies the cause, the impact and the next step for the most likely problems.
func testExplain(t *testing.T, plane *local.Plane, kube client.Client) {
	c := &crossplane{kube: kube}
	for i, p := range problems {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			if p.err != nil {
				p.reason, p.message = string(pgcontroller.ReasonOf(p.err)), p.err.Error()
				if p.part == "credential" {
					p.reason = string(baosecret.ReasonOf(p.err))
				}
			}
			x := c.create(t, fmt.Sprintf("broken%d", i))
			if !p.creating {
				x.compose(t)
			} else if p.part != "database" {
				x.fail(t, "database", "LoginVerified", "Pending", "")
			}
			x.fail(t, p.part, p.condition, p.reason, p.message)
			x.compose(t)

			explain := func(args ...string) string {
				out, errs := &bytes.Buffer{}, &bytes.Buffer{}
				e := cli.Defaults()
				e.Out, e.ErrOut = out, errs
				args = append([]string{"explain", "tenant/" + x.name, "-n", "shop", "--kubeconfig=" + plane.Kubeconfig}, args...)
				if code := cli.Run(t.Context(), e, args); code != 1 {
					t.Errorf("explain: exit code %d: %s%s", code, out, errs)
				}
				return out.String()
			}
			var found []struct{ Source, Reason, Impact, Action, Command string }
			if err := json.Unmarshal([]byte(explain("-o", "json")), &found); err != nil || len(found) != 1 {
				t.Fatalf("explain -o json: %v", err)
			}
			text := explain()
			t.Log("\n" + text)
			kind, _, _ := strings.Cut(found[0].Source, " ")
			want, next, _ := strings.Cut(p.want, ": ")
			advice := found[0].Action + "\n" + found[0].Command
			got := strings.Join([]string{kind, found[0].Reason, found[0].Impact}, " ")
			if got != want || !strings.Contains(advice, next) || !strings.Contains(text, next) {
				t.Errorf("want %s, got %s:\n%s", p.want, got, text)
			}
		})
	}
}
