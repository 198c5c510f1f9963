package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	authorizationv1 "k8s.io/api/authorization/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

func (c *command) doctor() *cobra.Command {
	output, namespace := "", ""
	doctor := &cobra.Command{
		Use:   "doctor",
		Short: "Check the installation, and say how to fix what is wrong",
		Long: "Check the packages, the rights of Crossplane and the provider, the servers of the provider configs, and settings that production needs.\n" +
			"You need the rights of an administrator. The command changes nothing.\n\n" +
			"Exit codes: 0 no failures, although there can be warnings, 1 a check failed, 2 the command failed.",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := validateOutput(output); err != nil {
				return err
			}
			kube, _, err := c.connect()
			if err != nil {
				return err
			}
			results := diagnose(cmd.Context(), kube, namespace)
			if output == formatJSON {
				if err := c.printJSON(results); err != nil {
					return err
				}
			} else {
				for _, r := range results {
					_, _ = fmt.Fprintf(c.Out, "%-7s  %s\n", r.Status, r.Message)
					if r.Fix != "" {
						_, _ = fmt.Fprintf(c.Out, "         Fix: %s\n", r.Fix)
					}
				}
			}
			if slices.ContainsFunc(results, func(r result) bool { return r.Status == failed }) {
				return exit(exitProblem)
			}
			return nil
		},
	}
	doctor.Flags().StringVarP(&output, "output", "o", "", "Output format: json. Default: text.")
	doctor.Flags().StringVar(&namespace, "provider-namespace", "crossplane-system", "Namespace of Crossplane and the provider.")
	return doctor
}

type status string

const (
	passed  status = "ok"
	warning status = "WARNING"
	failed  status = "FAILED"
)

// A result of a check.
type result struct {
	Status  status `json:"status"`
	Message string `json:"message"`
	Fix     string `json:"fix,omitempty"`
}

// diagnose runs all checks. One that cannot run has failed.
func diagnose(ctx context.Context, kube client.Client, namespace string) []result {
	var out []result
	for _, check := range []func(context.Context, client.Client, string) ([]result, error){checkPackages, checkExternalSecrets, checkRights, checkPostgreSQL, checkOpenBao} {
		results, err := check(ctx, kube, namespace)
		out = append(out, results...)
		if err != nil {
			fix := "check the connection to the cluster"
			if kerrors.IsForbidden(err) {
				fix = "run the command with the rights of an administrator"
			}
			out = append(out, result{failed, err.Error(), fix})
		}
	}
	return out
}

// checkPackages verifies that the provider and all functions run, with the same version.
func checkPackages(ctx context.Context, kube client.Client, _ string) ([]result, error) {
	packages, err := productPackages(ctx, kube)
	if meta.IsNoMatchError(err) {
		return []result{{failed, "Crossplane is not installed", "install Crossplane 2.4 or later, then " + reasons.Page("install.md")}}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list packages: %w", err)
	}
	var out []result
	versions := map[string]string{}
	for _, name := range packageNames {
		i := slices.IndexFunc(packages, func(o *object) bool { image, _ := imageOf(o); return strings.HasSuffix(image, "/"+name) })
		if i < 0 && name == functionTerdutServer {
			served, err := serves(ctx, kube, v1alpha1.TerdutServerGroupVersionKind)
			if err != nil {
				return out, err
			}
			if !served {
				continue // The Configuration without on-call servers is installed.
			}
		}
		if i < 0 {
			out = append(out, result{failed, "package " + name + " is not installed", "install the Configuration, see " + reasons.Page("install.md#4-the-packages")})
			continue
		}
		p := packages[i]
		if healthy := p.condition(typeHealthy); healthy.Status != metav1.ConditionTrue {
			out = append(out, result{failed, fmt.Sprintf("%s is not healthy: %s", p.title(), cmp.Or(healthy.Message, healthy.Reason, "it has no condition yet")),
				"read the events of the package, and the logs of its Pod: kubectl describe " + resourceName(p.GroupVersionKind()) + " " + p.GetName()})
			continue
		}
		_, version := imageOf(p)
		if version != "" {
			versions[version] = name
		}
		out = append(out, result{passed, strings.Join(strings.Fields(fmt.Sprintf("package %s %s runs", name, version)), " "), ""})
	}
	if len(versions) > 1 {
		out = append(out, result{warning, "the packages have different versions", "install all packages with the same version, see " + reasons.Page("upgrade.md#which-versions-work-together")})
	}
	return out, nil
}

