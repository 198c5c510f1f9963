package contract

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestInvisibleCharacters verifies the findings of PlainText, and that there are none without
// it.
func TestInvisibleCharacters(t *testing.T) {
	pem := "-----BEGIN THING-----\nQUJD\n-----END THING-----\n"
	cases := map[string]struct {
		format  string
		value   string
		want    []Reason
		warning bool
	}{
		"plain value":               {value: "pw"},
		"white space inside":        {value: "correct horse\nbattery\tstaple"},
		"trailing newline":          {value: "pw\n", want: []Reason{ReasonTrailingNewline}},
		"several trailing newlines": {value: "pw\n\n", want: []Reason{ReasonTrailingNewline}},
		"only a newline":            {value: "\n", want: []Reason{ReasonTrailingNewline}},
		"trailing CRLF":             {value: "pw\r\n", want: []Reason{ReasonTrailingCarriageReturn}},
		"trailing carriage return":  {value: "pw\r", want: []Reason{ReasonTrailingCarriageReturn}},
		"byte order mark":           {value: "\ufeffpw", want: []Reason{ReasonLeadingByteOrderMark}},
		"UTF-16":                    {value: "\xff\xfep\x00w\x00", want: []Reason{ReasonLeadingByteOrderMark, ReasonNULByte, ReasonNotUTF8}},
		"several mistakes": {
			value: "\ufeff\"pw\" \n", want: []Reason{ReasonLeadingByteOrderMark, ReasonSurroundingQuotes, ReasonSurroundingSpace, ReasonTrailingNewline},
		},
		"NUL byte":                      {value: "p\x00w", want: []Reason{ReasonNULByte}},
		"Latin-1":                       {value: "p\xe4ss", want: []Reason{ReasonNotUTF8}},
		"other scripts":                 {value: "пароль"},
		"double quotes":                 {value: `"pw"`, want: []Reason{ReasonSurroundingQuotes}},
		"single quotes":                 {value: `'pw'`, want: []Reason{ReasonSurroundingQuotes}},
		"typographic quotes":            {value: `“pw”`, want: []Reason{ReasonSurroundingQuotes}},
		"quotes and a newline":          {value: "\"pw\"\n", want: []Reason{ReasonSurroundingQuotes, ReasonTrailingNewline}},
		"quote at one end":              {value: `"pw`},
		"single quote character":        {value: `"`},
		"different quotes":              {value: `"pw'`},
		"leading space":                 {value: " pw", want: []Reason{ReasonSurroundingSpace}},
		"trailing tab":                  {value: "pw\t", want: []Reason{ReasonSurroundingSpace}},
		"trailing space and newline":    {value: "pw \n", want: []Reason{ReasonSurroundingSpace, ReasonTrailingNewline}},
		"no-break space":                {value: "pw\u00a0", want: []Reason{ReasonSurroundingSpace}},
		"zero-width space":              {value: "pw\u200b", want: []Reason{ReasonSurroundingSpace}},
		"base64":                        {value: "cHc=", want: []Reason{ReasonDoubleBase64}, warning: true},
		"base64url":                     {value: "fn5-", want: []Reason{ReasonDoubleBase64}, warning: true},
		"base64 of text with a newline": {value: "cHcK", want: []Reason{ReasonDoubleBase64}, warning: true},
		"base64 of binary data":         {value: "3q2+796tvu8="},
		"word that is valid base64":     {value: "password"},
		"PEM without a format":          {value: pem},
		"PEM":                           {format: FormatPEM, value: pem},
		"incomplete PEM":                {value: "-----BEGIN THING-----\n", want: []Reason{ReasonTrailingNewline}},
		"JSON string":                   {format: FormatJSON, value: "\"pw\"\n"},
		"JSON that is not UTF-8":        {format: FormatJSON, value: "\"\xff\"", want: []Reason{ReasonNotUTF8}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			data := map[string][]byte{"K": []byte(tc.value)}
			got := Evaluate([]Rule{{Name: "K", Format: tc.format, PlainText: true}}, data, testNow)

			want := Result{}
			for _, r := range tc.want {
				list := &want.Violations
				if tc.warning {
					list = &want.Warnings
				}
				*list = append(*list, Violation{Key: "K", Rule: RulePlainText, Reason: r})
			}
			want = want.sorted()
			if diff := cmp.Diff(want.Violations, got.Violations); diff != "" {
				t.Errorf("Evaluate(...): -want violations, +got:\n%s", diff)
			}
			if diff := cmp.Diff(want.Warnings, got.Warnings); diff != "" {
				t.Errorf("Evaluate(...): -want warnings, +got:\n%s", diff)
			}
			if (got.Reason() == ReasonRulesSatisfied) != (len(want.Violations) == 0) {
				t.Errorf("Evaluate(...): the reason does not match the violations: %+v", got)
			}

			if without := Evaluate([]Rule{{Name: "K", Format: tc.format}}, data, testNow); len(without.Violations)+len(without.Warnings) > 0 {
				t.Errorf("Evaluate(...): want no findings without PlainText, got %+v", without)
			}
		})
	}
}
