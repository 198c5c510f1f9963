package openbao

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"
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
	MaxVersions int       `json:"max_versions"`
	Created     time.Time `json:"created_time"`
}

// A Version in the metadata of a KV secret.
type Version struct {
	Created time.Time `json:"created_time"`
}

// Current returns the current version, or false for a KV secret without versions.
func (m *Metadata) Current() (Version, bool) {
	v, ok := m.Versions[m.CurrentVersion]
	return v, ok
}

// MetadataWrite is a change of metadata. Nil fields are not changed.
type MetadataWrite struct {
	// CustomMetadata replaces all keys, including those of other clients.
	CustomMetadata map[string]string `json:"custom_metadata,omitzero"`
	// MetadataVersion that was read, or 0 for a new KV secret.
	MetadataVersion int `json:"metadata_cas"`
	// MaxVersions is 0 for the setting of the engine.
	MaxVersions *int32 `json:"max_versions,omitzero"`
}

// ReadMetadata returns the metadata of a KV secret. IsNotFound reports whether the KV secret does not
// exist.
func (c *Client) ReadMetadata(ctx context.Context, mount, path string) (*Metadata, error) {
	r := request{operation: opReadMetadata, method: http.MethodGet, capability: "read"}.forKV(mount, "metadata", path)
	m := Metadata{CurrentVersion: -1} // It stays negative if the response does not have the field.
	if err := c.doKV(ctx, r, &m); err != nil {
		return nil, err
	}
	if m.CurrentVersion < 0 {
		// The response is not metadata. The engine has version 1, or the mount path is wrong.
		return nil, r.error(ReasonMountNotFound, kv2(mount).notMountedMessage())
	}
	c.verifiedMounts.Store(kv2(mount), true)
	return &m, nil
}

// WriteMetadata changes the metadata of a KV secret, and creates the KV secret if it does not
// exist. If the metadata was changed since it was read, the error has ReasonCASMismatch. Versions
// before OpenBao 2.4 do not check this, and overwrite the change.
func (c *Client) WriteMetadata(ctx context.Context, mount, path string, w MetadataWrite) error {
	r := request{operation: "write metadata of", method: http.MethodPost, capability: "create and update"}.forKV(mount, "metadata", path)
	r.body = w
	return c.doKV(ctx, r, nil)
}

// DeleteMetadata deletes a KV secret with all its versions. It succeeds if the KV secret does not
// exist.
func (c *Client) DeleteMetadata(ctx context.Context, mount, path string) error {
	r := request{operation: "delete metadata of", method: http.MethodDelete, capability: "delete"}.forKV(mount, "metadata", path)
	return c.doKV(ctx, r, nil)
}

// List returns the names below a folder of the engine, sorted. Names of folders end with a slash. A
// folder that does not exist is empty.
func (c *Client) List(ctx context.Context, mount, folder string) ([]string, error) {
	r := request{operation: opList, method: http.MethodGet, capability: "list"}.forKV(mount, "metadata", folder)
	r.params = url.Values{"list": {"true"}}
	var resp struct {
		Keys []string `json:"keys"`
	}
	err := c.doKV(ctx, r, &resp)
	if IsNotFound(err) {
		return nil, nil
	}
	slices.Sort(resp.Keys)
	return resp.Keys, err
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
