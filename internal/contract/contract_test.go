package contract

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var testNow = time.Date(2026, 10, 10, 8, 30, 0, 0, time.UTC)

func ptr[T any](v T) *T { return &v }

// TestEvaluate verifies each rule for a single value.
func TestEvaluate(t *testing.T) {
	pemBlock := "-----BEGIN THING-----\nQUJD\n-----END THING-----\n"
	missing := []Violation{{Key: "K", Rule: RuleRequired, Reason: ReasonMissingRequiredKey}}
	one := func(rule string, reason Reason) []Violation {
		return []Violation{{Key: "K", Rule: rule, Reason: reason}}
	}

	cases := map[string]struct {
		rule   Rule
		absent bool
		value  string
		want   []Violation
	}{
		"existing key":                       {value: "x"},
		"missing key is required by default": {absent: true, want: missing},
		"missing required key":               {rule: Rule{Required: ptr(true)}, absent: true, want: missing},
		"missing key is reported once": {
			rule: Rule{Format: FormatJSON, MinLength: ptr(int32(3)), Pattern: "x", PlainText: true}, absent: true, want: missing,
		},
		"missing optional key":                    {rule: Rule{Required: ptr(false), Format: FormatJSON, MinLength: ptr(int32(3))}, absent: true},
		"rules apply to an existing optional key": {rule: Rule{Required: ptr(false), Format: FormatJSON}, value: "{", want: one(RuleFormat, ReasonInvalidJSON)},
		"empty optional key":                      {rule: Rule{Required: ptr(false)}, want: one(RuleNonEmpty, ReasonEmptyValue)},
		"empty value":                             {want: one(RuleNonEmpty, ReasonEmptyValue)},
		"empty value is reported once": {
			rule: Rule{NonEmpty: ptr(true), MinLength: ptr(int32(3)), Pattern: "x", Format: FormatURI}, want: one(RuleNonEmpty, ReasonEmptyValue),
		},
		"empty value allowed":                         {rule: Rule{NonEmpty: ptr(false)}},
		"other rules apply to an allowed empty value": {rule: Rule{NonEmpty: ptr(false), Format: FormatJSON}, want: one(RuleFormat, ReasonInvalidJSON)},
		"white space is not empty":                    {value: " "},
		"minimum length":                              {rule: Rule{MinLength: ptr(int32(4))}, value: "abcd"},
		"below minimum length":                        {rule: Rule{MinLength: ptr(int32(4))}, value: "abc", want: one(RuleMinLength, ReasonTooShort)},
		"maximum length":                              {rule: Rule{MaxLength: ptr(int32(4))}, value: "abcd"},
		"above maximum length":                        {rule: Rule{MaxLength: ptr(int32(4))}, value: "abcde", want: one(RuleMaxLength, ReasonTooLong)},
		"minimum length counts bytes":                 {rule: Rule{MinLength: ptr(int32(4))}, value: "éé"},
		"maximum length counts bytes":                 {rule: Rule{MaxLength: ptr(int32(2))}, value: "éé", want: one(RuleMaxLength, ReasonTooLong)},
		"pattern matches a part":                      {rule: Rule{Pattern: "b+"}, value: "abbc"},
		"anchored pattern":                            {rule: Rule{Pattern: `\Ab+\z`}, value: "bb"},
		"anchored pattern does not match a part":      {rule: Rule{Pattern: `\Ab+\z`}, value: "abb", want: one(RulePattern, ReasonPatternMismatch)},
		"anchored pattern does not ignore a newline":  {rule: Rule{Pattern: `\Ab+\z`}, value: "bb\n", want: one(RulePattern, ReasonPatternMismatch)},
		"pattern does not match":                      {rule: Rule{Pattern: "z"}, value: "abc", want: one(RulePattern, ReasonPatternMismatch)},
		"format None":                                 {rule: Rule{Format: FormatNone}, value: "{"},
		"JSON object":                                 {rule: Rule{Format: FormatJSON}, value: ` {"a": [1, null]} `},
		"JSON number":                                 {rule: Rule{Format: FormatJSON}, value: "12.5"},
		"JSON string":                                 {rule: Rule{Format: FormatJSON}, value: `"x"`},
		"JSON with a trailing comma":                  {rule: Rule{Format: FormatJSON}, value: `{"a": 1,}`, want: one(RuleFormat, ReasonInvalidJSON)},
		"two JSON values":                             {rule: Rule{Format: FormatJSON}, value: "{}{}", want: one(RuleFormat, ReasonInvalidJSON)},
		"URI":                                         {rule: Rule{Format: FormatURI}, value: "postgres://u:p%40@db.example:5432/shop?sslmode=verify-full#x"},
		"URI without a host":                          {rule: Rule{Format: FormatURI}, value: "urn:isbn:0451450523"},
		"mailto URI":                                  {rule: Rule{Format: FormatURI}, value: "mailto:ops@example.com"},
		"URI with an empty authority":                 {rule: Rule{Format: FormatURI}, value: "file:///etc/hosts"},
		"URI with an IPv6 address":                    {rule: Rule{Format: FormatURI}, value: "https://[2001:db8::1]:8443/"},
		"URI without a scheme: path":                  {rule: Rule{Format: FormatURI}, value: "/a/b", want: one(RuleFormat, ReasonInvalidURI)},
		"URI without a scheme: host and path":         {rule: Rule{Format: FormatURI}, value: "//db.example/x", want: one(RuleFormat, ReasonInvalidURI)},
		"URI without a scheme: host":                  {rule: Rule{Format: FormatURI}, value: "db.example", want: one(RuleFormat, ReasonInvalidURI)},
		"URI with an invalid escape":                  {rule: Rule{Format: FormatURI}, value: "https://h/%zz", want: one(RuleFormat, ReasonInvalidURI)},
		"URI without a host, with an invalid escape":  {rule: Rule{Format: FormatURI}, value: "urn:x:%2", want: one(RuleFormat, ReasonInvalidURI)},
		"URI with a space in the query":               {rule: Rule{Format: FormatURI}, value: "https://h/?a=b c", want: one(RuleFormat, ReasonInvalidURI)},
		"URI with a trailing newline":                 {rule: Rule{Format: FormatURI}, value: "https://h/\n", want: one(RuleFormat, ReasonInvalidURI)},
		"URI with a non-ASCII character":              {rule: Rule{Format: FormatURI}, value: "https://h/é", want: one(RuleFormat, ReasonInvalidURI)},
		"URI with two fragments":                      {rule: Rule{Format: FormatURI}, value: "https://h/#a#b", want: one(RuleFormat, ReasonInvalidURI)},
		"PEM":                                         {rule: Rule{Format: FormatPEM}, value: pemBlock},
		"PEM with white space around blocks":          {rule: Rule{Format: FormatPEM}, value: "\n" + pemBlock + " \r\n\t\n" + pemBlock + "\n"},
		"PEM without a trailing newline":              {rule: Rule{Format: FormatPEM}, value: strings.TrimSuffix(pemBlock, "\n")},
		"PEM with CRLF":                               {rule: Rule{Format: FormatPEM}, value: strings.ReplaceAll(pemBlock, "\n", "\r\n")},
		"PEM after text":                              {rule: Rule{Format: FormatPEM}, value: "x\n" + pemBlock, want: one(RuleFormat, ReasonInvalidPEM)},
		"PEM before text":                             {rule: Rule{Format: FormatPEM}, value: pemBlock + "x", want: one(RuleFormat, ReasonInvalidPEM)},
		"PEM around text":                             {rule: Rule{Format: FormatPEM}, value: pemBlock + "x\n" + pemBlock, want: one(RuleFormat, ReasonInvalidPEM)},
		"PEM after a broken block": {
			rule: Rule{Format: FormatPEM}, value: "-----BEGIN THING-----\n!\n-----END THING-----\n" + pemBlock, want: one(RuleFormat, ReasonInvalidPEM),
		},
		"PEM after a block without an end": {
			rule: Rule{Format: FormatPEM}, value: "-----BEGIN THING-----\nQUJD\n" + pemBlock, want: one(RuleFormat, ReasonInvalidPEM),
		},
		"PEM with another type at the end": {
			rule: Rule{Format: FormatPEM}, value: "-----BEGIN THING-----\nQUJD\n-----END OTHER-----\n", want: one(RuleFormat, ReasonInvalidPEM),
		},
		"PEM without content": {
			rule: Rule{Format: FormatPEM}, value: "-----BEGIN THING-----\n-----END THING-----\n", want: one(RuleFormat, ReasonInvalidPEM),
		},
		"indented PEM":                {rule: Rule{Format: FormatPEM}, value: "  " + pemBlock, want: one(RuleFormat, ReasonInvalidPEM)},
		"white space is not PEM":      {rule: Rule{Format: FormatPEM}, value: " \n", want: one(RuleFormat, ReasonInvalidPEM)},
		"PEM after a byte order mark": {rule: Rule{Format: FormatPEM}, value: "\ufeff" + pemBlock, want: one(RuleFormat, ReasonInvalidPEM)},
		"several violations are sorted by rule": {
			rule: Rule{MinLength: ptr(int32(9)), Pattern: "z", Format: FormatURI}, value: "abc",
			want: []Violation{{Key: "K", Rule: RuleFormat, Reason: ReasonInvalidURI}, {Key: "K", Rule: RuleMinLength, Reason: ReasonTooShort},
				{Key: "K", Rule: RulePattern, Reason: ReasonPatternMismatch}},
		},
		"rules accept values that are not UTF-8": {rule: Rule{Pattern: "x"}, value: "\xff\xfex"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.rule.Name = "K"
			data := map[string][]byte{"UNDECLARED": []byte("{")}
			if !tc.absent {
				data["K"] = []byte(tc.value)
			}
			got := Evaluate([]Rule{tc.rule}, data, testNow)

			if diff := cmp.Diff(tc.want, got.Violations); diff != "" {
				t.Errorf("Evaluate(...): -want violations, +got:\n%s", diff)
			}
			if !got.SpecValid || (got.Reason() == ReasonRulesSatisfied) != (len(tc.want) == 0) {
				t.Errorf("Evaluate(...): SpecValid or the reason does not match the violations: %+v", got)
			}
			if wantMissing := len(tc.want) > 0 && tc.want[0].Reason == ReasonMissingRequiredKey; (len(got.Missing()) == 1) != wantMissing {
				t.Errorf("Evaluate(...): want missing %t, got %v", wantMissing, got.Missing())
			}
		})
	}
}

