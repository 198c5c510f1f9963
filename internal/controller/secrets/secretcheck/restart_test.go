package secretcheck

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// A cluster is a fixture with a workload and a contract that restarts it. It also does the work of
// the workload's controller and of the kubelet.
type cluster struct {
	*fixture

	t        *testing.T
	mg       *v1alpha1.SecretCheck
	workload client.Object
	// rolledOut is the template of the current Pod, and rollouts is how often it was replaced.
	rolledOut *corev1.PodTemplateSpec
	rollouts  int
	// stopped is true while the controller of the workload does nothing.
	stopped bool
	// failed is true if a Deployment reports that its rollout does not proceed.
	failed bool
}

// newCluster returns a cluster whose Pod was started an hour ago with the current Secret.
func newCluster(t *testing.T, workload client.Object, mods ...func(*v1alpha1.SecretCheck)) *cluster {
	t.Helper()
	c := &cluster{fixture: newFixture(t, workload), t: t, workload: workload}
	c.mg = check(append([]func(*v1alpha1.SecretCheck){func(s *v1alpha1.SecretCheck) {
		s.Spec.ForProvider.Rotation = &v1alpha1.RotationPolicy{RestartOnChange: true}
		s.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{{APIVersion: "apps/v1", Kind: kindOf(workload), Name: "api", Consumption: "Any"}}
	}}, mods...)...)
	c.at = noon.Add(-2 * time.Hour)
	c.write("one")
	c.at = noon.Add(-time.Hour)
	c.control()
	c.at, c.rollouts = noon, 0
	return c
}

func kindOf(o client.Object) string { return strings.TrimPrefix(fmt.Sprintf("%T", o), "*v1.") }

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// write writes a password to the Secret. It is empty for an empty version.
func (c *cluster) write(version string) {
	c.t.Helper()
	if version != "" {
		version = sentinel + version
	}
	c.edit(func(s *corev1.Secret) { s.Data = map[string][]byte{"password": []byte(version)} })
}

// edit changes the Secret, or creates it.
func (c *cluster) edit(f func(*corev1.Secret)) {
	c.t.Helper()
	s := &corev1.Secret{}
	if err := c.kube.Get(c.t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"}, s); err != nil {
		s = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "orders-db", UID: types.UID("secret-" + c.at.Format("150405"))}}
		s.CreationTimestamp = metav1.NewTime(c.at)
		f(s)
		c.must(c.kube.Create(c.t.Context(), s))
	} else {
		f(s)
		c.must(c.kube.Update(c.t.Context(), s))
	}
	c.written = c.at
}

// read reads the workload.
func (c *cluster) read() client.Object {
	c.t.Helper()
	c.must(c.kube.Get(c.t.Context(), client.ObjectKeyFromObject(c.workload), c.workload))
	return c.workload
}

// change changes the workload.
func (c *cluster) change(f func(client.Object)) {
	c.t.Helper()
	o := c.read()
	f(o)
	c.must(c.kube.Update(c.t.Context(), o))
}

func approve(uid string) func(client.Object) {
	return func(o client.Object) {
		meta.AddAnnotations(o, map[string]string{v1alpha1.AnnotationApprovedContract: uid})
	}
}

// control replaces the Pod if the template has changed, and reports this in the status.
func (c *cluster) control() {
	c.t.Helper()
	o := c.read()
	template := podControllerOf(o).template
	replace := !equality.Semantic.DeepEqual(template, c.rolledOut)
	if replace && !c.stopped {
		pod := &corev1.Pod{ObjectMeta: *template.ObjectMeta.DeepCopy(), Spec: template.Spec}
		pod.Namespace, pod.Name, pod.CreationTimestamp = namespace, "api-0", metav1.NewTime(c.at)
		belongTo(o, pod)
		c.must(client.IgnoreNotFound(c.kube.Delete(c.t.Context(), pod.DeepCopy())))
		c.must(c.kube.Create(c.t.Context(), pod))
		for _, container := range pod.Spec.Containers {
			pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
				Name: container.Name, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(c.at)}},
			})
		}
		for _, container := range pod.Spec.InitContainers {
			pod.Status.InitContainerStatuses = append(pod.Status.InitContainerStatuses, corev1.ContainerStatus{
				Name: container.Name, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{StartedAt: metav1.NewTime(c.at)}},
			})
		}
		c.must(c.kube.Status().Update(c.t.Context(), pod))
		c.rolledOut = template.DeepCopy()
		c.rollouts++
		replace = false
	}
	updated := int32(1)
	if replace {
		updated = 0
	}
	switch w := o.(type) {
	case *appsv1.Deployment:
		w.Status = appsv1.DeploymentStatus{Replicas: 1, UpdatedReplicas: updated, AvailableReplicas: 1}
		if c.failed {
			w.Status.Conditions = []appsv1.DeploymentCondition{{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionFalse}}
		}
	case *appsv1.StatefulSet:
		w.Status = appsv1.StatefulSetStatus{Replicas: 1, UpdatedReplicas: updated, ReadyReplicas: 1, CurrentRevision: "a", UpdateRevision: "a"}
		if replace {
			w.Status.UpdateRevision = "b"
		}
	case *appsv1.DaemonSet:
		w.Status = appsv1.DaemonSetStatus{DesiredNumberScheduled: 1, UpdatedNumberScheduled: updated, NumberAvailable: 1}
	}
	c.must(c.kube.Status().Update(c.t.Context(), o))
}

