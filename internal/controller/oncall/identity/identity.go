// Package identity has what on-call controllers share to identify their objects on the server: ids
// in external names, the comparison of names, and locks for names.
package identity

import (
	"strconv"
	"strings"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// ExternalID returns the id in the external name of an object, or 0 if there is none. It returns a
// report.BlockedError if the external name is not an id.
func ExternalID(o client.Object) (int64, error) {
	name := meta.GetExternalName(o)
	id, err := strconv.ParseInt(name, 10, 64)
	if name != "" && (err != nil || id <= 0) {
		return 0, report.Blocked(v1alpha1.ReasonExternalNameInvalid, "external name %q is not an id, which is a number", name)
	}
	return id, nil
}

// SameName reports whether a server can return one name after the provider has sent the other. Some
// servers trim names and convert them to lower case.
func SameName(sent, returned string) bool {
	return returned == sent || returned == strings.TrimSpace(sent) || returned == Folded(sent)
}

// Folded returns a trimmed name in lower case.
func Folded(name string) string { return strings.ToLower(strings.TrimSpace(name)) }

// Locks prevent two managed resources from creating or taking over the same item at the same time.
type Locks struct{ held sync.Map }

// TryLock locks a key. It returns false if the key is locked already.
func (l *Locks) TryLock(key string) (unlock func(), ok bool) {
	if _, held := l.held.LoadOrStore(key, true); held {
		return nil, false
	}
	return func() { l.held.Delete(key) }, true
}
