package identity_test

import (
	"testing"

	"github.com/ryuvia/provider-terdut/internal/controller/oncall/identity"
)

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
