package baosecret

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// TestStatusAccess verifies that the status has the access settings of the provider config, even if
// the KV secret belongs to another owner.
func TestStatusAccess(t *testing.T) {
	access := v1alpha1.Access{
		Default:    v1alpha1.AccessKubernetes,
		Kubernetes: v1alpha1.KubernetesRoles{AuthPath: "kubernetes", Audience: "openbao", TokenTTLSeconds: 600},
	}
	other := &openbao.Metadata{CustomMetadata: tags(map[string]string{tagOwnerUID: "other"})}

	cases := map[string]struct {
		reason   string
		server   v1alpha1.ServerSpec
		kvSecret kvSecret
		want     *v1alpha1.AccessObservation
	}{
		"Access": {"The default is the address of the provider.", v1alpha1.ServerSpec{Address: "https://bao.example", Access: access}, kvSecret{},
			&v1alpha1.AccessObservation{Access: access, Server: "https://bao.example"}},
		"Namespace": {"A login needs the namespace of OpenBao.", v1alpha1.ServerSpec{Address: "https://bao.example", Namespace: ptr.To("team"), Access: access},
			kvSecret{},
			&v1alpha1.AccessObservation{Access: access, Server: "https://bao.example", Namespace: "team"}},
		"External": {"Clients can need another address.",
			v1alpha1.ServerSpec{Address: "https://bao.svc", ExternalAddress: ptr.To("https://bao.example"), Access: access}, kvSecret{},
			&v1alpha1.AccessObservation{Access: access, Server: "https://bao.example"}},
		"OtherOwner": {"The settings do not depend on the KV secret.", v1alpha1.ServerSpec{Address: "https://bao.example", Access: access}, kvSecret{metadata: other},
			&v1alpha1.AccessObservation{Access: access, Server: "https://bao.example"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			_, c := newKV(t)
			e := newExternal(t, c)
			e.cfg = &connect.OpenBaoConfig{Server: tc.server}
			s := newBaoSecret()
			e.reportStatus(s, tc.kvSecret)
			if diff := cmp.Diff(tc.want, s.Status.AtProvider.Access); diff != "" {
				t.Errorf("\n%s\ne.reportStatus(...): -want access, +got:\n%s", tc.reason, diff)
			}
			before := s.DeepCopy()
			e.reportStatus(s, tc.kvSecret)
			if diff := cmp.Diff(before, s); diff != "" {
				t.Errorf("\n%s\na second call changes the status: -before, +after:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestStatusOwner verifies that the status says whether the owner is in another cluster. Clusters can
// share a server, and have objects with the same name.
func TestStatusOwner(t *testing.T) {
	_, c := newKV(t)
	e, s := newExternal(t, c), newBaoSecret()
	for controlPlane, other := range map[string]bool{self.ControlPlane: false, "there": true} {
		want := commonv1alpha1.RecordedOwner{Namespace: "shop", Name: "orders", UID: "other", OtherCluster: other}
		e.reportStatus(s, kvSecret{metadata: &openbao.Metadata{CustomMetadata: tags(map[string]string{tagOwnerUID: "other", tagControlPlane: controlPlane})}})
		if got := s.Status.AtProvider.RecordedOwner; got != want {
			t.Errorf("control plane %q: got %v, want %v", controlPlane, got, want)
		}
	}
}

// TestStatusCABundle verifies that the status has the CA bundle of the client.
func TestStatusCABundle(t *testing.T) {
	server := httptest.NewTLSServer(http.NotFoundHandler())
	t.Cleanup(server.Close)
	bundle := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	c, err := openbao.New(openbao.Config{Address: server.URL, CABundle: bundle, Auth: openbao.Auth{Token: "token"}})
	if err != nil {
		t.Fatal(err)
	}
	e := newExternal(t, c)
	e.cfg.Server.Access = v1alpha1.Access{Default: v1alpha1.AccessShared}
	s := newBaoSecret()
	e.reportStatus(s, kvSecret{})
	if diff := cmp.Diff(string(bundle), s.Status.AtProvider.Access.CABundle); diff != "" {
		t.Errorf("e.reportStatus(...): -want CA bundle, +got:\n%s", diff)
	}
}
