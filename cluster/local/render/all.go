package render

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource/unstructured/composite"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
)

// One call of "crossplane render" shows only the first composed resources, because a function composes
// a resource only when the previous ones are ready. So this file repeats the call until its result
// stops changing. Each call observes the resources of the previous one, with a made-up healthy status.

// maxSteps stops a function whose result always changes.
const maxSteps = 30

// healthyCluster has two templates. "status" gives the status of a healthy object. "database" gives the
// Tenant or PostgreSQL cluster that a TerdutServer refers to, with default settings.
//
//go:embed healthy.yaml.tmpl
var healthyCluster string

var templates = template.Must(template.New("").Parse(healthyCluster))

type object = *unstructured.Unstructured

// All validates manifests, and returns each composite resource with everything that it becomes in a
// healthy cluster, as YAML. It ignores the kinds of other products.
func (r *Renderer) All(ctx context.Context, documents []byte) ([]byte, error) {
	manifests, err := local.Parse(documents)
	if err != nil {
		return nil, err
	}
	for _, m := range manifests {
		m.SetNamespace(cmp.Or(m.GetNamespace(), metav1.NamespaceDefault))
	}
	if err := r.validate(ctx, manifests); err != nil {
		return nil, fmt.Errorf("the manifest is invalid:\n%w", err)
	}
	pending := slices.DeleteFunc(slices.Clone(manifests), func(o object) bool { return !isComposite(o) })
	if len(pending) == 0 {
		return nil, fmt.Errorf("cannot find a Tenant, SecretContract, TerdutServer or TerdutTeam of %s", v1alpha1.SchemeGroupVersion)
	}
	// Depth first: each composite resource is followed by its composed resources, which can be composite too.
	var out []object
	for len(pending) > 0 {
		o := pending[0]
		pending = pending[1:]
		out = append(out, o)
		if isComposite(o) {
			composed, err := r.composedResources(ctx, o, manifests)
			if err != nil {
				return nil, fmt.Errorf("cannot render %s %q: %w", o.GetKind(), o.GetName(), err)
			}
			pending = append(composed, pending...)
		}
	}
	if err := r.validate(ctx, out); err != nil {
		return nil, fmt.Errorf("a composed resource is invalid:\n%w", err)
	}
	return encode(out), nil
}

func isComposite(o object) bool {
	return o.GetAPIVersion() == v1alpha1.SchemeGroupVersion.String() && functionOf[o.GetKind()] != ""
}

// validate checks the objects of this product against their schemas.
func (r *Renderer) validate(ctx context.Context, objects []object) error {
	own := slices.DeleteFunc(slices.Clone(objects), func(o object) bool { return !strings.Contains(o.GetAPIVersion(), v1alpha1.SchemeGroupVersion.Group) })
	for _, o := range own {
		if len(validation.IsDNS1123Subdomain(o.GetName())) > 0 { // The CLI does not check metadata.
			return fmt.Errorf("%s %q: metadata.name: must be a lower-case DNS name", o.GetKind(), o.GetName())
		}
	}
	if len(own) == 0 {
		return nil
	}
	if err := r.write("objects.yaml", own...); err != nil {
		return err
	}
	schemas := []string{"crds.yaml"}
	for kind := range functionOf {
		schemas = append(schemas, strings.ToLower(kind)+"-xrd.yaml")
	}
	// Without an image, the CLI downloads nothing.
	_, err := r.crossplane(ctx, "resource", "validate", strings.Join(schemas, ","), "objects.yaml",
		"--crossplane-image=", "--error-on-missing-schemas", "--skip-success-results")
	return err
}

// composedResources returns the resources that a composite resource composes in a healthy cluster.
func (r *Renderer) composedResources(ctx context.Context, xr object, manifests []object) (composed []object, err error) {
	var required []object
	if xr.GetKind() == "TerdutServer" { // Its function waits until the database is healthy.
		if required, err = r.healthyDatabase(ctx, xr, manifests); err != nil {
			return nil, err
		}
	}
	_, composed, err = r.converge(ctx, xr, required)
	return composed, err
}

