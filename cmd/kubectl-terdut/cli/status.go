package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/diagnosis"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
)

const statusHelp = `Show the Tenants, SecretContracts, TerdutServers and TerdutTeams of a namespace, or with -A of the cluster.
With a name, also show the logins of the Tenant, and who still uses a previous credential.

The provider measures size and connections every few minutes, and reports only large changes. Below 100 MiB and 10 connections, both are "-".
The command reads no Secret, and does not connect to a database.

The exit code is 0 also if something is not Ready. To check that in a script, use explain.`

// An objectStatus is the result of the command status for one composite resource.
type objectStatus struct {
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	Ready     bool   `json:"ready"`
	// Reason of a problem. An object that is Ready can have one, too.
	Reason string `json:"reason,omitempty"`
	// Details has the columns of kinds other than Tenant.
	Details map[string]any                       `json:"details,omitempty"`
	Usage   *postgresqlv1alpha1.UsageObservation `json:"usage,omitempty"`
	// Credentials of a Tenant. The first is that of the owner role.
	Credentials []credentialStatus `json:"credentials,omitempty"`
}

// A credentialStatus has the spec and the status of one credential of a Tenant.
type credentialStatus struct {
	v1alpha1.TenantCredential

	Login      string                         `json:"login,omitempty"`
	Access     postgresqlv1alpha1.LoginAccess `json:"access"`
	Secret     string                         `json:"secret,omitempty"`
	ValidUntil *metav1.Time                   `json:"validUntil,omitempty"`
	Expired    bool                           `json:"expired,omitempty"`

	rotationSpec v1alpha1.TenantRotation
}

// statusColumns are the fields that the tables show of kinds other than Tenant.
var statusColumns = map[string][]struct{ name, field string }{
	"SecretContract": {{"secret", "spec.secretRef.name"}, {"missing", "status.missingKeyCount"}, {"violations", "status.violationCount"}},
	"TerdutServer":   {{"endpoint", "status.endpoint"}},
	"TerdutTeam":     {{"server", "spec.serverRef.name"}, {"id", "status.teamID"}},
}

func (c *command) status() *cobra.Command {
	all := false
	cmd := &cobra.Command{
		Use:               "status [NAME | KIND/NAME]",
		Short:             "Show databases with their size and logins, contracts and on-call teams",
		Long:              statusHelp,
		Example:           "  kubectl terdut status -n shop orders\n  kubectl terdut status -A",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: c.completeTenants(1),
		RunE: c.connected(func(ctx context.Context, args []string) error {
			if all {
				c.namespace = ""
			}
			return c.runStatus(ctx, strings.Join(args, ""))
		}),
	}
	cmd.Flags().BoolVarP(&all, "all-namespaces", "A", false, "Show the objects of all namespaces.")
	return c.withOutput(cmd)
}

func (c *command) runStatus(ctx context.Context, name string) error {
	found, err := c.listComposites(ctx)
	if err != nil {
		return err
	}
	if name != "" {
		found = slices.DeleteFunc(found, func(o *objects.Object) bool {
			return name != o.GetName() && !strings.EqualFold(name, o.Resource()+"/"+o.GetName())
		})
		if len(found) == 0 {
			return fmt.Errorf("cannot find %q: check the name, and select its namespace with -n", name)
		}
	}
	c.attachToTenants(ctx, found)
	statuses := make([]objectStatus, len(found))
	for i, o := range found {
		statuses[i] = c.objectStatus(o)
	}
	return c.print(statuses, func() { c.printStatuses(statuses, name != "") })
}

// attachToTenants sets the PGDatabases and PGLogins of Tenants as their composed resources, with one
// request for each kind.
func (c *command) attachToTenants(ctx context.Context, composites []*objects.Object) {
	tenants := map[client.ObjectKey]*objects.Object{}
	for _, o := range composites {
		if o.GroupVersionKind() == v1alpha1.TenantGroupVersionKind {
			tenants[client.ObjectKeyFromObject(o)] = o
		}
	}
	databases, databasesErr := objects.List(ctx, c.kube, postgresqlv1alpha1.PGDatabaseGroupVersionKind, client.InNamespace(c.namespace))
	logins, loginsErr := objects.List(ctx, c.kube, postgresqlv1alpha1.PGLoginGroupVersionKind, client.InNamespace(c.namespace))
	if err := errors.Join(databasesErr, loginsErr); err != nil && len(tenants) > 0 {
		c.notef("Some columns are empty: %v", err)
	}
	for _, o := range slices.Concat(databases, logins) {
		// A Tenant is either a claim, which this label names, or the controlling composite resource.
		name := o.GetLabels()[objects.LabelClaim]
		if owner := metav1.GetControllerOf(o); owner != nil && owner.Kind == v1alpha1.TenantGroupVersionKind.Kind {
			name = owner.Name
		}
		if t := tenants[client.ObjectKey{Namespace: o.GetNamespace(), Name: name}]; t != nil {
			t.Composed = append(t.Composed, o)
		}
	}
}