// belongTo makes a workload the controller of a Pod.
func belongTo(o client.Object, pod *corev1.Pod) {
	ref := metav1.OwnerReference{Kind: kindOf(o), Name: o.GetName(), UID: o.GetUID(), Controller: ptr.To(true)}
	if ref.Kind == "Deployment" {
		ref.Kind, ref.Name = "ReplicaSet", o.GetName()+"-5d8f"
		pod.Labels = map[string]string{"app": pod.Labels["app"], appsv1.DefaultDeploymentUniqueLabelKey: "5d8f"}
	}
	pod.OwnerReferences = []metav1.OwnerReference{ref}
}

// addPod adds a Pod with old values that is like the current one.
func (c *cluster) addPod(change func(*corev1.Pod)) {
	c.t.Helper()
	pod := &corev1.Pod{}
	c.must(c.kube.Get(c.t.Context(), types.NamespacedName{Namespace: namespace, Name: "api-0"}, pod))
	another := pod.DeepCopy()
	another.Name, another.ResourceVersion = "another", ""
	change(another)
	c.must(c.kube.Create(c.t.Context(), another))
	another.Status = pod.Status
	c.must(c.kube.Status().Update(c.t.Context(), another))
}

// reconcile reconciles the SecretCheck once, and then the workload.
func (c *cluster) reconcile() {
	c.t.Helper()
	e := &external{Connector: c.Connector}
	o, err := e.Observe(c.t.Context(), c.mg)
	c.must(err)
	if !o.ResourceUpToDate {
		_, err := e.Update(c.t.Context(), c.mg)
		c.must(err)
	}
	noSentinel(c.t, c.mg, c.events.list)
	c.control()
}

// pass reconciles as often as the provider does, for a time.
func (c *cluster) pass(d time.Duration) {
	c.t.Helper()
	end := c.at.Add(d)
	for c.reconcile(); c.at.Before(end); c.reconcile() {
		step := time.Minute
		if changePending(c.mg) {
			step = restartPoll
		}
		c.at = c.at.Add(min(step, end.Sub(c.at)))
	}
}

// restartProvider forgets everything that is only in memory.
func (c *cluster) restartProvider() { c.changes = newChangeTracker() }

func (c *cluster) want(rollouts int, condition string) {
	c.t.Helper()
	if got := conditionOf(c.mg, v1alpha1.TypeWorkloadsCurrent); c.rollouts != rollouts || got != condition {
		c.t.Errorf("got %d rollouts and WorkloadsCurrent %s, want %d and %s", c.rollouts, got, rollouts, condition)
	}
}

func podLabels() map[string]string { return map[string]string{"app": "api"} }

// approved returns a Deployment that uses the Secret and approves the contract.
func approvedDeployment(mods ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := deployment(envOf("orders-db"))
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: podLabels()}
	d.Spec.Template.Labels = podLabels()
	approve("check-uid")(d)
	for _, m := range mods {
		m(d)
	}
	return d
}

func statefulSet(strategy appsv1.StatefulSetUpdateStrategy) *appsv1.StatefulSet {
	d := approvedDeployment()
	return &appsv1.StatefulSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.StatefulSetSpec{
		Selector: d.Spec.Selector, Template: d.Spec.Template, UpdateStrategy: strategy,
	}}
}

