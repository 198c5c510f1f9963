package contract

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// TestPure verifies that the package imports only API types, parsers and validators, and does not use a clock.
func TestPure(t *testing.T) {
	allowed := []string{
		"bytes", "cmp", "crypto", "crypto/x509", "encoding/base64", "encoding/json", "encoding/pem", "maps", "net/netip", "net/url",
		"regexp", "regexp/syntax", "slices", "strconv", "strings", "time", "unicode", "unicode/utf8",
		"k8s.io/apimachinery/pkg/api/validate/content", "k8s.io/apimachinery/pkg/util/validation",
		"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1", "github.com/crossplane/crossplane/apis/v2/core/v2",
	}
	clock := []string{"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker"}
	files, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	read := 0
	for _, f := range files {
		if !strings.HasSuffix(f.Name(), ".go") || strings.HasSuffix(f.Name(), "_test.go") {
			continue
		}
		read++
		file, err := parser.ParseFile(token.NewFileSet(), f.Name(), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, i := range file.Imports {
			if path, err := strconv.Unquote(i.Path.Value); err != nil || !slices.Contains(allowed, path) {
				t.Errorf("%s imports %s", f.Name(), i.Path.Value)
			}
		}
		ast.Inspect(file, func(n ast.Node) bool {
			s, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			pkg, ok := s.X.(*ast.Ident)
			if ok && pkg.Name == "time" && slices.Contains(clock, s.Sel.Name) {
				t.Errorf("%s uses %s.%s", f.Name(), pkg.Name, s.Sel.Name)
			}
			return true
		})
	}
	if read == 0 {
		t.Error("found no source files")
	}
}

// TestInputIsNotChanged verifies that Evaluate does not change or keep its arguments.
func TestInputIsNotChanged(t *testing.T) {
	rules := []Rule{{Name: "b", PlainText: true, MinLength: ptr(int32(3))}, {Name: "a", Format: FormatTLS, TLS: &v1alpha1.TLSRule{HostNames: []string{"z", "y"}}}}
	data := map[string][]byte{"b": []byte("\ufeffpw\n"), "a": []byte(" \n"), "tls.key": []byte("x")}
	before, names := map[string]string{}, slices.Sorted(maps.Keys(data))
	for k, v := range data {
		before[k] = string(v)
	}
	first := Evaluate(rules, data, testNow)

	if diff := cmp.Diff(names, slices.Sorted(maps.Keys(data))); diff != "" {
		t.Errorf("Evaluate(...) changed the data's keys:\n%s", diff)
	}
	for k, v := range data {
		if before[k] != string(v) {
			t.Errorf("Evaluate(...) changed the value of %q", k)
		}
	}
	want := []Rule{{Name: "b", PlainText: true, MinLength: ptr(int32(3))}, {Name: "a", Format: FormatTLS, TLS: &v1alpha1.TLSRule{HostNames: []string{"z", "y"}}}}
	if diff := cmp.Diff(want, rules); diff != "" {
		t.Errorf("Evaluate(...) changed the rules:\n%s", diff)
	}
	for _, v := range data {
		clear(v)
	}
	if diff := cmp.Diff(Evaluate(rules, map[string][]byte{"b": []byte("\ufeffpw\n"), "a": []byte(" \n"), "tls.key": []byte("x")}, testNow), first); diff != "" {
		t.Errorf("the result changed with the data:\n%s", diff)
	}
}

func TestRotation(t *testing.T) {
	at := func(s string) time.Time {
		v, err := time.Parse(time.RFC3339, s)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	const month = 720 * time.Hour
	cases := map[string]struct {
		annotation string
		absent     bool
		want       Reason
		wantNext   time.Time
	}{
		"recent rotation":          {annotation: "2026-10-01T00:00:00Z", wantNext: at("2026-10-31T00:00:00Z")},
		"other time zone":          {annotation: "2026-10-01T02:00:00+02:00", wantNext: at("2026-10-31T00:00:00Z")},
		"one second before maxAge": {annotation: "2026-09-10T08:30:01Z", wantNext: at("2026-10-10T08:30:01Z")},
		"maxAge reached":           {annotation: "2026-09-10T08:30:00Z", want: ReasonSecretTooOld},
		"within the clock skew":    {annotation: "2026-10-10T08:35:00Z", wantNext: at("2026-11-09T08:35:00Z")},
		"in the future":            {annotation: "2026-10-10T08:35:01Z", want: ReasonRotationTimestampInFuture, wantNext: at("2026-10-10T08:30:01Z")},
		"far in the future":        {annotation: "9999-12-31T23:59:59Z", want: ReasonRotationTimestampInFuture, wantNext: at("9999-12-31T23:54:59Z")},
		"not RFC 3339":             {annotation: "2026-10-01 00:00:00", want: ReasonRotationTimestampInvalid},
		"empty annotation":         {want: ReasonRotationTimestampInvalid},
		"no annotation":            {absent: true, want: ReasonRotationTimestampMissing},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, next := Rotation(tc.annotation, !tc.absent, month, testNow)
			if got != tc.want || !next.Equal(tc.wantNext) {
				t.Errorf("Rotation(...): want %q and %s, got %q and %s", tc.want, tc.wantNext, got, next)
			}
			if next.IsZero() {
				return
			}
			if then, _ := Rotation(tc.annotation, !tc.absent, month, next); then == got {
				t.Errorf("Rotation(...): want another result at the next change")
			}
		})
	}
}
