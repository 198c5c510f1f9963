package contract

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
)

// FuzzEvaluate verifies for arbitrary rules and data that Evaluate does not panic, is
// deterministic, does not depend on the order of the rules, and returns nothing from the data.
func FuzzEvaluate(f *testing.F) {
	block := "-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\n"
	add := func(value, other, pattern, format, name string, shape uint16) {
		f.Add([]byte(value), []byte(other), pattern, format, name, int32(3), int32(9), shape, int64(1_790_000_000))
	}
	for shape := range uint16(16) {
		add("\xff\xfe\x00", "é\xc3", `\Aa+\z`, "None", "K", shape*257)
	}
	add("", "null", "(", "JSON", "provider.json", 0xffff)
	add("{", "12", "(?i)x{2,1000}", "JSON", "a/b", 3)
	add("https://h/%zz", "urn:isbn:1", "%", "URI", "..", 7)
	add("http://[::1", "//h", `\pL+`, "URI", "", 9)
	add(block, block+"x", ".", "PEM", "tls.crt", 21)
	add("x\n"+block, "-----BEGIN A-----\n!\n-----END A-----\n"+block, "", "PEM", "K", 33)
	add(block+block, block, "", "TLS", "tls.crt", 127)
	add("\ufeff\"pw\"\r\n", "cHc=", `^\S+$`, "YAML", "tls.key", 255)
	leaf := issue(f, "leaf", nil, ecKey(f), true, 30, "a.example")
	add(leaf.pem(), pkcs8(f, leaf.key), "", "TLS", "tls.crt", 0x1fc)
	add(leaf.pem()+leaf.pem(), "", "", "TLS", "ca.crt", 0xffff)

	f.Fuzz(func(t *testing.T, value, other []byte, pattern, format, name string, low, high int32, shape uint16, unix int64) {
		bit := func(n int) bool { return shape>>n&1 == 1 }
		first := Rule{Name: name, Pattern: pattern, Format: format, PlainText: bit(0)}
		if bit(1) {
			first.MinLength = &low
		}
		if bit(2) {
			first.MaxLength = &high
		}
		if bit(3) {
			first.Required, first.NonEmpty = ptr(bit(4)), ptr(bit(5))
		}
		if bit(6) {
			first.TLS = &v1alpha1.TLSRule{WarningDays: low}
			if bit(7) {
				first.TLS.Use = TLSCA
			} else {
				first.TLS.HostNames = []string{"a.example", pattern}
			}
			if bit(8) {
				first.TLS.PrivateKey = "other"
			}
		}
		if bit(9) {
			first.EnvName = pattern
		}
		rules := []Rule{first, {Name: "other", PlainText: true, Format: format}, {Name: "absent"}}
		if bit(10) {
			rules = append(rules, first)
		}
		data := map[string][]byte{name: value, "other": other}
		if !bit(11) {
			data["tls.key"] = other
		}
		now := time.Unix(unix, 0)

		got := Evaluate(rules, data, now)
		encoded, err := json.Marshal(got)
		if err != nil {
			t.Fatal("cannot encode the result")
		}
		assertSafe(t, got, rules)
		assertShape(t, got)

		if again, _ := json.Marshal(Evaluate(rules, data, now)); string(encoded) != string(again) {
			t.Error("the result is not deterministic")
		}
		slices.Reverse(rules)
		if turned, _ := json.Marshal(Evaluate(rules, data, now)); got.SpecValid && string(encoded) != string(turned) {
			t.Error("the result depends on the order of the rules")
		}
	})
}

// assertShape verifies that a result is consistent.
func assertShape(t *testing.T, r Result) {
	t.Helper()
	if !r.SpecValid && len(r.Violations) == 0 {
		t.Error("the rules are invalid without a violation")
	}
	if !slices.IsSorted(r.Missing()) || !slices.IsSortedFunc(r.Violations, func(a, b Violation) int {
		return strings.Compare(fmt.Sprint(a.Key, "\x00", a.Rule, "\x00", a.Reason), fmt.Sprint(b.Key, "\x00", b.Rule, "\x00", b.Reason))
	}) {
		t.Error("a list is not sorted")
	}
	if !r.SpecValid && (len(r.Missing()) > 0 || len(r.Warnings) > 0 || len(r.Certificates) > 0) {
		t.Error("the data was read although the rules are invalid")
	}
}

// FuzzRotation verifies that arbitrary annotations cause no panic.
func FuzzRotation(f *testing.F) {
	f.Add("2026-10-01T00:00:00Z", int64(time.Hour), int64(1_790_000_000))
	f.Add("9999-12-31T23:59:59+23:59", int64(1), int64(0))
	f.Add("\xff", int64(-1), int64(-1))
	f.Fuzz(func(t *testing.T, annotation string, age, unix int64) {
		now := time.Unix(unix, 0)
		_, next := Rotation(annotation, true, time.Duration(age), now)
		if !next.IsZero() && !next.After(now) {
			t.Error("the next change is not in the future")
		}
	})
}

// BenchmarkEvaluate1000 evaluates 1,000 contracts with 20 rules each.
func BenchmarkEvaluate1000(b *testing.B) {
	rules, data := make([]Rule, 0, 20), map[string][]byte{}
	for i := range 20 {
		r := Rule{Name: fmt.Sprintf("KEY_%d", i), MinLength: ptr(int32(8)), PlainText: i%2 == 0}
		data[r.Name] = []byte("https://user:password@db.example:5432/shop")
		switch i % 4 {
		case 0:
			r.Format = FormatURI
		case 1:
			r.Pattern = `\Ahttps?://[^\s]+\z`
		case 2:
			r.Format, data[r.Name] = FormatJSON, []byte(`{"user": "shop", "roles": ["reader", "writer"]}`)
		}
		rules = append(rules, r)
	}
	b.ReportAllocs()
	for b.Loop() {
		for range 1000 {
			if len(Evaluate(rules, data, testNow).Violations) > 0 {
				b.Fatal("want a valid result")
			}
		}
	}
}
