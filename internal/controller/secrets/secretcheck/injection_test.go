package secretcheck

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// injects makes a contract add the variables DB_PASSWORD and port to the container api.
func injects(c *v1alpha1.SecretCheck) {
	p := &c.Spec.ForProvider
	p.Injection = &v1alpha1.Injection{Mode: "EnvVars"}
	p.RequiredKeys = []v1alpha1.KeyRule{{Name: "password", EnvName: "DB_PASSWORD"}, {Name: "port", Required: ptr.To(false)}}
	p.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "api", Containers: []string{"api"}}}
	p.Policy = &v1alpha1.Policy{RequireWorkloadReference: true}
}

// approvesVariables returns a Deployment with a sidecar that approves these variables.
func approvesVariables(variables string) *appsv1.Deployment {
	d := deployment(corev1.EnvVar{Name: "LOG", Value: "debug"})
	d.Spec.Template.Spec.Containers = append(d.Spec.Template.Spec.Containers, corev1.Container{Name: "metrics"})
	approve("check-uid")(d)
	d.Annotations[v1alpha1.AnnotationApprovedVariables] = variables
	return d
}

const bothVariables = "api/DB_PASSWORD=orders-db/password\napi/port=orders-db/port"

// TestInjection verifies when a workload gets variables, and that nothing else of it changes.
func TestInjection(t *testing.T) {
	cases := map[string]struct {
		contract func(*v1alpha1.SecretCheck)
		workload client.Object
		secret   *corev1.Secret
		want     string
		injected bool
	}{
		"approved":                     {want: "VariablesPresent", injected: true},
		"disabled":                     {contract: func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.Injection.Mode = "Disabled" }},
		"EnvFrom":                      {contract: func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.Injection.Mode = "EnvFrom" }},
		"no variables approved":        {workload: approvesVariables(""), want: "InjectionNotApproved"},
		"one variable is not approved": {workload: approvesVariables("api/DB_PASSWORD=orders-db/password"), want: "InjectionNotApproved"},
		"approved for another Secret":  {workload: approvesVariables(strings.ReplaceAll(bothVariables, "orders-db", "other")), want: "InjectionNotApproved"},
		"recreated contract":           {contract: func(c *v1alpha1.SecretCheck) { c.UID = "another-uid" }, want: "InjectionNotApproved"},
		"changed contract": {
			contract: func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.RequiredKeys[0].EnvName = "LD_PRELOAD" }, want: "InjectionNotApproved",
		},
		"contract names another sidecar": {
			contract: func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.WorkloadRefs[0].Containers = []string{"metrics"} }, want: "InjectionNotApproved",
		},
		"missing container": {
			contract: func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.WorkloadRefs[0].Containers = []string{"api", "web"} }, want: "ContainerNotFound",
		},
		"existing variable": {contract: func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.RequiredKeys[0].EnvName = "LOG" }, want: "EnvConflict"},
		"invalid Secret":    {secret: secret(func(s *corev1.Secret) { s.Data["password"] = nil }), want: "ContractNotSatisfied"},
		"paused": {workload: func() client.Object {
			d := approvesVariables(bothVariables)
			d.Spec.Paused = true
			return d
		}(), want: "UnsupportedRolloutStrategy"},
		"OnDelete": {workload: statefulSetOf(appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}), want: "UnsupportedRolloutStrategy"},
		"partition": {workload: statefulSetOf(appsv1.StatefulSetUpdateStrategy{
			RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: ptr.To(int32(1))},
		}), want: "UnsupportedRolloutStrategy"},
		"StatefulSet": {workload: statefulSetOf(appsv1.StatefulSetUpdateStrategy{}), want: "VariablesPresent", injected: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.workload == nil {
				tc.workload = approvesVariables(bothVariables)
			}
			if tc.secret == nil {
				tc.secret = secret()
			}
			b, mg := newFixture(t, tc.workload.DeepCopyObject().(client.Object), tc.secret), check(injects)
			mg.Spec.ForProvider.WorkloadRefs[0].Kind = kindOf(tc.workload)
			if tc.contract != nil {
				tc.contract(mg)
			}
			injectTwice(t, b, mg)
			got := ""
			if len(mg.Status.AtProvider.WorkloadStatuses) > 0 {
				if i := mg.Status.AtProvider.WorkloadStatuses[0].Injection; i != nil {
					got = string(i.Reason)
				}
			}
			if got != tc.want {
				t.Errorf("got reason %q, want %q", got, tc.want)
			}
			want := tc.workload.DeepCopyObject().(client.Object)
			if tc.injected {
				env := &podControllerOf(want).template.Spec.Containers[0].Env
				port := envOf("orders-db")
				port.Name, port.ValueFrom.SecretKeyRef.Key, port.ValueFrom.SecretKeyRef.Optional = "port", "port", ptr.To(true)
				*env = append(*env, envOf("orders-db"), port)
				(*env)[1].Name = "DB_PASSWORD"
			}
			after := workloadObjects[kindOf(want)]()
			if err := b.kube.Get(t.Context(), client.ObjectKeyFromObject(want), after); err != nil {
				t.Fatal(err)
			}
			if !equality.Semantic.DeepEqual(podControllerOf(want).template, podControllerOf(after).template) || !equality.Semantic.DeepEqual(want.GetAnnotations(),
				after.GetAnnotations()) {
				t.Errorf("got workload %+v, want %+v", after, want)
			}
		})
	}
}

