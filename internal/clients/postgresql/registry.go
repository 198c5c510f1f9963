package postgresql

import (
	"cmp"
	"context"
	"errors"
	"time"
)

// This file writes the registry: a table on the server that records which Kubernetes object owns each
// role and database. The provider reserves a name there before it creates the role or database.
// The server identity is PostgreSQL's system identifier. With the OID, it reveals a replaced object.
// The holder is the UID of the managed resource, and the owner can be its composite.

const (
	registrySchema = "terdut_registry"
	registryTable  = registrySchema + ".object"
	heartbeatTable = registrySchema + ".heartbeat"
	// schemaVersion lets a release recognise the registry of a later one.
	schemaVersion = "1"
)

const schemaSQL = `CREATE SCHEMA ` + registrySchema + `
	CREATE VIEW version AS SELECT ` + schemaVersion + ` AS version
	CREATE TABLE object (
		kind text NOT NULL CHECK (kind IN ('role', 'database')),
		name text COLLATE "C" NOT NULL,
		state text NOT NULL CHECK (state IN ('reserved', 'created', 'retained')),
		oid oid,
		server_identity text NOT NULL,
		control_plane text NOT NULL,
		owner_uid text NOT NULL,
		owner_namespace text NOT NULL,
		owner_name text NOT NULL,
		holder text NOT NULL,
		deletion_policy text NOT NULL,
		access text NOT NULL DEFAULT '',
		imported boolean NOT NULL DEFAULT false,
		credential_version text NOT NULL DEFAULT '',
		credential_kv_version bigint NOT NULL DEFAULT 0,
		credential_time timestamptz NOT NULL,
		superseded_time timestamptz NOT NULL,
		leaked_at timestamptz,
		created_at timestamptz NOT NULL DEFAULT now(),
		updated_at timestamptz NOT NULL DEFAULT now(),
		PRIMARY KEY (kind, name))
	CREATE TABLE heartbeat (
		config text PRIMARY KEY,
		beat timestamptz NOT NULL,
		updated_at timestamptz NOT NULL DEFAULT now())`

// A State is the state of a registry row.
type State string

const (
	// StateReserved means that the name belongs to the owner. The object may not exist yet.
	StateReserved State = "reserved"
	// StateCreated means that the object was created or adopted.
	StateCreated State = "created"
	// StateRetained means that the owner was deleted, and its policy keeps the object.
	StateRetained State = "retained"
)

// A RegistryRow says who owns a role or database.
type RegistryRow struct {
	Kind           Kind
	Name           string
	State          State
	OID            uint32 // 0 until the object was created.
	ServerIdentity string
	Owner          Owner
	DeletionPolicy string
	// Access is what an additional login was last granted. The provider detects a demotion from it,
	// because the login could block a check inside the database by using up all connections.
	Access Access
	// Imported is true if the provider did not create the object.
	Imported bool
	// CredentialVersion is the opaque version of the last password that logged in.
	CredentialVersion string
	// KVVersion is the version of the KV secret with that password, or 0 if it is not from OpenBao.
	KVVersion int64
	// CredentialTime is when CredentialVersion was last set to a new version.
	CredentialTime time.Time
	// SupersededTime is when a rotation replaced the role's credential, or zero.
	SupersededTime time.Time
	// LeakedAt identifies the last leak for which the role and its second login were revoked.
	LeakedAt  *time.Time
	CreatedAt time.Time
	// Abandoned is true if the owner retained all its objects, and none of them exists any more.
	Abandoned bool
}

