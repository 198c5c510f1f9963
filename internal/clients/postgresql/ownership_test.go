package postgresql

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestDecide(t *testing.T) {
	self := Owner{ControlPlane: "cp", UID: "self", Namespace: "ns", Name: "db"}
	other := Owner{ControlPlane: "cp", UID: "other", Namespace: "else", Name: "db"}
	moved := Owner{ControlPlane: "old", UID: "before", Namespace: "ns", Name: "db"}
	row := func(o Owner, oid uint32, s State) *RegistryRow {
		return &RegistryRow{Owner: o, OID: oid, State: s, ServerIdentity: "srv"}
	}
	abandoned := func(o Owner) *RegistryRow {
		r := row(o, 7, StateRetained)
		r.Abandoned = true
		return r
	}
	earlier := Owner{ControlPlane: "cp", UID: "earlier", Namespace: "ns", Name: "db"}
	earlierByHand := Owner{ControlPlane: "cp", UID: "earlier", Namespace: "ns", Name: "db", Holder: "earlier"}
	retained := func(o Owner, at int64) *RegistryRow {
		r := row(o, 7, StateRetained)
		r.CreatedAt = time.Unix(at, 0)
		return r
	}
	allows := func(r AdoptionRules) Reservation { return Reservation{AdoptionRules: r} }
	since := allows(AdoptionRules{RetainedSince: time.Unix(100, 0)})
	adoption := func(from string) Reservation {
		return allows(AdoptionRules{Adoptions: []Adoption{{Database: "d", From: from, To: "ns/db"}}})
	}
	cases := map[string]struct {
		in   ownershipInput
		want Decision
	}{
		"no object and no row": {
			want: Decision{Ownership: Free, Presence: Absent},
		},
		"nothing to adopt": {
			in:   ownershipInput{Reservation: adoption(Unregistered)},
			want: Decision{Ownership: Free, Presence: Absent, Adopt: true},
		},
		"reserved": {
			in:   ownershipInput{Row: row(self, 0, StateReserved)},
			want: Decision{Ownership: Ours, Presence: Absent, RegisteredOwner: self},
		},
		"created": {
			in:   ownershipInput{Row: row(self, 7, StateCreated), OID: 7},
			want: Decision{Ownership: Ours, Presence: Present, RegisteredOwner: self},
		},
		"retained by the same owner": {
			in:   ownershipInput{Row: row(self, 7, StateRetained), OID: 7},
			want: Decision{Ownership: Ours, Presence: Present, RegisteredOwner: self},
		},
		"created, but the OID is not recorded": {
			in:   ownershipInput{Row: row(self, 0, StateReserved), OID: 7, OwnedByRegisteredRole: true},
			want: Decision{Ownership: Ours, Presence: Present, RegisteredOwner: self},
		},
		"created by another client after the reservation": {
			in:   ownershipInput{Row: row(self, 0, StateReserved), OID: 7},
			want: Decision{Ownership: NotRegistered, Presence: Present, RegisteredOwner: self},
		},
		"created by another client, and adopted": {
			in:   ownershipInput{Row: row(self, 0, StateReserved), OID: 7, Reservation: adoption(Unregistered)},
			want: Decision{Ownership: Adoptable, Presence: Present, RegisteredOwner: self, Adopt: true},
		},
		"lost": {
			in:   ownershipInput{Row: row(self, 7, StateCreated)},
			want: Decision{Ownership: Ours, Presence: Lost, RegisteredOwner: self},
		},
		"lost, and recreation allowed": {
			in: ownershipInput{Row: row(self, 7, StateCreated), Reservation: allows(AdoptionRules{Adoptions: []Adoption{
				{Database: "d", From: "self", To: "ns/db", Recreate: true}}})},
			want: Decision{Ownership: Ours, Presence: Lost, RegisteredOwner: self, Adopt: true, Recreate: true},
		},
		"replaced": {
			in:   ownershipInput{Row: row(self, 7, StateCreated), OID: 8},
			want: Decision{Ownership: Ours, Presence: Replaced, RegisteredOwner: self},
		},
		"replaced, and accepted": {
			in:   ownershipInput{Row: row(self, 7, StateCreated), OID: 8, Reservation: adoption("self")},
			want: Decision{Ownership: Ours, Presence: Replaced, RegisteredOwner: self, Adopt: true},
		},
		"replaced by a protected object": {
			in:   ownershipInput{Row: row(self, 7, StateCreated), OID: 8, Reservation: adoption("self"), Sensitive: true},
			want: Decision{Ownership: Ours, Presence: Replaced, RegisteredOwner: self, Protected: true},
		},
		"same OID on another server": {
			in:   ownershipInput{Row: row(self, 7, StateCreated), OID: 7, ServerIdentity: "srv2"},
			want: Decision{Ownership: Ours, Presence: Replaced, RegisteredOwner: self},
		},
		"created by another owner": {
			in:   ownershipInput{Row: row(other, 7, StateCreated), OID: 7},
			want: Decision{Ownership: OwnedByOther, Presence: Present, RegisteredOwner: other},
		},
		"reserved by another owner": {
			in:   ownershipInput{Row: row(other, 0, StateReserved)},
			want: Decision{Ownership: OwnedByOther, Presence: Absent, RegisteredOwner: other},
		},
		"adoption of an unregistered object, but there is a row": {
			in:   ownershipInput{Row: row(other, 7, StateCreated), OID: 7, Reservation: adoption(Unregistered)},
			want: Decision{Ownership: OwnedByOther, Presence: Present, RegisteredOwner: other},
		},
		"adopted from another owner": {
			in:   ownershipInput{Row: row(other, 7, StateCreated), OID: 7, Reservation: adoption("other")},
			want: Decision{Ownership: Adoptable, Presence: Present, RegisteredOwner: other, Adopt: true},
		},
		"retained by a previous owner with the same name": {
			in:   ownershipInput{Row: row(Owner{ControlPlane: "cp", UID: "earlier", Namespace: "ns", Name: "db"}, 7, StateRetained), OID: 7},
			want: Decision{Ownership: RetainedByOther, Presence: Present, RegisteredOwner: Owner{ControlPlane: "cp", UID: "earlier", Namespace: "ns", Name: "db"}},
		},
		"retained, and adopted": {
			in:   ownershipInput{Row: row(other, 7, StateRetained), OID: 7, Reservation: adoption("other")},
			want: Decision{Ownership: Adoptable, Presence: Present, RegisteredOwner: other, Adopt: true},
		},
		"retained, and owners can adopt what they retained": {
			in:   ownershipInput{Row: retained(earlier, 100), OID: 7, Reservation: since},
			want: Decision{Ownership: Adoptable, Presence: Present, RegisteredOwner: earlier, Adopt: true},
		},
		"retained in a previous namespace with the same name": {
			in:   ownershipInput{Row: retained(earlier, 99), OID: 7, Reservation: since},
			want: Decision{Ownership: RetainedByOther, Presence: Present, RegisteredOwner: earlier},
		},
		"retained in another control plane": {
			in:   ownershipInput{Row: retained(moved, 100), OID: 7, Reservation: since},
			want: Decision{Ownership: RetainedByOther, Presence: Present, RegisteredOwner: moved},
		},
		"retained in another namespace": {
			in:   ownershipInput{Row: retained(other, 100), OID: 7, Reservation: since},
			want: Decision{Ownership: RetainedByOther, Presence: Present, RegisteredOwner: other},
		},
		"retained by a managed resource, not a composite": {
			in:   ownershipInput{Row: retained(earlierByHand, 100), OID: 7, Reservation: since},
			want: Decision{Ownership: RetainedByOther, Presence: Present, RegisteredOwner: earlierByHand},
		},
		"retained and lost": {
			in:   ownershipInput{Row: retained(earlier, 100), Reservation: since},
			want: Decision{Ownership: RetainedByOther, Presence: Lost, RegisteredOwner: earlier},
		},
		"the previous owner may still exist": {
			in:   ownershipInput{Row: row(earlier, 7, StateCreated), OID: 7, Reservation: since},
			want: Decision{Ownership: OwnedByOther, Presence: Present, RegisteredOwner: earlier},
		},
		"adoptions of another owner and another database": {
			in: ownershipInput{Row: row(other, 7, StateRetained), OID: 7, Reservation: allows(AdoptionRules{Adoptions: []Adoption{
				{Database: "d", From: "other", To: "ns/another"}, {Database: "e", From: "other", To: "ns/db"}}})},
			want: Decision{Ownership: RetainedByOther, Presence: Present, RegisteredOwner: other},
		},
		"same name in the previous control plane": {
			in:   ownershipInput{Row: row(moved, 7, StateCreated), OID: 7, Reservation: allows(AdoptionRules{ControlPlanes: []string{"old"}})},
			want: Decision{Ownership: Adoptable, Presence: Present, RegisteredOwner: moved, Adopt: true},
		},
		"another name in the previous control plane": {
			in: ownershipInput{Row: row(Owner{ControlPlane: "old", UID: "x", Namespace: "ns", Name: "other"}, 7, StateCreated), OID: 7,
				Reservation: allows(AdoptionRules{ControlPlanes: []string{"old"}})},
			want: Decision{Ownership: OwnedByOther, Presence: Present, RegisteredOwner: Owner{ControlPlane: "old", UID: "x", Namespace: "ns", Name: "other"}},
		},
		"same uid in another control plane": {
			in:   ownershipInput{Row: row(Owner{ControlPlane: "old", UID: "self", Namespace: "ns", Name: "db"}, 7, StateCreated), OID: 7},
			want: Decision{Ownership: OwnedByOther, Presence: Present, RegisteredOwner: Owner{ControlPlane: "old", UID: "self", Namespace: "ns", Name: "db"}},
		},
		"object without a row": {
			in:   ownershipInput{OID: 7},
			want: Decision{Ownership: NotRegistered, Presence: Present},
		},
		"object without a row, and adopted": {
			in:   ownershipInput{OID: 7, Reservation: adoption(Unregistered)},
			want: Decision{Ownership: Adoptable, Presence: Present, Adopt: true},
		},
		"protected objects cannot be adopted": {
			in:   ownershipInput{OID: 7, Reservation: adoption(Unregistered), Sensitive: true},
			want: Decision{Ownership: NotRegistered, Presence: Present, Protected: true},
		},
		"database of the provider": {
			in:   ownershipInput{System: true, Sensitive: true, Reservation: adoption(Unregistered)},
			want: Decision{Ownership: System, Presence: Absent, Protected: true},
		},
		"database of a tenant that the provider config names later": {
			in:   ownershipInput{Row: row(self, 7, StateCreated), OID: 7, System: true, Sensitive: true},
			want: Decision{Ownership: Ours, Presence: Present, RegisteredOwner: self},
		},
		"retained and dropped": {
			in:   ownershipInput{Row: abandoned(other)},
			want: Decision{Ownership: Free, Presence: Absent},
		},
		"retained, and missing on another server": {
			in:   ownershipInput{Row: abandoned(other), ServerIdentity: "srv2"},
			want: Decision{Ownership: RetainedByOther, Presence: Lost, RegisteredOwner: other},
		},
		"retained and dropped, same owner": {
			in:   ownershipInput{Row: abandoned(self)},
			want: Decision{Ownership: Ours, Presence: Lost, RegisteredOwner: self},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			in := tc.in
			in.Kind, in.Owner, in.Database = KindDatabase, self, "d"
			if in.ServerIdentity == "" {
				in.ServerIdentity = "srv"
			}
			if diff := cmp.Diff(tc.want, in.decide()); diff != "" {
				t.Errorf("Decide(...): -want, +got:\n%s", diff)
			}
		})
	}
}