// imageOf returns the repository and the tag of a package. The tag is empty if the package has only
// a digest.
func imageOf(o *object) (repository, tag string) {
	repository, _, _ = strings.Cut(o.text("spec", "package"), "@")
	if i := strings.LastIndex(repository, ":"); i > strings.LastIndex(repository, "/") {
		return repository[:i], repository[i+1:]
	}
	return repository, ""
}

func checkExternalSecrets(ctx context.Context, kube client.Client, _ string) ([]result, error) {
	served, err := serves(ctx, kube, schema.GroupVersionKind{Group: "external-secrets.io", Version: "v1", Kind: "ExternalSecret"})
	if err != nil {
		return nil, err
	}
	if !served {
		return []result{{failed, "External Secrets does not serve external-secrets.io/v1, so no Secret can be delivered", "install or upgrade External Secrets"}}, nil
	}
	return []result{{passed, "External Secrets serves external-secrets.io/v1", ""}}, nil
}

// checkRights verifies that the install manifests were applied. One right of each is enough, in the
// provider's namespace, because the provider can be limited to some namespaces.
func checkRights(ctx context.Context, kube client.Client, namespace string) ([]result, error) {
	var out []result
	for _, r := range []struct {
		account, verb, group, resource, file string
	}{
		{"crossplane", "create", "external-secrets.io", "externalsecrets", "crossplane.yaml"},
		{"provider-terdut", "get", "terdut.ryuvia.com", "tenants", "provider.yaml"},
	} {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
			User:               "system:serviceaccount:" + namespace + ":" + r.account,
			Groups:             []string{"system:serviceaccounts", "system:serviceaccounts:" + namespace, "system:authenticated"},
			ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Verb: r.verb, Group: r.group, Resource: r.resource},
		}}
		if err := kube.Create(ctx, review); err != nil {
			return nil, fmt.Errorf("cannot check the rights of ServiceAccount %q: %w", r.account, err)
		}
		what := fmt.Sprintf("ServiceAccount %s/%s can %s %s", namespace, r.account, r.verb, r.resource)
		if review.Status.Allowed {
			out = append(out, result{passed, what, ""})
		} else {
			out = append(out, result{failed, strings.Replace(what, " can ", " cannot ", 1), "kubectl apply -f package/install/" + r.file})
		}
	}
	policy := schema.GroupVersionKind{Group: "admissionregistration.k8s.io", Version: "v1", Kind: "ValidatingAdmissionPolicy"}
	_, err := read(ctx, kube, policy, types.NamespacedName{Name: "provider-terdut-writes"})
	switch {
	case meta.IsNoMatchError(err):
		out = append(out, result{failed, "the API server has no admission policies, so Kubernetes is older than 1.30", "upgrade Kubernetes"})
	case kerrors.IsNotFound(err):
		out = append(out, result{warning, "no admission policy limits what the provider can write", "kubectl apply -f package/install/provider.yaml"})
	case err != nil:
		return nil, fmt.Errorf("cannot read admission policies: %w", err)
	default:
		out = append(out, result{passed, "an admission policy limits what the provider can write", ""})
	}
	return out, nil
}

