package contract

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// Limits of a contract.
const (
	MaxWorkloads  = 32
	MaxContainers = 16 // For each workload.
)

// How containers must read a Secret into their environment. The default is ConsumptionAny.
const (
	ConsumptionAny     = "Any"
	ConsumptionEnvFrom = "EnvFrom"
	ConsumptionEnvVars = "EnvVars"
)

// InjectionEnvVars is the injection mode that adds a variable for each rule to the containers of the
// workloads.
const InjectionEnvVars = "EnvVars"

// workloadKinds has the supported kinds by API version.
var workloadKinds = map[string][]string{
	"apps/v1":              {"Deployment", "StatefulSet", "DaemonSet"},
	"batch/v1":             {"Job", "CronJob"},
	"argoproj.io/v1alpha1": {"Rollout"},
}

// DefaultRotatedAtAnnotation is the default annotation with the time of a Secret's last rotation.
const DefaultRotatedAtAnnotation = "terdut.ryuvia.com/rotated-at"

// A Spec is the spec of a contract in which ExternalSecretRef, Injection, Rotation and Policy are
// never nil. Use NewSpec to get one.
type Spec struct {
	v1alpha1.ContractParameters

	// MaxAge is the parsed Rotation.MaxAge. Nil means no limit.
	MaxAge *time.Duration
}

// NewSpec returns a copy of a contract in which all sections exist.
func NewSpec(p v1alpha1.ContractParameters) Spec {
	s := Spec{ContractParameters: *p.DeepCopy()}
	s.ExternalSecretRef = orEmpty(s.ExternalSecretRef)
	s.Injection = orEmpty(s.Injection)
	s.Policy = orEmpty(s.Policy)
	s.Rotation = orEmpty(s.Rotation)
	s.Rotation.RotatedAtAnnotation = cmp.Or(s.Rotation.RotatedAtAnnotation, DefaultRotatedAtAnnotation)
	if s.Rotation.MaxAge != nil {
		d, _ := time.ParseDuration(*s.Rotation.MaxAge) // After an error it is zero, which Check refuses.
		s.MaxAge = &d
	}
	return s
}

// orEmpty returns an optional section of the spec, or an empty one if it is not set.
func orEmpty[T any](section *T) *T { return cmp.Or(section, new(T)) }

// Sorted returns a copy with sorted lists. Their order has no meaning, and server-side apply can
// change it.
func Sorted(p v1alpha1.ContractParameters) v1alpha1.ContractParameters {
	s := *p.DeepCopy()
	slices.SortStableFunc(s.RequiredKeys, func(a, b v1alpha1.KeyRule) int { return cmp.Compare(a.Name, b.Name) })
	for _, k := range s.RequiredKeys {
		if k.TLS != nil {
			slices.Sort(k.TLS.HostNames)
		}
	}
	slices.SortStableFunc(s.WorkloadRefs, func(a, b v1alpha1.WorkloadReference) int {
		return cmp.Or(cmp.Compare(a.APIVersion, b.APIVersion), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	for _, w := range s.WorkloadRefs {
		slices.Sort(w.Containers)
	}
	return s
}

// Check validates the spec itself, without a Secret. Each violation names an invalid field. The
// versions are the supported API versions of External Secrets, such as external-secrets.io/v1.
func (s Spec) Check(versions []string) Result {
	res := validateRules(s.RequiredKeys)
	require := func(field string, valid bool) { res.requireInSpec("", field, valid) }

	require("secretRef", validName(s.SecretRef.Name))
	if ref := s.ExternalSecretRef; ref.Name != "" {
		require("externalSecretRef", validName(ref.Name) && slices.Contains(versions, ref.APIVersion))
	}
	require("workloadRefs", validWorkloads(s.WorkloadRefs))
	if mode := s.Injection.Mode; mode != "" && mode != "Disabled" {
		require("injection", mode == InjectionEnvVars && s.injectable())
	}
	require("rotation.restartOnChange", !s.Rotation.RestartOnChange || len(s.WorkloadRefs) > 0)
	require("rotation.maxAge", s.MaxAge == nil || *s.MaxAge > 0)
	require("rotation.rotatedAtAnnotation", len(content.IsLabelKey(s.Rotation.RotatedAtAnnotation)) == 0)

	// A check that the policy requires must be configured.
	require(RulePolicy, !s.Policy.RequireExternalSecretReady || s.ExternalSecretRef.Name != "")
	require(RulePolicy, !s.Policy.RequireWorkloadReference || len(s.WorkloadRefs) > 0)
	require(RulePolicy, !s.Policy.RequireRotationPolicy || s.MaxAge != nil)
	return res.sorted()
}

// injectable reports whether variables can be added to all workloads. Their containers must be
// named, so that no other container gets the Secret.
func (s Spec) injectable() bool {
	for _, w := range s.WorkloadRefs {
		namesMainContainers := len(w.Containers) > 0 && !w.IncludeInitContainers
		if w.APIVersion != "apps/v1" || !namesMainContainers || w.Consumption == ConsumptionEnvFrom {
			return false
		}
	}
	notPortable := func(r Rule) bool { return !PortableVariable(r.Variable()) }
	return len(s.WorkloadRefs) > 0 && !slices.ContainsFunc(s.RequiredKeys, notPortable)
}

func validWorkloads(workloads []Workload) bool {
	if len(workloads) > MaxWorkloads {
		return false
	}
	seen := map[[3]string]bool{}
	for _, w := range workloads {
		id := [3]string{w.APIVersion, w.Kind, w.Name}
		if seen[id] || !validWorkload(w) {
			return false
		}
		seen[id] = true
	}
	return true
}

func validWorkload(w Workload) bool {
	if !slices.Contains(workloadKinds[w.APIVersion], w.Kind) || !validName(w.Name) || len(w.Containers) > MaxContainers {
		return false
	}
	for i, name := range w.Containers {
		if name == "" || slices.Contains(w.Containers[:i], name) {
			return false
		}
	}
	return slices.Contains([]string{"", ConsumptionAny, ConsumptionEnvFrom, ConsumptionEnvVars}, w.Consumption)
}

func validName(name string) bool { return len(content.IsDNS1123Subdomain(name)) == 0 }