func (c *command) objectStatus(o *objects.Object) objectStatus {
	s := objectStatus{Kind: o.GetKind(), Namespace: o.GetNamespace(), Name: o.GetName(), Ready: o.IsReady(), Reason: diagnosis.Reason(o)}
	s.Details = map[string]any{}
	for _, column := range statusColumns[s.Kind] {
		s.Details[column.name] = objects.Field[any](o, strings.Split(column.field, ".")...)
	}
	if database := o.Find(postgresqlv1alpha1.PGDatabaseKind); database != nil {
		s.Usage = objects.Field[*postgresqlv1alpha1.UsageObservation](database, "status", "atProvider", "usage")
	}
	if o.GroupVersionKind() == v1alpha1.TenantGroupVersionKind {
		for _, login := range append([]string{""}, loginNames(o)...) { // "" is the owner role.
			s.Credentials = append(s.Credentials, c.credentialStatus(o, login))
		}
	}
	return s
}

// credentialStatus describes the credential of a login, or of the owner role if login is empty.
func (c *command) credentialStatus(o *objects.Object, login string) credentialStatus {
	spec, observed := objects.Field[v1alpha1.TenantSpec](o, "spec"), objects.Field[v1alpha1.TenantStatus](o, "status")
	// The owner role is described like a login with the access Owner.
	entry := v1alpha1.TenantLogin{Access: postgresqlv1alpha1.AccessOwner, Rotation: spec.Rotation}
	credential := observed.Credential
	if i := slices.Index(loginNames(o), login); i >= 0 {
		entry, credential = spec.Logins[i], nil
	}
	if i := slices.IndexFunc(observed.Logins, func(l v1alpha1.TenantLoginStatus) bool { return l.Name == login }); i >= 0 {
		credential = observed.Logins[i].Credential
	}
	return credentialStatus{
		TenantCredential: ptr.Deref(credential, v1alpha1.TenantCredential{}),
		Login:            login,
		Access:           entry.Access,
		Secret:           credentialRef{o.GetNamespace(), o.GetName(), login}.secret(o),
		ValidUntil:       entry.ValidUntil,
		Expired:          entry.ValidUntil != nil && !entry.ValidUntil.After(c.Now()),
		rotationSpec:     ptr.Deref(entry.Rotation, v1alpha1.TenantRotation{}),
	}
}

func (c *command) printStatuses(statuses []objectStatus, withCredentials bool) {
	if len(statuses) == 0 {
		c.printf("Nothing found. Select a namespace with -n, or all with -A.\n")
	}
	for _, kind := range objects.Composites() {
		var rows [][]cell
		for _, s := range statuses {
			if s.Kind == kind.Kind {
				rows = append(rows, c.statusRow(s))
			}
		}
		if len(rows) > 0 {
			printTable(c.Out, rows)
			c.printf("\n")
		}
	}
	for _, s := range statuses {
		if withCredentials && len(s.Credentials) > 0 {
			c.printCredentials(s.Credentials)
		}
	}
	if i := slices.IndexFunc(statuses, func(s objectStatus) bool { return s.Reason != "" }); i >= 0 {
		c.printf("Next: kubectl terdut explain -n %s %s/%s\n", statuses[i].Namespace, strings.ToLower(statuses[i].Kind), statuses[i].Name)
	}
}

func (c *command) statusRow(s objectStatus) []cell {
	row := []cell{{"namespace", s.Namespace}, {s.Kind, s.Name}, {"ready", strconv.FormatBool(s.Ready)}, {"problem", s.Reason}}
	for _, column := range statusColumns[s.Kind] {
		row = append(row, cell{column.name, fmt.Sprint(cmp.Or(s.Details[column.name], ""))})
	}
	if s.Kind != v1alpha1.TenantGroupVersionKind.Kind {
		return row
	}
	var size, connections, previous string
	if u := s.Usage; u != nil {
		size, connections = u.Size, strconv.Itoa(int(u.Connections))
		if u.ConnectionLimit > 0 {
			connections += fmt.Sprintf("/%d", u.ConnectionLimit)
		}
	}
	// One column covers the previous passwords of all logins. "in use" takes precedence over "valid".
	for _, credential := range s.Credentials {
		if p := credential.Previous; p != nil && (len(p.Users) > 0 || p.Overdue) {
			previous = "in use"
		} else if p != nil && previous == "" {
			previous = "valid"
		}
	}
	return append(row, cell{"size", size}, cell{"connections", connections}, cell{"logins", strconv.Itoa(len(s.Credentials) - 1)},
		c.passwordAge(s.Credentials[0]), cell{"previous-password", previous})
}

func (c *command) printCredentials(credentials []credentialStatus) {
	var rows [][]cell
	for _, s := range credentials {
		until := ""
		if s.Expired {
			until = "expired"
		} else if s.ValidUntil != nil {
			until = s.ValidUntil.UTC().Format(time.RFC3339)
		}
		rows = append(rows, []cell{
			{"login", cmp.Or(s.Login, "(owner)")}, {"access", string(s.Access)}, {"secret", s.Secret}, {"username", s.Username},
			c.passwordAge(s), {"valid-until", until},
		})
	}
	printTable(c.Out, rows)
	c.printf("\n")
	for _, s := range credentials {
		if s.Previous != nil {
			c.printf("%s\n", printable(s.Previous.Summary()))
		}
	}
}

func (c *command) passwordAge(s credentialStatus) cell {
	age := cell{column: "password-age"}
	if s.CreatedTime != nil {
		age.text = duration.HumanDuration(max(0, c.Now().Sub(s.CreatedTime.Time)))
	}
	return age
}
