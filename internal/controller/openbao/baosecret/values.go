package baosecret

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ryuvia/provider-terdut/apis/openbao/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao/generate"
	"github.com/ryuvia/provider-terdut/internal/clients/openbao/template"
	"github.com/ryuvia/provider-terdut/internal/connect"
)

// values are the inputs for the data of a KV secret.
type values struct {
	items []v1alpha1.DataItem
	// current data of the KV secret.
	current map[string]json.RawMessage
	// sources are the values from Secrets, by key.
	sources map[string]string
	// generatedHashes are the hashes of the keys that had generated values.
	generatedHashes []string
	// rotate replaces all generated values.
	rotate bool
	// recreate replaces generated values that were lost.
	recreate bool
}

// desired returns the data with the values of the spec, and whether it differs from the current
// data. It keeps the keys of other clients, and generated values that exist. Errors contain keys,
// but no values.
func desired(v values) (map[string]json.RawMessage, bool, error) {
	texts := map[string]string{}
	for _, i := range v.items {
		switch {
		case i.Value != nil:
			texts[i.Key] = *i.Value
		case i.ValueFrom != nil:
			texts[i.Key] = v.sources[i.Key]
		case i.Generate != nil:
			text, err := v.generated(i)
			if err != nil {
				return nil, false, err
			}
			texts[i.Key] = text
		}
	}
	// Templates cannot use the values of other templates.
	inputs := maps.Clone(texts)
	for _, i := range v.items {
		if i.Template == nil {
			continue
		}
		text, err := template.Render(*i.Template, inputs)
		if err != nil {
			return nil, false, fmt.Errorf("key %q: %w", i.Key, err)
		}
		texts[i.Key] = text
	}

	data, changed := map[string]json.RawMessage{}, false
	maps.Copy(data, v.current)
	for key, text := range texts {
		if current, ok := v.currentText(key); !ok || current != text {
			data[key], changed = openbao.Text(text), true
		}
	}
	return data, changed, nil
}

func (v values) currentText(key string) (string, bool) {
	return (&openbao.Data{Values: v.current}).Text(key)
}

// generated returns the current value of a generated key, or a new one. It fails if the current
// value was lost, because applications can still use that value.
func (v values) generated(i v1alpha1.DataItem) (string, error) {
	if current, _ := v.currentText(i.Key); current != "" && !v.rotate {
		return current, nil
	}
	_, keyExists := v.current[i.Key] // Its value can be empty, or not a string.
	hadValue := keyExists || slices.Contains(v.generatedHashes, keyHash(i.Key))
	if mayReplace := v.rotate || v.recreate; hadValue && !mayReplace {
		err := fmt.Errorf("generated key %q was removed from the KV secret, or is not a string: restore an earlier version, rotate the KV secret, "+
			"or ask an administrator to allow a new value with recreate in spec.adoptions of the provider config", i.Key)
		return "", connect.WithReason(err, v1alpha1.ReasonDataLost)
	}
	text, err := generate.Password(int(i.Generate.Length), i.Generate.Symbols)
	if err != nil {
		return "", fmt.Errorf("key %q: %w", i.Key, err)
	}
	return text, nil
}

// generatedTag returns the value of tagGenerated. It has hashes, because the names of the keys can
// exceed the size limit of custom metadata.
func generatedTag(items []v1alpha1.DataItem, data map[string]json.RawMessage) string {
	var hashes []string
	for _, i := range items {
		if _, ok := data[i.Key]; ok && i.Generate != nil {
			hashes = append(hashes, keyHash(i.Key))
		}
	}
	slices.Sort(hashes)
	return strings.Join(hashes, " ")
}

// recordedHashes returns the hashes in tagGenerated. They do not apply to a KV secret without versions.
func recordedHashes(secret kvSecret) []string {
	if secret.version() == 0 {
		return nil
	}
	return strings.Fields(secret.metadata.CustomMetadata[tagGenerated])
}

// keyHash returns a six-character hash of a key's name.
func keyHash(key string) string {
	sum := sha256.Sum256([]byte(key))
	return base64.RawURLEncoding.EncodeToString(sum[:4])
}
