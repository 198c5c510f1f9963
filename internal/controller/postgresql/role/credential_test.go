package role

import (
	"context"
	"errors"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlevent "sigs.k8s.io/controller-runtime/pkg/event"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/postgresql"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

func TestCredentialRead(t *testing.T) {
	const notReady = v1alpha1.ReasonCredentialNotReady
	for name, tc := range map[string]struct {
		credential *Credential
		want       string
		err        error
		reason     xpv2.ConditionReason
	}{
		"spaces are part of a password": {credential: newCredential("1", " p "), want: " p "},
		"no source":                     {credential: &Credential{Missing: Errorf(v1alpha1.ReasonCredentialNotReady, "no Secret")}, reason: notReady},
		"unreadable source":             {credential: &Credential{Get: func(context.Context) ([]string, error) { return nil, errBoom }}, err: errBoom},
		"empty":                         {credential: newCredential("1", ""), reason: notReady},
		"blank":                         {credential: newCredential("1", " \t\n"), reason: notReady},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := tc.credential.Read(t.Context())
			if got != tc.want || (err == nil) != (tc.err == nil && tc.reason == "") {
				t.Errorf("Read(...): got another password, or error %v", err)
			}
			if tc.err != nil && !errors.Is(err, tc.err) || connect.ReasonOf(err, "") != tc.reason {
				t.Errorf("Read(...): want error %v with reason %q, got %v", tc.err, tc.reason, err)
			}
		})
	}
}

// TestCredential verifies the version of each source, and that a source without a password is not
// an error.
func TestCredential(t *testing.T) {
	fromBao := func(db *v1alpha1.PGDatabase) {
		db.Spec.ForProvider.Owner.PasswordFrom = v1alpha1.PasswordSource{BaoSecretRef: &commonv1alpha1.LocalSecretKeySelector{Name: "bao", Key: "password"}}
	}
	bao := func(version int64, ready xpv2.Condition) *openbaov1alpha1.BaoSecret {
		s := &openbaov1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "bao", UID: "bao"}}
		s.Status.AtProvider.Version, s.Status.AtProvider.CreatedTime = version, ptr.To(metav1.Unix(1764530000, 0))
		s.SetConditions(ready)
		return s
	}
	otherNamespace, noKey := newSecret("login", "shop", password), newSecret("login", "shop", password)
	otherNamespace.Namespace = "bank"
	delete(noKey.Data, "password")

	for name, tc := range map[string]struct {
		mg      *v1alpha1.PGDatabase
		objects []client.Object
		want    string
	}{
		"Secret":                       {newDatabase(), []client.Object{newSecret("login", "shop", password)}, "secret/secret/"},
		"missing Secret":               {newDatabase(), nil, ""},
		"Secret of another namespace":  {newDatabase(), []client.Object{otherNamespace}, ""},
		"Secret without the key":       {newDatabase(), []client.Object{noKey}, ""},
		"Secret with a blank password": {newDatabase(), []client.Object{newSecret("login", "shop", "\n")}, ""},
		"BaoSecret":                    {newDatabase(fromBao), []client.Object{bao(3, xpv2.Available())}, "openbao/bao/1764530000/3"},
		"missing BaoSecret":            {newDatabase(fromBao), nil, ""},
		"BaoSecret without a version":  {newDatabase(fromBao), []client.Object{bao(0, xpv2.Available())}, ""},
		"BaoSecret that is not Ready":  {newDatabase(fromBao), []client.Object{bao(3, xpv2.Unavailable())}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c, err := newClient(t, tc.objects...).Credential(t.Context(), tc.mg, nil)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(c.Version.ID, tc.want) || c.Issued() != (tc.want != "") {
				t.Errorf("Credential(...): want version %q, got %q with message %q", tc.want, c.Version.ID, c.Missing)
			}
		})
	}
}

// TestReadIfLatest verifies that a password is not read if the cache has an earlier version of the
// BaoSecret.
func TestReadIfLatest(t *testing.T) {
	bao := func(version int64) client.Object {
		s := &openbaov1alpha1.BaoSecret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "bao"}}
		s.Status.AtProvider.Version = version
		s.SetConditions(xpv2.Available())
		return s
	}
	e := newClient(t, bao(3))
	e.Live = newClient(t, bao(4)).Kube
	c, err := e.fromBaoSecret(t.Context(), types.NamespacedName{Namespace: "shop", Name: "bao"}, "password")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.ReadIfLatest(t.Context()); !errors.Is(err, errPasswordChanged) {
		t.Errorf("want %v, got %v", errPasswordChanged, err)
	}
}

// TestSecretVersion verifies that a Secret gets a new version when it changes, and that its data is
// read only if the version is not the recorded one.
func TestSecretVersion(t *testing.T) {
	s := newSecret("login", "shop", password)
	e := newClient(t, s)
	first, err := e.Credential(t.Context(), newDatabase(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if p, err := first.Read(t.Context()); err != nil || p != password {
		t.Errorf("Read(...): want the password of the Secret, got error %v", err)
	}
	s.Data["password"] = nil
	if err := e.Kube.Update(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	version, err := e.Secrets.Version(t.Context(), client.ObjectKeyFromObject(s))
	if err != nil || first.Version.ID == "secret/"+version {
		t.Fatalf("want a new version, got %q and error %v", version, err)
	}
	recorded := &postgresql.Facts{RoleRow: &postgresql.RegistryRow{Name: "shop", CredentialVersion: "secret/" + version}}
	if c, err := e.Credential(t.Context(), newDatabase(), recorded); err != nil || !c.Issued() {
		t.Errorf("want no read of a recorded version, got message %q and error %v", c.Missing, err)
	}
}

// TestCredentialChanged verifies which changes of a BaoSecret trigger a reconcile of its users.
func TestCredentialChanged(t *testing.T) {
	s := &openbaov1alpha1.BaoSecret{}
	s.SetConditions(xpv2.Available())
	version, recreated, ready, label := s.DeepCopy(), s.DeepCopy(), s.DeepCopy(), s.DeepCopy()
	recreated.Status.AtProvider.CreatedTime = ptr.To(metav1.Unix(1764530000, 0))
	version.Status.AtProvider.Version = 2
	ready.SetConditions(xpv2.Unavailable())
	label.Labels = map[string]string{"l": "v"}
	for name, tc := range map[string]struct {
		now  client.Object
		want bool
	}{
		"version": {version, true}, "same version of a new KV secret": {recreated, true}, "Ready": {ready, true}, "label": {label, false},
	} {
		if got := credentialChanged(ctrlevent.UpdateEvent{ObjectOld: s, ObjectNew: tc.now}); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}
