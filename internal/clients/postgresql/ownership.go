package postgresql

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// This file decides whether an owner may create, change or adopt a role or database, which it calls
// an object. It compares the object on the server with its row in the registry, the table in which
// the provider records owners. The entry point is Facts.Check.

// An Owner is the Kubernetes object that owns a role or database in the registry.
type Owner struct {
	// ControlPlane is the uid of the namespace kube-system.
	ControlPlane string
	// UID is the uid of the owner, which is a composite or a managed resource.
	UID             string
	Namespace, Name string
	// Holder is the uid of the PGDatabase or PGLogin itself. It equals UID if there is no composite.
	// A different holder is still the same owner, but only the holder can drop or retain the object.
	Holder string
}

// Key returns namespace/name.
func (o Owner) Key() string { return o.Namespace + "/" + o.Name }

func (o Owner) isComposite() bool { return o.Holder != o.UID }

// A Reservation has an owner and the names of its database and roles. Each operation that writes
// takes one and compares it with the registry. Reserve registers it.
type Reservation struct {
	Names
	Owner Owner
	// DeletionPolicy is registered as information for administrators.
	DeletionPolicy string
	// AdoptionRules only apply when a name is reserved.
	AdoptionRules AdoptionRules
	// MaxDatabases is the quota of the owner's namespace, or 0 for none. It only blocks new databases.
	MaxDatabases int
}

// SecondLogin returns the same reservation with the second login instead of the owner role.
func (r Reservation) SecondLogin() Reservation {
	r.Role, r.Second = r.Second, ""
	return r
}

// Logins returns a reservation for each role. The second login is first, because it is a member of
// the other role.
func (r Reservation) Logins() []Reservation {
	if r.Second == "" {
		return []Reservation{r}
	}
	return []Reservation{r.SecondLogin(), r}
}

// A Kind is the kind of an object in the registry.
type Kind string

// Kinds of objects.
const (
	KindRole     Kind = "role"
	KindDatabase Kind = "database"
)

// Unregistered is the value of Adoption.From for an object without a row.
const Unregistered = "Unregistered"

// An Adoption is the permission of an administrator to give a database and its role to a new owner.
type Adoption struct {
	Database string
	// From is the uid of the registered owner, or Unregistered.
	From string
	// To is the namespace/name of the new owner.
	To string
	// Recreate allows an empty database if the registered one was lost.
	Recreate bool
}

// AdoptionRules are what an administrator allows.
type AdoptionRules struct {
	Adoptions []Adoption
	// ControlPlanes are those whose rows an owner with the same namespace and name can take over.
	ControlPlanes []string
	// RetainedSince lets an owner take over what a deleted owner with the same namespace and name
	// retained, if the row was created after this time. It is the creation time of the namespace, so
	// that a recreated namespace inherits nothing. Zero allows nothing.
	RetainedSince time.Time
}

// An Ownership says who owns an object.
type Ownership string

// Objects are only changed if they are Free, Ours or Adoptable.
const (
	// Free means that there is no object and no row.
	Free Ownership = "Free"
	// Ours means that the row has the owner of the reservation.
	Ours Ownership = "Ours"
	// OwnedByOther means that the row has another owner.
	OwnedByOther Ownership = "OwnedByOther"
	// RetainedByOther means that another owner retained the object.
	RetainedByOther Ownership = "Retained"
	// NotRegistered means that the object exists, but the provider did not create it.
	NotRegistered Ownership = "Unregistered"
	// Adoptable means that an administrator allows the reservation's owner to take the object over.
	Adoptable Ownership = "Adoptable"
	// System means that PostgreSQL or the provider uses a database with this name.
	System Ownership = "System"
)

// A Presence is the result of comparing an object with its row.
type Presence string

