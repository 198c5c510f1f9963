package cli

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cmd/kubectl-terdut/internal/objects"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

func (c *command) doctor() *cobra.Command {
	d := &doctor{command: c}
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check the installation, and say how to fix what is wrong",
		Long: "Check the packages, the permissions of Crossplane and the provider, the servers of the provider configs, and settings that production needs.\n" +
			"You need the permissions of an administrator. The command changes nothing.\n\n" +
			"Exit codes: 0 no failures, although there can be warnings, 1 a check failed, 2 the command failed.",
		Args: cobra.NoArgs,
		RunE: c.connected(d.run),
	}
	cmd.Flags().StringVar(&d.providerNamespace, "provider-namespace", defaultProviderNamespace, "Namespace of Crossplane, if the provider has no Deployment yet.")
	return c.withOutput(cmd)
}

type status string

const (
	passed  status = "ok"
	warning status = "WARNING"
	failed  status = "FAILED"
)

type result struct {
	Status  status `json:"status"`
	Message string `json:"message"`
	Fix     string `json:"fix,omitempty"`
}

// providerName is the name of the provider's package, and of its ServiceAccount in the install manifests.
const providerName = "provider-terdut"

type doctor struct {
	*command

	// providerRevision is the name of the active ProviderRevision. checkPackages sets it.
	providerRevision string
	// providerNamespace is the flag, until checkDeployment has found the Deployment of that revision.
	providerNamespace string
	results           []result
}

func (d *doctor) add(s status, message, fix string) {
	d.results = append(d.results, result{s, message, fix})
}

// run runs all checks, in an order that sets the fields above before their use. A check
// that returns an error counts as failed.
func (d *doctor) run(ctx context.Context, _ []string) error {
	for _, check := range []func(context.Context) error{
		d.checkPackages, d.checkExternalSecrets, d.checkDeployment, d.checkRBAC, d.checkAdmissionPolicies, d.checkPostgreSQL, d.checkOpenBao,
		d.checkChartValues,
	} {
		if err := check(ctx); kerrors.IsForbidden(err) {
			d.add(failed, err.Error(), "run the command with the permissions of an administrator")
		} else if err != nil {
			d.add(failed, err.Error(), "check the connection to the cluster")
		}
	}
	anyFailed := slices.ContainsFunc(d.results, func(r result) bool { return r.Status == failed })
	return d.printAndExit(d.results, anyFailed, func() {
		for _, r := range d.results {
			d.printf("%-7s  %s\n", r.Status, r.Message)
			if r.Fix != "" {
				d.printf("         Fix: %s\n", r.Fix)
			}
		}
	})
}

// checkPackages verifies that the provider and all functions run, with the same version.
func (d *doctor) checkPackages(ctx context.Context) error {
	packages, err := objects.Packages(ctx, d.kube)
	if meta.IsNoMatchError(err) {
		d.add(failed, "Crossplane is not installed", "install Crossplane 2.4 or later, then "+reasons.Page("platform/install.md"))
		return nil
	}
	servesTerdutServers, servesErr := objects.Serves(ctx, d.kube, v1alpha1.TerdutServerGroupVersionKind)
	if err := cmp.Or(err, servesErr); err != nil {
		return err
	}
	versions := map[string]bool{}
	for _, name := range objects.PackageNames {
		i := slices.IndexFunc(packages, func(o *objects.Object) bool { image, _ := o.Image(); return image == name })
		if i < 0 {
			if optional := name == "function-terdutserver" && !servesTerdutServers; !optional {
				d.add(failed, "package "+name+" is not installed", "install the Configuration, see "+reasons.Page("platform/install.md#4-the-packages"))
			}
			continue
		}
		p := packages[i]
		if name == providerName {
			d.providerRevision = p.Text("status", "currentRevision")
		}
		if healthy := p.Condition(objects.Healthy); healthy.Status != metav1.ConditionTrue {
			d.add(failed, p.Title()+" is not healthy: "+cmp.Or(healthy.Message, healthy.Reason, "it has no condition yet"),
				"read the events of the package, and the logs of its Pod: kubectl describe "+p.Resource()+" "+p.GetName())
			continue
		}
		_, version := p.Image()
		versions[version] = true
		d.add(passed, "package "+strings.TrimSpace(name+" "+version)+" runs", "")
	}
	delete(versions, "") // The package has only a digest.
	if len(versions) > 1 {
		d.add(warning, "the packages have different versions",
			"install all packages with the same version, see "+reasons.Page("operations/upgrade.md#compatible-versions"))
	}
	return nil
}