// converge renders a composite resource until its composed resources stop changing, and returns both.
// required has the other objects that the function can read: Crossplane's required resources.
func (r *Renderer) converge(ctx context.Context, xr object, required []object) (final object, composed []object, err error) {
	xr = xr.DeepCopy()
	xr.SetGeneration(1)
	if err := errors.Join(r.write("xr.yaml", xr), r.write("required.yaml", required...)); err != nil {
		return nil, nil, err
	}
	for range maxSteps {
		observed, err := healthy(composed...)
		if err != nil {
			return nil, nil, err
		}
		if err := r.write("observed.yaml", observed...); err != nil {
			return nil, nil, err
		}
		out, err := r.Step(ctx, xr.GetKind(), "xr.yaml", "--include-full-xr", "--observed-resources=observed.yaml", "--required-resources=required.yaml")
		if err != nil {
			return nil, nil, err
		}
		result, err := local.Parse(out)
		if err != nil {
			return nil, nil, err
		}
		rendered, next := result[0], result[1:] // The CLI prints the composite resource first.
		if bytes.Equal(encode(composed), encode(next)) {
			return rendered, composed, r.checkReady(rendered)
		}
		composed = next
	}
	return nil, nil, fmt.Errorf("the result still changes after %d steps", maxSteps)
}

// checkReady returns an error if a composite resource reports Conflict or Ambiguous, which the author of
// the manifest must fix. If it is not Ready for another reason, checkReady only prints a warning.
func (r *Renderer) checkReady(o object) error {
	xr := composite.Unstructured{Unstructured: *o}
	available := xr.GetCondition(v1alpha1.TypeAvailable)
	if available.Reason == v1alpha1.ReasonConflict || available.Reason == v1alpha1.ReasonAmbiguous {
		return errors.New(available.Message)
	}
	if xr.GetCondition(xpv2.TypeReady).Status != corev1.ConditionTrue {
		_, _ = fmt.Fprintf(r.log, "Warning: %s %q is not Ready, so resources can be missing. %s\n", o.GetKind(), o.GetName(), available.Message)
	}
	return nil
}

// healthyDatabase returns the objects that the function of a TerdutServer reads about its database: a
// Tenant with its composed resources, a PostgreSQL cluster, or none.
func (r *Renderer) healthyDatabase(ctx context.Context, server object, manifests []object) ([]object, error) {
	database, found, err := referencedDatabase(server, manifests)
	switch {
	case err != nil:
		return nil, err
	case !found:
		return nil, nil
	case isComposite(database): // A Tenant.
		return r.healthyTenant(ctx, database)
	default: // A PostgreSQL cluster of CloudNativePG or Zalando.
		return healthy(database)
	}
}

// referencedDatabase returns the Tenant or PostgreSQL cluster that a TerdutServer refers to. If the
// manifests do not have that object, it returns one with default settings. found is false if the
// TerdutServer has neither tenantRef nor postgresClusterRef.
func referencedDatabase(server object, manifests []object) (database object, found bool, err error) {
	defaults := &unstructured.Unstructured{}
	if err := execute("database", server, &defaults.Object); err != nil {
		return nil, false, err
	}
	if defaults.Object == nil { // Without a reference, the template prints nothing.
		return nil, false, nil
	}
	for _, m := range slices.Backward(manifests) { // The last of several duplicates wins.
		if m.GetKind() == defaults.GetKind() && m.GetNamespace() == defaults.GetNamespace() && m.GetName() == defaults.GetName() {
			return m, true, nil
		}
	}
	return defaults, true, nil
}

// healthyTenant returns a Tenant and its composed resources, with their status in a healthy cluster.
func (r *Renderer) healthyTenant(ctx context.Context, manifest object) ([]object, error) {
	tenant, composed, err := r.converge(ctx, manifest, nil)
	if err != nil {
		return nil, err
	}
	// The function of a TerdutServer accepts a PGDatabase only if its controller has the Tenant's UID.
	// The CLI prints that UID only in the owner references, so copy it from there.
	tenant.SetUID(metav1.GetControllerOf(composed[0]).UID) // A Tenant always composes at least its PGDatabase.
	objects, err := healthy(composed...)
	return append(objects, tenant), err
}

// healthy returns copies of objects with the status that they have in a healthy cluster.
func healthy(objects ...object) ([]object, error) {
	out := make([]object, len(objects))
	for i, o := range objects {
		out[i] = o.DeepCopy()
		out[i].SetGeneration(1)
		if err := execute("status", o, &out[i].Object); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// execute runs a template for an object, and adds the resulting fields to out.
func execute(name string, o object, out *map[string]any) error {
	var text bytes.Buffer
	if err := templates.ExecuteTemplate(&text, name, o.Object); err != nil {
		return err
	}
	return yaml.Unmarshal(text.Bytes(), out)
}

func (r *Renderer) write(file string, objects ...object) error {
	return os.WriteFile(filepath.Join(r.dir, file), encode(objects), 0o600)
}

func encode(objects []object) (documents []byte) {
	for _, o := range objects {
		document, _ := yaml.Marshal(o.Object) // It was decoded from YAML.
		documents = fmt.Appendf(documents, "---\n%s", document)
	}
	return documents
}
