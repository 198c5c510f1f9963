package openbao

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// A Kind is a kind of Object. Its value is its name in errors.
type Kind string

// The kinds of objects.
const (
	KindPolicy         Kind = "policy"
	KindKubernetesRole Kind = "Kubernetes auth role"
	KindAppRole        Kind = "AppRole role"
)

// authMethods has the type of the auth method for each kind of role.
var authMethods = map[Kind]string{KindKubernetesRole: "kubernetes", KindAppRole: "approle"}

// An Object is an ACL policy or a role of an auth method. The client reads, writes and deletes all
// kinds in the same way. They contain no secrets, so errors can quote the server.
type Object struct {
	Kind Kind
	// Mount is the path of the auth method, without auth/. A policy has none.
	Mount string
	Name  string
}

// ObjectWithID is the inverse of ID. A mount can have slashes, a name cannot.
func ObjectWithID(kind Kind, id string) Object {
	if i := strings.LastIndex(id, "/"); i >= 0 && kind != KindPolicy {
		return Object{Kind: kind, Mount: id[:i], Name: id[i+1:]}
	}
	return Object{Kind: kind, Name: id}
}

// ID returns the name of a policy, or <mount>/<name> for a role.
func (o Object) ID() string {
	if o.Kind == KindPolicy {
		return o.Name
	}
	return o.Mount + "/" + o.Name
}

// Path returns the path of the object in the API.
func (o Object) Path() string {
	if o.Kind == KindPolicy {
		return "sys/policies/acl/" + o.Name
	}
	return authPrefix + o.Mount + "/role/" + o.Name
}

func (o Object) engine() engine { return engine{path: authPrefix + o.Mount, kind: authMethods[o.Kind]} }

// Settings are the fields of an object, with the names and JSON types of OpenBao's API. A policy has
// only the field "policy".
type Settings map[string]any

// Text returns a field that is a string.
func (s Settings) Text(field string) string {
	text, _ := s[field].(string)
	return text
}

// List returns a copy of a list field: a []string that Go code has set, or a []any from JSON.
func (s Settings) List(field string) []string {
	list, _ := s[field].([]string)
	list = slices.Clone(list)
	decoded, _ := s[field].([]any)
	for _, item := range decoded {
		list = append(list, fmt.Sprint(item))
	}
	return list
}

// ReadObject returns the settings of an object. IsNotFound reports whether it does not exist, and
// IsMountNotFound whether its auth method is not mounted.
func (c *Client) ReadObject(ctx context.Context, o Object) (Settings, error) {
	r, err := c.objectRequest(ctx, o, request{operation: "read", method: http.MethodGet, capability: "read"})
	if err != nil {
		return nil, err
	}
	s, err := c.readSettings(ctx, o.Kind, r)
	if o.Kind == KindPolicy {
		return s, err
	}
	return s, c.verifyNotFound(ctx, o.engine(), o.Path(), err)
}

func (c *Client) readSettings(ctx context.Context, kind Kind, r request) (Settings, error) {
	var s Settings
	if err := c.do(ctx, r, &s); err != nil {
		return nil, err
	}
	if len(s) == 0 || (kind == KindPolicy && s["policy"] == nil) {
		return nil, r.error(ReasonUnreachable, "the response has no "+string(kind))
	}
	if kind != KindAppRole {
		return s, nil
	}
	// The role ID has its own endpoint. Decoding into the same map adds it to the settings.
	r.path += "/role-id"
	err := c.do(ctx, r, &s)
	return s, err
}

// WriteObject creates an object, or changes the given settings. There is no check-and-set.
func (c *Client) WriteObject(ctx context.Context, o Object, s Settings) error {
	r, err := c.objectRequest(ctx, o, request{operation: "write", method: http.MethodPost, capability: "create and update"})
	if err != nil {
		return err
	}
	// Send CIDR blocks in their canonical form. The server stores others, such as 2001:db8:0::/48,
	// in a form that matches no address.
	if cidrs := s.List("secret_id_bound_cidrs"); len(cidrs) > 0 {
		for i, cidr := range cidrs {
			if p, err := netip.ParsePrefix(cidr); err == nil {
				cidrs[i] = p.String()
			}
		}
		s = maps.Clone(s)
		s["secret_id_bound_cidrs"] = cidrs
	}
	r.body = s
	return c.do(ctx, r, nil)
}

// DeleteObject deletes an object. It succeeds if the object does not exist, but not if its auth
// method is not mounted.
func (c *Client) DeleteObject(ctx context.Context, o Object) error {
	r, err := c.objectRequest(ctx, o, request{operation: "delete", method: http.MethodDelete, capability: "delete"})
	if err != nil {
		return err
	}
	return c.do(ctx, r, nil)
}

// objectRequest completes a request for an object. It fails if the name is invalid, or if the auth
// method of a role is not mounted.
func (c *Client) objectRequest(ctx context.Context, o Object, r request) (request, error) {
	r.operation += " " + string(o.Kind)
	r.path, r.object = o.Path(), o.ID()
	if o.Kind == KindPolicy {
		return r, r.rejected(validatePolicyName(o.Name))
	}
	if err := cmp.Or(validateSegments("mount", o.Mount), validateRoleName(o.Name)); err != nil {
		return r, r.rejected(err)
	}
	return r, c.requireMount(ctx, o.engine(), o.Path())
}