// ensureRegistry creates the registry database and its schema if they do not exist. Concurrent
// callers wait for the first one, to avoid unnecessary connections.
func (i *Instance) ensureRegistry(ctx context.Context) error {
	name := i.cfg.RegistryDatabase
	if err := i.acquireSemaphore(ctx, i.registryLock, name); err != nil {
		return err
	}
	defer func() { <-i.registryLock }()
	if i.registryExists.Load() {
		return nil
	}
	err := i.read(ctx, func(s *session) error {
		exists := false
		if err := s.scan(ctx, name, "SELECT true FROM pg_database WHERE datname = $1", []any{name}, &exists); err != nil || exists {
			return err
		}
		return s.exec(ctx, OpCreateRegistry, name, "CREATE DATABASE "+ident(name)+" TEMPLATE template0")
	})
	if err == nil {
		err = i.inRegistry(ctx, func(s *session) error {
			return s.inTx(ctx, name, func() error { return s.ensureSchema(ctx) })
		})
	}
	i.registryExists.Store(err == nil)
	return err
}

// ensureSchema creates the schema. It also revokes the privileges of PUBLIC on the database, unless
// that is Config.Database, which other applications may use.
func (s *session) ensureSchema(ctx context.Context) error {
	name := s.database
	if err := s.lock(ctx, name, lockKey("schema", registrySchema)); err != nil {
		return err
	}
	var exists, openToPublic bool
	err := s.scan(ctx, name, `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1),
		pg_get_userbyid(datdba) = current_user AND has_database_privilege('public', oid, 'CONNECT, CREATE, TEMPORARY')
		FROM pg_database WHERE datname = current_database()`, []any{registrySchema}, &exists, &openToPublic)
	if err != nil {
		return err
	}
	if exists {
		version := schemaVersion
		if err := s.scan(ctx, name, "SELECT version::text FROM "+registrySchema+".version", nil, &version); err != nil {
			return err
		}
		if version != schemaVersion {
			return errorf(ErrUnsupported, "the registry in database %q has the schema of a newer release: upgrade the provider", name)
		}
	}
	return s.apply(ctx, name,
		step{openToPublic && name != s.i.cfg.Database, OpCreateSchema, "REVOKE ALL ON DATABASE " + ident(name) + " FROM PUBLIC"},
		step{!exists, OpCreateSchema, schemaSQL})
}

// permit returns an error if a name is invalid, or if this Kubernetes cluster was restored from a
// backup while the original kept using the server. See Heartbeat.
func (i *Instance) permit(ctx context.Context, r Reservation) error {
	if err := r.validate(); err != nil {
		return err
	}
	return i.CheckCopy(ctx)
}

// write is the start of each change. It runs f in the registry database if the change is permitted.
func (i *Instance) write(ctx context.Context, r Reservation, f func(*session) error) error {
	if err := i.permit(ctx, r); err != nil {
		return err
	}
	return i.inRegistry(ctx, f)
}

// factsForChange returns the current facts for a change that continues in other sessions, if it is permitted.
func (i *Instance) factsForChange(ctx context.Context, r Reservation) (f *Facts, err error) {
	err = i.write(ctx, r, func(s *session) error {
		f, err = s.facts(ctx, r.Names, noLock)
		return err
	})
	return f, err
}

// transact runs change in a transaction with the current facts, whose registry rows are locked. It
// first takes the given advisory locks, which protect names that have no row yet.
func (i *Instance) transact(ctx context.Context, r Reservation, change func(*session, *Facts) error, locks ...int64) error {
	return i.write(ctx, r, func(s *session) error {
		return s.inTx(ctx, r.Database, func() error {
			if err := s.lock(ctx, r.Database, locks...); err != nil {
				return err
			}
			f, err := s.facts(ctx, r.Names, lockRows)
			if err != nil {
				return err
			}
			return change(s, f)
		})
	})
}

// Reserve registers the owner of the database and its roles in one transaction, or adopts them if
// an administrator allows it. It returns the errors of Facts.Preflight and CheckQuota.
func (i *Instance) Reserve(ctx context.Context, r Reservation) (facts *Facts, err error) {
	if err := i.permit(ctx, r); err != nil {
		return nil, err
	}
	if err := i.ensureRegistry(ctx); err != nil {
		return nil, err
	}
	// Another reservation can have the same role for another database. So the transaction locks both names.
	err = i.transact(ctx, r, func(s *session, f *Facts) error {
		facts = f
		return s.reserveAll(ctx, f, r)
	}, lockKey(KindDatabase, r.Database), lockKey(KindRole, r.Role)) // Always in this order, which prevents deadlocks.
	if errors.Is(err, errNoRegistry) {
		i.registryExists.Store(false) // It was dropped. The next call creates it again.
	}
	return facts, err
}

