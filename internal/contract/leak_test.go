package contract

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/reasons"
)

const sentinel = "Sentinel-7f3A/ö\"<&%zz"

// TestTypesCannotHoldAValue verifies that results have only fields that cannot contain a value. If
// you add a field, make sure that this is true for it, and add it here.
func TestTypesCannotHoldAValue(t *testing.T) {
	want := map[string]string{
		"SpecValid":      "bool",
		"Violations":     "[]v1alpha1.Finding",
		"Violations.Key": "string", "Violations.Rule": "string", "Violations.Reason": "v2.ConditionReason",
		"Warnings":     "[]v1alpha1.Finding",
		"Warnings.Key": "string", "Warnings.Rule": "string", "Warnings.Reason": "v2.ConditionReason",
		"Certificates":     "[]v1alpha1.CertificateStatus",
		"Certificates.Key": "string", "Certificates.NotAfter": "v1.Time",
		"NextChange": "time.Time",
	}
	got := map[string]string{}
	var walk func(prefix string, typ reflect.Type)
	walk = func(prefix string, typ reflect.Type) {
		for i := range typ.NumField() {
			field := typ.Field(i)
			got[prefix+field.Name] = field.Type.String()
			if field.Type.Kind() == reflect.Slice && field.Type.Elem().Kind() == reflect.Struct {
				walk(prefix+field.Name+".", field.Type.Elem())
			}
		}
	}
	walk("", reflect.TypeFor[Result]())
	if !reflect.DeepEqual(want, got) {
		t.Errorf("the fields of a result have changed:\nwant %v\ngot  %v", want, got)
	}
}

// TestNoLeak verifies for each rule that no printed form of a result contains the value, an
// encoding or a hash of it.
func TestNoLeak(t *testing.T) {
	pair := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Headers: map[string]string{"X": sentinel}, Bytes: []byte(sentinel)}))
	values := []string{
		sentinel, sentinel + "\n", "\ufeff" + sentinel, `"` + sentinel + `"`, "\x00" + sentinel + "\xff\r\n", " " + sentinel,
		"{" + sentinel, `{"` + url.QueryEscape(sentinel) + `":}`, "https://" + sentinel + "/%zz", "https://[" + sentinel, "urn:" + sentinel,
		pair, sentinel + "\n" + pair, "-----BEGIN " + sentinel + "-----\n" + sentinel + "\n-----END " + sentinel + "-----\n",
		base64.StdEncoding.EncodeToString([]byte(sentinel)), strings.Repeat(sentinel, MaxValueBytes/len(sentinel)+1),
	}
	rules := []Rule{
		{}, {MinLength: ptr(int32(MaxValueBytes))}, {MaxLength: ptr(int32(0))}, {Pattern: "nothing like it"}, {PlainText: true},
		{Format: FormatJSON}, {Format: FormatURI}, {Format: FormatPEM}, {Format: FormatTLS}, {Format: FormatTLS, TLS: &v1alpha1.TLSRule{Use: TLSCA}},
		// Invalid rules must not be repeated either.
		{Pattern: "(" + sentinel}, {Format: sentinel}, {EnvName: sentinel}, {Name: sentinel},
		{Format: FormatTLS, TLS: &v1alpha1.TLSRule{HostNames: []string{sentinel}, PrivateKey: sentinel, Use: sentinel}},
	}
	forbidden := encodings(sentinel)
	for i, value := range values {
		for j, rule := range rules {
			if rule.Name == "" {
				rule.Name = "K"
			}
			got := Evaluate([]Rule{rule}, map[string][]byte{rule.Name: []byte(value), "tls.key": []byte(value), sentinel: []byte(value)}, testNow)
			encoded, err := json.Marshal(got)
			if err != nil {
				t.Fatalf("value %d, rule %d: cannot encode the result: %v", i, j, err)
			}
			printed := string(encoded) + fmt.Sprintf("%v %+v %#v %s", got, got, got, got.Reason())
			for kind, f := range forbidden {
				if strings.Contains(printed, f) {
					t.Errorf("value %d, rule %d: the result contains the value (%s)", i, j, kind)
				}
			}
			assertSafe(t, got, []Rule{rule})
		}
	}
}

// encodings returns common encodings and hashes of a value.
func encodings(value string) map[string]string {
	b := []byte(value)
	quoted, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	s1, s256, s512, m := sha1.Sum(b), sha256.Sum256(b), sha512.Sum512(b), md5.Sum(b)
	return map[string]string{
		"raw": value, "part": value[:8], "base64": base64.StdEncoding.EncodeToString(b)[:16], "base64url": base64.URLEncoding.EncodeToString(b)[:16],
		"hex": hex.EncodeToString(b), "HEX": strings.ToUpper(hex.EncodeToString(b)), "url": url.QueryEscape(value), "path": url.PathEscape(value),
		"json": strings.Trim(string(quoted), `"`), "quoted": strings.Trim(fmt.Sprintf("%q", value), `"`), "bytes": strings.Trim(fmt.Sprintf("%v", []byte(value)),
			"[]"),
		"md5": hex.EncodeToString(m[:]), "sha1": hex.EncodeToString(s1[:]), "sha256": hex.EncodeToString(s256[:]), "sha512": hex.EncodeToString(s512[:]),
	}
}

// assertSafe verifies that each string in a result is a constant, a valid key name from the rules
// or the position of a rule.
func assertSafe(t *testing.T, r Result, rules []Rule) {
	t.Helper()
	allowed := map[string]bool{"": true}
	for i, rule := range rules {
		allowed[fmt.Sprintf("requiredKeys[%d]", i)] = true
		if ValidKey(rule.Name) {
			allowed[rule.Name] = true
		}
		if key := privateKeyName(rule); ValidKey(key) {
			allowed[key] = true
		}
	}
	keys := r.Missing()
	for _, v := range append(slices.Clone(r.Violations), r.Warnings...) {
		keys = append(keys, v.Key)
		_, known := reasons.SecretCheck.Find("", string(v.Reason))
		if !known || !slices.Contains(append(RuleTypes(rules), RuleName, RuleEnvName, RuleSize, RuleTLS, RuleRequiredKeys), v.Rule) {
			t.Error("the reason or the rule of a finding is not a constant")
		}
	}
	for _, c := range r.Certificates {
		keys = append(keys, c.Key)
	}
	for _, key := range keys {
		if !allowed[key] {
			t.Error("a finding has a key that is not from the rules")
		}
	}
}
