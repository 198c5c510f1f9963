package postgresql

import (
	"context"
	"errors"
	"fmt"
	"net"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgerrcode"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
	"github.com/ryuvia/provider-terdut/internal/controller/setup"
)

func TestReasonOf(t *testing.T) {
	code := func(c string) error { return fmt.Errorf("wrapped: %w", &postgresql.Error{Code: c}) }
	cases := map[string]struct {
		err  error
		want xpv2.ConditionReason
	}{
		"conflict":                  {&postgresql.ConflictError{}, v1alpha1.ReasonConflict},
		"data lost":                 {postgresql.DataLostError("x"), v1alpha1.ReasonDataLost},
		"identity changed":          {postgresql.ErrIdentityChanged, v1alpha1.ReasonIdentityChanged},
		"restored copy":             {postgresql.ErrRestoredCopy, v1alpha1.ReasonRestoredCopy},
		"in use":                    {postgresql.InUseError("orders", 2), v1alpha1.ReasonInUse},
		"read-only":                 {code(pgerrcode.ReadOnlySQLTransaction), v1alpha1.ReasonReadOnly},
		"no free connection":        {code(pgerrcode.TooManyConnections), v1alpha1.ReasonTooManyConnections},
		"missing privilege":         {code(pgerrcode.InsufficientPrivilege), v1alpha1.ReasonInsufficientPrivilege},
		"wrong password":            {code(pgerrcode.InvalidPassword), v1alpha1.ReasonLoginRejected},
		"server is stopping":        {code(pgerrcode.AdminShutdown), v1alpha1.ReasonInstanceUnreachable},
		"error with its own reason": {connect.WithReason(errors.New("boom"), connect.ReasonConfigNotReady), connect.ReasonConfigNotReady},
		"the SQLSTATE is more precise than the reason": {
			connect.WithReason(code(pgerrcode.InsufficientPrivilege), v1alpha1.ReasonExtensionFailed), v1alpha1.ReasonInsufficientPrivilege,
		},
		"another SQLSTATE": {code(pgerrcode.DivisionByZero), v1alpha1.ReasonFailed},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := ReasonOf(tc.err); got != tc.want {
				t.Errorf("ReasonOf(...): want %s, got %s", tc.want, got)
			}
		})
	}
}

func TestHealthOf(t *testing.T) {
	facts := postgresql.ServerFacts{Version: postgresql.MinimumVersion}
	cases := map[string]struct {
		result postgresql.ProbeResult
		want   xpv2.ConditionReason
	}{
		"healthy":           {postgresql.ProbeResult{ServerFacts: facts}, v1alpha1.ReasonProbed},
		"missing privilege": {postgresql.ProbeResult{ServerFacts: facts, Missing: []string{"CREATEDB"}}, v1alpha1.ReasonInsufficientPrivilege},
		"standby":           {postgresql.ProbeResult{ServerFacts: postgresql.ServerFacts{Version: 170000, ReadOnly: true}}, v1alpha1.ReasonReadOnly},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, message := healthOf(&tc.result, nil)
			if got != tc.want || (message == "") != (got == v1alpha1.ReasonProbed) {
				t.Errorf("healthOf(...): want %s, got %s with message %q", tc.want, got, message)
			}
		})
	}
	if got := (postgresql.ServerFacts{Version: 150018}).VersionString(); got != "15.18" {
		t.Errorf("want 15.18, got %s", got)
	}
}