const (
	// Absent means that the object does not exist, and that no row says that it did.
	Absent Presence = "Absent"
	// Present means that the object exists and matches its row, if there is one.
	Present Presence = "Present"
	// Lost means that the registered object does not exist.
	Lost Presence = "Lost"
	// Replaced means that the object or the server is not the registered one.
	Replaced Presence = "Replaced"
)

// A Decision says who owns an object, and what the owner of a reservation can do with it.
type Decision struct {
	Ownership       Ownership
	Presence        Presence
	RegisteredOwner Owner // Zero without a row.
	// Adopt is true if an administrator allows the owner to use the object as it is. That includes
	// an object that was replaced.
	Adopt bool
	// Recreate is true if an administrator allows a new object instead of the lost one.
	Recreate bool
	// Protected is true if no adoption can apply, for example to an unregistered superuser.
	Protected bool
}

// A ConflictError means that a role or database has another owner.
type ConflictError struct {
	Kind     Kind
	Name     string
	Decision Decision
}

func (e *ConflictError) Error() string {
	r := e.Decision.RegisteredOwner
	switch e.Decision.Ownership {
	case OwnedByOther:
		return fmt.Sprintf("%s %q belongs to %s/%s (uid %s)", e.Kind, e.Name, r.Namespace, r.Name, r.UID)
	case RetainedByOther:
		return fmt.Sprintf("%s %q was kept when %s/%s (uid %s) was deleted", e.Kind, e.Name, r.Namespace, r.Name, r.UID)
	case NotRegistered:
		return fmt.Sprintf("%s %q exists and was not created by this provider", e.Kind, e.Name)
	case System:
		return fmt.Sprintf("%s name %q is reserved for PostgreSQL or for this provider", e.Kind, e.Name)
	default:
		return fmt.Sprintf("%s %q is not reserved", e.Kind, e.Name)
	}
}

// Unwrap returns ErrConflict.
func (e *ConflictError) Unwrap() error { return ErrConflict }

// An ownershipInput has all data for the Decision about one role or database.
type ownershipInput struct {
	Reservation

	Kind           Kind
	Name           string
	Row            *RegistryRow // Nil if there is none.
	OID            uint32       // That of the object on the server, or 0 if it does not exist.
	ServerIdentity string       // The system identifier, or empty if it cannot be read.
	// OwnedByRegisteredRole is true for a database whose owner role is registered for the same Owner. That proves
	// that the provider created it, even if an interruption after CREATE DATABASE left its row without an OID.
	OwnedByRegisteredRole bool
	// Sensitive is true for system databases, templates, roles with special privileges, and roles that
	// are unrelated to the database. They can only be adopted if they match their row.
	Sensitive bool
	// System is true if PostgreSQL or the provider uses a database with this name.
	System bool
	// CanConnect is true for a role without special privileges that can connect to the database. If
	// such a role has a new OID, it was probably restored from a dump.
	CanConnect bool
}

func (f *Facts) input(k Kind, r Reservation) ownershipInput {
	in := ownershipInput{Reservation: r, Kind: k, ServerIdentity: f.Server.Identity}
	if k == KindRole {
		in.Name, in.Row, in.Sensitive = f.names.Role, f.RoleRow, f.protectedRole
		if f.Role != nil {
			in.OID, in.CanConnect = f.Role.OID, f.Role.CanConnect && len(f.Role.Privileges) == 0
		}
		return in
	}
	in.Name, in.Row, in.System = f.names.Database, f.DatabaseRow, f.systemDatabase
	if d, roleRow := f.Database, f.RoleRow; d != nil {
		in.OID, in.Sensitive = d.OID, d.Template || in.System
		sameOwner := in.Row != nil && roleRow != nil && roleRow.Owner == in.Row.Owner
		in.OwnedByRegisteredRole = sameOwner && roleRow.OID == d.OwnerOID && roleRow.ServerIdentity == in.ServerIdentity
	}
	return in
}

// Preflight returns the first error of Check for the database and its roles.
func (f *Facts) Preflight(r Reservation) error {
	return cmp.Or(f.Check(KindDatabase, r), f.CheckRoles(r))
}