func checkPostgreSQL(ctx context.Context, kube client.Client, _ string) ([]result, error) {
	out, configs, err := checkConfigs(ctx, kube, configKind(postgresqlv1alpha1.SchemeGroupVersion, cluster, "PostgreSQL"))
	for _, o := range configs {
		for _, limit := range []struct{ field, risk string }{
			{"connectionLimit", "one Tenant can use all connections of the server"},
			{"databasesPerNamespace", "one namespace can fill the disk of the server"},
		} {
			if _, ok, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "limits", limit.field); !ok {
				out = append(out, result{warning, fmt.Sprintf("%s of PostgreSQL has no limits.%s: %s", o.title(), limit.field, limit.risk), "set it, see " + reasons.Page("install.md#6-clusterproviderconfigs")})
			}
		}
	}
	return out, err
}

func checkOpenBao(ctx context.Context, kube client.Client, _ string) ([]result, error) {
	out, configs, err := checkConfigs(ctx, kube, configKind(openbaov1alpha1.SchemeGroupVersion, cluster, "OpenBao"))
	for _, o := range configs {
		if o.text("spec", "access", "default") == string(openbaov1alpha1.AccessShared) {
			out = append(out, result{warning, o.title() + " of OpenBao shares one store: every user who can create ExternalSecrets can read all records",
				"set access.default to Namespace, see " + reasons.Page("install.md#from-a-shared-store-to-a-store-for-each-namespace")})
		}
	}
	return out, err
}

// checkConfigs verifies that the ClusterProviderConfigs of a server work, and returns them.
func checkConfigs(ctx context.Context, kube client.Client, k kind) ([]result, []*object, error) {
	l := &unstructured.UnstructuredList{}
	l.SetGroupVersionKind(k.GroupVersionKind)
	if err := kube.List(ctx, l); meta.IsNoMatchError(err) {
		return nil, nil, nil // The package is missing, which another check reports.
	} else if err != nil {
		return nil, nil, fmt.Errorf("cannot list ClusterProviderConfigs of %s: %w", k.server, err)
	}
	var out []result
	var configs []*object
	for i := range l.Items {
		o, _ := newObject(&l.Items[i])
		configs = append(configs, o)
		healthy := o.condition(typeHealthy)
		if healthy.Status == metav1.ConditionTrue {
			out = append(out, result{passed, strings.TrimSpace(fmt.Sprintf("%s of %s works: %s %s", o.title(), k.server, k.server, o.text("status", "server", "serverVersion"))), ""})
			if o.text("status", "server", "tls") == "" {
				out = append(out, result{warning, fmt.Sprintf("the connection of %s of %s is not encrypted", o.title(), k.server), "use TLS, see " + reasons.Page("install.md#6-clusterproviderconfigs")})
			}
		} else {
			e := entry(o, problem{o, healthy})
			out = append(out, result{failed, fmt.Sprintf("%s of %s does not work: %s", o.title(), k.server, cmp.Or(healthy.Message, healthy.Reason, "the provider has not checked it")),
				cmp.Or(e.Action, "check that the provider runs")})
		}
		out = append(out, checkAdoptions(o, k.server)...)
	}
	if !slices.ContainsFunc(configs, func(o *object) bool { return o.GetName() == "default" }) {
		out = append(out, result{warning, "there is no ClusterProviderConfig default of " + k.server + ", which Tenants use if they do not name another one",
			"create it, see " + reasons.Page("install.md#6-clusterproviderconfigs")})
	}
	return out, configs, nil
}

// checkAdoptions finds entries that replace lost data with empty data.
func checkAdoptions(o *object, server string) []result {
	entries, _, _ := unstructured.NestedSlice(o.Object, "spec", "adoptions")
	for _, e := range entries {
		if m, ok := e.(map[string]any); ok && m["recreate"] == true {
			return []result{{warning, fmt.Sprintf("%s of %s has an adoption with recreate: the next loss of that data is hidden", o.title(), server), "remove the entry when its object is Ready"}}
		}
	}
	return nil
}