func statefulSetOf(strategy appsv1.StatefulSetUpdateStrategy) *appsv1.StatefulSet {
	d := approvesVariables(bothVariables)
	return &appsv1.StatefulSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.StatefulSetSpec{Template: d.Spec.Template, UpdateStrategy: strategy}}
}

// injectTwice reconciles a SecretCheck twice, with a minute between.
func injectTwice(t *testing.T, b *fixture, mg *v1alpha1.SecretCheck) {
	t.Helper()
	for range 2 {
		b.at = b.at.Add(time.Minute)
		e := &external{Connector: b.Connector}
		o, err := e.Observe(t.Context(), mg)
		if err == nil && !o.ResourceUpToDate {
			_, err = e.Update(t.Context(), mg)
		}
		if err != nil {
			t.Fatal(err)
		}
		noSentinel(t, mg, b.events.list)
	}
}

// TestRemovedVariables verifies that the provider adds variables once, and again only if the
// contract or the approval changes, or if the workload is recreated. Otherwise, it could replace
// Pods again and again.
func TestRemovedVariables(t *testing.T) {
	for name, tc := range map[string]struct {
		change   func(b *fixture, mg *v1alpha1.SecretCheck, d *appsv1.Deployment)
		injected bool
	}{
		"nothing changes":      {change: func(*fixture, *v1alpha1.SecretCheck, *appsv1.Deployment) {}},
		"the contract changes": {change: func(_ *fixture, mg *v1alpha1.SecretCheck, _ *appsv1.Deployment) { mg.Generation++ }, injected: true},
		"the workload approves again": {change: func(b *fixture, mg *v1alpha1.SecretCheck, d *appsv1.Deployment) {
			uid := d.Annotations[v1alpha1.AnnotationApprovedContract]
			for _, approval := range []string{"", uid} {
				approve(approval)(d)
				if err := b.kube.Update(t.Context(), d); err != nil {
					t.Fatal(err)
				}
				injectTwice(t, b, mg)
				if got := mg.Status.AtProvider.WorkloadStatuses[0].Injection.Reason; approval == "" && got != "InjectionNotApproved" {
					t.Errorf("got reason %q without approval", got)
				}
			}
		}, injected: true},
		"the workload is recreated": {change: func(b *fixture, _ *v1alpha1.SecretCheck, d *appsv1.Deployment) {
			if err := b.kube.Delete(t.Context(), d); err != nil {
				t.Fatal(err)
			}
			d.ResourceVersion, d.CreationTimestamp = "", metav1.NewTime(b.at.Add(time.Second))
			if err := b.kube.Create(t.Context(), d); err != nil {
				t.Fatal(err)
			}
		}, injected: true},
	} {
		t.Run(name, func(t *testing.T) {
			b, mg := newFixture(t, approvesVariables(bothVariables), secret()), check(injects)
			injectTwice(t, b, mg)
			if got := conditionOf(mg, v1alpha1.TypeSatisfied); got != "True RulesSatisfied" {
				t.Errorf("Satisfied is %s after the injection", got)
			}
			d := &appsv1.Deployment{}
			if err := b.kube.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "api"}, d); err != nil {
				t.Fatal(err)
			}
			d.Spec.Template.Spec.Containers[0].Env = nil
			if err := b.kube.Update(t.Context(), d); err != nil {
				t.Fatal(err)
			}
			injectTwice(t, b, mg)
			if got := mg.Status.AtProvider.WorkloadStatuses[0].Injection.Reason; got != "VariablesRemoved" {
				t.Errorf("got reason %q after the removal", got)
			}
			tc.change(b, mg, d)
			injectTwice(t, b, mg)
			if err := b.kube.Get(t.Context(), client.ObjectKeyFromObject(d), d); err != nil {
				t.Fatal(err)
			}
			names := []string{}
			for _, e := range d.Spec.Template.Spec.Containers[0].Env {
				names = append(names, e.Name)
			}
			if injected := slices.Equal(names, []string{"DB_PASSWORD", "port"}); injected != tc.injected {
				t.Errorf("the workload has the variables %v", names)
			}
		})
	}
}

// TestInjectionMessage verifies that the owner of a workload finds out how to approve.
func TestInjectionMessage(t *testing.T) {
	b, mg := newFixture(t, approvesVariables(""), secret()), check(injects)
	injectTwice(t, b, mg)
	c := mg.GetCondition(v1alpha1.TypeWorkloadsConfigured)
	if c.Reason != xpv2.ConditionReason("RequiredReferenceMissing") || !strings.Contains(c.Message, "check-uid to terdut.ryuvia.com/approved-contract-uid") {
		t.Errorf("got condition %+v", c)
	}
	if got := mg.Status.AtProvider.WorkloadStatuses[0].Injection.Variables; strings.Join(got, "\n") != bothVariables {
		t.Errorf("got variables %q", got)
	}
}
