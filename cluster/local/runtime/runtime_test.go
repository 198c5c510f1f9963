package runtime

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/crane"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	corev1 "k8s.io/api/core/v1"
	kruntime "k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/client-go/util/workqueue"
	testingclock "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	pkgv1 "github.com/crossplane/crossplane/apis/v2/pkg/v1"

	"github.com/ryuvia/provider-terdut/cluster/local/packages"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

func TestExtract(t *testing.T) {
	lower, err := crane.Layer(map[string][]byte{"usr/bin/tool": []byte("old"), "usr/bin/other": []byte("other")})
	if err != nil {
		t.Fatal(err)
	}
	upper, err := crane.Layer(map[string][]byte{"usr/bin/tool": []byte("new")})
	if err != nil {
		t.Fatal(err)
	}
	base, err := crane.Image(map[string][]byte{"package.yaml": []byte("kind: Function")})
	if err != nil {
		t.Fatal(err)
	}
	img, err := mutate.AppendLayers(base, lower, upper)
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(t.TempDir(), "bin", "tool")
	if err := extract(img, "/usr/bin/tool", path); err != nil {
		t.Fatalf("extract(...): %v", err)
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff("new", string(got)); diff != "" {
		t.Errorf("content, which the upper layer replaces: -want, +got:\n%s", diff)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(fs.FileMode(0o755), info.Mode()); diff != "" {
		t.Errorf("mode: -want, +got:\n%s", diff)
	}
	if err := extract(img, "/usr/bin/none", path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("extract(...) of a missing file: want %v, got %v", os.ErrNotExist, err)
	}
}

// TestReconcile verifies that a provider runs as soon as its objects are installed, restarts after
// a crash with the same ports, pauses between crashes, and stops with its revision.
func TestReconcile(t *testing.T) {
	ctx := t.Context()
	registry, err := packages.Start(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(registry.Stop)
	sleep, err := os.ReadFile("/bin/sleep")
	if err != nil {
		t.Fatal(err)
	}
	img, err := crane.Image(map[string][]byte{"sleep": sleep})
	if err != nil {
		t.Fatal(err)
	}
	if img, err = mutate.Config(img, v1.Config{Entrypoint: []string{"/sleep", "600"}}); err != nil {
		t.Fatal(err)
	}
	if err := registry.Push(ctx, "provider-sleep", "v0.1.0", img); err != nil {
		t.Fatal(err)
	}

	scheme := kruntime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), pkgv1.SchemeBuilder.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	cert, key, err := certutil.GenerateSelfSignedCertKey("crossplane", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	ca := &corev1.Secret{Data: map[string][]byte{corev1.TLSCertKey: cert, corev1.TLSPrivateKeyKey: key}}
	ca.Namespace, ca.Name = "crossplane-system", caSecret
	pr := &pkgv1.ProviderRevision{}
	pr.Name = "sleep-1"
	pr.Labels = map[string]string{pkgv1.LabelParentPackage: "sleep"}
	pr.SetDesiredState(pkgv1.PackageRevisionActive)
	kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(ca, pr).WithStatusSubresource(pr).Build()
	dir := t.TempDir()
	clock := testingclock.NewFakeClock(time.Now())
	r := &Runtime{instances: map[string]Instance{}, backOff: flowcontrol.NewFakeBackOff(time.Second, 30*time.Second, clock), o: Options{
		Namespace: "crossplane-system", Dir: dir, Logs: dir, ProviderKubeconfig: func(context.Context, string) (string, error) { return "", nil },
	}}
	t.Cleanup(r.Stop)
	rec := &reconciler{
		Runtime: r, newRevision: func() revision { return &pkgv1.ProviderRevision{} }, client: kube,
		queue: workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]()),
	}
	t.Cleanup(rec.queue.ShutDown)
	reconciled := func() []Instance {
		t.Helper()
		_, err := rec.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(pr)})
		if gerr := kube.Get(ctx, client.ObjectKeyFromObject(pr), pr); gerr != nil {
			t.Fatal(gerr)
		}
		healthy := pr.GetCondition(pkgv1.TypeRuntimeHealthy)
		if (err == nil) != (healthy.Status == corev1.ConditionTrue) {
			t.Errorf("Reconcile(...): got error %v and condition %s: %s", err, healthy.Status, healthy.Message)
		}
		return r.Instances()
	}

	if got := reconciled(); len(got) != 0 || pr.GetObservedTLSServerSecretName() == nil {
		t.Errorf("before the package is fetched: got %v, TLS Secret %v", got, pr.GetObservedTLSServerSecretName())
	}
	pr.SetResolvedSource(registry.Address() + "/provider-sleep:v0.1.0")
	pr.SetConditions(pkgv1.RevisionHealthy())
	if err := kube.Status().Update(ctx, pr); err != nil {
		t.Fatal(err)
	}
	first := reconciled()
	if len(first) != 1 || first[0].Package != "provider-sleep" || first[0].Revision != "sleep-1" {
		t.Fatalf("after the objects are installed: got %v", first)
	}
	if err := r.Kill("provider-sleep"); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(time.Minute, rec.queue.ShutDown).Stop() // Get blocks if nothing is enqueued.
	if req, _ := rec.queue.Get(); req.Name != pr.Name {
		t.Errorf("the end of the process enqueues %q, want %q", req.Name, pr.Name)
	}
	second := reconciled()
	if len(second) != 1 || second[0].PID == first[0].PID || second[0].MetricsAddress != first[0].MetricsAddress {
		t.Fatalf("after Kill: got %v, before %v", second, first)
	}
	for _, pause := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second} {
		r.Instances()[0].proc.Kill()
		clock.Step(pause / 2)
		if got := reconciled(); len(got) != 0 {
			t.Fatalf("during the back-off of %s: got %v", pause, got)
		}
		clock.Step(pause / 2)
		got := reconciled()
		if wantNewPorts := pause == 8*time.Second; len(got) != 1 || (got[0].MetricsAddress != first[0].MetricsAddress) != wantNewPorts {
			t.Fatalf("after the back-off of %s: want new ports %t, got %v, before %v", pause, wantNewPorts, got, first)
		}
	}
	clock.Step(2 * time.Minute)
	r.Instances()[0].proc.Kill()
	if got := reconciled(); len(got) != 1 {
		t.Errorf("after a crash that follows a long run: got %v", got)
	}
	pr.SetDesiredState(pkgv1.PackageRevisionInactive)
	if err := kube.Update(ctx, pr); err != nil {
		t.Fatal(err)
	}
	if got := reconciled(); len(got) != 0 {
		t.Errorf("after the revision became inactive: got %v", got)
	}
}