func (d *doctor) checkExternalSecrets(ctx context.Context) error {
	served, err := objects.Serves(ctx, d.kube, schema.FromAPIVersionAndKind("external-secrets.io/v1", "ExternalSecret"))
	if served {
		d.add(passed, "External Secrets serves external-secrets.io/v1", "")
	} else if err == nil {
		d.add(failed, "External Secrets does not serve external-secrets.io/v1, so no Secret can be delivered", "install or upgrade External Secrets")
	}
	return err
}

// checkDeployment finds the namespace in which the provider runs, and verifies its ServiceAccount.
func (d *doctor) checkDeployment(ctx context.Context) error {
	deployments, err := objects.List(ctx, d.kube, schema.FromAPIVersionAndKind("apps/v1", "Deployment"))
	deployments = slices.DeleteFunc(deployments, func(o *objects.Object) bool {
		ref := metav1.GetControllerOf(o)
		return ref == nil || ref.Kind != "ProviderRevision" || ref.Name != d.providerRevision
	})
	for _, o := range deployments {
		if len(deployments) > 1 {
			// Users can forge an owner reference, so trust none of these namespaces: applyCommand
			// would advise an administrator to grant the provider's roles there.
			d.add(warning, o.Title()+" is one of several that name the provider as their owner", "delete those outside the namespace of Crossplane")
			continue
		}
		d.providerNamespace = o.GetNamespace()
		if account := o.Text("spec", "template", "spec", "serviceAccountName"); account != providerName {
			d.add(failed, fmt.Sprintf("the provider runs as ServiceAccount %q, but its roles and admission policies are for %q", account, providerName),
				"give it the DeploymentRuntimeConfig provider-terdut: add its image to the ImageConfig provider-terdut-runtime, or set runtimeConfigRef")
		}
	}
	return err
}

// applyCommand returns how to apply an install manifest for the namespace of the provider.
func (d *doctor) applyCommand(file string) string {
	if d.providerNamespace == defaultProviderNamespace {
		return "kubectl apply -f package/install/" + file
	}
	apply := fmt.Sprintf("sed s/%s/%s/g package/install/%s | kubectl apply -f -", defaultProviderNamespace, d.providerNamespace, file)
	return fmt.Sprintf("the install manifests are for Crossplane in %s. If yours runs in %s, replace the namespace in each: %s",
		defaultProviderNamespace, d.providerNamespace, apply)
}

// checkRBAC verifies one permission of each install manifest. It tests them in the provider's
// namespace and not cluster-wide, because the provider can be limited to some namespaces.
func (d *doctor) checkRBAC(ctx context.Context) error {
	namespace := d.providerNamespace
	for _, r := range []struct{ account, verb, group, resource, file string }{
		{"crossplane", "create", "external-secrets.io", "externalsecrets", "crossplane.yaml"},
		{providerName, "get", "terdut.ryuvia.com", "tenants", "provider.yaml"},
	} {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + namespace + ":" + r.account,
			Groups:             []string{"system:serviceaccounts", "system:serviceaccounts:" + namespace, "system:authenticated"},
			ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: r.verb, Group: r.group, Resource: r.resource},
		}}
		if err := d.kube.Create(ctx, review); err != nil {
			return fmt.Errorf("cannot check the permissions of ServiceAccount %q: %w", r.account, err)
		}
		if review.Status.Allowed {
			d.add(passed, fmt.Sprintf("ServiceAccount %s/%s can %s %s", namespace, r.account, r.verb, r.resource), "")
		} else {
			d.add(failed, fmt.Sprintf("ServiceAccount %s/%s cannot %s %s", namespace, r.account, r.verb, r.resource), d.applyCommand(r.file))
		}
	}
	return nil
}

