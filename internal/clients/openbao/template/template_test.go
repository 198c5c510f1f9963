package template

import (
	"errors"
	"net/url"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestRender(t *testing.T) {
	type want struct {
		out string
		err error
	}
	data := map[string]string{
		"username":   "shop",
		"password":   `p@ss:w/or d?&"<é>%`,
		"dotted.key": "dotted",
	}
	cases := map[string]struct {
		text string
		want want
	}{
		"Plain": {
			text: "hello",
			want: want{out: "hello"},
		},
		"Encoded": {
			text: "postgresql://{{ uriUser .username }}:{{ uriUser .password }}@db:5432/{{ uriPath .password }}?x={{ uriQuery .password }}",
			want: want{out: "postgresql://shop:p%40ss%3Aw%2For%20d%3F%26%22%3C%C3%A9%3E%25@db:5432/p%40ss%3Aw%2For%20d%3F%26%22%3C%C3%A9%3E%25" +
				"?x=p%40ss%3Aw%2For%20d%3F%26%22%3C%C3%A9%3E%25"},
		},
		"Pipeline": {
			text: `{{ .username | base64 }} {{ base64 (index . "dotted.key") }} {{ (.username) }}`,
			want: want{out: "c2hvcA== ZG90dGVk shop"},
		},
		"JSON": {
			text: `{"p": {{ toJson .password }}}`,
			want: want{out: `{"p": "p@ss:w/or d?&\"<é>%"}`},
		},
		"WholeJSON": {
			text: `{{ toJson . }}`,
			want: want{out: `{"dotted.key":"dotted","password":"p@ss:w/or d?&\"<é>%","username":"shop"}`},
		},
		"Comment": {
			text: `a{{/* comment */}}b`,
			want: want{out: "ab"},
		},
		"MissingField": {
			text: `{{ .nope }}`,
			want: want{err: ErrExecute},
		},
		"MissingIndex": {
			text: `{{ index . "nope" }}`,
			want: want{err: ErrExecute},
		},
		"WrongType": {
			text: `{{ uriUser . }}`,
			want: want{err: ErrExecute},
		},
		"WrongCount": {
			text: `{{ base64 .username .password }}`,
			want: want{err: ErrExecute},
		},
		"Growing": {
			text: `{{ .password` + strings.Repeat(" | toJson", 100) + ` }}`,
			want: want{err: ErrExecute},
		},
		"Broken": {
			text: `{{ .username `,
			want: want{err: cmpopts.AnyError},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			out, err := Render(tc.text, data)
			if diff := cmp.Diff(tc.want.err, err, cmpopts.EquateErrors()); diff != "" {
				t.Errorf("Render(...): -want error, +got error:\n%s", diff)
			}
			if diff := cmp.Diff(tc.want.out, out); diff != "" {
				t.Errorf("Render(...): -want, +got:\n%s", diff)
			}
		})
	}
}

func TestCompile(t *testing.T) {
	cases := map[string]string{
		"Empty":        "",
		"Unknown":      `{{ env "HOME" }}`,
		"Printf":       `{{ printf "%1000000d" 1 }}`,
		"Call":         `{{ call .f }}`,
		"HTML":         `{{ html .password }}`,
		"Len":          `{{ len .password }}`,
		"Slice":        `{{ slice .password 1 }}`,
		"Range":        `{{ range 10000000000 }}{{ end }}`,
		"If":           `{{ if .password }}x{{ end }}`,
		"With":         `{{ with .password }}x{{ end }}`,
		"Define":       `{{ define "x" }}y{{ end }}{{ template "x" . }}`,
		"Recursion":    `{{ template "t" . }}`,
		"Variable":     `{{ $x := .password }}{{ $x }}`,
		"Dot":          `{{ . }}`,
		"Nested":       `{{ .a.b }}`,
		"NestedArg":    `{{ base64 .a.b }}`,
		"FieldArgs":    `{{ .a .b }}`,
		"Number":       `{{ base64 1 }}`,
		"ChainedField": `{{ (index . "a").b }}`,
		"Long":         strings.Repeat("x", maxTemplate+1),
	}
	for name, text := range cases {
		t.Run(name, func(t *testing.T) {
			if _, err := compile(text); err == nil {
				t.Error("compile(...): want an error")
			}
			if _, err := Render(text, map[string]string{}); err == nil || errors.Is(err, ErrExecute) {
				t.Error("Render(...): want the error of Check")
			}
		})
	}

	t.Run("Line", func(t *testing.T) {
		_, err := compile("a\nb\n{{ nope }}")
		if err == nil || !strings.Contains(err.Error(), "line 3") {
			t.Errorf("compile(...): want an error with line 3, got: %v", err)
		}
	})
}

// FuzzRender verifies that errors do not contain values, and that the size of the output is
// limited.
func FuzzRender(f *testing.F) {
	for _, s := range []string{
		`{{ .password }}`, `{{ .password.x }}`, `{{ uriUser . }}`, `{{ index . .password }}`, `{{ index .password "x" }}`, `{{ base64 .password . }}`,
		`{{ toJson .password | uriQuery }}`, `{{ .password | index . }}`, `{{ if`, `{{ "\x" }}`, `{{`, `{{ .password`, "{{ `raw` }}",
		`{{ index . (toJson .password) }}`,
		`{{ template .password }}`, `{{ break }}`, `{{ 'x' }}`, `{{ nil }}`, `{{ .nope | base64 .password }}`,
	} {
		f.Add(s)
	}
	const sentinel = "S3ntinel-Value"
	f.Fuzz(func(t *testing.T, text string) {
		out, err := Render(text, map[string]string{"password": sentinel, "username": "u"})
		if len(out) > maxOutput {
			t.Error("the output is too large")
		}
		if err == nil {
			return
		}
		for _, form := range []string{sentinel, url.QueryEscape(sentinel), "UzNudGluZWwtVmFsdWU"} {
			if strings.Contains(err.Error(), form) {
				t.Error("the error contains the value")
			}
		}
		if _, checked := compile(text); checked == nil && !errors.Is(err, ErrExecute) {
			t.Error("Render returned another error than Check")
		}
	})
}
