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

// healthyCluster has two templates: "status" is the status of a healthy object, and "database" is the
// object that a TerdutServer names as its database.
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
			_, composed, err := r.converge(ctx, o, manifests)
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

// converge returns a composite resource with its final status, and its composed resources.
func (r *Renderer) converge(ctx context.Context, xr object, manifests []object) (final object, composed []object, err error) {
	required, err := r.databaseOf(ctx, xr, manifests)
	if err != nil {
		return nil, nil, err
	}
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

// databaseOf returns what the function of a TerdutServer reads about its database, all healthy: a
// PostgreSQL cluster, or a Tenant with its composed resources. It returns nothing for other kinds.
func (r *Renderer) databaseOf(ctx context.Context, xr object, manifests []object) ([]object, error) {
	// The template gives a database with default settings. A manifest of the same name replaces it.
	database := &unstructured.Unstructured{}
	if err := execute("database", xr, &database.Object); err != nil {
		return nil, err
	}
	if database.Object == nil {
		return nil, nil
	}
	for _, m := range manifests {
		if m.GetKind() == database.GetKind() && m.GetNamespace() == database.GetNamespace() && m.GetName() == database.GetName() {
			database = m
		}
	}
	if !isComposite(database) {
		return healthy(database)
	}
	tenant, composed, err := r.converge(ctx, database, nil)
	if err != nil {
		return nil, err
	}
	tenant.SetUID(metav1.GetControllerOf(composed[0]).UID) // The CLI prints the UID only in owner references.
	composed, err = healthy(composed...)
	return append(composed, tenant), err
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