func daemonSet(strategy appsv1.DaemonSetUpdateStrategyType) *appsv1.DaemonSet {
	d := approvedDeployment()
	return &appsv1.DaemonSet{ObjectMeta: d.ObjectMeta, Spec: appsv1.DaemonSetSpec{
		Selector: d.Spec.Selector, Template: d.Spec.Template, UpdateStrategy: appsv1.DaemonSetUpdateStrategy{Type: strategy},
	}}
}

// mounted returns a Deployment that uses the Secret as a file.
func mounted(subPath string) *appsv1.Deployment {
	return approvedDeployment(func(d *appsv1.Deployment) {
		source := corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "orders-db"}}
		d.Spec.Template.Spec.Volumes = []corev1.Volume{{Name: "db", VolumeSource: source}}
		d.Spec.Template.Spec.Containers[0].Env = nil
		d.Spec.Template.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "db", MountPath: "/db", SubPath: subPath}}
	})
}

// TestRestartedWorkloads verifies which workloads are restarted after a change of the Secret.
func TestRestartedWorkloads(t *testing.T) {
	const (
		unsupported = "False UnsupportedRolloutStrategy"
		restarted   = "True NoRestartNeeded"
	)
	cases := map[string]struct {
		workload client.Object
		rollouts int
		want     string
	}{
		"Deployment":               {approvedDeployment(), 1, restarted},
		"paused Deployment":        {approvedDeployment(func(d *appsv1.Deployment) { d.Spec.Paused = true }), 0, unsupported},
		"Deployment with Recreate": {approvedDeployment(func(d *appsv1.Deployment) { d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType }), 0, unsupported},
		"StatefulSet":              {statefulSet(appsv1.StatefulSetUpdateStrategy{}), 1, restarted},
		"StatefulSet with OnDelete": {
			statefulSet(appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}), 0, unsupported,
		},
		"StatefulSet with a partition": {
			statefulSet(appsv1.StatefulSetUpdateStrategy{RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: ptr.To(int32(1))}}), 0, unsupported,
		},
		"DaemonSet":               {daemonSet(appsv1.RollingUpdateDaemonSetStrategyType), 1, restarted},
		"DaemonSet with OnDelete": {daemonSet(appsv1.OnDeleteDaemonSetStrategyType), 0, unsupported},
		"Secret as files":         {mounted(""), 1, restarted},
		"Secret as a subPath":     {mounted("password"), 1, restarted},
		"no approval":             {approvedDeployment(approveDeployment("")), 0, "False RestartNotApproved"},
		"approval of another UID": {approvedDeployment(approveDeployment("earlier")), 0, "False RestartNotApproved"},
		"Deployment without Pods": {approvedDeployment(func(d *appsv1.Deployment) { d.Spec.Template.Labels = nil }), 0, restarted},
		"another Secret in the env": {approvedDeployment(func(d *appsv1.Deployment) {
			d.Spec.Template.Spec.Containers[0].Env = []corev1.EnvVar{envOf("other")}
		}), 0, restarted},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, tc.workload)
			before := c.read().DeepCopyObject().(client.Object)
			c.pass(time.Minute)
			c.want(0, restarted)
			c.write("two")
			c.pass(2 * time.Minute)
			c.want(tc.rollouts, tc.want)

			// Only the annotation has changed.
			after, key := c.read(), restartAnnotation+"check-uid"
			if _, ok := podControllerOf(after).template.Annotations[key]; ok != (tc.rollouts > 0) {
				t.Errorf("annotations of the template: %v", podControllerOf(after).template.Annotations)
			}
			delete(podControllerOf(after).template.Annotations, key)
			if !equality.Semantic.DeepEqual(podControllerOf(before).template, podControllerOf(after).template) || !equality.Semantic.DeepEqual(before.GetAnnotations(),
				after.GetAnnotations()) {
				t.Errorf("the workload has changed: was %+v, is %+v", before, after)
			}
		})
	}
}

func approveDeployment(uid string) func(*appsv1.Deployment) {
	return func(d *appsv1.Deployment) { approve(uid)(d) }
}

