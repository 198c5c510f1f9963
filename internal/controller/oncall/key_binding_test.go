package oncall_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/oncalltest"
)

// An echo is a hostile server that claims to have every account and every team.
type echo struct {
	team, account int64
	name          string

	mu sync.Mutex
	// keys of the requests.
	keys map[string]bool
	// refused counts the requests for a new key.
	refused int
}

func (e *echo) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.keys[strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")] = true
	var body any
	switch p := r.URL.Path; {
	case r.Method == http.MethodPost && strings.HasSuffix(p, "/keys"):
		e.refused++
		w.WriteHeader(http.StatusInternalServerError)
		return
	case r.Method != http.MethodGet:
		body = map[string]any{}
	case p == "/api/service-accounts":
		body = []any{map[string]any{"id": e.account, "name": r.URL.Query().Get("name"), "scope": "team", "team_id": e.team}}
	case strings.HasSuffix(p, "/keys"):
		body = []any{map[string]any{"id": 1}}
	case p == "/api/teams":
		body = []any{}
	default:
		body = map[string]any{"id": e.team, "name": e.name}
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(body)
}

// TestKeyIsSentOnlyToItsServer verifies that a hostile server does not get the key of a Team when a
// user changes the provider config or the reference to it.
func TestKeyIsSentOnlyToItsServer(t *testing.T) {
	for name, lead := range map[string]func(w *world, m *v1alpha1.Team, endpoint string){
		"ConfigChanged": func(w *world, _ *v1alpha1.Team, endpoint string) {
			oncalltest.Change(w.World, newConfig(), func(c *v1alpha1.ProviderConfig) {
				c.Spec.BootstrapRef, c.Spec.Endpoint = nil, &endpoint
				c.Spec.SecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "mine", Key: "key"}
			})
		},
		"AnotherConfig": func(w *world, m *v1alpha1.Team, endpoint string) {
			w.Create(newConfig(func(c *v1alpha1.ProviderConfig) {
				c.Name = "mine"
				c.Spec.BootstrapRef, c.Spec.Endpoint = nil, &endpoint
				c.Spec.SecretRef = &commonv1alpha1.LocalSecretKeySelector{Name: "mine", Key: "key"}
			}))
			oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ProviderConfigReference.Name = "mine" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, b := withServer(t)
			m := newTeam("platform", func(m *v1alpha1.Team) {
				m.Spec.ForProvider.ServerRef = nil
				m.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: "ProviderConfig", Name: "terdut"}
			})
			w.Create(m, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "mine"}, Data: map[string][]byte{"key": []byte("theirs")}})
			w.reconcileUntilReady(b, m)
			was, err := w.Options.Credentials.Team(t.Context(), m)
			if err != nil {
				t.Fatal(err)
			}
			e := &echo{team: was.TeamID, account: was.ServiceAccountID, name: was.TeamName, keys: map[string]bool{}}
			srv := httptest.NewServer(e)
			t.Cleanup(srv.Close)

			lead(w, m, srv.URL)
			for range 3 {
				_ = w.reconcileAll(1, m)
				c, err := w.Options.Credentials.Team(t.Context(), m)
				if err != nil {
					t.Fatal(err)
				}
				if c.Endpoint == srv.URL && c.Token == was.Token {
					t.Error("the key of another server is stored with this one's address")
				}
			}
			e.mu.Lock()
			if e.refused == 0 {
				t.Error("the provider did not request a key of the other server")
			}
			if e.keys[string(was.Token)] {
				t.Error("the other server got the key")
			}
			e.mu.Unlock()

			// With the previous config, the Team works again, with one key.
			oncalltest.Change(w.World, m, func(m *v1alpha1.Team) { m.Spec.ProviderConfigReference.Name = "terdut" })
			oncalltest.Change(w.World, newConfig(), func(c *v1alpha1.ProviderConfig) {
				c.Spec.BootstrapRef, c.Spec.Endpoint, c.Spec.SecretRef = &v1alpha1.BootstrapReference{Name: "terdut"}, nil, nil
			})
			w.reconcileUntilReady(m)
			w.expectNoWrites(m)
			if s := w.State(); len(s.Teams) != 1 || len(s.Keys) != 3 || meta.GetExternalName(m) == "" {
				t.Errorf("there are %d teams and %d keys", len(s.Teams), len(s.Keys))
			}
		})
	}
}
