package identity_test

import (
	"strings"
	"testing"

	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
)

// TestFind verifies which of the items on a server belongs to a managed resource.
func TestFind(t *testing.T) {
	item := func(id int64, name string) identity.Item {
		return identity.Item{ID: id, Name: name, Detail: "critical"}
	}
	unfinished := &identity.Item{Name: "Watchdog", Detail: "critical"}
	cases := map[string]struct {
		reason    string
		reference identity.Reference
		items     []identity.Item
		others    int64
		want      int64
		err       string
	}{
		"Nothing": {reason: "The server has no items."},
		"ID": {
			reason: "A user can rename the item.", reference: identity.Reference{ID: 7, Name: "watchdog", TrustID: true},
			items: []identity.Item{item(8, "x"), item(7, "renamed")}, want: 7,
		},
		"Deleted": {reason: "The item does not exist any more.", reference: identity.Reference{ID: 7, TrustID: true}, items: []identity.Item{item(8, "x")}},
		"NameOnly": {
			reason: "The same name is not enough.", reference: identity.Reference{Name: "watchdog", TrustID: true}, items: []identity.Item{item(9, "watchdog")},
		},
		"Reset": {
			reason: "After a reset, the server gives the same id to another item.", reference: identity.Reference{ID: 7, Name: "watchdog"},
			items: []identity.Item{item(7, "x")},
		},
		"NotReset": {
			reason: "An item with the same id and name is the same item.", reference: identity.Reference{ID: 7, Name: "Watchdog"},
			items: []identity.Item{item(7, "watchdog")}, want: 7,
		},
		"Created": {
			reason: "The result of an interrupted create has the requested properties.", reference: identity.Reference{Unfinished: unfinished},
			items: []identity.Item{item(3, "x"), item(4, "watchdog")}, want: 4,
		},
		"CreatedElse": {
			reason: "An item with other properties has another owner.", reference: identity.Reference{Unfinished: unfinished},
			items: []identity.Item{{ID: 4, Name: "watchdog", Detail: "info"}},
		},
		"CreatedByOthers": {
			reason: "An item of another managed resource is not a result of this create.", reference: identity.Reference{Unfinished: unfinished},
			items: []identity.Item{item(4, "watchdog")}, others: 4,
		},
		"CreatedTwice": {
			reason: "It is not known which of two items is the result.", reference: identity.Reference{Unfinished: unfinished},
			items: []identity.Item{item(5, "watchdog"), item(4, "watchdog")}, err: "[4 5]",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			own, err := tc.reference.Find(tc.items, func(i identity.Item) bool { return i.ID == tc.others })
			var got int64
			if own != nil {
				got = own.ID
			}
			if got != tc.want || (err != nil) != (tc.err != "") || (err != nil && !strings.Contains(err.Error(), tc.err)) {
				t.Errorf("%s Want item %d and error %q, got item %d and error %v", tc.reason, tc.want, tc.err, got, err)
			}
		})
	}
}

func TestLocks(t *testing.T) {
	var c identity.Locks
	unlock, ok := c.TryLock("watchdog")
	if !ok {
		t.Fatal("the first create does not start")
	}
	if _, ok := c.TryLock("watchdog"); ok {
		t.Error("a second create with the same name starts")
	}
	if _, ok := c.TryLock("other"); !ok {
		t.Error("a create with another name does not start")
	}
	unlock()
	if _, ok := c.TryLock("watchdog"); !ok {
		t.Error("no create starts after the first one has ended")
	}
}
