// Package contract validates the data of a Secret against the rules of a contract.
//
// It is the only code that reads the values of these Secrets. It is pure: no logger, no client and
// no clock. The linter and a test enforce this.
//
// A Result cannot contain a value. It has only numbers, expiry times of certificates, constants,
// and key names from the rules. Parser errors are dropped, because they can quote a value. A result
// still reveals whether a value matches a rule. Therefore the caller must check first that the
// author of the contract is allowed to read the Secret.
//
// Invalid rules and invalid data are separate results, because different people fix them. If a rule
// is invalid, the data is not read.
package contract

import (
	"cmp"
	"slices"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// Limits of an evaluation.
const (
	// MaxRules is the maximum number of rules. A contract needs at least one.
	MaxRules = 256

	// MaxPatternBytes is the maximum length of a pattern.
	MaxPatternBytes = 1024

	// MaxValueBytes is the maximum size of a value. Larger values are not read.
	MaxValueBytes = 1 << 20

	// MaxTotalBytes is the maximum size of all values that the rules read.
	MaxTotalBytes = 2 << 20

	// MaxPatternWork limits the CPU time of all patterns. The work of a pattern is the number of its
	// compiled instructions times the length of the value, plus a fixed amount for compiling it.
	MaxPatternWork = 64 << 20

	// MaxFindings is the maximum length of each list in a result. The counts are not limited.
	MaxFindings = 64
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

// A Certificate is the expiry time of the certificates in one value.
type Certificate struct {
	Key string `json:"key"`

	// NotAfter is the earliest expiry time in a chain, or the latest one in a CA bundle.
	NotAfter time.Time `json:"notAfter"`
}

// A Result is the outcome of an evaluation. Its lists are sorted, never nil, and limited to
// MaxFindings items.
type Result struct {
	// SpecValid reports whether the rules are valid. If not, all Violations are about the rules.
	SpecValid bool `json:"specValid"`

	// Valid reports whether there are no Violations.
	Valid bool `json:"valid"`

	// Missing has the names of required keys that do not exist. They are among the Violations too.
	Missing []string `json:"missing"`

	Violations []Violation `json:"violations"`

	// Warnings do not make the result invalid.
	Warnings []Violation `json:"warnings"`

	Certificates []Certificate `json:"certificates"`

	MissingCount   int `json:"missingCount"`
	ViolationCount int `json:"violationCount"`
	WarningCount   int `json:"warningCount"`

	// Truncated reports whether a list is shorter than its count.
	Truncated bool `json:"truncated"`

	// NextChange is the next time at which the same rules and data can have another result, because
	// a certificate becomes valid, expires soon or expires. Zero means never.
	NextChange time.Time `json:"nextChange,omitzero"`
}

// Reason returns the most important reason of the result.
func (r Result) Reason() Reason {
	switch {
	case r.Valid:
		return ReasonRulesSatisfied
	case !r.SpecValid:
		return ReasonInvalidSpec
	case slices.ContainsFunc(r.Violations, func(v Violation) bool { return v.Reason == ReasonEvaluationBudgetExceeded }):
		return ReasonEvaluationBudgetExceeded
	case r.MissingCount > 0:
		return ReasonMissingRequiredKey
	case len(r.Violations) > 0:
		return r.Violations[0].Reason
	}
	return ReasonNone
}

// Evaluate validates data at the given time, which matters for certificates only. It does not
// change or keep its arguments. The result does not depend on the order of the rules.
func Evaluate(rules []Rule, data map[string][]byte, now time.Time) Result {
	compiled, f := compile(rules)
	if f.specInvalid {
		return f.result()
	}

	// Values and patterns that would cost too much are reported as violations, and are not checked.
	readable, overBudget := f.readableValues(compiled, data)
	matchPatterns := !overBudget && f.patternsWithinBudget(compiled, readable)
	for _, r := range compiled {
		if _, ok := data[r.Name]; !ok {
			if r.IsRequired() {
				f.violation(r.Name, RuleRequired, ReasonMissingRequiredKey)
			}
			continue
		}
		if value, ok := readable[r.Name]; ok && !overBudget {
			f.checkValue(r, value, matchPatterns)
			if r.Format == FormatTLS {
				f.checkTLS(r.Rule, value, readable, data, now)
			}
		}
	}
	return f.result()
}

// checkValue applies a rule to its value. If a value must not be empty but is, it reports only
// that.
func (f *findings) checkValue(r compiledRule, value []byte, matchPatterns bool) {
	if len(value) == 0 && nonEmpty(r.Rule) {
		f.violation(r.Name, RuleNonEmpty, ReasonEmptyValue)
		return
	}
	if r.MinLength != nil && int64(len(value)) < int64(*r.MinLength) {
		f.violation(r.Name, RuleMinLength, ReasonTooShort)
	}
	if r.MaxLength != nil && int64(len(value)) > int64(*r.MaxLength) {
		f.violation(r.Name, RuleMaxLength, ReasonTooLong)
	}
	if r.pattern != nil && matchPatterns && !r.pattern.Match(value) {
		f.violation(r.Name, RulePattern, ReasonPatternMismatch)
	}
	if reason := checkFormat(r.Format, value); reason != ReasonNone {
		f.violation(r.Name, RuleFormat, reason)
	}
	if r.PlainText {
		f.checkPlainText(r.Rule, value)
	}
}

// findings collects the results of the checks of one evaluation.
type findings struct {
	specInvalid  bool
	violations   []Violation
	warnings     []Violation
	certificates []Certificate
	nextChange   time.Time
}

func (f *findings) violation(key string, rule string, reason Reason) {
	f.violations = append(f.violations, Violation{Key: key, Rule: rule, Reason: reason})
}

func (f *findings) warning(key string, rule string, reason Reason) {
	f.warnings = append(f.warnings, Violation{Key: key, Rule: rule, Reason: reason})
}

// specViolation adds a violation of the contract itself.
func (f *findings) specViolation(key string, rule string, reason Reason) {
	f.specInvalid = true
	f.violation(key, rule, reason)
}

// requireInSpec adds a violation of the contract itself, unless its field is valid.
func (f *findings) requireInSpec(key, field string, valid bool) {
	if !valid {
		f.specViolation(key, field, ReasonInvalidSpec)
	}
}

func (f *findings) result() Result {
	r := Result{SpecValid: !f.specInvalid, NextChange: f.nextChange, Certificates: append([]Certificate{}, f.certificates...)}
	slices.SortFunc(r.Certificates, func(a, b Certificate) int { return cmp.Compare(a.Key, b.Key) })

	r.Violations, r.Warnings = sorted(f.violations), sorted(f.warnings)
	r.Valid = len(r.Violations) == 0
	r.Missing = []string{}
	for _, v := range r.Violations {
		if v.Reason == ReasonMissingRequiredKey {
			r.Missing = append(r.Missing, v.Key)
		}
	}

	r.MissingCount, r.ViolationCount, r.WarningCount = len(r.Missing), len(r.Violations), len(r.Warnings)
	r.Truncated = max(r.MissingCount, r.ViolationCount, r.WarningCount, len(r.Certificates)) > MaxFindings
	r.Missing, r.Violations = truncate(r.Missing), truncate(r.Violations)
	r.Warnings, r.Certificates = truncate(r.Warnings), truncate(r.Certificates)
	return r
}

// sorted returns findings without duplicates, in a stable order.
func sorted(v []Violation) []Violation {
	v = append([]Violation{}, v...)
	slices.SortFunc(v, func(a, b Violation) int {
		return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.Reason, b.Reason))
	})
	return slices.Compact(v)
}

func truncate[T any](list []T) []T {
	return slices.Clip(list[:min(len(list), MaxFindings)])
}