// TestRestarts verifies when a workload is restarted, and how often.
func TestRestarts(t *testing.T) {
	const (
		current   = "True NoRestartNeeded"
		requested = "False RestartRequested"
	)
	// refresh changes only metadata, like External Secrets after a request for a refresh.
	refresh := func(c *cluster) {
		c.edit(func(s *corev1.Secret) { s.Annotations = map[string]string{"force-sync": c.at.String()} })
	}
	cases := map[string]func(c *cluster){
		"the restart is reported in steps": func(c *cluster) {
			c.write("two")
			c.reconcile()
			c.want(0, requested)
			c.pass(quietPeriod - time.Second)
			c.want(0, requested)
			c.stopped = true
			c.pass(2 * restartPoll)
			c.want(0, "False RolloutInProgress")
			c.at = c.at.Add(time.Hour)
			c.reconcile()
			c.want(0, "False RolloutInProgress")
			c.failed = true
			c.pass(restartPoll)
			c.want(0, "False RolloutStuck")
			c.stopped, c.failed = false, false
			c.pass(2 * restartPoll)
			c.want(1, current)
			if s := c.mg.Status.AtProvider.WorkloadStatuses[0].Restart; s.Reason != "RolloutCompleted" || s.Time == nil {
				c.t.Errorf("status of the restart: %+v", s)
			}
		},
		"restart of the provider": func(c *cluster) {
			for range 10 {
				c.restartProvider()
				c.pass(time.Minute)
			}
			c.want(0, current)
		},
		"rotation while no provider is leader": func(c *cluster) {
			c.reconcile()
			c.write("two")
			c.at = c.at.Add(time.Hour)
			c.restartProvider()
			c.pass(time.Minute)
			c.want(1, current)
		},
		"provider killed while the restart waits": func(c *cluster) {
			c.write("two")
			c.pass(restartPoll)
			c.restartProvider()
			c.pass(time.Minute)
			c.want(1, current)
		},
		"provider killed after the restart, before it wrote the status": func(c *cluster) {
			c.write("two")
			c.pass(quietPeriod - time.Second)
			status := c.mg.Status.DeepCopy()
			c.stopped = true
			c.pass(2 * restartPoll)
			c.mg.Status = *status
			c.restartProvider()
			c.stopped = false
			c.pass(2 * time.Minute)
			c.want(1, current)
		},
		"refresh of the same data": func(c *cluster) {
			for range 10 {
				c.pass(time.Minute)
				refresh(c)
			}
			c.pass(time.Minute)
			c.restartProvider()
			c.pass(time.Minute)
			c.want(0, current)
		},
		"refresh during a rollout": func(c *cluster) {
			c.write("two")
			c.pass(3 * quietPeriod)
			refresh(c)
			c.pass(5 * time.Minute)
			c.want(1, current)
		},
		"two rotations within a second": func(c *cluster) {
			c.write("two")
			c.reconcile()
			c.write("three")
			c.pass(5 * time.Minute)
			c.want(1, current)
		},
		"rotation in the second of the restart": func(c *cluster) {
			c.write("two")
			for c.rollouts == 0 {
				c.reconcile()
				if c.rollouts == 0 {
					c.at = c.at.Add(restartPoll)
				}
			}
			c.write("three")
			c.pass(5 * time.Minute)
			c.want(2, current)
		},
		"a hundred rotations": func(c *cluster) {
			for i := range 100 {
				c.write(fmt.Sprint("new-", i))
				c.reconcile()
				c.at = c.at.Add(time.Second)
				if i == 50 {
					c.restartProvider()
				}
			}
			c.want(0, requested)
			c.pass(5 * time.Minute)
			c.want(1, current)
		},
		"a rotation every 20 seconds": func(c *cluster) {
			for i := range 30 {
				c.write(fmt.Sprint("new-", i))
				c.pass(20 * time.Second)
			}
			if c.rollouts > 10 {
				c.t.Errorf("%d rollouts in 10 minutes", c.rollouts)
			}
			c.pass(2 * time.Minute)
			if got := conditionOf(c.mg, v1alpha1.TypeWorkloadsCurrent); got != current {
				c.t.Errorf("WorkloadsCurrent is %s", got)
			}
		},
		"the owner restarts the workload after a rotation": func(c *cluster) {
			c.write("two")
			c.at = c.at.Add(time.Second)
			c.change(func(o client.Object) { podControllerOf(o).template.Annotations = map[string]string{"checksum": "two"} })
			c.at = c.at.Add(time.Second)
			c.control()
			c.pass(2 * time.Minute)
			c.want(1, current)
		},
		"rotation during a rollout": func(c *cluster) {
			c.write("two")
			c.stopped = true
			c.pass(time.Minute)
			c.write("three")
			c.pass(2 * time.Minute)
			c.want(0, "False RolloutInProgress")
			c.stopped = false
			c.pass(5 * time.Minute)
			// The Pods of the first rollout were started after the second rotation.
			c.want(1, current)
		},
		"the Secret is created after the workload": func(c *cluster) {
			s := &corev1.Secret{}
			c.must(c.kube.Get(c.t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"}, s))
			c.must(c.kube.Delete(c.t.Context(), s))
			pod := &corev1.Pod{}
			c.must(c.kube.Get(c.t.Context(), types.NamespacedName{Namespace: namespace, Name: "api-0"}, pod))
			running := pod.Status.ContainerStatuses[0].State
			pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CreateContainerConfigError"}}
			c.must(c.kube.Status().Update(c.t.Context(), pod))
			c.pass(time.Minute)
			c.want(0, "Unknown SecretNotFound")
			c.write("one")
			c.pass(restartPoll)
			running.Running.StartedAt = metav1.NewTime(c.at)
			pod.Status.ContainerStatuses[0].State = running
			c.must(c.kube.Status().Update(c.t.Context(), pod))
			c.pass(5 * time.Minute)
			c.want(0, current)
		},
		"the Secret is recreated": func(c *cluster) {
			c.reconcile()
			for _, password := range []string{"one", "two"} {
				s := &corev1.Secret{}
				c.must(c.kube.Get(c.t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"}, s))
				c.must(c.kube.Delete(c.t.Context(), s))
				c.pass(time.Minute)
				c.write(password)
				c.pass(2 * time.Minute)
			}
			c.want(1, current)
		},
		"a key is removed": func(c *cluster) {
			c.edit(func(s *corev1.Secret) { s.Data["more"] = []byte("x") })
			c.pass(2 * time.Minute)
			written := c.written
			c.edit(func(s *corev1.Secret) { delete(s.Data, "more") })
			c.written = written
			c.pass(2 * time.Minute)
			c.want(2, current)
		},
		"invalid data": func(c *cluster) {
			c.write("")
			c.pass(5 * time.Minute)
			c.want(0, "False ContractNotSatisfied")
			c.write("two")
			c.pass(time.Minute)
			c.want(1, current)
		},
		"a PGDatabase has not logged in": func(c *cluster) {
			db := &postgresqlv1alpha1.PGDatabase{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "orders"}}
			db.Spec.ForProvider.LoginCheck = &postgresqlv1alpha1.LoginCheck{}
			db.Spec.ForProvider.LoginCheck.SecretRef.Name = "orders-db"
			c.must(c.kube.Create(c.t.Context(), db))
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "False LoginNotVerified")
			// The condition is about the previous password while the server does not respond.
			db.SetConditions(xpv2.Condition{Type: postgresqlv1alpha1.TypeLoginVerified, Status: corev1.ConditionTrue})
			db.Status.AtProvider.LoginVerifiedSecret = "secret/1"
			c.must(c.kube.Update(c.t.Context(), db))
			c.pass(time.Minute)
			c.want(0, "False LoginNotVerified")
			s := &corev1.Secret{}
			c.must(c.kube.Get(c.t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"}, s))
			db.Status.AtProvider.LoginVerifiedSecret = connect.Version(s)
			c.must(c.kube.Update(c.t.Context(), db))
			c.pass(time.Minute)
			c.want(1, current)
		},
		"a PGLogin has not logged in": func(c *cluster) {
			login := &postgresqlv1alpha1.PGLogin{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "orders-reader"}}
			login.Spec.ForProvider.LoginCheck = &postgresqlv1alpha1.LoginCheck{}
			login.Spec.ForProvider.LoginCheck.SecretRef.Name = "orders-db"
			c.must(c.kube.Create(c.t.Context(), login))
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "False LoginNotVerified")
		},
		"the PGDatabases cannot be read": func(c *cluster) {
			c.fail = timeout("PGDatabaseList")
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "Unknown WorkloadReadFailed")
			if got := conditionOf(c.mg, v1alpha1.TypeSatisfied); got != "True RulesSatisfied" {
				c.t.Errorf("Satisfied depends on restarts: %s", got)
			}
		},
		"the selector matches the Pod of a Job": func(c *cluster) {
			c.addPod(func(p *corev1.Pod) { p.OwnerReferences[0].Kind, p.OwnerReferences[0].Name = "Job", "migration" })
			c.write("two")
			c.pass(2 * time.Minute)
			refresh(c)
			c.pass(2 * time.Minute)
			c.want(1, current)
		},
		"the owner changes the workload after a rotation": func(c *cluster) {
			c.write("two")
			c.pass(time.Hour)
			c.write("three")
			c.stopped = true
			c.change(func(o client.Object) { podControllerOf(o).template.Spec.Containers[0].Image = "new" })
			c.control()
			c.pass(5 * time.Minute)
			c.want(1, "False RolloutInProgress")
			c.stopped = false
			c.pass(2 * time.Minute)
			c.want(2, current)
			if restarts := len(c.events.list) - 1; restarts != 1 { // The first event is ContractReady.
				c.t.Errorf("%d restarts, want only that of the first rotation", restarts)
			}
		},
		"the approval is given later": func(c *cluster) {
			c.change(approve(""))
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "False RestartNotApproved")
			if m := c.mg.GetCondition(v1alpha1.TypeWorkloadsCurrent).Message; !strings.Contains(m, "add check-uid to its annotation") {
				c.t.Errorf("the message does not say how to approve: %s", m)
			}
			c.change(approve("check-uid"))
			c.pass(time.Minute)
			c.want(1, current)
		},
		"the approval is revoked while the restart waits": func(c *cluster) {
			c.write("two")
			c.pass(quietPeriod - time.Second)
			c.want(0, requested)
			c.change(approve(""))
			c.pass(time.Minute)
			c.want(0, "False RestartNotApproved")
		},
		"one of two workloads does not approve the contract": func(c *cluster) {
			other := approvedDeployment(approveDeployment(""), func(d *appsv1.Deployment) { d.Name = "other" })
			c.must(c.kube.Create(c.t.Context(), other))
			ref := v1alpha1.WorkloadReference{APIVersion: "apps/v1", Kind: "Deployment", Name: "other"}
			c.mg.Spec.ForProvider.WorkloadRefs = append(c.mg.Spec.ForProvider.WorkloadRefs, ref)
			c.addPod(func(p *corev1.Pod) { belongTo(other, p) })
			c.write("two")
			c.pass(time.Minute)
			c.want(1, "False RestartNotApproved")
		},
		"the workload approves several contracts": func(c *cluster) {
			c.change(approve("another-uid check-uid"))
			c.write("two")
			c.pass(time.Minute)
			c.want(1, current)
		},
		"another Secret of the workload is invalid": func(c *cluster) {
			other := check(func(s *v1alpha1.SecretCheck) { s.Name, s.UID, s.Spec = "mail", "mail-uid", *c.mg.Spec.DeepCopy() })
			other.SetConditions(xpv2.Condition{Type: v1alpha1.TypeKeysValid, Status: corev1.ConditionFalse})
			c.must(c.kube.Create(c.t.Context(), other))
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "False ContractNotSatisfied")
			other.SetConditions(xpv2.Condition{Type: v1alpha1.TypeKeysValid, Status: corev1.ConditionTrue})
			c.must(c.kube.Update(c.t.Context(), other))
			c.pass(time.Minute)
			c.want(1, current)
		},
		"the workload does not use the invalid Secret of another contract": func(c *cluster) {
			other := check(func(s *v1alpha1.SecretCheck) { s.Name, s.UID, s.Spec = "mail", "mail-uid", *c.mg.Spec.DeepCopy() })
			other.Spec.ForProvider.SecretRef.Name = "mail"
			other.SetConditions(xpv2.Condition{Type: v1alpha1.TypeSecretExists, Status: corev1.ConditionFalse})
			c.must(c.kube.Create(c.t.Context(), other))
			c.write("two")
			c.pass(time.Minute)
			c.want(1, current)
		},
		"the contract is recreated": func(c *cluster) {
			c.mg = check(func(s *v1alpha1.SecretCheck) { s.UID, s.Spec = "another-uid", c.mg.Spec })
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "False RestartNotApproved")
		},
		"the provider is not permitted to restart": func(c *cluster) {
			c.fail = forbidden("PodList")
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "Unknown RestartNotPermitted")
		},
		"restarts are switched off": func(c *cluster) {
			c.mg.Spec.ForProvider.Rotation = nil
			c.write("two")
			c.pass(time.Minute)
			c.want(0, "True NotConfigured")
		},
		"a reverted restart is not repeated for the same data": func(c *cluster) {
			c.write("two")
			c.stopped = true
			for range 60 {
				c.pass(restartPoll)
				if o := c.read(); len(podControllerOf(o).template.Annotations) > 0 {
					c.rollouts++
					c.change(func(o client.Object) { podControllerOf(o).template.Annotations = nil })
				}
				// The previous Pods stay.
				c.stopped = false
				c.control()
				c.stopped = true
			}
			c.stopped = false
			c.restartProvider()
			c.pass(time.Hour)
			c.want(1, "False RestartReverted")
			c.write("three")
			c.pass(time.Minute)
			c.want(2, current)
		},
		"a refresh does not repeat a stuck restart": func(c *cluster) {
			c.write("two")
			c.stopped, c.failed = true, true
			for range 3 {
				c.pass(2 * time.Minute)
				refresh(c)
			}
			c.want(0, "False RolloutStuck")
			if restarts := len(c.events.list) - 1; restarts != 1 { // The first event is ContractReady.
				c.t.Errorf("%d restarts, want 1", restarts)
			}
		},
		"a misspelled workload is not current": func(c *cluster) {
			c.mg.Spec.ForProvider.WorkloadRefs[0].Name = "missing"
			c.reconcile()
			c.want(0, "False WorkloadNotFound")
		},
		"a Pod becomes unavailable after the restart": func(c *cluster) {
			c.write("two")
			c.pass(time.Minute)
			c.want(1, current)
			d := c.read().(*appsv1.Deployment)
			d.Status.AvailableReplicas = 0
			c.must(c.kube.Status().Update(c.t.Context(), d))
			e := &external{Connector: c.Connector}
			if _, err := e.Observe(c.t.Context(), c.mg); err != nil {
				c.t.Fatal(err)
			}
			c.want(1, current)
		},
	}
	for name, run := range cases {
		t.Run(name, func(t *testing.T) { run(newCluster(t, approvedDeployment())) })
	}
}

