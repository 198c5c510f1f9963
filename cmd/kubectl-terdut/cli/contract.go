package cli

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	kyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/contract"
)

func (c *command) contract() *cobra.Command {
	cmd := &cobra.Command{Use: "contract", Short: "Work with SecretContracts"}
	files, now := []string{}, time.Time{}
	check := &cobra.Command{
		Use:   "check -f FILE",
		Short: "Check a SecretContract against a Secret, without a cluster",
		Long: "Check SecretContracts against Secrets in YAML files, for example in a pipeline. The command needs no cluster,\n" +
			"and never prints a value of a Secret.\n\nExit codes: 0 valid, 1 violated, 2 the contract or the input is invalid.",
		Example: "  kubectl terdut contract check -f contract.yaml -f secret.yaml",
		Args:    cobra.NoArgs,
		RunE:    func(*cobra.Command, []string) error { return c.checkContracts(files, cmp.Or(now, c.Now())) },
	}
	check.Flags().StringArrayVarP(&files, "filename", "f", nil, "YAML file with SecretContracts and Secrets, or - for standard input. Can be repeated.")
	check.Flags().TimeVar(&now, "at", now, []string{time.RFC3339}, "Time in RFC 3339 format for the checks of certificates and age. Default: now.")
	_ = check.MarkFlagRequired("filename") // The flag exists.
	cmd.AddCommand(check)
	return cmd
}

func (c *command) checkContracts(files []string, now time.Time) error {
	m := manifests{secrets: map[types.NamespacedName]*corev1.Secret{}}
	for _, f := range files {
		if err := m.read(c.In, f); err != nil {
			return fmt.Errorf("cannot read file %q: %w", f, err)
		}
	}
	if len(m.contracts) == 0 {
		return errors.New("no file contains a SecretContract")
	}
	code := exitOK
	for _, sc := range m.contracts {
		code = max(code, checkContract(c.Out, sc, m.secrets, now))
	}
	return exit(code)
}

// checkContract prints the violations of a contract and returns the exit code. It cannot check the
// ExternalSecret and the workloads of the contract.
func checkContract(out io.Writer, c *v1alpha1.SecretContract, secrets map[types.NamespacedName]*corev1.Secret, now time.Time) int {
	report := func(format string, args ...any) {
		_, _ = fmt.Fprintf(out, "%s/%s: "+format+"\n", append([]any{c.Namespace, c.Name}, args...)...)
	}
	// No API server has set the defaults of the schema, so set them here.
	spec := contract.NewSpec(c.Spec.ContractParameters)
	for i, w := range spec.WorkloadRefs {
		spec.WorkloadRefs[i].APIVersion = cmp.Or(w.APIVersion, "apps/v1")
	}
	// Only the provider knows which versions of ExternalSecret it supports, so accept the contract's.
	supportedVersions := []string{spec.ExternalSecretRef.APIVersion}
	if r := spec.Check(supportedVersions); !r.SpecValid {
		for _, v := range r.Violations {
			report("%s %s", subject(v), v.Reason)
		}
		return exitError
	}
	secret, ok := secrets[types.NamespacedName{Namespace: c.Namespace, Name: spec.SecretRef.Name}]
	if !ok {
		report("Secret %q: %s", spec.SecretRef.Name, contract.ReasonSecretNotFound)
		return exitProblem
	}

	data := map[string][]byte{}
	maps.Copy(data, secret.Data)
	for key, value := range secret.StringData { // The API server merges stringData into data.
		data[key] = []byte(value)
	}
	code := exitOK
	r := contract.Evaluate(spec.RequiredKeys, data, now)
	for _, v := range r.Violations {
		report("%s %s", subject(v), v.Reason)
		code = exitProblem
	}
	for _, v := range r.Warnings {
		report("%s %s (warning)", subject(v), v.Reason)
	}
	if spec.MaxAge != nil {
		at, exists := secret.Annotations[spec.Rotation.RotatedAtAnnotation]
		if reason, _ := contract.Rotation(at, exists, *spec.MaxAge, now); reason != contract.ReasonNone {
			note := " (not required)"
			if spec.Policy.RequireRotationPolicy {
				code, note = exitProblem, ""
			}
			report("annotation %q %s%s", spec.Rotation.RotatedAtAnnotation, reason, note)
		}
	}
	if spec.ExternalSecretRef.Name != "" || len(spec.WorkloadRefs) > 0 {
		report("ExternalSecret and workloads are not checked without a cluster")
	}
	if code == exitOK {
		report("%s", contract.ReasonRulesSatisfied)
	}
	return code
}

// subject returns the key and the rule of a violation.
func subject(v contract.Violation) string {
	if v.Key == "" {
		return fmt.Sprintf("rule %s:", v.Rule)
	}
	return fmt.Sprintf("key %q, rule %s:", v.Key, v.Rule)
}

// maxInput is the largest size of a file in bytes. A Secret has at most 1 MiB.
const maxInput = 16 << 20

// manifests are the contracts and Secrets of the input files.
type manifests struct {
	contracts []*v1alpha1.SecretContract
	secrets   map[types.NamespacedName]*corev1.Secret
}

// read adds the documents of a file, or those of in if the name is "-".
func (m *manifests) read(in io.Reader, name string) error {
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		defer func() { _ = f.Close() }()
		in = f
	}
	b, err := io.ReadAll(io.LimitReader(in, maxInput+1))
	if err != nil || len(b) > maxInput {
		return cmp.Or(err, fmt.Errorf("it is larger than %d bytes", maxInput))
	}
	r := kyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(b)))
	for n := 1; ; n++ {
		doc, err := r.Read()
		if errors.Is(err, io.EOF) {
			return nil
		}
		// Never include the parser's error if the document may be a Secret: it could quote a value.
		t := metav1.TypeMeta{}
		if err != nil || yaml.Unmarshal(doc, &t) != nil {
			return fmt.Errorf("document %d is not a YAML object", n)
		}
		switch t.Kind {
		case "SecretContract":
			c := &v1alpha1.SecretContract{}
			if err := yaml.UnmarshalStrict(doc, c); err != nil {
				return fmt.Errorf("document %d is an invalid SecretContract: %w", n, err)
			}
			m.contracts = append(m.contracts, c)
		case "Secret":
			s := &corev1.Secret{}
			if yaml.Unmarshal(doc, s) != nil {
				return fmt.Errorf("document %d is an invalid Secret", n)
			}
			m.secrets[types.NamespacedName{Namespace: s.Namespace, Name: s.Name}] = s
		}
	}
}