func (s *session) reserveAll(ctx context.Context, f *Facts, r Reservation) (err error) {
	if err := f.Preflight(r); err != nil {
		return err
	}
	if f.WouldCreate(KindDatabase, r) && r.MaxDatabases > 0 {
		// The lock keeps concurrent reservations from exceeding the quota.
		if err := s.lock(ctx, r.Database, lockKey("namespace", r.Owner.ControlPlane+" "+r.Owner.Namespace)); err != nil {
			return err
		}
		if err := s.checkQuota(ctx, r); err != nil {
			return err
		}
	}
	// The ownership of the database depends on the row of the role. Read both before that row changes.
	role, database := f.input(KindRole, r), f.input(KindDatabase, r)
	if f.RoleRow, err = s.reserve(ctx, role); err != nil {
		return err
	}
	if f.DatabaseRow, err = s.reserve(ctx, database); err != nil {
		return err
	}
	if f.Second != nil && f.Second.RoleRow != nil { // It has no row before the first rotation.
		f.Second.RoleRow, err = s.reserve(ctx, f.Second.input(KindRole, r))
	}
	return err
}

// reserve writes the owner into the row of one role or database. in.OID is that of the object on the
// server, and row.OID the recorded one. The caller has checked that any adoption is allowed.
// If no case applies, the provider was interrupted after CREATE DATABASE: EnsureDatabase completes the row.
func (s *session) reserve(ctx context.Context, in ownershipInput) (*RegistryRow, error) {
	row := RegistryRow{Kind: in.Kind, Name: in.Name, State: StateReserved}
	if in.Row != nil {
		row = *in.Row
	}
	row.Owner, row.DeletionPolicy, row.Abandoned = in.Owner, in.DeletionPolicy, false
	row.ServerIdentity = cmp.Or(row.ServerIdentity, s.identity)
	exists := in.OID != 0
	row.Imported = in.unregistered() || (row.Imported && exists)
	switch d := in.decide(); {
	case !exists: // EnsureRole or EnsureDatabase creates the object and registers its OID.
		row.reset(StateReserved, 0, s.identity)
	case d.Ownership == Adoptable || d.Presence == Replaced:
		row.reset(StateCreated, in.OID, s.identity)
	case row.OID != 0: // It is the recorded object, which may have been retained.
		row.State = StateCreated
	}
	return &row, s.putRow(ctx, OpReserve, in.Row, row)
}

// reset makes the row describe another object, for which no password has been verified yet.
func (r *RegistryRow) reset(state State, oid uint32, serverIdentity string) {
	if r.OID != oid { // An adopted role keeps the time at which a rotation replaced it.
		r.SupersededTime = time.Time{}
	}
	r.State, r.OID, r.ServerIdentity = state, oid, serverIdentity
	r.CredentialVersion, r.KVVersion = "", 0
}

// CheckQuota returns an ErrQuotaExceeded if the namespace cannot have another database.
func (i *Instance) CheckQuota(ctx context.Context, r Reservation) error {
	if r.MaxDatabases == 0 {
		return nil
	}
	return i.ifRegistry(ctx, func(s *session) error { return s.checkQuota(ctx, r) })
}

// checkQuota counts the databases of the namespace, without retained ones that were dropped.
func (s *session) checkQuota(ctx context.Context, r Reservation) error {
	var n int
	err := s.scan(ctx, "registry", `SELECT count(*) FROM `+registryTable+` o WHERE kind = 'database' AND control_plane = $1 AND owner_namespace = $2
		AND (state <> 'retained' OR EXISTS (SELECT FROM pg_database WHERE datname = o.name))`, []any{r.Owner.ControlPlane, r.Owner.Namespace}, &n)
	if err != nil || n < r.MaxDatabases {
		return err
	}
	return errorf(ErrQuotaExceeded, "namespace %q has %d databases on this server, including retained ones, and may have %d: "+
		"delete a database that is not needed, or ask an administrator to raise the limit", r.Owner.Namespace, n, r.MaxDatabases)
}

