package consume

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ryuvia/provider-terdut/internal/contract"
)

// This file checks that one container gets the keys of a contract as environment variables. It checks
// env first, because env takes precedence. Keys without a variable there must come from envFrom.

// A variableSource is where a variable in env gets its value from.
type variableSource int

const (
	sourceNone     variableSource = iota // There is no such variable.
	sourceSecret                         // The key of the Secret.
	sourceOptional                       // The key of the Secret, but optional although the rule requires it.
	sourceOther                          // Anything else.
)

// check adds findings if the container does not consume the Secret.
func (c *container) check(target Target) {
	mode := cmp.Or(target.Consumption, contract.ConsumptionAny)
	var envFrom []contract.Rule // Rules for keys that only an envFrom can set.
	for _, r := range target.Rules {
		variable := r.Variable()
		source := c.sourceOf(target.Secret, r, variable)
		if source == sourceNone && mode == contract.ConsumptionEnvFrom && variable != r.Name {
			// An envFrom always uses the name of the key.
			variable = r.Name
			source = c.sourceOf(target.Secret, r, variable)
		}
		switch {
		case source == sourceOther:
			c.add(contract.ReasonEnvConflict, ".env[%s]", variable)
		case source == sourceOptional:
			c.add(contract.ReasonOptionalReferenceNotAllowed, ".env[%s]", variable)
		case source == sourceSecret:
			continue // The variable is correct.
		case mode == contract.ConsumptionEnvVars || variable != r.Name:
			// The mode does not allow envFrom, or envFrom cannot give the variable its name.
			if r.IsRequired() {
				c.add(contract.ReasonRequiredReferenceMissing, ".env[%s]", variable)
			}
		default:
			envFrom = append(envFrom, r)
		}
	}
	if mode != contract.ConsumptionEnvVars {
		c.checkEnvFrom(target, envFrom)
	}
}

// sourceOf returns the source of a variable. If env has several variables with the name, all of them
// must be correct.
func (c *container) sourceOf(secret string, r contract.Rule, variable string) variableSource {
	source := sourceNone
	for _, e := range c.Env {
		if e.Name != variable {
			continue
		}
		if !refersToKey(e, secret, r.Name) {
			return sourceOther
		}
		if r.IsRequired() && isTrue(e.ValueFrom.SecretKeyRef.Optional) {
			source = sourceOptional
		} else if source == sourceNone {
			source = sourceSecret
		}
	}
	return source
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
