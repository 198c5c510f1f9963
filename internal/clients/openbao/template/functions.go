package template

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"
	"text/template"
)

// functions are the functions that templates can call. Error messages list them without index,
// which they show as syntax.
var functions = template.FuncMap{
	"uriUser":  bounded(percentEncode),
	"uriPath":  bounded(percentEncode),
	"uriQuery": bounded(percentEncode),
	"base64":   bounded(func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }),
	"toJson":   toJSON,
	"index":    index,
}

var functionNames = strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(functions)), func(n string) bool { return n == "index" }), ", ")

// bounded limits the size of the result of a function. Templates can nest
// functions that make their argument longer.
func bounded(f func(string) string) func(string) (string, error) {
	return func(s string) (string, error) {
		r := f(s)
		if len(r) > maxOutput {
			return "", errTooLarge
		}
		return r, nil
	}
}

// percentEncode encodes all bytes except the unreserved characters of RFC 3986, section 2.3. The
// result is valid in every part of a URI.
func percentEncode(s string) string {
	return strings.ReplaceAll(url.QueryEscape(s), "+", "%20")
}

// toJSON encodes a value, or all values as an object.
func toJSON(v any) (string, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil || b.Len() > maxOutput {
		return "", errTooLarge
	}
	return strings.TrimSuffix(b.String(), "\n"), nil
}

// index is like the built-in function, but fails if the key does not exist.
func index(data map[string]string, key string) (string, error) {
	v, ok := data[key]
	if !ok {
		return "", errors.New("no such key")
	}
	return v, nil
}
