package openbao

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
)

// Data is a version of a KV secret.
type Data struct {
	// Values are the JSON values by key. They are not decoded, so that a write does not change the
	// values of other clients.
	Values map[string]json.RawMessage
	// Version starts at 1.
	Version int
	// CustomMetadata of the KV secret.
	CustomMetadata map[string]string
}

// Format keeps the values out of logs.
func (d Data) Format(s fmt.State, _ rune) { _, _ = fmt.Fprintf(s, "(data of version %d)", d.Version) }

// Text returns a value that is a string, or false.
func (d *Data) Text(key string) (string, bool) {
	raw, ok := d.Values[key]
	if !ok || len(raw) == 0 || raw[0] != '"' {
		return "", false
	}
	var s string
	if json.Unmarshal(raw, &s) != nil {
		return "", false
	}
	return s, true
}

// Text converts a string to a value.
func Text(s string) json.RawMessage {
	b, err := encode(s)
	if err != nil {
		panic(err) // Every string can be encoded.
	}
	return b
}

// ReadData returns a version of a KV secret. Version 0 is the current version. IsNotFound reports
// whether the version does not exist, and IsDeleted whether it was deleted or destroyed.
func (c *Client) ReadData(ctx context.Context, mount, path string, version int) (*Data, error) {
	r, err := kvRequest(opReadData, http.MethodGet, "data", mount, path, "read")
	if err != nil {
		return nil, err
	}
	if err := c.requireMount(ctx, kv2(mount), mount+"/config"); err != nil {
		return nil, err
	}
	if version > 0 {
		r.params = url.Values{"version": {strconv.Itoa(version)}}
	}
	var a struct {
		Data struct {
			Data     map[string]json.RawMessage `json:"data"`
			Metadata struct {
				Version        int               `json:"version"`
				CustomMetadata map[string]string `json:"custom_metadata"`
			} `json:"metadata"`
		} `json:"data"`
	}
	if err := c.do(ctx, r, &a); err != nil {
		return nil, c.verifyNotFound(ctx, kv2(mount), mount+"/config", err)
	}
	m := a.Data.Metadata
	if m.Version == 0 {
		return nil, r.error(ReasonMountNotFound, kv2(mount).notMountedMessage())
	}
	return &Data{Values: a.Data.Data, Version: m.Version, CustomMetadata: m.CustomMetadata}, nil
}

// WriteData writes and returns a new version with these values only. If the current version is not
// cas, the error has ReasonCASMismatch. A deleted or destroyed version is also a current version.
// For a KV secret without versions, cas is 0.
func (c *Client) WriteData(ctx context.Context, mount, path string, data map[string]json.RawMessage, cas int) (int, error) {
	capability := "update"
	if cas == 0 {
		// A KV secret with metadata but without versions needs update.
		capability = "create and update"
	}
	r, err := kvRequest(opWriteData, http.MethodPost, "data", mount, path, capability)
	if err != nil {
		return 0, err
	}
	r.confidential = true
	if err := c.requireMount(ctx, kv2(mount), mount+"/config"); err != nil {
		return 0, err
	}
	if data == nil {
		data = map[string]json.RawMessage{}
	}
	r.body = map[string]any{"options": map[string]int{"cas": cas}, "data": data}
	var a struct {
		Data struct {
			Version int `json:"version"`
		} `json:"data"`
	}
	if err := c.do(ctx, r, &a); err != nil {
		return 0, err
	}
	if a.Data.Version == 0 {
		return 0, r.error(ReasonUnreachable, "the response has no version")
	}
	return a.Data.Version, nil
}

// encode returns v as JSON. Unlike json.Marshal, it does not escape the characters of HTML in raw
// values.
func encode(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}

// kvRequest returns a request for the data or the metadata of a KV secret.
func kvRequest(operation, method, api, mount, path, capability string) (request, error) {
	r := request{operation: operation, method: method, path: mount + "/" + api + "/" + path, mount: mount, kvPath: path, capability: capability}
	return r, r.rejected(validatePath(mount, path))
}
