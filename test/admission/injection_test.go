package admission

import (
	"fmt"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/secrets/secretcheck"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

// variableOf returns a variable that refers to a key of the Secret orders-db.
func variableOf(name, key string) corev1.EnvVar {
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
		LocalObjectReference: corev1.LocalObjectReference{Name: "orders-db"}, Key: key,
	}}}
}

// newInjection returns a contract that adds PASSWORD to the container api.
func newInjection(ns string) *secretsv1alpha1.SecretCheck {
	c := &secretsv1alpha1.SecretCheck{ObjectMeta: inNamespace(ns, "orders")}
	p := &c.Spec.ForProvider
	p.SecretRef.Name = "orders-db"
	p.RequiredKeys = []secretsv1alpha1.KeyRule{{Name: "password", EnvName: "PASSWORD"}}
	p.WorkloadRefs = []secretsv1alpha1.WorkloadReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "orders", Containers: []string{"api"}}}
	p.Injection = &secretsv1alpha1.Injection{Mode: "EnvVars"}
	return c
}

// TestInjection verifies on a real API server that the controller adds the approved variable and
// nothing else, while a GitOps controller applies the same workload.
func TestInjection(t *testing.T) {
	awaitPolicies(t)
	const ns = "billing"
	create(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}})
	create(t, &corev1.Secret{ObjectMeta: inNamespace(ns, "orders-db"), StringData: map[string]string{"password": "x"}})
	mg := newInjection(ns)
	create(t, mg)

	cfg, err := plane.ServiceAccountConfig(t.Context(), local.SystemNamespace, "provider-terdut")
	if err != nil {
		t.Fatal(err)
	}
	provider, err := newClient(cfg)
	if err != nil {
		t.Fatal(err)
	}
	o := setup.Options{Secrets: connect.NewSecrets(provider, provider)}
	controller, err := secretcheck.NewConnector(o, provider, provider, event.NewNopRecorder()).Connect(t.Context(), mg)
	if err != nil {
		t.Fatal(err)
	}
	// inject reconciles the contract. The function runs between the read and the write.
	inject := func(between func()) string {
		t.Helper()
		o, err := controller.Observe(t.Context(), mg)
		if err != nil {
			t.Fatal(err)
		}
		between()
		if !o.ResourceUpToDate {
			if _, err := controller.Update(t.Context(), mg); err != nil {
				t.Fatal(err)
			}
		}
		return string(mg.Status.AtProvider.WorkloadStatuses[0].Injection.Reason)
	}
	nothing := func() {}

	gitops := func(containers ...string) *appsv1.Deployment {
		t.Helper()
		return gitops(t, ns, map[string]any{
			secretsv1alpha1.AnnotationApprovedContract: string(mg.UID), secretsv1alpha1.AnnotationApprovedVariables: "api/PASSWORD=orders-db/password",
		}, containers...)
	}

	d := gitops("api")
	if got := inject(nothing); got != "InjectionNotPermitted" {
		t.Errorf("with the default profile, the reason is %s", got)
	}
	apply(t, "provider-restarts.yaml", ns)
	eventually(t, "the permission to change workloads", func() error {
		// The provider does not overwrite a change that it has not read.
		if got := inject(func() { d = gitops("api", "proxy"); d = gitops("api", "metrics") }); got != "InjectionRequested" {
			return fmt.Errorf("the reason is %s", got)
		}
		return nil
	})
	if got := inject(nothing); got != "VariablesPresent" {
		t.Errorf("after a conflict, the reason is %s", got)
	}
	want := d.DeepCopy()
	want.Spec.Template.Spec.Containers[0].Env = append(want.Spec.Template.Spec.Containers[0].Env, variableOf("PASSWORD", "password"))
	if d = gitops("api", "metrics"); !equality.Semantic.DeepEqual([]any{want.Spec, want.Annotations}, []any{d.Spec, d.Annotations}) {
		t.Errorf("got workload %+v, want %+v", d, want)
	}
	generation := d.Generation
	if got := inject(nothing); got != "VariablesPresent" || gitops("api", "metrics").Generation != generation {
		t.Errorf("the controllers do not agree: reason %s", got)
	}
	// A GitOps controller can still remove the container.
	if c := gitops("metrics").Spec.Template.Spec.Containers; len(c) != 1 {
		t.Errorf("got containers %+v", c)
	}
}

