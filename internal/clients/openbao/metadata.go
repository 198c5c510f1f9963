package openbao

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Metadata of a KV secret.
type Metadata struct {
	// CurrentVersion is the latest version, even if it was deleted or destroyed. It is 0 for a
	// KV secret without versions.
	CurrentVersion int `json:"current_version"`
	// Versions that the server has not removed, by number.
	Versions map[int]Version `json:"versions"`
	// CustomMetadata includes the keys of other clients.
	CustomMetadata map[string]string `json:"custom_metadata"`
	// MetadataVersion counts the changes of the metadata. It is 0 before OpenBao 2.4.
	MetadataVersion int `json:"current_metadata_version"`
	// MaxVersions is 0 if the KV secret uses the setting of the engine.
	MaxVersions int  `json:"max_versions"`
	Created     Time `json:"created_time"`
}

// A Version in the metadata of a KV secret.
type Version struct {
	Created Time `json:"created_time"`
	// Deleted can be in the future. It is zero if the version is not deleted.
	Deleted   Time `json:"deletion_time"`
	Destroyed bool `json:"destroyed"`
}

// Time is a time that can be an empty string in JSON.
type Time struct{ time.Time }

// UnmarshalJSON implements json.Unmarshaler.
func (t *Time) UnmarshalJSON(b []byte) error {
	if string(b) == `""` {
		return nil
	}
	return t.Time.UnmarshalJSON(b)
}

// Live reports whether the version has data.
func (v Version) Live(now time.Time) bool {
	return !v.Destroyed && (v.Deleted.IsZero() || v.Deleted.After(now))
}

// Current returns the current version, or false for a KV secret without versions.
func (m *Metadata) Current() (Version, bool) {
	v, ok := m.Versions[m.CurrentVersion]
	return v, ok
}

// MetadataWrite is a change of metadata. Nil fields are not changed.
type MetadataWrite struct {
	// CustomMetadata replaces all keys, including those of other clients.
	CustomMetadata map[string]string
	// MetadataVersion that was read, or 0 for a new KV secret.
	MetadataVersion int
	// MaxVersions is 0 for the setting of the engine.
	MaxVersions *int
}

// ValidateCustomMetadata validates custom metadata like the server: at most 64 keys, with printable
// keys and values of limited length.
func ValidateCustomMetadata(m map[string]string) error {
	const maxKeys, maxKey, maxValue = 64, 128, 512
	if len(m) > maxKeys {
		return fmt.Errorf("custom metadata must have at most %d keys, not %d", maxKeys, len(m))
	}
	unprintable := func(r rune) bool { return r == unicode.ReplacementChar || !unicode.IsPrint(r) }
	for _, k := range slices.Sorted(maps.Keys(m)) {
		switch v := m[k]; {
		case k == "" || len(k) > maxKey:
			return fmt.Errorf("custom metadata key %q must have 1 to %d bytes", printable(k), maxKey)
		case v == "" || len(v) > maxValue:
			return fmt.Errorf("custom metadata value of key %q must have 1 to %d bytes", printable(k), maxValue)
		case strings.ContainsFunc(k+v, unprintable):
			return fmt.Errorf("custom metadata key %q and its value must be printable", printable(k))
		}
	}
	return nil
}

// ReadMetadata returns the metadata of a KV secret. IsNotFound reports whether the KV secret does not
// exist.
func (c *Client) ReadMetadata(ctx context.Context, mount, path string) (*Metadata, error) {
	r := request{operation: opReadMetadata, method: http.MethodGet, capability: "read"}.forKV(mount, "metadata", path)
	var resp struct {
		Data struct {
			// This shadows the field of Metadata, to distinguish a missing field from 0.
			CurrentVersion *int `json:"current_version"`
			Metadata
		} `json:"data"`
	}
	if err := c.doKV(ctx, r, &resp); err != nil {
		return nil, err
	}
	if resp.Data.CurrentVersion == nil {
		// The response is not metadata. The engine has version 1, or the mount path is wrong.
		return nil, r.error(ReasonMountNotFound, kv2(mount).notMountedMessage())
	}
	c.verifiedMounts.Store(kv2(mount), true)
	resp.Data.Metadata.CurrentVersion = *resp.Data.CurrentVersion
	return &resp.Data.Metadata, nil
}

// WriteMetadata changes the metadata of a KV secret, and creates the KV secret if it does not
// exist. If the metadata was changed since it was read, the error has ReasonCASMismatch. Versions
// before OpenBao 2.4 do not check this, and overwrite the change.
func (c *Client) WriteMetadata(ctx context.Context, mount, path string, w MetadataWrite) error {
	r := request{operation: opWriteMetadata, method: http.MethodPost, capability: "create and update"}.forKV(mount, "metadata", path)
	if err := ValidateCustomMetadata(w.CustomMetadata); err != nil {
		return r.rejected(err)
	}
	body := map[string]any{"metadata_cas": w.MetadataVersion}
	if w.CustomMetadata != nil {
		body["custom_metadata"] = w.CustomMetadata
	}
	if w.MaxVersions != nil {
		body["max_versions"] = *w.MaxVersions
	}
	r.body = body
	return c.doKV(ctx, r, nil)
}

// DeleteMetadata deletes a KV secret with all its versions. It succeeds if the KV secret does not
// exist.
func (c *Client) DeleteMetadata(ctx context.Context, mount, path string) error {
	r := request{operation: opDeleteMetadata, method: http.MethodDelete, capability: "delete"}.forKV(mount, "metadata", path)
	return c.doKV(ctx, r, nil)
}

// List returns the names below a folder of the engine, sorted. Names of folders end with a slash. A
// folder that does not exist is empty.
func (c *Client) List(ctx context.Context, mount, folder string) ([]string, error) {
	r := request{operation: opList, method: http.MethodGet, capability: "list"}.forKV(mount, "metadata", folder)
	r.params = url.Values{"list": {"true"}}
	var resp struct {
		Data struct {
			Keys []string `json:"keys"`
		} `json:"data"`
	}
	err := c.doKV(ctx, r, &resp)
	if IsNotFound(err) {
		return nil, nil
	}
	slices.Sort(resp.Data.Keys)
	return resp.Data.Keys, err
}

// Keys of the custom metadata with which the provider marks its KV secrets.
const (
	TagManagedBy    = "terdut-managed-by"
	TagControlPlane = "terdut-control-plane"
	TagOwnerUID     = "terdut-owner-uid"
	TagOwner        = "terdut-owner"
	// TagHolder is the UID of the BaoSecret itself, while the owner can be its composite. Only this
	// BaoSecret can delete the KV secret: users can forge an owner reference, but not a UID.
	TagHolder = "terdut-holder"
	// TagRetained marks the KV secret of a deleted owner.
	TagRetained = "terdut-retained"
)
