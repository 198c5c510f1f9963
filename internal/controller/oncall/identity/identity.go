// Package identity finds the item on an on-call server that belongs to a managed resource. An item
// is a team, an escalation policy, a dead man's switch or an integration.
//
// The server chooses the ids and does not store who created an item. Most names are not unique. So
// the provider stores a Reference for each managed resource: the properties of the item before it
// is created, and the id afterwards. Find uses the reference and the list of items:
//
//	the reference has      the server has                      result
//	an unfinished create   one new item with these properties  this item: the create was successful
//	a trusted id           an item with this id                this item, even if a user has renamed it
//	an id                  an item with this id                this item, but only if it has the stored name
//	neither                an item with the wanted name        none: the item has another owner, and the resource reports Conflict
package identity

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/ryuvia/provider-terdut/apis/oncall/v1alpha1"
	"github.com/ryuvia/provider-terdut/internal/controller/oncall/report"
)

// An Item on the server, or an item to create.
type Item struct {
	// ID is 0 for an item to create.
	ID   int64
	Name string
	// Detail has the other properties that a create sets, in a canonical form.
	Detail string
	// Values are all properties in the form that the provider sends. Some servers store another
	// form, such as a name in lower case.
	Values []string
}

// A Reference is what the provider has stored to find the item of a managed resource.
type Reference struct {
	// ID of the item, 0 if it is not known.
	ID int64
	// Name that the provider has sent last.
	Name string
	// TrustID is true if the ID still belongs to the same item. It is false after a reset of the
	// server, which then uses the same ids again.
	TrustID bool
	// Unfinished is the item of a create whose result is not known, or nil. If it is set, ID is 0.
	Unfinished *Item
}

// Find returns the item of the managed resource, or nil. It returns an error if several items can
// be the result of the unfinished create. It ignores items of other managed resources.
func (r Reference) Find(items []Item, ownedByOther func(Item) bool) (*Item, error) {
	var own *Item
	var ids []int64
	for _, i := range items {
		if r.matchesCreate(i, ownedByOther) || r.matchesID(i, ownedByOther) {
			own = &i
			ids = append(ids, i.ID)
		}
	}
	if len(ids) > 1 {
		slices.Sort(ids)
		return nil, fmt.Errorf("the result of an interrupted create has one of the ids %v: delete all but one of them", ids)
	}
	return own, nil
}

func (r Reference) matchesCreate(i Item, ownedByOther func(Item) bool) bool {
	sameProperties := r.Unfinished != nil && SameName(r.Unfinished.Name, i.Name) && i.Detail == r.Unfinished.Detail
	return sameProperties && !ownedByOther(i)
}

func (r Reference) matchesID(i Item, ownedByOther func(Item) bool) bool {
	if i.ID != r.ID {
		return false
	}
	return r.TrustID || (SameName(r.Name, i.Name) && !ownedByOther(i))
}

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