// CheckRoles returns the first error of Check for the role and its second login.
func (f *Facts) CheckRoles(r Reservation) error {
	if err := f.Check(KindRole, r); err != nil || f.Second == nil {
		return err
	}
	return f.Second.Check(KindRole, r)
}

// Check returns nil if the owner of the reservation can create, change or adopt the role or database.
func (f *Facts) Check(k Kind, r Reservation) error {
	return f.input(k, r).check(Free, Ours, Adoptable)
}

// checkOwned returns nil if the objects are already registered for the owner of the reservation.
func (f *Facts) checkOwned(r Reservation, kinds ...Kind) (err error) {
	withoutAdoptions := Reservation{Owner: r.Owner}
	for _, k := range kinds {
		err = cmp.Or(err, f.input(k, withoutAdoptions).check(Ours))
	}
	return err
}

func (in ownershipInput) check(allowed ...Ownership) error {
	switch d := in.decide(); {
	case !slices.Contains(allowed, d.Ownership):
		return &ConflictError{Kind: in.Kind, Name: in.Name, Decision: d}
	case d.Presence == Replaced && !d.Adopt:
		return in.replacedError()
	case d.Presence == Lost && in.Kind == KindDatabase && !d.Recreate:
		return DataLostError(in.Name)
	}
	return nil
}

// WouldCreate reports whether the reservation would create a database or role that no adoption
// names. Limits for new databases apply then.
func (f *Facts) WouldCreate(k Kind, r Reservation) bool {
	return f.input(k, r).decide().Ownership == Free &&
		!slices.ContainsFunc(r.AdoptionRules.Adoptions, func(a Adoption) bool { return a.Database == r.Database && a.To == r.Owner.Key() })
}

// decide compares the object with its row. The first line that matches applies. The result is Adoptable
// if an administrator allows the adoption, and the object is not Protected.
//
//	row                          object                      Ownership
//	none, or of another owner    a system database           System
//	abandoned by another owner   missing                     Free
//	none                         missing                     Free
//	ours, but without an OID     created by another client   NotRegistered, or Adoptable
//	ours                         any                         Ours
//	none                         exists                      NotRegistered, or Adoptable
//	retained by another owner    any                         RetainedByOther, or Adoptable
//	of another owner             any                         OwnedByOther, or Adoptable
func (in ownershipInput) decide() Decision {
	d := Decision{Presence: in.presence()}
	if in.Row != nil {
		d.RegisteredOwner = in.Row.Owner
	}
	d.Protected = in.Sensitive && (in.unregistered() || d.Presence == Replaced)
	allowed, recreate := in.adoptionAllowed(d.Presence)
	d.Adopt, d.Recreate = allowed && !d.Protected, recreate

	switch {
	case in.System && !in.ours():
		return Decision{Ownership: System, Presence: d.Presence, Protected: true}
	case in.abandoned():
		return Decision{Ownership: Free, Presence: Absent}
	case in.Row == nil && in.OID == 0:
		d.Ownership = Free
	case in.ours() && !in.takenAfterReservation():
		d.Ownership = Ours
	case d.Adopt:
		d.Ownership = Adoptable
	case in.Row == nil, in.takenAfterReservation():
		d.Ownership = NotRegistered
	case in.Row.State == StateRetained:
		d.Ownership = RetainedByOther
	default:
		d.Ownership = OwnedByOther
	}
	return d
}

// takenAfterReservation reports whether the owner reserved the name, but another client then created the object.
func (in ownershipInput) takenAfterReservation() bool { return in.ours() && in.unregistered() }

func (in ownershipInput) ours() bool { return in.Row.ownedBy(in.Owner) }

// ownedBy reports whether the row exists and has the owner, with any holder.
func (r *RegistryRow) ownedBy(o Owner) bool {
	return r != nil && r.Owner.ControlPlane == o.ControlPlane && r.Owner.UID == o.UID
}

