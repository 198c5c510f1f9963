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
	// MaxWorkloads is the maximum number of workloads.
	MaxWorkloads = 32

	// MaxContainers is the maximum number of containers of a workload.
	MaxContainers = 16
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

// A Spec is the flattened spec of a SecretContract, with its defaults set.
type Spec struct {
	// Secret is the name of the Secret.
	Secret string

	Rules []Rule

	// ExternalSecret is the name of the ExternalSecret that must deliver the Secret, if any.
	ExternalSecret string

	// ExternalSecretAPIVersion must be one of SupportedExternalSecretVersions, such as
	// external-secrets.io/v1.
	ExternalSecretAPIVersion        string
	SupportedExternalSecretVersions []string

	Workloads []Workload

	// InjectionMode is empty, Disabled or InjectionEnvVars. Other modes are not implemented.
	InjectionMode string

	// RestartOnChange restarts Workloads when the data of the Secret changes.
	RestartOnChange bool

	// MaxAge since the last rotation. Nil means no limit.
	MaxAge *time.Duration

	// RotatedAtAnnotation is the key of the annotation with the time of the last rotation.
	RotatedAtAnnotation string

	Policy v1alpha1.Policy
}

// DefaultRotatedAtAnnotation is the default annotation with the time of a Secret's last rotation.
const DefaultRotatedAtAnnotation = "terdut.ryuvia.com/rotated-at"

// NewSpec converts a contract. The versions are the supported API versions of External Secrets.
func NewSpec(p v1alpha1.ContractParameters, versions []string) Spec {
	s := Spec{
		Secret: p.SecretRef.Name, Rules: p.RequiredKeys, Workloads: p.WorkloadRefs,
		SupportedExternalSecretVersions: versions, RotatedAtAnnotation: DefaultRotatedAtAnnotation,
	}
	if ref := p.ExternalSecretRef; ref != nil {
		s.ExternalSecret, s.ExternalSecretAPIVersion = ref.Name, ref.APIVersion
	}
	if p.Injection != nil {
		s.InjectionMode = p.Injection.Mode
	}
	if p.Policy != nil {
		s.Policy = *p.Policy
	}
	if r := p.Rotation; r != nil {
		s.RestartOnChange = r.RestartOnChange
		s.RotatedAtAnnotation = cmp.Or(r.RotatedAtAnnotation, DefaultRotatedAtAnnotation)
		if r.MaxAge != nil {
			d, _ := time.ParseDuration(*r.MaxAge) // After an error it is zero, which Check refuses.
			s.MaxAge = &d
		}
	}
	return s
}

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

// Check validates the spec itself, without a Secret. Each violation names an invalid field.
func (s Spec) Check() Result {
	_, f := compile(s.Rules)
	require := func(field string, valid bool) { f.requireInSpec("", field, valid) }

	require(RuleSecretRef, validName(s.Secret))
	if s.ExternalSecret != "" {
		require(RuleExternalSecretRef, validName(s.ExternalSecret))
		require(RuleExternalSecretRef, slices.Contains(s.SupportedExternalSecretVersions, s.ExternalSecretAPIVersion))
	}
	require(RuleWorkloadRefs, validWorkloads(s.Workloads))
	if s.InjectionMode != "" && s.InjectionMode != "Disabled" {
		require(RuleInjection, s.InjectionMode == InjectionEnvVars && s.injectable())
	}
	require(RuleRestartOnChange, !s.RestartOnChange || len(s.Workloads) > 0)
	require(RuleMaxAge, s.MaxAge == nil || *s.MaxAge > 0)
	require(RuleRotatedAtAnnotation, s.RotatedAtAnnotation == "" || len(content.IsLabelKey(s.RotatedAtAnnotation)) == 0)

	// A check that the policy requires must be configured.
	require(RulePolicy, !s.Policy.RequireExternalSecretReady || s.ExternalSecret != "")
	require(RulePolicy, !s.Policy.RequireWorkloadReference || len(s.Workloads) > 0)
	require(RulePolicy, !s.Policy.RequireRotationPolicy || s.MaxAge != nil)
	return f.result()
}

// injectable reports whether variables can be added to all workloads. Their containers must be
// named, so that no other container gets the Secret.
func (s Spec) injectable() bool {
	unsupported := func(w Workload) bool {
		namesMainContainers := len(w.Containers) > 0 && !w.IncludeInitContainers
		return w.APIVersion != "apps/v1" || !namesMainContainers || w.Consumption == ConsumptionEnvFrom
	}
	notPortable := func(r Rule) bool { return !PortableVariable(r.Variable()) }
	return len(s.Workloads) > 0 && !slices.ContainsFunc(s.Workloads, unsupported) && !slices.ContainsFunc(s.Rules, notPortable)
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