// TestProbe verifies the status of both kinds of provider config if the server does not answer, and that the
// last observation of the server is removed.
func TestProbe(t *testing.T) {
	// No server uses this port.
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port := l.Addr().(*net.TCPAddr).Port
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}

	status := v1alpha1.ProviderConfigStatus{Server: v1alpha1.ServerObservation{ServerVersion: "17.2"}}
	keys := v1alpha1.CredentialKeys{UsernameKey: "user", PasswordKey: "pass"}
	server := v1alpha1.ServerSpec{Host: "127.0.0.1", Port: int32(port), SSLMode: "disable"}
	local := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", UID: "l", Generation: 4}, Status: status}
	local.Spec.ServerSpec, local.Spec.Credentials.CredentialKeys = server, keys
	local.Spec.Credentials.SecretRef.Name = "login"
	cluster := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{UID: "c", Generation: 4}, Status: status}
	cluster.Spec.ServerSpec, cluster.Spec.Credentials.CredentialKeys = server, keys
	cluster.Spec.Credentials.SecretRef.Name, cluster.Spec.Credentials.SecretRef.Namespace = "login", "shop"
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "login"}, Data: map[string][]byte{"user": []byte("u"), "pass": []byte("p")}}

	cases := map[string]struct {
		config  resource.ProviderConfig
		objects []client.Object
		want    xpv2.ConditionReason
	}{
		"missing Secret":        {local, nil, connect.ReasonConfigNotReady},
		"ProviderConfig":        {local, []client.Object{secret}, v1alpha1.ReasonInstanceUnreachable},
		"ClusterProviderConfig": {cluster, []client.Object{secret}, v1alpha1.ReasonInstanceUnreachable},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			kube := fake.NewClientBuilder().WithObjects(tc.objects...).Build()
			o := setup.Options{Postgres: connect.NewPostgres(kube, connect.NewSecrets(kube, kube), nil)}
			k := ConfigGroup(kube, kube, o)
			pc := tc.config.DeepCopyObject().(resource.ProviderConfig)
			if diff := cmp.Diff([]types.NamespacedName{{Namespace: "shop", Name: "login"}}, k.Secrets(pc)); diff != "" {
				t.Errorf("Secrets(...): -want, +got:\n%s", diff)
			}
			if k.Probe(context.Background(), pc) {
				t.Error("Probe(...): want false")
			}
			got := pc.GetCondition(v1alpha1.TypeHealthy)
			want := xpv2.Condition{Type: v1alpha1.TypeHealthy, Status: corev1.ConditionFalse, Reason: tc.want, Message: got.Message, ObservedGeneration: 4}
			if diff := cmp.Diff(want, got); diff != "" || got.Message == "" || got.ObservedGeneration != 4 {
				t.Errorf("Healthy: message %q, -want, +got:\n%s", got.Message, diff)
			}
			if s := statusOf(pc); s.ObservedGeneration != 4 || s.Server.ServerVersion != "" {
				t.Errorf("want generation 4 and no server, got %d and %v", s.ObservedGeneration, s.Server)
			}
		})
	}
}

// TestRetainedMetric verifies that the databases of a server with two provider configs are counted
// once.
func TestRetainedMetric(t *testing.T) {
	s := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(s); err != nil {
		t.Fatal(err)
	}
	status := func(server string, retained int64) v1alpha1.ProviderConfigStatus {
		return v1alpha1.ProviderConfigStatus{Server: v1alpha1.ServerObservation{ServerIdentity: server, RetainedDatabases: retained}}
	}
	withoutIdentity := func(host string) *v1alpha1.ClusterProviderConfig {
		c := &v1alpha1.ClusterProviderConfig{Status: status("", 2)}
		c.Name, c.Spec.Host = host, host
		return c
	}
	kube := fake.NewClientBuilder().WithScheme(s).WithObjects(
		withoutIdentity("a"), withoutIdentity("b"),
		&v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default"}, Status: status("first", 3)},
		&v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default", Namespace: "shop"}, Status: status("first", 3)},
		&v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "other"}, Status: status("second", 1)},
	).Build()
	found := make(chan prometheus.Metric, 1)
	retainedMetric(kube).Collect(found)
	m := &dto.Metric{}
	if err := (<-found).Write(m); err != nil || m.GetGauge().GetValue() != 8 {
		t.Errorf("got %v, want 8 databases: %v", m, err)
	}
}
