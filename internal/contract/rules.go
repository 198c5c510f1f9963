package contract

import (
	"maps"
	"regexp/syntax"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"
)

// This file validates the rules of a contract before any data is read.

const (
	maxVariableLength = 253

	// Compiling a pattern counts as much as matching it against patternOverhead bytes.
	patternOverhead = 256
)

// Types of rules: the field of the contract that a finding is about. RuleSize, the limit for the size
// of values, has no field.
const (
	RuleName         = "name"
	RuleEnvName      = "envName"
	RuleRequired     = "required"
	RuleNonEmpty     = "nonEmpty"
	RuleMinLength    = "minLength"
	RuleMaxLength    = "maxLength"
	RulePattern      = "pattern"
	RuleFormat       = "format"
	RulePlainText    = "plainText"
	RuleTLS          = "tls"
	RuleSize         = "size"
	RuleRequiredKeys = "requiredKeys"
	RulePolicy       = "policy"
)

func nonEmpty(r Rule) bool { return r.NonEmpty == nil || *r.NonEmpty }

// RuleTypes returns the types that a set of rules uses, including defaults, sorted by name.
func RuleTypes(rules []Rule) []string {
	used := map[string]bool{}
	for _, r := range rules {
		used[RuleRequired] = true
		used[RuleNonEmpty] = used[RuleNonEmpty] || nonEmpty(r)
		used[RuleMinLength] = used[RuleMinLength] || r.MinLength != nil
		used[RuleMaxLength] = used[RuleMaxLength] || r.MaxLength != nil
		used[RulePattern] = used[RulePattern] || r.Pattern != ""
		used[RuleFormat] = used[RuleFormat] || (r.Format != "" && r.Format != FormatNone)
		used[RulePlainText] = used[RulePlainText] || r.PlainText
		used[RuleTLS] = used[RuleTLS] || r.Format == FormatTLS
	}
	maps.DeleteFunc(used, func(_ string, isUsed bool) bool { return !isUsed })
	return slices.Sorted(maps.Keys(used))
}

// validateRules returns the violations in the rules themselves. It does not compile patterns.
func validateRules(rules []Rule) *Result {
	res := &Result{SpecValid: true}
	if len(rules) == 0 || len(rules) > MaxRules {
		res.specViolation("", RuleRequiredKeys, ReasonInvalidSpec)
		return res
	}

	nameCount, variableCount := map[string]int{}, map[string]int{}
	for _, r := range rules {
		nameCount[r.Name]++
		variableCount[r.Variable()]++
	}

	work := int64(0)
	for i, r := range rules {
		key := r.Name // Violations name the rule by this key.
		if !ValidKey(key) {
			key = "requiredKeys[" + strconv.Itoa(i) + "]"
		}
		res.requireInSpec(key, RuleName, ValidKey(r.Name) && nameCount[r.Name] == 1)
		res.requireInSpec(key, RuleEnvName, r.EnvName == "" || (PortableVariable(r.EnvName) && variableCount[r.EnvName] == 1))
		res.requireInSpec(key, RuleMinLength, r.MinLength == nil || *r.MinLength >= 0)
		res.requireInSpec(key, RuleMaxLength, r.MaxLength == nil || *r.MaxLength >= 0)
		res.requireInSpec(key, RuleMinLength, r.MinLength == nil || r.MaxLength == nil || *r.MinLength <= *r.MaxLength)
		res.requireInSpec(key, RuleFormat, slices.Contains([]string{"", FormatNone, FormatJSON, FormatURI, FormatPEM, FormatTLS}, r.Format))
		res.requireInSpec(key, RuleTLS, r.TLS == nil || (r.Format == FormatTLS && validTLS(r.TLS, r.Name)))

		size, ok := programSize(r.Pattern)
		if !ok {
			res.specViolation(key, RulePattern, ReasonInvalidPattern)
		}
		work += size * patternOverhead
	}
	if work > MaxPatternWork {
		res.specViolation("", RulePattern, ReasonEvaluationBudgetExceeded)
	}
	return res
}

// specViolation adds a violation of the contract itself.
func (res *Result) specViolation(key string, rule string, reason Reason) {
	res.SpecValid = false
	res.violation(key, rule, reason)
}

// requireInSpec adds a violation of the contract itself, unless its field is valid.
func (res *Result) requireInSpec(key, field string, valid bool) {
	if !valid {
		res.specViolation(key, field, ReasonInvalidSpec)
	}
}

// ValidKey reports whether a name is valid for a key of a Secret.
func ValidKey(name string) bool { return len(validation.IsConfigMapKey(name)) == 0 }

// PortableVariable reports whether all shells and platforms accept a name for an environment
// variable. Kubernetes accepts more names, but drops some of them silently, depending on its
// version.
func PortableVariable(name string) bool {
	return len(name) <= maxVariableLength && len(content.IsCIdentifier(name)) == 0
}

// programSize estimates the number of instructions of a compiled pattern without compiling it. A
// short pattern such as (x{100}){10} can have a large program. It returns false if the pattern is
// invalid or too long.
func programSize(pattern string) (int64, bool) {
	if pattern == "" {
		return 0, true
	}
	if len(pattern) > MaxPatternBytes {
		return 0, false
	}
	re, err := syntax.Parse(pattern, syntax.Perl)
	if err != nil {
		return 0, false
	}
	return instructions(re) + 1, true
}

// instructions returns the size of a program. It cannot overflow, because the parser limits
// repetitions and depth.
func instructions(re *syntax.Regexp) int64 {
	n := int64(1)
	if re.Op == syntax.OpLiteral {
		n = int64(len(re.Rune))
	}
	for _, sub := range re.Sub {
		n += instructions(sub)
	}
	switch re.Op {
	case syntax.OpCapture:
		n++
	case syntax.OpRepeat:
		times := max(re.Max, re.Min+1) // Max is -1 if there is no maximum.
		n = n*int64(times) + 1
	}
	return n
}