func (d *doctor) checkAdmissionPolicies(ctx context.Context) error {
	gv := schema.GroupVersion{Group: "admissionregistration.k8s.io", Version: "v1"}
	_, policyErr := objects.Get(ctx, d.kube, gv.WithKind("ValidatingAdmissionPolicy"), "", "provider-terdut-writes")
	_, bindingErr := objects.Get(ctx, d.kube, gv.WithKind("ValidatingAdmissionPolicyBinding"), "", "provider-terdut-writes")
	switch err := cmp.Or(policyErr, bindingErr); {
	case meta.IsNoMatchError(err):
		d.add(failed, "the API server has no admission policies, so Kubernetes is older than 1.30", "upgrade Kubernetes")
	case kerrors.IsNotFound(err):
		d.add(warning, "no admission policy limits what the provider can write", d.applyCommand("provider.yaml"))
	case err != nil:
		return err
	default:
		d.add(passed, "an admission policy limits what the provider can write", "")
	}
	return nil
}

var configsPage = reasons.Page("platform/install.md#6-clusterproviderconfigs")

func (d *doctor) checkPostgreSQL(ctx context.Context) error {
	configs, err := d.checkConfigs(ctx, objects.PostgreSQLConfig, "PostgreSQL")
	for _, o := range configs {
		for _, l := range objects.Field[[]postgresqlv1alpha1.UnlistedLogin](o, "status", "unlistedLogins") {
			d.add(warning, fmt.Sprintf("Tenant %s does not list the login with the role %q: %s", l.Tenant, l.Role, cmp.Or(l.Error, "the provider has disabled it")),
				"add the login again, or purge the role, see "+reasons.Page("kubectl.md#delete-it"))
		}
		server := serverStatus(o)
		if c := server.Change; c != nil {
			d.add(failed, fmt.Sprintf("%s of PostgreSQL has %d databases and %d roles with a new identity", o.Title(), c.Databases, c.Roles),
				"after an upgrade or a restore, run kubectl terdut adopt --server="+o.GetName())
		}
		for _, w := range server.Warnings {
			d.add(warning, o.Title()+" of PostgreSQL: "+w.Message, w.Fix)
		}
		for _, limit := range []struct{ field, risk string }{
			{"connectionLimit", "one Tenant can use all connections of the server"},
			{"databasesPerNamespace", "one namespace can create any number of databases"},
		} {
			if objects.Field[*int64](o, "spec", "limits", limit.field) == nil {
				d.add(warning, fmt.Sprintf("%s of PostgreSQL has no limits.%s: %s", o.Title(), limit.field, limit.risk), "set it, see "+configsPage)
			}
		}
	}
	return err
}

func (d *doctor) checkOpenBao(ctx context.Context) error {
	configs, err := d.checkConfigs(ctx, objects.OpenBaoConfig, "OpenBao")
	for _, o := range configs {
		if o.Text("spec", "access", "default") == string(openbaov1alpha1.AccessShared) {
			d.add(warning, o.Title()+" of OpenBao shares one store: every user who can create ExternalSecrets can read all KV secrets",
				"set access.default to Namespace, see "+reasons.Page("platform/install.md#access-for-each-namespace"))
		} else if o.Text("spec", "access", "namespaceStore") != "" {
			d.checkStore(ctx, o)
		}
	}
	return err
}

// checkStore verifies the ClusterSecretStore that a provider config of OpenBao names.
func (d *doctor) checkStore(ctx context.Context, config *objects.Object) {
	fix := "see " + reasons.Page("platform/install.md#access-for-each-namespace")
	gvk := schema.FromAPIVersionAndKind("external-secrets.io/v1", "ClusterSecretStore")
	store, err := objects.Get(ctx, d.kube, gvk, "", config.Text("spec", "access", "namespaceStore"))
	if err != nil {
		d.add(failed, fmt.Sprintf("%s of OpenBao needs a ClusterSecretStore: %v", config.Title(), err), "create it, "+fix)
		return
	}
	vault := func(path ...string) string {
		return store.Text(append([]string{"spec", "provider", "vault"}, path...)...)
	}
	address := cmp.Or(config.Text("spec", "externalAddress"), config.Text("spec", "address"))
	// A serviceAccountRef without a namespace uses the namespace of each ExternalSecret.
	loginPerNamespace := vault("auth", "kubernetes", "serviceAccountRef", "name") != "" && vault("auth", "kubernetes", "serviceAccountRef", "namespace") == ""
	switch {
	case !loginPerNamespace:
		d.add(failed, store.Title()+" does not log in from the namespace of each ExternalSecret", "use a serviceAccountRef without a namespace, "+fix)
	case vault("server") != address || vault("path") != config.Text("spec", "mount") || vault("namespace") != config.Text("spec", "namespace"):
		d.add(warning, store.Title()+" has another server, namespace or mount than "+config.Title(), "correct it, or set access.namespaceStore, "+fix)
	}
}

