package packages

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	oncallv1alpha1 "github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/product"
)

// terdutServer has a server that stores its state in memory: after a restart, all ids and keys
// would be new.
const terdutServer = `
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutServer
metadata: {namespace: oncall, name: terdut}
spec:
  image: {repository: registry.example.org/terdut-server, tag: v1}
  admin: {username: admin, email: admin@example.org}
  database: {dsn: "postgres://unused@127.0.0.1/none"}
  env: [{name: TERDUT_DATABASE_DSN, value: ""}]
  deletionPolicy: Delete
  teams:
  - name: platform
    escalation: {levels: [{timeout: 5m, targets: [{kind: oncall}]}]}
    deadmanSwitches: [{name: watchdog, matcher: alertname=Watchdog, timeout: 15m}]
    integrations: [{name: alertmanager, secretName: platform-webhook}]
`

// serverKinds are the kinds of which the upgrade may not recreate an object.
var serverKinds = []schema.GroupVersionKind{
	oncallv1alpha1.BootstrapGroupVersionKind, oncallv1alpha1.TeamGroupVersionKind, oncallv1alpha1.EscalationPolicyGroupVersionKind,
	oncallv1alpha1.DeadmanSwitchGroupVersionKind, oncallv1alpha1.IntegrationGroupVersionKind,
	appsv1.SchemeGroupVersion.WithKind("Deployment"), appsv1.SchemeGroupVersion.WithKind("ReplicaSet"), corev1.SchemeGroupVersion.WithKind("Pod"),
}

// serverFacts returns the objects of the TerdutServer, its Secrets, and the state of the server
// with all ids.
func serverFacts(t *testing.T) facts {
	t.Helper()
	f := objects(t, "oncall", append(serverKinds, corev1.SchemeGroupVersion.WithKind("Secret"))...)
	p.Eventually(t, "the state of the server", func(ctx context.Context) error {
		instances, err := p.Servers.Instances(ctx, types.NamespacedName{Namespace: "oncall", Name: "terdut"})
		if err != nil {
			return err
		}
		if len(instances) != 1 {
			return fmt.Errorf("%d servers are ready", len(instances))
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, instances[0].Control+"/state", nil)
		if err != nil {
			return err
		}
		rsp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		defer rsp.Body.Close() // Only read.
		b, err := io.ReadAll(rsp.Body)
		if err == nil && rsp.StatusCode != http.StatusOK {
			err = errors.New(rsp.Status)
		}
		f["state of the server"] = string(b)
		return err
	})
	return f
}

// processed waits until the new function and the new provider have processed the TerdutServer and
// its teams.
func processed(t *testing.T, server *unstructured.Unstructured) {
	t.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"example.org/changed":%q}}}`, rand.Text())
	if err := p.Client.Patch(t.Context(), server.DeepCopy(), client.RawPatch(types.MergePatchType, patch)); err != nil && !kerrors.IsConflict(err) {
		t.Fatal(err)
	}
	counted(t, product.FunctionTerdutServer, "grpc_server_handled_total", "grpc_method", "RunFunction", 2)
	for _, kind := range []string{"team", "escalationpolicy", "deadmanswitch", "integration", "bootstrap"} {
		counted(t, product.Provider, "controller_runtime_reconcile_total", "controller", "managed/"+kind+".oncall.terdut.ryuvia.com", 2)
	}
	isReady(t, server)
}