// TestRestartedContainer verifies that a container that starts after a change counts as current only if it
// cannot have previous data. The kubelet updates files later than environment variables.
func TestRestartedContainer(t *testing.T) {
	for name, tc := range map[string]struct {
		workload client.Object
		after    time.Duration
		rollouts int
	}{
		"environment, at once": {approvedDeployment(), time.Second, 1},
		"environment":          {approvedDeployment(), 8 * time.Second, 0},
		"subPath":              {mounted("password"), 8 * time.Second, 1},
		"files":                {mounted(""), 8 * time.Second, 1},
		"subPath, later":       {mounted("password"), 3 * time.Minute, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, tc.workload)
			c.write("two")
			c.at = c.at.Add(tc.after)
			pod := &corev1.Pod{}
			c.must(c.kube.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "api-0"}, pod))
			pod.Status.ContainerStatuses[0].State.Running.StartedAt = metav1.NewTime(c.at)
			c.must(c.kube.Status().Update(t.Context(), pod))
			c.pass(time.Minute)
			c.want(tc.rollouts, "True NoRestartNeeded")
		})
	}
}

// TestStuckStatefulSet verifies that a StatefulSet is stuck after a deadline, and is restarted for a later
// version of the Secret.
func TestStuckStatefulSet(t *testing.T) {
	c := newCluster(t, statefulSet(appsv1.StatefulSetUpdateStrategy{}))
	c.write("bad")
	c.stopped = true
	c.pass(rolloutDeadline)
	c.want(0, "False RolloutInProgress")
	c.pass(time.Minute)
	c.want(0, "False RolloutStuck")
	c.write("good")
	c.pass(time.Minute)
	c.want(0, "False RolloutInProgress")
	c.pass(rolloutDeadline)
	if events := len(c.events.list); events != 3 { // ContractReady and two restarts.
		t.Errorf("got events %+v", c.events.list)
	}
}

