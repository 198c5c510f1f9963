package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/libpq"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/dbname"
)

// A credentialRef names the credential of a Tenant's owner role, or of one of its logins.
type credentialRef struct {
	namespace, tenant string
	// login is empty for the owner role.
	login string
}

// credentialRef returns the reference for the argument NAME or tenant/NAME.
func (c *command) credentialRef(arg, login string) credentialRef {
	return credentialRef{namespace: c.namespace, tenant: strings.TrimPrefix(arg, "tenant/"), login: login}
}

// get reads the Tenant and verifies that it has the login.
func (r credentialRef) get(ctx context.Context, kube client.Reader) (*objects.Object, error) {
	if len(validation.IsDNS1123Subdomain(r.namespace+"."+r.tenant)) > 0 { // Do not quote it: it could be a URL with a password.
		return nil, errors.New("an argument is not the name of a Tenant: see --help")
	}
	o, err := objects.Find(ctx, kube, r.namespace, "tenant/"+r.tenant)
	if err == nil && r.login != "" && !slices.Contains(loginNames(o), r.login) {
		return nil, fmt.Errorf("%s has no login %q: add it to spec.logins, or use one of %q", o.Title(), r.login, loginNames(o))
	}
	return o, err
}

// secret returns the name of the Secret. It is empty until the Tenant has composed the credential.
func (r credentialRef) secret(o *objects.Object) string {
	if r.login == "" {
		return o.Text("status", "secretRef", "name")
	}
	for _, l := range o.All(postgresqlv1alpha1.PGLoginKind) {
		if l.Text("spec", "forProvider", "role") == dbname.Login(r.namespace, r.tenant, r.login) {
			return l.Text("spec", "forProvider", "loginCheck", "secretRef", "name")
		}
	}
	return ""
}

// explainCommand returns the command that says what is wrong with the Tenant.
func (r credentialRef) explainCommand() string {
	return fmt.Sprintf("kubectl terdut explain -n %s tenant/%s", r.namespace, r.tenant)
}

// readLogin returns the login in the Secret of a credential.
func (c *command) readLogin(ctx context.Context, r credentialRef) (*libpq.Login, error) {
	// Read the Secret's name from the Tenant. If the user may not read the Tenant, assume the default
	// name: TENANT-db, or TENANT-db-LOGIN.
	name := strings.TrimSuffix(r.tenant+"-db-"+r.login, "-")
	if o, err := r.get(ctx, c.kube); err == nil {
		name = cmp.Or(r.secret(o), name)
		if !o.IsReady() {
			c.notef("Warning: %s is not Ready. See %s", o.Title(), r.explainCommand())
		}
	} else if !kerrors.IsForbidden(err) {
		return nil, err
	}
	secret := &corev1.Secret{}
	err := c.kube.Get(ctx, client.ObjectKey{Namespace: r.namespace, Name: name}, secret)
	switch {
	case kerrors.IsForbidden(err):
		return nil, fmt.Errorf(`you have no permission to read Secret %[2]q. An administrator of the namespace can grant it:
  kubectl -n %[1]s create role %[2]s --verb=get --resource=secrets --resource-name=%[2]s
  kubectl -n %[1]s create rolebinding %[2]s --role=%[2]s --user=YOUR_NAME`, r.namespace, name)
	case err != nil:
		return nil, fmt.Errorf("cannot read the credential: %w: see %s", err, r.explainCommand())
	}
	return libpq.FromSecret(secret.Data)
}

func loginNames(o *objects.Object) (names []string) {
	for _, l := range objects.Field[[]v1alpha1.TenantLogin](o, "spec", "logins") {
		names = append(names, l.Name)
	}
	return names
}

func (c *command) completeTenants(n int) cobra.CompletionFunc {
	return c.complete(n, objects.Kind{GroupVersionKind: v1alpha1.TenantGroupVersionKind})
}

// addLoginFlag adds the flag --login, which names a login of the Tenant in the first argument.
func (c *command) addLoginFlag(cmd *cobra.Command, login *string, usage string) {
	cmd.Flags().StringVar(login, "login", "", usage)
	// This fails only for an unknown flag.
	_ = cmd.RegisterFlagCompletionFunc("login", func(cmd *cobra.Command, args []string, _ string) (names []cobra.Completion, _ cobra.ShellCompDirective) {
		if len(args) > 0 && c.connect() == nil {
			if o, err := c.credentialRef(args[0], "").get(cmd.Context(), c.kube); err == nil {
				names = loginNames(o)
			}
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	})
}