// TestNilValueExists verifies that a key with a nil value exists.
func TestNilValueExists(t *testing.T) {
	got := Evaluate([]Rule{{Name: "K", NonEmpty: ptr(false)}}, map[string][]byte{"K": nil}, testNow)
	if len(got.Violations) > 0 {
		t.Errorf("Evaluate(...): want valid, got %+v", got)
	}
}

// TestResultIsSorted verifies that the result does not depend on the order of the rules.
func TestResultIsSorted(t *testing.T) {
	rules := []Rule{
		{Name: "b", Format: FormatJSON, MinLength: ptr(int32(9))}, {Name: "z"}, {Name: "a"}, {Name: "c", PlainText: true}, {Name: "d", PlainText: true},
	}
	data := map[string][]byte{"b": []byte("{"), "c": []byte("pw\n"), "d": []byte("cHc=")}
	want := Result{
		SpecValid: true,
		Violations: []Violation{
			{Key: "a", Rule: "required", Reason: "MissingRequiredKey"},
			{Key: "b", Rule: "format", Reason: "InvalidJSON"},
			{Key: "b", Rule: "minLength", Reason: "TooShort"},
			{Key: "c", Rule: "plainText", Reason: "TrailingNewline"},
			{Key: "z", Rule: "required", Reason: "MissingRequiredKey"},
		},
		Warnings: []Violation{{Key: "d", Rule: "plainText", Reason: "DoubleBase64"}},
	}
	for i := range rules {
		got := Evaluate(slices.Concat(rules[i:], rules[:i]), data, testNow)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("Evaluate(...): -want, +got:\n%s", diff)
		}
		if diff := cmp.Diff([]string{"a", "z"}, got.Missing()); diff != "" {
			t.Fatalf("Missing(): -want, +got:\n%s", diff)
		}
	}
}

func TestReasonOfResult(t *testing.T) {
	data := map[string][]byte{"a": []byte("{"), "big": bytes.Repeat([]byte("x"), MaxValueBytes), "big2": bytes.Repeat([]byte("x"), MaxValueBytes),
		"s": []byte("x")}
	cases := map[string]struct {
		rules []Rule
		want  Reason
	}{
		"valid":            {[]Rule{{Name: "a"}}, ReasonRulesSatisfied},
		"invalid contract": {[]Rule{{Name: "a", Pattern: "("}}, ReasonInvalidSpec},
		"first violation":  {[]Rule{{Name: "s", MinLength: ptr(int32(2))}, {Name: "a", Format: FormatJSON}}, ReasonInvalidJSON},
		"missing key":      {[]Rule{{Name: "a", Format: FormatJSON}, {Name: "m"}}, ReasonMissingRequiredKey},
		"size limit":       {[]Rule{{Name: "m"}, {Name: "big"}, {Name: "big2"}, {Name: "s"}}, ReasonEvaluationBudgetExceeded},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := Evaluate(tc.rules, data, testNow).Reason(); got != tc.want {
				t.Errorf("Reason(): want %s, got %s", tc.want, got)
			}
		})
	}
}
