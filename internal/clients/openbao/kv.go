package openbao

import (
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
	var s *string // It stays nil for null.
	if json.Unmarshal(d.Values[key], &s) != nil || s == nil {
		return "", false
	}
	return *s, true
}

// Text converts a string to a value.
func Text(s string) json.RawMessage {
	b, _ := json.Marshal(s) // Every string can be encoded.
	return b
}

// ReadData returns a version of a KV secret. Version 0 is the current version. IsNotFound reports
// whether the version does not exist, and IsDeleted whether it was deleted or destroyed.
func (c *Client) ReadData(ctx context.Context, mount, path string, version int) (*Data, error) {
	r := request{operation: "read data of", method: http.MethodGet, capability: "read"}.forKV(mount, "data", path)
	if version > 0 {
		r.params = url.Values{"version": {strconv.Itoa(version)}}
	}
	var resp struct {
		Data     map[string]json.RawMessage `json:"data"`
		Metadata struct {
			Version        int               `json:"version"`
			CustomMetadata map[string]string `json:"custom_metadata"`
		} `json:"metadata"`
	}
	if err := c.doKV(ctx, r, &resp); err != nil {
		return nil, err
	}
	m := resp.Metadata
	if m.Version == 0 { // Only a key-value engine version 2 sends a version.
		return nil, r.error(ReasonMountNotFound, kv2(mount).notMountedMessage())
	}
	return &Data{Values: resp.Data, Version: m.Version, CustomMetadata: m.CustomMetadata}, nil
}

// WriteData writes and returns a new version with these values only. It is a check-and-set: if the
// current version is not cas, the error has ReasonCASMismatch. A deleted or destroyed version is also
// a current version. For a KV secret without versions, cas is 0.
func (c *Client) WriteData(ctx context.Context, mount, path string, data map[string]json.RawMessage, cas int) (int, error) {
	r := request{operation: "write data of", method: http.MethodPost, capability: "update", confidential: true}.forKV(mount, "data", path)
	if cas == 0 {
		r.capability = "create and update" // A KV secret with metadata but without versions needs update.
	}
	r.body = map[string]any{"options": map[string]int{"cas": cas}, "data": data}
	var resp struct {
		Version int `json:"version"`
	}
	if err := c.doKV(ctx, r, &resp); err != nil {
		return 0, err
	}
	if resp.Version == 0 {
		return 0, r.error(ReasonUnreachable, "the response has no version")
	}
	return resp.Version, nil
}

// forKV sets the path of a request to an endpoint of a KV secret: "data" or "metadata".
func (r request) forKV(mount, endpoint, path string) request {
	r.path = mount + "/" + endpoint + "/" + path
	r.mount, r.kvPath, r.object = mount, path, mount+"/"+path
	return r
}

// doKV sends a request about a KV secret. It validates the path, and verifies that the mount is a
// key-value engine version 2.
func (c *Client) doKV(ctx context.Context, r request, out any) error {
	if err := validatePath(r.mount, r.kvPath); err != nil {
		return r.rejected(err)
	}
	engine, probePath := kv2(r.mount), r.mount+"/config"
	// Reads of metadata are frequent and harmless, so they skip this check. verifyNotFound still
	// checks the mount after any read that finds nothing.
	if r.operation != opReadMetadata && r.operation != opList {
		if err := c.requireMount(ctx, engine, probePath); err != nil {
			return err
		}
	}
	err := c.do(ctx, r, out)
	if r.method == http.MethodGet {
		return c.verifyNotFound(ctx, engine, probePath, err)
	}
	return err
}