// RecordCredential stores the version of the password with which the role has logged in. The
// version must not be secret.
func (i *Instance) RecordCredential(ctx context.Context, r Reservation, version string, kvVersion int64) error {
	return i.transact(ctx, r, func(s *session, f *Facts) error {
		if !f.RoleRow.ownedBy(r.Owner) || f.RoleRow.CredentialVersion == version {
			return nil
		}
		f.RoleRow.CredentialVersion, f.RoleRow.KVVersion = version, kvVersion
		f.RoleRow.CredentialTime, f.RoleRow.SupersededTime = f.Time, time.Time{}
		return s.putRow(ctx, OpRegister, nil, *f.RoleRow)
	})
}

// RecordLeak stores that the role and its second login were revoked for a leak.
func (i *Instance) RecordLeak(ctx context.Context, r Reservation, leakedAt time.Time) error {
	const sql = "UPDATE " + registryTable + " SET leaked_at = $1 WHERE kind = 'role' AND name = $2 AND owner_uid = $3"
	return i.write(ctx, r, func(s *session) error { return s.exec(ctx, OpRegister, r.Role, sql, leakedAt, r.Role, r.Owner.UID) })
}

// putRow creates or replaces a registry row, unless it equals previous. With nil, it always writes.
// It leaves out the columns access and leaked_at, which have their own statements.
func (s *session) putRow(ctx context.Context, op Op, previous *RegistryRow, r RegistryRow) error {
	if previous != nil && *previous == r {
		return nil
	}
	const (
		columns = "state, oid, server_identity, control_plane, owner_uid, owner_namespace, owner_name, holder, deletion_policy, " +
			"credential_version, credential_kv_version, credential_time, superseded_time, imported, updated_at"
		values = "$3, nullif($4::oid, 0), $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, now()"
	)
	return s.exec(ctx, op, r.Name, `INSERT INTO `+registryTable+` (kind, name, `+columns+`) VALUES ($1, $2, `+values+`)
		ON CONFLICT (kind, name) DO UPDATE SET (`+columns+`) = (`+values+`)`,
		r.Kind, r.Name, r.State, r.OID, r.ServerIdentity, r.Owner.ControlPlane, r.Owner.UID, r.Owner.Namespace, r.Owner.Name, r.Owner.Holder,
		r.DeletionPolicy, r.CredentialVersion, r.KVVersion, r.CredentialTime, r.SupersededTime, r.Imported)
}

func (s *session) deleteRow(ctx context.Context, r *RegistryRow) error {
	return s.exec(ctx, OpUnregister, r.Name, "DELETE FROM "+registryTable+" WHERE kind = $1 AND name = $2 AND owner_uid = $3", r.Kind, r.Name, r.Owner.UID)
}

// dropOwned calls drop if the role or database exists and belongs to the owner, and then deletes
// its registry row.
func (s *session) dropOwned(ctx context.Context, f *Facts, k Kind, r Reservation, drop func() error) error {
	r.AdoptionRules = AdoptionRules{} // A deletion never adopts.
	in := f.input(k, r)
	d := in.decide()
	switch {
	case in.Row == nil && in.OID == 0:
		return nil
	case in.Row != nil && d.Ownership == NotRegistered:
		// Another client created the object after the reservation. Only the row belongs to the owner.
		return s.deleteRow(ctx, in.Row)
	case d.Ownership != Ours:
		return &ConflictError{Kind: k, Name: in.Name, Decision: d}
	case d.Presence == Replaced:
		return in.replacedError()
	}
	if d.Presence == Present {
		if err := drop(); err != nil {
			return err
		}
	}
	return s.deleteRow(ctx, in.Row)
}