// checkConfigs verifies that the ClusterProviderConfigs of a server work, and returns them.
func (d *doctor) checkConfigs(ctx context.Context, gvk schema.GroupVersionKind, server string) ([]*objects.Object, error) {
	configs, err := objects.List(ctx, d.kube, gvk)
	if meta.IsNoMatchError(err) {
		return nil, nil // The package is missing, which another check reports.
	}
	for _, o := range configs {
		name := o.Title() + " of " + server
		if healthy := o.Condition(objects.Healthy); healthy.Status == metav1.ConditionTrue {
			d.add(passed, strings.TrimSpace(name+" works: "+server+" "+o.Text("status", "server", "serverVersion")), "")
			if o.Text("status", "server", "tls") == "" {
				d.add(warning, "the connection of "+name+" is not encrypted", "use TLS, see "+configsPage)
			}
		} else {
			e, _ := o.Reasons().Find(healthy.Type, healthy.Reason)
			d.add(failed, name+" does not work: "+cmp.Or(healthy.Message, "the provider has not checked it"), cmp.Or(e.Action, "check that the provider runs"))
		}
		// An adoption with recreate lets the provider create lost data again instead of reporting the loss.
		adoptions := objects.Field[[]commonv1alpha1.AdoptionTarget](o, "spec", "adoptions")
		if slices.ContainsFunc(adoptions, func(a commonv1alpha1.AdoptionTarget) bool { return a.Recreate }) {
			d.add(warning, name+" has an adoption with recreate: the next loss of that data is hidden", "remove the entry when its object is Ready")
		}
	}
	if err == nil && !slices.ContainsFunc(configs, func(o *objects.Object) bool { return o.GetName() == "default" }) {
		d.add(warning, "there is no ClusterProviderConfig default of "+server+", which Tenants use if they do not name another one", "create it, see "+configsPage)
	}
	return configs, err
}

// manyTenants is the number from which the default chart values are too small.
const manyTenants = 300

var tokenCacheFlag = regexp.MustCompile(`^--(experimental-)?enable-vault-token-cache($|=[1tT])`)

// checkChartValues warns of settings of Crossplane and External Secrets that are unsafe, or too small
// for the number of Tenants. It searches the containers of all Deployments for them.
func (d *doctor) checkChartValues(ctx context.Context) error {
	deployments, err := objects.List(ctx, d.kube, schema.FromAPIVersionAndKind("apps/v1", "Deployment"))
	if err != nil {
		return err
	}
	tenants, tenantsErr := objects.List(ctx, d.kube, v1alpha1.TenantGroupVersionKind) // The token cache is checked even if this fails.
	for _, o := range deployments {
		for _, c := range objects.Field[[]corev1.Container](o, "spec", "template", "spec", "containers") {
			if i := slices.IndexFunc(c.Args, tokenCacheFlag.MatchString); i >= 0 {
				d.add(warning, o.Title()+" caches Vault tokens, which older versions of External Secrets share between namespaces", "remove the flag "+c.Args[i])
			}
			if limit, value := bottleneck(c); limit != "" && len(tenants) >= manyTenants {
				d.add(warning, fmt.Sprintf("%s has %s for %d Tenants", o.Title(), limit, len(tenants)),
					"set the chart value "+value+", see "+reasons.Page("platform/sizing.md"))
			}
		}
	}
	if objects.IsAbsent(tenantsErr) {
		return nil // The packages are missing, which another check reports.
	}
	return tenantsErr
}

// bottleneck returns what limits a container with many Tenants, and the chart value that fixes it.
func bottleneck(c corev1.Container) (limit, chartValue string) {
	millicores := c.Resources.Limits.Cpu().MilliValue()
	switch {
	case c.Name == "crossplane" && slices.Contains(c.Args, "core") && millicores > 0 && millicores < 1000:
		return "less than one core", "resourcesCrossplane.limits.cpu=2"
	case c.Name == "external-secrets" && slices.Contains(c.Args, "--concurrent=1"):
		return "one worker", "concurrent=4"
	}
	return "", ""
}