// TestRefusedRestart verifies that a workload that cannot be restarted does not block the others.
func TestRefusedRestart(t *testing.T) {
	c := newCluster(t, approvedDeployment())
	for _, name := range []string{"deleted", "api"} {
		w := contract.Workload{APIVersion: "apps/v1", Kind: "Deployment", Name: name}
		c.decision.restarts = append(c.decision.restarts, dueRestart{Workload: w, annotation: restartAnnotation + "check-uid"})
	}
	s, err := c.secrets.Object(t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"})
	c.must(err)
	c.decision.secretVersion = connect.Version(s)
	if _, err := c.Update(t.Context(), c.mg); err == nil {
		t.Error("the error of the first workload is lost")
	}
	if a := podControllerOf(c.read()).template.Annotations; len(a) != 1 {
		t.Errorf("the second workload was not restarted: %v", a)
	}
}

// TestRestartOfChangedSecret verifies that Update does nothing if the Secret has changed since
// Observe, and that it reports a refusal.
func TestRestartOfChangedSecret(t *testing.T) {
	c := newCluster(t, approvedDeployment())
	c.write("two")
	c.pass(quietPeriod - time.Second)
	c.at = c.at.Add(time.Second)
	e := &external{Connector: c.Connector}
	if o, err := e.Observe(t.Context(), c.mg); err != nil || o.ResourceUpToDate {
		t.Fatalf("Observe(...): got %+v and error %v, want a restart", o, err)
	}
	c.write("three")
	if _, err := e.Update(t.Context(), c.mg); err != nil {
		t.Fatal(err)
	}
	if a := podControllerOf(c.read()).template.Annotations; len(a) > 0 {
		t.Errorf("the workload was restarted for an old version: %v", a)
	}
	c.fail = func(string) error { return errTimeout }
	if _, err := e.Update(t.Context(), c.mg); !errors.Is(err, errTimeout) {
		t.Errorf("Update(...): got error %v", err)
	}
}

// inInitContainer makes the container of a Deployment an init container.
func inInitContainer(d *appsv1.Deployment) {
	pod := &d.Spec.Template.Spec
	pod.InitContainers, pod.Containers = pod.Containers, []corev1.Container{{Name: "main"}}
}

func TestWorkloadsThatReadOnceAreRestarted(t *testing.T) {
	unchanged := func(*appsv1.Deployment) {}
	for name, tc := range map[string]struct {
		workload *appsv1.Deployment
		change   func(*appsv1.Deployment)
		reloads  string
		rollouts int
	}{
		"init container with a variable": {approvedDeployment(), inInitContainer, "", 1},
		"init container cannot reload":   {mounted(""), inInitContainer, "orders-db", 1},
		"variable cannot be reloaded":    {approvedDeployment(), unchanged, "orders-db", 1},
		"subPath cannot be reloaded":     {mounted("password"), unchanged, "orders-db", 1},
		"files are reloaded":             {mounted(""), unchanged, "mail orders-db", 0},
		"another Secret is reloaded":     {mounted(""), unchanged, "mail", 1},
		"volume is not mounted":          {mounted(""), func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].VolumeMounts = nil }, "", 0},
	} {
		t.Run(name, func(t *testing.T) {
			tc.change(tc.workload)
			tc.workload.Spec.Template.Annotations = map[string]string{v1alpha1.AnnotationReloadsSecrets: tc.reloads}
			c := newCluster(t, tc.workload)
			c.write("two")
			c.pass(5 * time.Minute)
			c.want(tc.rollouts, "True NoRestartNeeded")
		})
	}
}

func TestEvictedPodCausesNoRestart(t *testing.T) {
	c := newCluster(t, approvedDeployment(inInitContainer))
	pod := &corev1.Pod{}
	c.must(c.kube.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "api-0"}, pod))
	pod.Status.Phase = corev1.PodFailed
	c.must(c.kube.Status().Update(t.Context(), pod))
	c.write("two")
	c.pass(time.Minute)
	c.want(0, "True NoRestartNeeded")
}

func TestAllowedRecreateIsRestartedUnlessPaused(t *testing.T) {
	c := newCluster(t, approvedDeployment(func(d *appsv1.Deployment) {
		d.Spec.Strategy.Type, d.Spec.Paused = appsv1.RecreateDeploymentStrategyType, true
		d.Annotations[v1alpha1.AnnotationAllowRecreate] = "true"
	}))
	c.write("two")
	c.pass(time.Minute)
	c.want(0, "False UnsupportedRolloutStrategy")
	c.change(func(o client.Object) { o.(*appsv1.Deployment).Spec.Paused = false })
	c.pass(time.Minute)
	c.want(1, "True NoRestartNeeded")
}