// oidRegistered reports whether the row records an object. A row without an OID only reserves the name.
func (in ownershipInput) oidRegistered() bool { return in.Row != nil && in.Row.OID != 0 }

// unregistered reports whether an object exists that the provider has neither created nor adopted.
func (in ownershipInput) unregistered() bool {
	return in.OID != 0 && !in.oidRegistered() && !in.OwnedByRegisteredRole
}

// abandoned reports whether another owner retained the object, and an administrator has dropped all
// objects of that owner since. The server must be the registered one. On another server, the objects
// may still be restored.
func (in ownershipInput) abandoned() bool {
	if in.Row == nil || !in.Row.Abandoned || in.ours() {
		return false
	}
	return in.OID == 0 && in.ServerIdentity != "" && in.Row.ServerIdentity == in.ServerIdentity
}

// adoptionAllowed reports whether an administrator allows the adoption of the object, and a new object
// instead of a lost one.
func (in ownershipInput) adoptionAllowed(presence Presence) (adopt, recreate bool) {
	from := Unregistered
	if in.Row != nil && !in.takenAfterReservation() {
		from = in.Row.Owner.UID
	}
	for _, a := range in.AdoptionRules.Adoptions {
		if a.Database == in.Database && a.From == from && a.To == in.Owner.Key() {
			adopt, recreate = true, recreate || a.Recreate
		}
	}
	takenOver := in.fromOtherControlPlane() && presence != Replaced
	inherited := in.retainedByPredecessor() && presence == Present
	return adopt || takenOver || inherited, recreate
}

func (in ownershipInput) presence() Presence {
	switch {
	case in.OID == 0 && in.oidRegistered():
		return Lost
	case in.OID == 0:
		return Absent
	case in.oidRegistered() && (in.Row.OID != in.OID || in.onOtherServer()):
		return Replaced
	default:
		return Present
	}
}

func (in ownershipInput) onOtherServer() bool {
	return in.Row.ServerIdentity != "" && in.ServerIdentity != "" && in.Row.ServerIdentity != in.ServerIdentity
}

// replacedError returns the error for a Replaced object. ErrServerChanged is for an upgrade or a restore,
// after which old passwords still work: a revocation fails until an administrator accepts the change.
// ErrIdentityChanged is for an unrelated object with the same name: a revocation skips it.
func (in ownershipInput) replacedError() error {
	if in.onOtherServer() || in.CanConnect {
		return fmt.Errorf("%w since %s %q was recorded: ask an administrator to accept it with kubectl terdut adopt --server", ErrServerChanged, in.Kind, in.Name)
	}
	return errorf(ErrIdentityChanged, "%s %q was replaced by another one: restore it, "+
		"or ask an administrator to accept it in spec.adoptions of the provider config", in.Kind, in.Name)
}

// fromOtherControlPlane reports whether the row belongs to the same namespace and name in a
// control plane that can be taken over.
func (in ownershipInput) fromOtherControlPlane() bool {
	return in.Row != nil && in.Row.Owner.Namespace == in.Owner.Namespace && in.Row.Owner.Name == in.Owner.Name &&
		slices.Contains(in.AdoptionRules.ControlPlanes, in.Row.Owner.ControlPlane)
}

// retainedByPredecessor reports whether the owner can take over the object of its predecessor. Both
// must have the same namespace and name. Both must be composites, or both must be managed resources
// without a composite.
func (in ownershipInput) retainedByPredecessor() bool {
	since := in.AdoptionRules.RetainedSince
	if since.IsZero() || in.Row == nil || in.Row.State != StateRetained || in.Row.CreatedAt.Before(since) {
		return false
	}
	previous := in.Row.Owner
	sameName := in.Owner.Namespace == previous.Namespace && in.Owner.Name == previous.Name
	return sameName && in.Owner.ControlPlane == previous.ControlPlane && in.Owner.isComposite() == previous.isComposite()
}
