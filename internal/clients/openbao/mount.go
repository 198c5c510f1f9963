package openbao

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// This file verifies that a mount path has the expected secrets engine or auth method. Otherwise a
// wrong path would look like a missing KV secret or role. A probePath is an API path below the
// mount: lookUpMount requests it to find out whether anything is mounted.

// authPrefix is the prefix of the paths of auth methods.
const authPrefix = "auth/"

// An engine is a secrets engine or an auth method at a path. The version is empty for an auth
// method.
type engine struct{ path, kind, version string }

func kv2(mount string) engine { return engine{path: mount, kind: "kv", version: "2"} }

// notMountedMessage returns the detail of ReasonMountNotFound.
func (e engine) notMountedMessage() string {
	if mount, ok := strings.CutPrefix(e.path, authPrefix); ok {
		return fmt.Sprintf("no %s auth method is mounted at %q", e.kind, mount)
	}
	return fmt.Sprintf("no key-value engine version 2 is mounted at %q", e.path)
}

// hasPath reports whether the path in a response is the path of the engine. The server returns the path
// of an auth method with or without auth/.
func (e engine) hasPath(path string) bool {
	return path == e.path+"/" || authPrefix+path == e.path+"/"
}

// verifyNotFound checks the mount if err says that a KV secret or role does not exist. An engine of
// another type or version gives the same response for every path.
func (c *Client) verifyNotFound(ctx context.Context, e engine, probePath string, err error) error {
	if !IsNotFound(err) {
		return err
	}
	if mountErr := c.checkMount(ctx, e, probePath); mountErr != nil {
		return mountErr
	}
	return err
}

// requireMount checks the mount before the first request. An engine of another type or version
// would accept some writes with another meaning.
func (c *Client) requireMount(ctx context.Context, e engine, probePath string) error {
	if _, verified := c.verifiedMounts.Load(e); verified {
		return nil
	}
	return c.checkMount(ctx, e, probePath)
}

// checkMount calls lookUpMount, and records the result for requireMount.
func (c *Client) checkMount(ctx context.Context, e engine, probePath string) error {
	if err := c.lookUpMount(ctx, e, probePath); err != nil {
		c.verifiedMounts.Delete(e)
		return err
	}
	c.verifiedMounts.Store(e, true)
	return nil
}

// lookUpMount returns an error unless the engine is mounted at its path. It uses an endpoint that
// is open to every token with a capability below the mount.
func (c *Client) lookUpMount(ctx context.Context, e engine, probePath string) error {
	lookup := request{operation: "look up mount", method: http.MethodGet, path: "sys/internal/ui/mounts/" + e.path, capability: "any capability"}
	var mount struct {
		Type    string            `json:"type"`
		Path    string            `json:"path"`
		Options map[string]string `json:"options"`
	}
	err := c.do(ctx, lookup, &mount)
	if IsPermissionDenied(err) {
		// The server also denies the lookup if nothing is mounted. The probe detects that case.
		probe := request{operation: "look up mount", method: http.MethodGet, path: probePath}
		if probeErr := c.do(ctx, probe, nil); IsMountNotFound(probeErr) {
			return probeErr
		}
	}
	if err != nil {
		// The message of a denied request tells the user to grant a capability on APIPath. For the
		// lookup, that must be the mount. err can also come from a login: then it keeps its path.
		if apiErr, ok := errors.AsType[*Error](err); ok && apiErr.APIPath == lookup.path {
			apiErr.APIPath = e.path + "/"
		}
		return err
	}
	versionMatches := e.version == "" || mount.Options["version"] == e.version
	if mount.Type == e.kind && versionMatches && e.hasPath(mount.Path) {
		return nil
	}
	return lookup.error(ReasonMountNotFound, e.notMountedMessage())
}
