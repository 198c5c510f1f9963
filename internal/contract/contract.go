// Package contract validates the data of a Secret against the rules of a contract.
//
// It is the only code that reads the values of these Secrets. It is pure: no logger, no client and
// no clock. The linter and a test enforce this.
//
// A Result cannot contain a value. It has only the validity times of certificates, constants, and
// key names from the rules. Parser errors are dropped, because they can quote a value. A result
// still reveals whether a value matches a rule. Therefore the caller must check first that the
// author of the contract is allowed to read the Secret.
//
// Invalid rules and invalid data are separate results, because different people fix them. If a rule
// is invalid, the data is not read.
package contract

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// Limits of an evaluation.
const (
	MaxRules        = 256
	MaxPatternBytes = 1024

	// MaxValueBytes is the maximum size of a value. Larger values are not read.
	MaxValueBytes = 1 << 20

	// MaxTotalBytes is the maximum size of all values that the rules read.
	MaxTotalBytes = 2 << 20

	// MaxPatternWork limits the CPU time of all patterns. The work of a pattern is the number of its
	// compiled instructions times the length of the value, plus a fixed amount for compiling it.
	MaxPatternWork = 64 << 20
)

// Formats of values. The default is FormatNone.
const (
	FormatNone = "None"

	// FormatJSON is one JSON value of any type.
	FormatJSON = "JSON"

	// FormatURI is an RFC 3986 URI with a scheme. It does not need a host.
	FormatURI = "URI"

	// FormatPEM is one or more PEM blocks. Only white space is allowed around them.
	FormatPEM = "PEM"

	// FormatTLS is a PEM certificate chain of a server or a bundle of CA certificates.
	FormatTLS = "TLS"
)

// Short names for types of the API.
type (
	// A Rule says what the value of one key must be.
	Rule = v1alpha1.KeyRule
	// A Workload must consume the Secret.
	Workload = v1alpha1.WorkloadReference
	// A Reason names a result.
	Reason = xpv2.ConditionReason
	// A Violation has the key from its rule. If that name is invalid, it has the position of the rule,
	// such as "requiredKeys[3]".
	Violation = v1alpha1.Finding
)

// ReasonNone means that a check found nothing. The other reasons are generated.
const ReasonNone Reason = ""

// A Result is the outcome of an evaluation. Its lists are sorted.
type Result struct {
	// SpecValid reports whether the rules are valid. If not, all Violations are about the rules.
	SpecValid bool

	Violations []Violation

	// Warnings do not make the result invalid.
	Warnings []Violation

	// Certificates has the earliest expiry time of each chain, and the latest one of each CA bundle.
	Certificates []v1alpha1.CertificateStatus

	// NextChange is the next time at which the same rules and data can have another result, because
	// a certificate becomes valid, expires soon or expires. Zero means never.
	NextChange time.Time
}

// Reason returns the most important reason of the result.
func (res Result) Reason() Reason {
	switch {
	case len(res.Violations) == 0:
		return ReasonRulesSatisfied
	case !res.SpecValid:
		return ReasonInvalidSpec
	case slices.ContainsFunc(res.Violations, func(v Violation) bool { return v.Reason == ReasonEvaluationBudgetExceeded }):
		return ReasonEvaluationBudgetExceeded
	case len(res.Missing()) > 0:
		return ReasonMissingRequiredKey
	}
	return res.Violations[0].Reason
}

// Missing returns the names of required keys that do not exist.
func (res Result) Missing() []string {
	var keys []string
	for _, v := range res.Violations {
		if v.Reason == ReasonMissingRequiredKey {
			keys = append(keys, v.Key)
		}
	}
	return keys
}

// Evaluate validates data at the given time, which matters for certificates only. It does not
// change or keep its arguments. The result does not depend on the order of the rules.
func Evaluate(rules []Rule, data map[string][]byte, now time.Time) Result {
	res := validateRules(rules)
	if !res.SpecValid {
		return res.sorted()
	}

	// Values and patterns that would cost too much are reported as violations, and are not checked.
	readable, overBudget := res.readableValues(rules, data)
	matchPatterns := !overBudget && res.patternsWithinBudget(rules, readable)
	for _, r := range rules {
		if _, exists := data[r.Name]; !exists && r.IsRequired() {
			res.violation(r.Name, RuleRequired, ReasonMissingRequiredKey)
		}
		if value, ok := readable[r.Name]; ok && !overBudget {
			res.checkValue(r, value, matchPatterns)
			if r.Format == FormatTLS {
				res.checkTLS(r, readable, data, now)
			}
		}
	}
	return res.sorted()
}

// checkValue applies a rule to its value. If a value must not be empty but is, it reports only
// that.
func (res *Result) checkValue(r Rule, value []byte, matchPatterns bool) {
	if len(value) == 0 && nonEmpty(r) {
		res.violation(r.Name, RuleNonEmpty, ReasonEmptyValue)
		return
	}
	if r.MinLength != nil && int64(len(value)) < int64(*r.MinLength) {
		res.violation(r.Name, RuleMinLength, ReasonTooShort)
	}
	if r.MaxLength != nil && int64(len(value)) > int64(*r.MaxLength) {
		res.violation(r.Name, RuleMaxLength, ReasonTooLong)
	}
	if r.Pattern != "" && matchPatterns {
		if matches, _ := regexp.Match(r.Pattern, value); !matches { // validateRules has parsed the pattern.
			res.violation(r.Name, RulePattern, ReasonPatternMismatch)
		}
	}
	if reason := checkFormat(r.Format, value); reason != ReasonNone {
		res.violation(r.Name, RuleFormat, reason)
	}
	if r.PlainText {
		res.checkPlainText(r, value)
	}
}

func (res *Result) violation(key string, rule string, reason Reason) {
	res.Violations = append(res.Violations, Violation{Key: key, Rule: rule, Reason: reason})
}

func (res *Result) warning(key string, rule string, reason Reason) {
	res.Warnings = append(res.Warnings, Violation{Key: key, Rule: rule, Reason: reason})
}

func (res Result) sorted() Result {
	byKey := func(a, b Violation) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Reason, b.Reason))
	}
	res.Violations = slices.Compact(slices.SortedFunc(slices.Values(res.Violations), byKey))
	res.Warnings = slices.Compact(slices.SortedFunc(slices.Values(res.Warnings), byKey))
	slices.SortFunc(res.Certificates, func(a, b v1alpha1.CertificateStatus) int { return cmp.Compare(a.Key, b.Key) })
	return res
}
