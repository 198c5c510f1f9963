package index

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	openbaov1alpha1 "github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	postgresqlv1alpha1 "github.com/ryuvia/provider-terdut/apis/postgresql/v1alpha1"
	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestKeys verifies that an empty object has all indexes of its kind, and that they have a key for each
// reference that is set.
func TestKeys(t *testing.T) {
	const secrets = `{passwordFrom: {secretKeyRef: {name: a}}, loginCheck: {secretRef: {name: b}}}`
	for _, tc := range []struct {
		object             client.Object
		forProvider, index string
		want               []string
	}{
		{&postgresqlv1alpha1.PGDatabase{}, `{owner: {passwordFrom: {baoSecretRef: {name: a}}}}`, ByBaoSecret, []string{"a"}},
		{&postgresqlv1alpha1.PGLogin{}, secrets, BySecret, []string{"a", "b"}},
		{&postgresqlv1alpha1.PGLogin{}, secrets, ByBaoSecret, nil},
		{&openbaov1alpha1.BaoSecret{}, `{data: [{}, {valueFrom: {secretKeyRef: {name: a}}}]}`, BySecret, []string{"a"}},
		{&secretsv1alpha1.SecretCheck{}, `{workloadRefs: [{kind: Deployment, name: a}]}`, SecretCheckByWorkload, []string{"a"}},
	} {
		keys := Of(tc.object)[tc.index]
		if err := yaml.Unmarshal([]byte("spec: {forProvider: "+tc.forProvider+"}"), tc.object); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(tc.want, keys(tc.object), cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%T by %s: -want, +got:\n%s", tc.object, tc.index, diff)
		}
	}
}
