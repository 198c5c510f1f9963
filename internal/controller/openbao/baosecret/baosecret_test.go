package baosecret

import (
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	commonv1alpha1 "github.com/ryuvia/provider-terdut/apis/common/v1alpha1"
	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// cluster returns a client with the objects, a provider config and its Secret.
func cluster(t *testing.T, url string, objects ...client.Object) client.Client {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, corev1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	pc := &v1alpha1.ProviderConfig{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "default", UID: "config"}}
	pc.Spec.Address, pc.Spec.Mount = url, "kv"
	pc.Spec.Auth.Token = &v1alpha1.LocalTokenAuth{SecretRef: commonv1alpha1.LocalSecretKeySelector{Name: "token", Key: "token"}}
	s := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "token"}, Data: map[string][]byte{"token": []byte("t")}}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(append(objects, pc, s)...).Build()
}

// withConfig sets the provider config.
func withConfig(name string) func(*v1alpha1.BaoSecret) {
	return func(s *v1alpha1.BaoSecret) {
		s.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: connect.KindProviderConfig, Name: name}
	}
}

func TestConnect(t *testing.T) {
	other := "other/mount"
	type want struct {
		name     string
		finished bool
		err      error
	}
	for name, tc := range map[string]struct {
		mg   *v1alpha1.BaoSecret
		want want
	}{
		"the mount of the config": {newBaoSecret(withConfig("default")), want{name: "kv/orders"}},
		"the mount of the object": {newBaoSecret(withConfig("default"), func(s *v1alpha1.BaoSecret) { s.Spec.ForProvider.Mount = &other }),
			want{name: "other/mount/orders"}},
		"a changed external name": {newBaoSecret(withConfig("default"), func(s *v1alpha1.BaoSecret) { meta.SetExternalName(s, "kv/billing") }),
			want{name: "kv/orders"}},
		"no config":         {newBaoSecret(withConfig("missing")), want{err: cmpopts.AnyError}},
		"no config, Retain": {deletedBaoSecret(commonv1alpha1.DeletionRetain, withConfig("missing")), want{finished: true}},
		"no config, Delete": {deletedBaoSecret(commonv1alpha1.DeletionDelete, withConfig("missing")), want{err: cmpopts.AnyError}},
	} {
		t.Run(name, func(t *testing.T) {
			tc.mg.Finalizers = []string{managed.FinalizerName}
			kube := cluster(t, "https://bao.example", tc.mg)
			mg := &v1alpha1.BaoSecret{}
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(tc.mg), mg); err != nil {
				t.Fatal(err)
			}
			secrets := connect.NewSecrets(kube, kube)
			c := &connector{kube: kube, secrets: secrets, bao: connect.NewOpenBao(kube, secrets, nil)}
			e, err := c.Connect(t.Context(), mg)

			stored := &v1alpha1.BaoSecret{}
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(mg), stored); err != nil {
				t.Fatal(err)
			}
			got := want{name: meta.GetExternalName(stored), err: err}
			if _, ok := e.(*external); err == nil && !ok {
				o, err := e.Observe(t.Context(), mg)
				got.finished = err == nil && !o.ResourceExists
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("Connect(...): -want, +got:\n%s", diff)
			}
		})
	}
}

// TestRead verifies that Read returns values only from the version in the status, and only if the
// BaoSecret holds the KV secret.
func TestRead(t *testing.T) {
	for name, tc := range map[string]struct {
		key     string
		version int64
		custom  map[string]string
		want    string
	}{
		"current version":   {"pass", 2, tags(nil), "second " + sentinel},
		"previous version":  {"pass", 1, tags(nil), "first " + sentinel},
		"missing version":   {"pass", 7, tags(nil), ""},
		"no owner":          {"pass", 2, nil, ""},
		"another BaoSecret": {"pass", 2, tags(map[string]string{tagHolder: "other"}), ""},
		"missing key":       {"no", 2, tags(nil), ""},
		"empty value":       {"empty", 2, tags(nil), ""},
		"number":            {"number", 2, tags(nil), ""},
	} {
		t.Run(name, func(t *testing.T) {
			k, _ := newKV(t)
			version := func(pass string) data { return raw("pass", `"`+pass+" "+sentinel+`"`, "empty", `""`, "number", `17`) }
			k.put("orders", tc.custom, version("first"), version("second"))
			kube := cluster(t, k.url)
			mg := newBaoSecret(withConfig("default"), withVersion(tc.version))
			values, err := Read(t.Context(), connect.NewOpenBao(kube, connect.NewSecrets(kube, kube), nil), mg, "pass", tc.key)
			if (err == nil) != (tc.want != "") || err == nil && values[1] != tc.want {
				t.Errorf("unexpected value or error")
			}
			if err != nil && strings.Contains(err.Error(), sentinel) {
				t.Error("the error contains a value")
			}
		})
	}
}

// TestOverdue verifies which BaoSecrets count as overdue for a rotation.
func TestOverdue(t *testing.T) {
	for name, tc := range map[string]struct {
		version               int64
		created, rotated, max time.Duration
		want                  bool
	}{
		"never rotated":   {version: 1, created: 3 * time.Hour, max: 2 * time.Hour, want: true},
		"rotated in time": {version: 2, created: 3 * time.Hour, rotated: time.Hour, max: 2 * time.Hour},
		"no highest age":  {version: 1, created: 3 * time.Hour},
		"no values yet":   {created: 3 * time.Hour, max: 2 * time.Hour},
	} {
		mg := newBaoSecret(withVersion(tc.version), func(s *v1alpha1.BaoSecret) {
			s.CreationTimestamp = metav1.NewTime(time.Now().Add(-tc.created))
			s.Spec.ForProvider.Rotation = &v1alpha1.Rotation{}
			if tc.rotated > 0 {
				s.Status.AtProvider.RotatedTime = ptr.To(metav1.NewTime(time.Now().Add(-tc.rotated)))
			}
			if tc.max > 0 {
				s.Spec.ForProvider.Rotation.MaxAge = &metav1.Duration{Duration: tc.max}
			}
		})
		if got := overdue(mg); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}
}
