package secretcheck

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

// TestUnchangedStatus verifies that the status is written only if something changed, and that
// events are sent only for a new decision.
func TestUnchangedStatus(t *testing.T) {
	mg := check()
	b := newFixture(t, secret())
	look := func() {
		t.Helper()
		if err := b.observe(t, mg); err != nil {
			t.Fatal(err)
		}
	}
	look()
	if mg.Status.AtProvider.CheckRequest != "please" || mg.Status.AtProvider.ContractGeneration != 7 {
		t.Errorf("checkRequest or contractGeneration is missing: %+v", mg.Status.AtProvider)
	}
	first := mg.Status.DeepCopy()
	for range 3 {
		b.at = b.at.Add(time.Hour)
		look()
	}
	if diff := cmp.Diff(*first, mg.Status); diff != "" {
		t.Errorf("the status changed: -want, +got:\n%s", diff)
	}

	// A new version of the Secret without new findings is reported once in debounceTime.
	s := &corev1.Secret{}
	touch := func(data map[string][]byte) {
		t.Helper()
		if err := b.kube.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"}, s); err != nil {
			t.Fatal(err)
		}
		s.Data = data
		if err := b.kube.Update(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		look()
	}
	shown := func() string { return mg.Status.AtProvider.ObservedSecret.ResourceVersion }
	touch(map[string][]byte{"password": []byte("b")})
	if shown() != s.ResourceVersion {
		t.Errorf("resourceVersion is %s, status has %s", s.ResourceVersion, shown())
	}
	before := shown()
	touch(map[string][]byte{"password": []byte("c")})
	if shown() != before {
		t.Error("the second change was reported before debounceTime")
	}
	if d := pollInterval(func() time.Time { return b.at })(mg, time.Minute); d != debounceTime {
		t.Errorf("poll interval is %s, want %s", d, debounceTime)
	}
	b.at = b.at.Add(debounceTime)
	look()
	if shown() != s.ResourceVersion {
		t.Error("the last change was not reported after debounceTime")
	}
	// New findings are reported immediately.
	touch(map[string][]byte{"other": []byte("c")})
	if got := conditionOf(mg, v1alpha1.TypeSatisfied); got != "False MissingRequiredKey" || mg.Status.AtProvider.MissingKeyCount != 1 {
		t.Errorf("key deleted: Satisfied is %s with %d missing keys", got, mg.Status.AtProvider.MissingKeyCount)
	}

	var reasons []string
	for _, e := range b.events.list {
		reasons = append(reasons, string(e.Reason))
	}
	if diff := cmp.Diff([]string{"ContractReady", "SecretValidationFailed"}, reasons); diff != "" {
		t.Errorf("events: -want, +got:\n%s", diff)
	}
}

// TestUnreadableSecret verifies that an error sets conditions to Unknown and does not answer a
// checkRequest.
func TestUnreadableSecret(t *testing.T) {
	mg := check()
	b := newFixture(t, secret())
	if err := b.observe(t, mg); err != nil {
		t.Fatal(err)
	}
	mg.Spec.ForProvider.CheckRequest = "again"
	b.fail = timeout("Secret")
	if err := b.observe(t, mg); err == nil {
		t.Fatal("want an error")
	}
	if got := mg.Status.AtProvider.CheckRequest; got != "please" {
		t.Errorf("checkRequest is %q, want the previous one", got)
	}
	if got := conditionOf(mg, v1alpha1.TypeSatisfied); got != "Unknown Unknown" {
		t.Errorf("Satisfied is %s", got)
	}
}

// TestUnreadableReferences verifies that everything else is still evaluated if some objects cannot
// be read, and that the SecretCheck is polled again soon.
func TestUnreadableReferences(t *testing.T) {
	mg := check(func(c *v1alpha1.SecretCheck) {
		c.Spec.ForProvider.RequiredKeys = append(c.Spec.ForProvider.RequiredKeys, v1alpha1.KeyRule{Name: "username"})
		c.Spec.ForProvider.ExternalSecretRef = &v1alpha1.ExternalSecretReference{Name: "source", APIVersion: esV1}
		c.Spec.ForProvider.WorkloadRefs = []v1alpha1.WorkloadReference{
			{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "db"}, {APIVersion: "apps/v1", Kind: "Deployment", Name: "api"},
		}
	})
	b := newFixture(t, secret(), deployment(envOf("orders-db-old")))
	b.fail = func(kind string) error {
		if kind == kindExternalSecret+"List" || kind == "StatefulSet" {
			return errTimeout
		}
		return nil
	}
	if err := b.observe(t, mg); err != nil {
		t.Fatal(err)
	}
	o := mg.Status.AtProvider
	if o.CheckRequest != "please" || o.ObservedSecret == nil || o.ObservedSecret.DataChangedTime == nil || o.ViolationCount != 1 || len(o.WorkloadStatuses) != 2 {
		t.Errorf("the status is incomplete: %+v", o)
	}
	want := map[xpv2.ConditionType]string{
		v1alpha1.TypeSatisfied:           "False MissingRequiredKey",
		v1alpha1.TypeExternalSecretReady: "Unknown ExternalSecretReadFailed",
		v1alpha1.TypeWorkloadsConfigured: "False EnvConflict",
	}
	got := map[xpv2.ConditionType]string{}
	for ct := range want {
		got[ct] = conditionOf(mg, ct)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("conditions: -want, +got:\n%s", diff)
	}
	if d := pollInterval(func() time.Time { return b.at })(mg, time.Minute); d > retryUnknown {
		t.Errorf("poll interval is %s, want at most %s", d, retryUnknown)
	}
}

