package connect

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/terdut"
)

// clientTTL is how long a client is shared. Its connections close when they are idle.
const clientTTL = time.Hour

// Terdut shares connections to an on-call server among all its API keys.
type Terdut struct {
	// Adjust can change the configuration of new clients. Tests use it to inject faults.
	Adjust func(*terdut.Config)

	// clients has a *terdut.Client without a key for each terdutServer.
	clients *cache.Expiring
}

type terdutServer struct{ endpoint, caBundle string }

// NewTerdut returns a Terdut.
func NewTerdut() *Terdut { return &Terdut{clients: cache.NewExpiring()} }

// Client returns a client for a server. The API key can be empty. It does not connect to the
// server.
func (t *Terdut) Client(endpoint, caBundle string, token terdut.Secret) (*terdut.Client, error) {
	// HTTP clients report an invalid key as a connection error, so check it here.
	if strings.ContainsFunc(string(token), func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, WithReason(fmt.Errorf("the API key must only have printable ASCII characters without spaces"), ReasonConfigNotReady)
	}
	server := terdutServer{endpoint: endpoint, caBundle: caBundle}
	if cl, ok := t.clients.Get(server); ok {
		return cl.(*terdut.Client).WithToken(token), nil
	}
	cfg := terdut.Config{Endpoint: endpoint, CABundle: []byte(caBundle)}
	if t.Adjust != nil {
		t.Adjust(&cfg)
	}
	cl, err := terdut.New(cfg)
	if err != nil {
		return nil, WithReason(err, ReasonConfigNotReady)
	}
	t.clients.Set(server, cl, clientTTL)
	return cl.WithToken(token), nil
}

// TerdutReason returns the condition reason for an error of an on-call server.
func TerdutReason(err error) xpv2.ConditionReason {
	switch terdut.ReasonOf(err) {
	case terdut.ReasonUnavailable, terdut.ReasonNotAPI:
		return v1alpha1.ReasonUnreachable
	case terdut.ReasonRateLimited:
		return v1alpha1.ReasonRateLimited
	case terdut.ReasonUnauthorized:
		return v1alpha1.ReasonUnauthorized
	case terdut.ReasonForbidden:
		return v1alpha1.ReasonPermissionDenied
	case terdut.ReasonConflict, terdut.ReasonAmbiguous:
		return v1alpha1.ReasonConflict
	}
	return ReasonOf(err, v1alpha1.ReasonFailed)
}
