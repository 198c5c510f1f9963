package servers

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/ryuvia/provider-terdut/cluster/local/process"
)

// TestMain makes the test binary a server if a Pod runs it.
func TestMain(m *testing.M) {
	if address := os.Getenv("TERDUT_LISTEN_ADDR"); address != "" {
		file, err := os.ReadFile(os.Getenv("FILE"))
		if err != nil || string(file) != "value" || os.Getenv("VARIABLE") != "value" {
			os.Exit(1)
		}
		_ = http.ListenAndServe(address, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	}
	os.Exit(m.Run())
}

// podAndService returns a Pod that needs the Secret "db" and the ConfigMap "config", and its
// Service.
func podAndService() (*corev1.Pod, *corev1.Service) {
	labels := map[string]string{"app": "oncall"}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "oncall-1", UID: "uid", Labels: labels}}
	pod.Spec.Volumes = []corev1.Volume{{Name: "db", VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: "db"}}}}
	pod.Spec.Containers = []corev1.Container{{
		VolumeMounts: []corev1.VolumeMount{{Name: "db", MountPath: "/etc/db"}},
		Env: []corev1.EnvVar{
			{Name: "FILE", Value: "/etc/db/key"},
			{Name: "VARIABLE", ValueFrom: &corev1.EnvVarSource{ConfigMapKeyRef: &corev1.ConfigMapKeySelector{
				LocalObjectReference: corev1.LocalObjectReference{Name: "config"}, Key: "key",
			}}},
		},
	}}
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "oncall"}}
	service.Spec.Selector, service.Spec.Ports = labels, []corev1.ServicePort{{Port: 8080}}
	return pod, service
}

// TestServers verifies that the server of a Pod starts when its Secret and its ConfigMap exist,
// answers at the name of the Service, and stops with the Pod.
func TestServers(t *testing.T) {
	ctx := t.Context()
	o, service := podAndService()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "db"}, Data: map[string][]byte{"key": []byte("value")}}
	kube := fake.NewClientBuilder().WithObjects(o, service, secret).WithStatusSubresource(o).Build()
	dir := t.TempDir()
	s := &Servers{client: kube, o: Options{Binary: os.Args[0], Dir: dir, Logs: dir}, containers: map[types.NamespacedName]*container{}}
	proxy := httptest.NewServer(s.handler())
	t.Cleanup(proxy.Close)
	proxyURL, err := url.Parse(proxy.URL)
	if err != nil {
		t.Fatal(err)
	}
	throughProxy := &http.Client{Transport: &http.Transport{Proxy: http.ProxyURL(proxyURL)}}
	wantStatus := func(address string, want int) {
		t.Helper()
		rsp, err := throughProxy.Get(address)
		if err != nil {
			t.Fatal(err)
		}
		defer rsp.Body.Close()
		if rsp.StatusCode != want {
			t.Errorf("GET %s: want %d, got %d", address, want, rsp.StatusCode)
		}
	}
	reconciled := func() {
		t.Helper()
		if _, err := s.Reconcile(ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)}); err != nil {
			t.Fatal(err)
		}
	}

	reconciled()
	if _, err := os.Stat(filepath.Join(dir, "uid")); !os.IsNotExist(err) {
		t.Errorf("the Pod waits for its ConfigMap, but its Secret was written to a file: %v", err)
	}
	wantStatus("http://oncall.ops.svc:8080", http.StatusBadGateway)

	if err := kube.Create(ctx, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "config"}, Data: map[string]string{"key": "value"},
	}); err != nil {
		t.Fatal(err)
	}
	if err := process.Poll(ctx, func(context.Context) error {
		reconciled()
		if err := kube.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return err
		}
		for _, c := range o.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
				return nil
			}
		}
		return errors.New("the Pod is not ready")
	}); err != nil {
		t.Fatal(err)
	}
	wantStatus("http://oncall.ops.svc:8080", http.StatusOK)
	wantStatus("http://oncall.ops.svc.cluster.local:8080", http.StatusOK)
	wantStatus("http://oncall.ops.svc:9090", http.StatusBadGateway)
	instances, err := s.Instances(ctx, client.ObjectKeyFromObject(service))
	if err != nil || len(instances) != 1 {
		t.Fatalf("Instances(...): want one, got %v, %v", instances, err)
	}
	wantStatus(instances[0].URL, http.StatusOK)

	if err := kube.Delete(ctx, o); err != nil {
		t.Fatal(err)
	}
	reconciled()
	if rsp, err := http.Get(instances[0].URL); err == nil {
		_ = rsp.Body.Close()
		t.Error("the server of the deleted Pod still answers")
	}
}
