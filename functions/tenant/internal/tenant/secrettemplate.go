package tenant

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ryuvia/provider-terdut/apis/v1alpha1"
	"github.com/ryuvia/provider-terdut/functions/internal/delivery"
)

// Encodings for connection strings.
const (
	percentEncoded = `urlquery | replace "+" "%20"` // urlquery encodes a space as "+".
	pgpassEscaped  = `replace "\\" "\\\\" | replace ":" "\\:"`
	dotnetQuoted   = `replace "\"" "\"\""`
)

// Placeholders of secretTemplate become templates of External Secrets. Users cannot write such
// templates themselves: some versions have a function that reads any Secret of the cluster, and the
// event about a template that fails can contain a password. A placeholder cannot fail.
var (
	placeholder = regexp.MustCompile(`[{][{] ?[.](` + alternatives(placeholderNames) + `)(?: ?[|] ?(` + alternatives(placeholderFilters) + `))? ?}}`)
	// secretValue matches text in which each {{ begins a placeholder. The schema has the same rule.
	secretValue = regexp.MustCompile(`^([^{]|[{][^{]|` + placeholder.String() + `)*[{]?$`)
)

func alternatives(of map[string]string) string {
	return strings.Join(slices.Sorted(maps.Keys(of)), "|")
}

// placeholderNames are the names in placeholders, with their expressions. Optional keys of the KV
// secret use index, which returns an empty string if the key does not exist.
var placeholderNames = map[string]string{
	keyHost:     ".host",
	keyHostAddr: `(index . "hostaddr")`,
	keyPort:     ".port",
	keyDatabase: ".dbname",
	keyOwner:    ".owner",
	keyUsername: ".username",
	keyPassword: ".password",
	keySSLMode:  ".sslmode",
	keyURI:      ".uri",
	"ca":        `(index . "ca.crt")`,
	// The part of the URI after the password has the address, the database and the SSL mode.
	"jdbc": `(printf "jdbc:postgresql://%s&user=%s&password=%s" (.uri | splitList "@" | last) (.username | ` + percentEncoded + `) (.password | ` +
		percentEncoded + `))`,
	"pgpass": `(printf "%s:%s:%s:%s:%s" (.host | ` + pgpassEscaped + `) .port (.dbname | ` + pgpassEscaped + `) (.username | ` + pgpassEscaped +
		`) (.password | ` + pgpassEscaped + `))`,
	"dotnet": `(printf "Host=%s;Port=%s;Database=\"%s\";Username=\"%s\";Password=\"%s\";SSL Mode=%s" .host .port (.dbname | ` + dotnetQuoted +
		`) (.username | ` + dotnetQuoted + `) (.password | ` + dotnetQuoted + `) (.sslmode | replace "-" ""))`,
}

// placeholderFilters are the functions in placeholders.
var placeholderFilters = map[string]string{"urlquery": percentEncoded, "toJson": "toJson"}

// secretTemplate returns the template of the ExternalSecret, or nil if the spec has none.
func (t *tenant) secretTemplate() *delivery.Template {
	s := t.spec.SecretTemplate
	if s == nil {
		return nil
	}
	out := &delivery.Template{EngineVersion: "v2", MergePolicy: "Merge", Data: stringMap(s.Data)}
	out.Metadata.Labels, out.Metadata.Annotations = stringMap(s.Labels), stringMap(s.Annotations)
	for k, v := range out.Data {
		out.Data[k] = placeholder.ReplaceAllStringFunc(v, func(p string) string {
			m := placeholder.FindStringSubmatch(p)
			name, filter := m[1], m[2]
			if filter == "" {
				return "{{ " + placeholderNames[name] + " }}"
			}
			return "{{ " + placeholderNames[name] + " | " + placeholderFilters[filter] + " }}"
		})
	}
	return out
}

func stringMap[V ~string](in map[string]V) map[string]string {
	out := make(map[string]string, len(in))
	for k, v := range in {
		out[k] = string(v)
	}
	return out
}

// validateSecretTemplate rejects template code, and keys that the login check needs. The schema has
// the same rules.
func validateSecretTemplate(s *v1alpha1.SecretTemplate) error {
	if s == nil {
		return nil
	}
	for _, k := range slices.Sorted(maps.Keys(s.Labels)) {
		if strings.Contains(string(s.Labels[k]), "{{") {
			return fmt.Errorf("spec.secretTemplate.labels.%s: must not contain placeholders", k)
		}
	}
	for _, k := range slices.Sorted(maps.Keys(s.Annotations)) {
		if strings.Contains(string(s.Annotations[k]), "{{") {
			return fmt.Errorf("spec.secretTemplate.annotations.%s: must not contain placeholders", k)
		}
	}
	for _, k := range slices.Sorted(maps.Keys(s.Data)) {
		switch {
		case slices.Contains(ownedKeys, k):
			return fmt.Errorf("spec.secretTemplate.data.%s: must not be a standard key", k)
		case !secretValue.MatchString(string(s.Data[k])):
			return fmt.Errorf("spec.secretTemplate.data.%s: must have a placeholder such as {{ .uri }} after each {{", k)
		}
	}
	return nil
}
