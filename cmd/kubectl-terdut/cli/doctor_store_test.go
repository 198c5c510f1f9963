package cli

import (
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/package/install"
)

func TestDoctorChecksTheClusterSecretStore(t *testing.T) {
	bao := config(baoGroup, "True Probed")
	bao.mods = append(bao.mods, set("https://bao", "spec", "address"), set("kv", "spec", "mount"),
		set(install.NamespaceAccess, "spec", "access", "namespaceStore"))
	for want, field := range map[string]string{
		"":                                   "metadata.labels.team",
		"needs a ClusterSecretStore":         "metadata.name",
		"has another server, namespace":      "spec.provider.vault.namespace",
		"namespace or mount":                 "spec.provider.vault.path",
		"does not log in from the namespace": "spec.provider.vault.auth.kubernetes.serviceAccountRef.namespace",
	} {
		kube, store := doctorCluster(true, bao), install.NamespaceStore(map[string]any{"server": "https://bao", "path": "kv"})
		set("other", strings.Split(field, ".")...)(store)
		if err := kube.Create(t.Context(), store); err != nil {
			t.Fatal(err)
		}
		if _, out, _ := run(t, kube, "", "doctor"); !strings.Contains(out, want) || want == "" && strings.Contains(out, "ClusterSecretStore") {
			t.Errorf("with another %s: want %q in:\n%s", field, want, out)
		}
	}
}
