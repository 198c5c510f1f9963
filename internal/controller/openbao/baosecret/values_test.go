package baosecret

import (
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
)

// sentinel is part of secret values. Errors must not contain it.
const sentinel = "s3ntinel"

func fixed(key, value string) v1alpha1.DataItem { return v1alpha1.DataItem{Key: key, Value: &value} }
func rendered(key, text string) v1alpha1.DataItem {
	return v1alpha1.DataItem{Key: key, Template: &text}
}
func random(key string) v1alpha1.DataItem {
	return v1alpha1.DataItem{Key: key, Generate: &v1alpha1.Generate{Length: 24}}
}
func sourced(key string) v1alpha1.DataItem {
	return v1alpha1.DataItem{Key: key, ValueFrom: &v1alpha1.ValueSource{}}
}

// raw returns data from keys and JSON values.
func raw(kv ...string) data {
	m := data{}
	for i := 0; i < len(kv); i += 2 {
		m[kv[i]] = []byte(kv[i+1])
	}
	return m
}

// shown returns data in a form that can be compared. It replaces generated values.
func shown(m data) map[string]string {
	s := map[string]string{}
	for k, v := range m {
		s[k] = string(v)
		if text, ok := (&openbao.Data{Values: m}).Text(k); ok && len(text) == 24 {
			s[k] = "generated"
		}
	}
	return s
}

func TestDesired(t *testing.T) {
	type items = []v1alpha1.DataItem
	for name, tc := range map[string]struct {
		values  values
		want    map[string]string // Without a result, an error is expected.
		changed bool
	}{
		"new KV secret": {
			values{items: items{fixed("user", "shop"), random("pass"), sourced("token")}, sources: map[string]string{"token": "t"}},
			map[string]string{"user": `"shop"`, "pass": "generated", "token": `"t"`}, true,
		},
		"no change": {
			values{items: items{fixed("user", "a&b"), random("pass")}, current: raw("user", `"a\u0026b"`, "pass", `"changed by a user"`)},
			map[string]string{"user": `"a\u0026b"`, "pass": `"changed by a user"`}, false,
		},
		"keys of other users": {
			values{items: items{fixed("user", "shop")}, current: raw("big", `12345678901234567890`, "dec", `1.10`, "nested", `{"z":[1,2.50],"a":null}`, "html",
				`"<\u2028>"`)},
			map[string]string{"user": `"shop"`, "big": `12345678901234567890`, "dec": `1.10`, "nested": `{"z":[1,2.50],"a":null}`, "html": `"<\u2028>"`}, true,
		},
		"changed values": {
			values{items: items{fixed("user", "shop"), sourced("token")}, current: raw("user", `"changed"`, "token", `17`), sources: map[string]string{"token": "17"}},
			map[string]string{"user": `"shop"`, "token": `"17"`}, true,
		},
		"new key": {
			values{items: items{random("pass"), random("second")}, current: raw("pass", `"kept"`)},
			map[string]string{"pass": `"kept"`, "second": "generated"}, true,
		},
		"rotation": {
			values{items: items{fixed("user", "shop"), random("pass")}, current: raw("user", `"shop"`, "pass", `"old"`, "other", `1`), rotate: true},
			map[string]string{"user": `"shop"`, "pass": "generated", "other": `1`}, true,
		},
		"template": {
			values{
				items:   items{rendered("uri", "{{ .user }}:{{ uriUser .pass }}@{{ .token }}"), sourced("token"), fixed("user", "shop"), random("pass")},
				current: raw("pass", `"a/b"`), sources: map[string]string{"token": "t"},
			},
			map[string]string{"uri": `"shop:a%2Fb@t"`, "user": `"shop"`, "pass": `"a/b"`, "token": `"t"`}, true,
		},
		"template with a template":            {values: values{items: items{fixed("user", sentinel), rendered("a", "{{ .user }}"), rendered("b", "{{ .a }}")}}},
		"template with a key of another user": {values: values{items: items{rendered("a", "{{ .other }}")}, current: raw("other", `"`+sentinel+`"`)}},
		"invalid template": {values: values{items: items{sourced("token"), rendered("a", "{{ .token.field }}")},
			sources: map[string]string{"token": sentinel}}},
		"empty password":                {values: values{items: items{random("pass")}, current: raw("pass", `""`)}},
		"password that is not a string": {values: values{items: items{random("pass")}, current: raw("pass", `{"v":"`+sentinel+`"}`)}},
		"removed password": {values: values{items: items{random("second"), random("pass")}, current: raw("second", `"kept"`),
			generatedHashes: []string{keyHash("pass")}}},
		"empty password, rotation": {values{items: items{random("pass")}, current: raw("pass", `""`), rotate: true},
			map[string]string{"pass": "generated"}, true},
		"lost passwords, recreate": {
			values{items: items{random("kept"), random("pass"), random("empty")}, current: raw("kept", `"kept"`, "empty", `""`),
				generatedHashes: []string{keyHash("pass")}, recreate: true},
			map[string]string{"kept": `"kept"`, "pass": "generated", "empty": "generated"}, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			before := shown(tc.values.current)
			got, changed, err := desired(tc.values)
			if tc.want == nil {
				key := tc.values.items[len(tc.values.items)-1].Key
				if err == nil || strings.Contains(err.Error(), sentinel) || !strings.Contains(err.Error(), `"`+key+`"`) {
					t.Errorf("want an error with the key and without a value")
				}
				return
			}
			if diff := cmp.Diff(tc.want, shown(got)); diff != "" || changed != tc.changed || err != nil {
				t.Errorf("desired(...): changed %t, error %v, -want, +got:\n%s", changed, err, diff)
			}
			if diff := cmp.Diff(before, shown(tc.values.current)); diff != "" {
				t.Errorf("the current data was modified: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestGeneratedKeys verifies that removed keys are distinguished from new keys, and that the hashes
// of many long keys are valid metadata.
func TestGeneratedKeys(t *testing.T) {
	items := []v1alpha1.DataItem{fixed("user", "shop"), random("pass"), random("new")}
	hashes := generatedTag(items, raw("user", `"shop"`, "pass", `"x"`))
	r := kvSecret{metadata: &openbao.Metadata{CurrentVersion: 2, CustomMetadata: map[string]string{tagGenerated: hashes}}, data: raw("user", `"shop"`)}
	if diff := cmp.Diff([]string{keyHash("pass")}, recordedHashes(r)); diff != "" {
		t.Errorf("recordedHashes(...): -want, +got:\n%s", diff)
	}

	items, long := nil, raw()
	for i := range 64 {
		k := strings.Repeat("k", 250) + strconv.Itoa(i)
		items, long[k] = append(items, random(k)), openbao.Text("x")
	}
	const maxValue = 512 // The server's limit for a value of the custom metadata.
	if tag := generatedTag(items, long); len(tag) > maxValue || len(strings.Fields(tag)) != 64 {
		t.Errorf("64 long keys: %q", tag)
	}
}
