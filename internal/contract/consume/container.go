package consume

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract"
)

// This file checks that one container gets the keys of a contract as environment variables. It checks
// env first, because env takes precedence. Keys without a variable there must come from envFrom.

// check adds findings if the container does not consume the Secret.
func (c *container) check(target Target) {
	envFromAllowed := target.Consumption != contract.ConsumptionEnvVars
	var envFromRules []contract.Rule // Rules for keys that only an envFrom can set.
	for _, r := range target.Rules {
		variable := c.expectedVariable(r, target.Consumption)
		switch {
		case inEnv(c.Container, variable):
			c.checkVariable(variable, target.Secret, r)
		case envFromAllowed && variable == r.Name: // An envFrom cannot rename a key.
			envFromRules = append(envFromRules, r)
		case r.IsRequired():
			c.add(contract.ReasonRequiredReferenceMissing, ".env[%s]", variable)
		}
	}
	if envFromAllowed {
		c.checkEnvFrom(target, envFromRules)
	}
}

// expectedVariable returns the variable that must have the key of a rule: the rule's envName, or
// else the name of the key. ConsumptionEnvFrom ignores an envName that is not in env.
func (c *container) expectedVariable(r contract.Rule, consumption string) string {
	if consumption == contract.ConsumptionEnvFrom && !inEnv(c.Container, r.Variable()) {
		return r.Name
	}
	return r.Variable()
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
	// that starts with its prefix.
	for i := lastUnprefixed + 1; i < len(c.EnvFrom); i++ {
		prefix := c.EnvFrom[i].Prefix
		canOverride := func(r contract.Rule) bool { return r.Name != prefix && strings.HasPrefix(r.Name, prefix) }
		if slices.ContainsFunc(rules, canOverride) {
			c.add(contract.ReasonAmbiguousEnvPrecedence, ".envFrom[%d]", i)
		}
	}
}

// reportMissingEnvFrom adds the most specific findings for a container without a usable envFrom.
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
