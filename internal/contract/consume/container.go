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
	var envFrom []contract.Rule // Rules for keys that only an envFrom can set.
	for _, r := range target.Rules {
		variable := r.Variable()
		if target.Consumption == contract.ConsumptionEnvFrom && !inEnv(c.Container, variable) {
			variable = r.Name // An envFrom always uses the name of the key.
		}
		switch {
		case inEnv(c.Container, variable):
			c.checkVariable(variable, target.Secret, r)
		case target.Consumption != contract.ConsumptionEnvVars && variable == r.Name:
			envFrom = append(envFrom, r)
		case r.IsRequired():
			// The mode does not allow envFrom, or envFrom cannot give the variable its name.
			c.add(contract.ReasonRequiredReferenceMissing, ".env[%s]", variable)
		}
	}
	if target.Consumption != contract.ConsumptionEnvVars {
		c.checkEnvFrom(target, envFrom)
	}
}

// inEnv reports whether env has a variable with the name.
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
	case r.IsRequired() && slices.ContainsFunc(c.Env, optional):
		c.add(contract.ReasonOptionalReferenceNotAllowed, ".env[%s]", name)
	}
}

// checkEnvFrom checks that an envFrom with the Secret sets the keys of the rules. It must exist if a
// key is required, or if the consumption mode is EnvFrom.
func (c *container) checkEnvFrom(target Target, rules []contract.Rule) {
	required := slices.ContainsFunc(rules, contract.Rule.IsRequired)
	last, lastPrefixed := -1, -1 // Indexes of the last envFrom with the Secret, without and with a prefix.
	allOptional := true
	for i, source := range c.EnvFrom {
		if source.SecretRef == nil || source.SecretRef.Name != target.Secret {
			continue
		}
		if source.Prefix != "" {
			lastPrefixed = i
			continue
		}
		last = i
		allOptional = allOptional && isTrue(source.SecretRef.Optional)
	}
	if last < 0 {
		if required || target.Consumption == contract.ConsumptionEnvFrom {
			c.reportMissingEnvFrom(target, rules, lastPrefixed)
		}
		return
	}

	if required && allOptional {
		c.add(contract.ReasonOptionalReferenceNotAllowed, ".envFrom[%d].secretRef.optional", last)
	}
	for _, r := range rules {
		if r.IsRequired() && !contract.PortableVariable(r.Name) {
			c.add(contract.ReasonKeyNotPortable, ".envFrom[%d][%s]", last, r.Name)
		}
	}
	// A later envFrom takes precedence, and its keys are not known here.
	for i, source := range c.EnvFrom[last+1:] {
		overrides := func(r contract.Rule) bool {
			return len(r.Name) > len(source.Prefix) && strings.HasPrefix(r.Name, source.Prefix)
		}
		if slices.ContainsFunc(rules, overrides) {
			c.add(contract.ReasonAmbiguousEnvPrecedence, ".envFrom[%d]", last+1+i)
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
