package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	secretsv1alpha1 "github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/cluster/local/toolchain"
)

// gate runs the script of the examples. It returns the exit code and the output.
func gate(t *testing.T, ns, name, seconds string) (int, string) {
	t.Helper()
	tools, err := toolchain.Ensure(t.Context(), []string{toolchain.Kubectl}, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	c := osexec.CommandContext(t.Context(), filepath.Join("..", "..", "examples", "gates", "wait-for-contract.sh"), ns, name, seconds)
	bin := t.TempDir()
	if err := os.Symlink(tools[toolchain.Kubectl], filepath.Join(bin, "kubectl")); err != nil {
		t.Fatal(err)
	}
	c.Env = append(os.Environ(), "KUBECONFIG="+p.Kubeconfig, "PATH="+bin+":"+os.Getenv("PATH"))
	out, err := c.CombinedOutput()
	if exit := (*osexec.ExitError)(nil); errors.As(err, &exit) {
		return exit.ExitCode(), string(out)
	} else if err != nil {
		t.Fatal(err)
	}
	return 0, string(out)
}

// workload returns the Deployment api.
func workload(ns string) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "api"}}
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "api"}}
	d.Spec.Template.Labels = d.Spec.Selector.MatchLabels
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "api", Image: "api"}}
	return d
}

// TestContractGates verifies that the script of the examples and the admission policy accept only a
// verdict about the current contract. test/admission has the other tests of the policy.
func TestContractGates(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	if err := p.ApplyFile(t.Context(), "package/install/contract-gate.yaml"); err != nil {
		t.Fatal(err)
	}
	gated := &corev1.Namespace{}
	change(t, client.ObjectKey{Name: ns}, gated, func() { metav1.SetMetaDataLabel(&gated.ObjectMeta, "terdut.ryuvia.com/contract-gate", "Deny") })
	// The policy reads contracts from a cache, which can be outdated for a moment.
	admits := func(what string, want bool) {
		t.Helper()
		eventually(t, what, func(ctx context.Context) error {
			err := p.Client.Create(ctx, workload(ns), client.DryRunAll)
			if err != nil && !strings.Contains(err.Error(), "terdut-contract-gate") {
				return err
			}
			if got := err == nil; got != want {
				return fmt.Errorf("admitted: %t", got)
			}
			return nil
		})
	}

	const workloads = "  workloadRefs: [{kind: Deployment, name: api}]\n"
	u := contract(t, ns, workloads+"  requiredKeys: [{name: password, minLength: 4}]\n")
	says(t, u, "Satisfied", "False SecretNotFound")
	admits("a workload without its Secret to be refused", false)
	if code, said := gate(t, ns, "orders", "20"); code != 1 || !strings.Contains(said, "SecretNotFound") {
		t.Errorf("gate without a Secret: got exit code %d and %q, want 1 and the reason", code, said)
	}
	if code, said := gate(t, ns, "missing", "3"); code != 2 {
		t.Errorf("gate without a contract: got exit code %d and %q, want 2", code, said)
	}

	writeSecret(t, ns, map[string]string{"password": "long-enough"}, nil)
	if code, said := gate(t, ns, "orders", "120"); code != 0 {
		t.Errorf("gate with a satisfied contract: got exit code %d and %q, want 0", code, said)
	}
	says(t, u, "Satisfied", "True RulesSatisfied")
	admits("a workload with a satisfied contract to be accepted", true)

	// While the provider does not answer, the old verdict must not count for a changed contract.
	l := &secretsv1alpha1.SecretCheckList{}
	if err := p.Client.List(t.Context(), l, client.InNamespace(ns)); err != nil || len(l.Items) != 1 {
		t.Fatalf("found %d SecretChecks (error %v), want 1", len(l.Items), err)
	}
	c := &l.Items[0]
	pause := func(v string) {
		t.Helper()
		change(t, client.ObjectKeyFromObject(c), c, func() { metav1.SetMetaDataAnnotation(&c.ObjectMeta, "crossplane.io/paused", v) })
	}
	pause("true")
	contract(t, ns, workloads+"  requiredKeys: [{name: password, minLength: 5}]\n")
	admits("a workload with an old verdict to be refused", false)
	if code, said := gate(t, ns, "orders", "5"); code != 1 {
		t.Errorf("gate without an answer: got exit code %d and %q, want 1", code, said)
	}

	// If the contract changes while the gate waits, the gate fails immediately.
	requested := func() string {
		t.Helper()
		if err := p.Client.Get(t.Context(), client.ObjectKeyFromObject(u), u); err != nil {
			t.Fatal(err)
		}
		r, _, _ := unstructured.NestedString(u.Object, "spec", "checkRequest")
		return r
	}
	before := requested()
	done := make(chan string)
	go func() {
		code, said := gate(t, ns, "orders", "200")
		done <- strconv.Itoa(code) + " " + said
	}()
	eventually(t, "the gate to request a check", func(context.Context) error {
		if requested() == before {
			return errors.New("it has not requested one")
		}
		return nil
	})
	contract(t, ns, workloads+"  requiredKeys: [{name: password, minLength: 6}]\n")
	if said := <-done; !strings.HasPrefix(said, "1 ") || !strings.Contains(said, "was changed") {
		t.Errorf("gate with a changed contract: got %q, want exit code 1 and the reason", said)
	}
	// Two gates can wait for the same contract.
	both := make(chan string)
	for range 2 {
		before := requested()
		go func() {
			code, said := gate(t, ns, "orders", "200")
			both <- strconv.Itoa(code) + " " + said
		}()
		eventually(t, "the gate to request a check", func(context.Context) error {
			if requested() == before {
				return errors.New("it has not requested one")
			}
			return nil
		})
	}
	pause("false")
	for range 2 {
		if said := <-both; !strings.HasPrefix(said, "0 ") {
			t.Errorf("one of two gates: got %q, want exit code 0", said)
		}
	}
	admits("the workload to be accepted again", true)
}
