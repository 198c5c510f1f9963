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
// mount: checkMount requests it to find out whether anything is mounted.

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

// checkMount reads the type of the mount. Every token with capabilities below the mount can do that.
func (c *Client) checkMount(ctx context.Context, e engine, probePath string) error {
	r := request{operation: "look up mount", method: http.MethodGet, path: "sys/internal/ui/mounts/" + e.path, capability: "any capability"}
	var mount struct {
		Type    string            `json:"type"`
		Path    string            `json:"path"`
		Options map[string]string `json:"options"`
	}
	err := c.do(ctx, r, &mount)
	if IsPermissionDenied(err) {
		// The server also denies this if the mount does not exist. A request below the mount tells
		// the difference.
		probeErr := c.do(ctx, request{operation: "look up mount", method: http.MethodGet, path: probePath}, nil)
		if IsMountNotFound(probeErr) {
			err = probeErr
		}
	}
	if err != nil {
		c.verifiedMounts.Delete(e)
		if failed, ok := errors.AsType[*Error](err); ok && failed.APIPath == r.path {
			failed.APIPath = e.path + "/" // The error must name the path that a policy has to grant.
		}
		return err
	}
	versionMatches := e.version == "" || mount.Options["version"] == e.version
	if mount.Type != e.kind || !versionMatches || !e.hasPath(mount.Path) {
		c.verifiedMounts.Delete(e)
		return r.error(ReasonMountNotFound, e.notMountedMessage())
	}
	c.verifiedMounts.Store(e, true)
	return nil
}
