package consume

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract"
)

// This file checks that one container gets the keys of a contract as environment variables. It checks
// env first, because env takes precedence. Keys without a variable there must come from envFrom.

// check adds findings if the container does not consume the Secret. A rule names a key, r.Name, and
// the variable for it, r.Variable(). The two differ if the rule has an envName.
//
// An envFrom cannot rename a key. If env lacks the variable, the consumption mode decides:
//
//   - EnvVars never accepts an envFrom.
//   - Any, the default, accepts an envFrom if the variable has the name of the key.
//   - EnvFrom ignores the envName, and expects a variable with the name of the key.
func (c *container) check(target Target) {
	envFromAllowed := target.Consumption != contract.ConsumptionEnvVars
	ignoreEnvName := target.Consumption == contract.ConsumptionEnvFrom
	var envFromRules []contract.Rule // Rules for keys that only an envFrom can set.
	for _, r := range target.Rules {
		renamed := r.Variable() != r.Name
		switch {
		case inEnv(c.Container, r.Variable()):
			c.checkVariable(r.Variable(), target.Secret, r)
		case ignoreEnvName && inEnv(c.Container, r.Name):
			c.checkVariable(r.Name, target.Secret, r)
		case ignoreEnvName || (envFromAllowed && !renamed):
			envFromRules = append(envFromRules, r)
		case r.IsRequired():
			c.add(contract.ReasonRequiredReferenceMissing, ".env[%s]", r.Variable())
		}
	}
	if envFromAllowed {
		c.checkEnvFrom(target, envFromRules)
	}
}

func inEnv(c corev1.Container, name string) bool {
	return slices.ContainsFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == name })
}

// checkVariable checks that a variable refers to the key of a rule. If env has several variables with
// the name, all of them must be correct.
func (c *container) checkVariable(name, secret string, r contract.Rule) {
	conflicts := func(e corev1.EnvVar) bool { return e.Name == name && !refersToKey(e, secret, r.Name) }
	optional := func(e corev1.EnvVar) bool { return e.Name == name && isTrue(e.ValueFrom.SecretKeyRef.Optional) }
	switch {
	case slices.ContainsFunc(c.Env, conflicts):
		c.add(contract.ReasonEnvConflict, ".env[%s]", name)
	case r.IsRequired() && slices.ContainsFunc(c.Env, optional): // Without conflicts, each has a secretKeyRef.
		c.add(contract.ReasonOptionalReferenceNotAllowed, ".env[%s]", name)
	}
}

// checkEnvFrom checks that an envFrom with the Secret sets the keys of the rules. It must exist if a
// key is required, or if the consumption mode is EnvFrom.
func (c *container) checkEnvFrom(target Target, rules []contract.Rule) {
	required := slices.ContainsFunc(rules, contract.Rule.IsRequired)
	lastUnprefixed, lastPrefixed := -1, -1 // Indexes in c.EnvFrom of references to the Secret.
	allOptional := true
	for i, source := range c.EnvFrom {
		if source.SecretRef == nil || source.SecretRef.Name != target.Secret {
			continue
		}
		if source.Prefix != "" {
			lastPrefixed = i
			continue
		}
		lastUnprefixed = i
		allOptional = allOptional && isTrue(source.SecretRef.Optional)
	}
	if lastUnprefixed < 0 {
		if required || target.Consumption == contract.ConsumptionEnvFrom {
			c.reportMissingEnvFrom(target, rules, lastPrefixed)
		}
		return
	}

	if required && allOptional {
		c.add(contract.ReasonOptionalReferenceNotAllowed, ".envFrom[%d].secretRef.optional", lastUnprefixed)
	}
	for _, r := range rules {
		if r.IsRequired() && !contract.PortableVariable(r.Name) {
			c.add(contract.ReasonKeyNotPortable, ".envFrom[%d][%s]", lastUnprefixed, r.Name)
		}
	}
	// A later envFrom takes precedence. Its keys are not known here, so it can override any variable
	// that starts with its prefix. It cannot set the prefix alone, because a key is never empty.
	for i := lastUnprefixed + 1; i < len(c.EnvFrom); i++ {
		prefix := c.EnvFrom[i].Prefix
		canOverride := func(r contract.Rule) bool { return strings.HasPrefix(r.Name, prefix) && r.Name != prefix }
		if slices.ContainsFunc(rules, canOverride) {
			c.add(contract.ReasonAmbiguousEnvPrecedence, ".envFrom[%d]", i)
		}
	}
}

// reportMissingEnvFrom adds the most specific findings for a container without a usable envFrom.
// lastPrefixed is the index of the last envFrom with the Secret and a prefix, or -1.
func (c *container) reportMissingEnvFrom(target Target, rules []contract.Rule, lastPrefixed int) {
	mount := slices.IndexFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return len(volumeRefs(c.volumeOf(m), target.Secret)) > 0 })
	switch {
	case lastPrefixed >= 0:
		c.add(contract.ReasonUnsupportedConsumptionMode, ".envFrom[%d].prefix", lastPrefixed)
	case mount >= 0:
		c.add(contract.ReasonUnsupportedConsumptionMode, ".volumeMounts[%d]", mount)
	case target.Consumption == contract.ConsumptionEnvFrom:
		c.add(contract.ReasonRequiredReferenceMissing, ".envFrom")
	default:
		for _, r := range rules {
			if r.IsRequired() {
				c.add(contract.ReasonRequiredReferenceMissing, ".env[%s]", r.Variable())
			}
		}
	}
}

// volumeOf returns the volume of a mount, or an empty volume if it does not exist.
func (c *container) volumeOf(m corev1.VolumeMount) corev1.Volume {
	if i := slices.IndexFunc(c.volumes, func(v corev1.Volume) bool { return v.Name == m.Name }); i >= 0 {
		return c.volumes[i]
	}
	return corev1.Volume{}
}

func isTrue(b *bool) bool { return b != nil && *b }