// TestStoredStatus verifies that a status does not change when it is stored: the API has whole
// seconds only.
func TestStoredStatus(t *testing.T) {
	age := "24h"
	pair := func(s *corev1.Secret) {
		s.Data = map[string][]byte{}
		s.Data["tls.crt"], s.Data["tls.key"] = selfSigned(t, noon.Add(-time.Hour), noon.Add(time.Hour))
	}
	rotated := func(s *corev1.Secret) {
		s.Annotations = map[string]string{contract.DefaultRotatedAtAnnotation: noon.Add(-time.Hour - 300*time.Millisecond).Format(time.RFC3339Nano)}
	}
	for name, tc := range map[string]struct {
		mg     *v1alpha1.SecretCheck
		secret *corev1.Secret
		next   time.Time
	}{
		"certificate": {
			check(func(c *v1alpha1.SecretCheck) {
				c.Spec.ForProvider.RequiredKeys = []v1alpha1.KeyRule{{Name: "tls.crt", Format: "TLS"}}
			}),
			secret(pair), noon.Add(time.Hour + time.Second),
		},
		"fraction of a second": {
			check(func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.Rotation = &v1alpha1.RotationPolicy{MaxAge: &age} }),
			secret(rotated), noon.Add(23 * time.Hour),
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := newFixture(t, tc.secret)
			if err := b.observe(t, tc.mg); err != nil {
				t.Fatal(err)
			}
			if got := tc.mg.Status.AtProvider.NextCheckTime; got == nil || !got.Time.Equal(tc.next) {
				t.Errorf("next check: got %v, want %v", got, tc.next)
			}
			stored, err := json.Marshal(tc.mg)
			if err != nil {
				t.Fatal(err)
			}
			read := &v1alpha1.SecretCheck{}
			if err := json.Unmarshal(stored, read); err != nil {
				t.Fatal(err)
			}
			was := read.DeepCopy()
			b.at = b.at.Add(time.Minute)
			if err := b.observe(t, read); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(was.Status.AtProvider, read.Status.AtProvider); diff != "" {
				t.Errorf("the status changed: -stored, +got:\n%s", diff)
			}
		})
	}
}

// TestDeadlineBeforeQuietTime verifies that a Secret that changes often does not delay the next
// check.
func TestDeadlineBeforeQuietTime(t *testing.T) {
	age := "24h"
	mg := check(func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.Rotation = &v1alpha1.RotationPolicy{MaxAge: &age} })
	b := newFixture(t, secret(func(s *corev1.Secret) {
		s.Annotations = map[string]string{contract.DefaultRotatedAtAnnotation: noon.Add(3*time.Second - 24*time.Hour).Format(time.RFC3339)}
	}))
	for i := range 2 {
		s := &corev1.Secret{}
		if err := b.kube.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: "orders-db"}, s); err != nil {
			t.Fatal(err)
		}
		s.Data["password"] = []byte{byte(i)}
		if err := b.kube.Update(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		if err := b.observe(t, mg); err != nil {
			t.Fatal(err)
		}
		if d := pollInterval(func() time.Time { return b.at })(mg, time.Minute); d != 3*time.Second {
			t.Errorf("check %d: poll interval is %s, want 3s until the Secret is too old", i, d)
		}
	}
}

// TestTruncation verifies that the status lists a limited number of findings, but counts all.
func TestTruncation(t *testing.T) {
	for _, n := range []int{maxFindings, maxFindings + 1, contract.MaxRules} {
		var rules []contract.Rule
		for i := range n {
			rules = append(rules, contract.Rule{Name: fmt.Sprintf("K%03d", i)})
		}
		mg := check(func(c *v1alpha1.SecretCheck) { c.Spec.ForProvider.RequiredKeys = rules })
		if err := newFixture(t, secret()).observe(t, mg); err != nil {
			t.Fatal(err)
		}
		got := mg.Status.AtProvider
		if int(got.MissingKeyCount) != n || int(got.ViolationCount) != n || got.Truncated != (n > maxFindings) {
			t.Errorf("%d findings: got %d missing, %d violations, truncated %t", n, got.MissingKeyCount, got.ViolationCount, got.Truncated)
		}
		if len(got.MissingKeys) != maxFindings || len(got.Violations) != maxFindings || got.MissingKeys[63] != "K063" {
			t.Errorf("%d findings: want the first %d, got %d missing and %d violations", n, maxFindings, len(got.MissingKeys), len(got.Violations))
		}
	}
}

// TestTruncationOfWarningsAndCertificates verifies the limit for the lists that have no count.
func TestTruncationOfWarningsAndCertificates(t *testing.T) {
	for _, r := range []contract.Result{
		{Warnings: make([]contract.Violation, maxFindings+1)},
		{Certificates: make([]v1alpha1.CertificateStatus, maxFindings+1)},
	} {
		got := decision{result: r}.observation(check(), noon)
		if len(got.Warnings)+len(got.Certificates) != maxFindings || !got.Truncated {
			t.Errorf("got %d warnings, %d certificates, truncated %t", len(got.Warnings), len(got.Certificates), got.Truncated)
		}
	}
}