// TestApprovedVariables verifies that even with all permissions, the provider can add only the variables
// that a workload approves.
func TestApprovedVariables(t *testing.T) {
	awaitPolicies(t)
	d := newDeployment("variables", "contract-uid")
	d.Annotations[secretsv1alpha1.AnnotationApprovedVariables] = "api/PASSWORD=orders-db/password\napi/LOG=orders-db/log"
	pod := &d.Spec.Template.Spec
	pod.Containers[0].Env = []corev1.EnvVar{{Name: "LOG", Value: "debug"}, {Name: "PORT", Value: "80"}}
	pod.Containers = append(pod.Containers, corev1.Container{Name: "metrics", Image: "metrics:1"})
	pod.InitContainers = []corev1.Container{{Name: "migrate", Image: "api:1"}}
	create(t, d)
	stolen := as(t, providerUser, "system:masters")
	env := func(pod *corev1.PodSpec, variables ...corev1.EnvVar) {
		pod.Containers[0].Env = append(pod.Containers[0].Env, variables...)
	}
	password := variableOf("PASSWORD", "password")
	for what, tc := range map[string]struct {
		change  func(*corev1.PodSpec)
		allowed bool
	}{
		"the approved variable": {change: func(p *corev1.PodSpec) { env(p, password) }, allowed: true},
		"the variable before the others": {change: func(p *corev1.PodSpec) {
			p.Containers[0].Env = append([]corev1.EnvVar{password}, p.Containers[0].Env...)
		}},
		"another variable":                   {change: func(p *corev1.PodSpec) { env(p, variableOf("LD_PRELOAD", "password")) }},
		"another key":                        {change: func(p *corev1.PodSpec) { env(p, variableOf("PASSWORD", "username")) }},
		"a value":                            {change: func(p *corev1.PodSpec) { env(p, corev1.EnvVar{Name: "PASSWORD", Value: "x"}) }},
		"an approved and another variable":   {change: func(p *corev1.PodSpec) { env(p, password, variableOf("PATH", "password")) }},
		"the variable of another container":  {change: func(p *corev1.PodSpec) { p.Containers[1].Env = []corev1.EnvVar{password} }},
		"the variable of an init container":  {change: func(p *corev1.PodSpec) { p.InitContainers[0].Env = []corev1.EnvVar{password} }},
		"an existing variable":               {change: func(p *corev1.PodSpec) { p.Containers[0].Env[0] = variableOf("LOG", "log") }},
		"a second variable of the same name": {change: func(p *corev1.PodSpec) { env(p, variableOf("LOG", "log")) }},
		"a removed variable":                 {change: func(p *corev1.PodSpec) { p.Containers[0].Env = p.Containers[0].Env[1:] }},
		"the order of variables": {change: func(p *corev1.PodSpec) {
			e := p.Containers[0].Env
			p.Containers[0].Env = []corev1.EnvVar{e[1], e[0], password}
		}},
		"envFrom": {change: func(p *corev1.PodSpec) {
			ref := &corev1.SecretEnvSource{LocalObjectReference: corev1.LocalObjectReference{Name: "orders-db"}}
			p.Containers[0].EnvFrom = []corev1.EnvFromSource{{SecretRef: ref}}
		}},
		"the command and the approved variable": {change: func(p *corev1.PodSpec) { env(p, password); p.Containers[0].Command = []string{"sh"} }},
		"a new container":                       {change: func(p *corev1.PodSpec) { p.Containers = append(p.Containers, corev1.Container{Name: "x", Image: "x"}) }},
		"a removed container":                   {change: func(p *corev1.PodSpec) { p.Containers = p.Containers[:1] }},
		"the host network":                      {change: func(p *corev1.PodSpec) { env(p, password); p.HostNetwork = true }},
	} {
		changed := d.DeepCopy()
		tc.change(&changed.Spec.Template.Spec)
		err := stolen.Update(t.Context(), changed, client.DryRunAll)
		if tc.allowed && err != nil || !tc.allowed && !refusedBy("provider-terdut-writes", err) {
			t.Errorf("the provider changes %s: got error %v", what, err)
		}
	}
}
