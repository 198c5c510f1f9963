package postgresql

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// This file marks and lists retained databases and roles, which stay on the server after their
// Kubernetes object is deleted. In a registry row, the holder is the UID of the PGDatabase or PGLogin.
// The owner is its composite, or the holder itself if it has none.
// Logins, at the end, lists additional logins, so that the provider can find those that were left behind.

// Retain marks the database and its roles as retained.
func (i *Instance) Retain(ctx context.Context, r Reservation) error {
	return i.transact(ctx, r, func(s *session, f *Facts) error { return s.retain(ctx, f, r.Owner) })
}

// RetainRole marks only the role and its second login as retained.
func (i *Instance) RetainRole(ctx context.Context, r Reservation) error {
	return i.transact(ctx, r, func(s *session, f *Facts) error {
		f.DatabaseRow = nil // So that retain skips it.
		return s.retain(ctx, f, r.Owner)
	})
}

func (s *session) retain(ctx context.Context, f *Facts, o Owner) (err error) {
	for _, row := range f.rows() {
		// A role gets its OID in the transaction that creates it. A database can exist before that.
		neverCreated := row.OID == 0 && (row.Kind == KindRole || f.Database == nil)
		switch {
		case !row.ownedBy(o):
			continue
		case neverCreated: // Its name becomes free.
			err = s.deleteRow(ctx, row)
		default:
			retained := *row
			retained.State = StateRetained
			err = s.putRow(ctx, OpRegister, row, retained)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// A RetainedDatabase is a database that a deleted object left behind, with its roles.
type RetainedDatabase struct {
	// Names.Database is empty if the entry is a role without a database.
	Names

	Owner Owner
	// Since is when the provider marked it as retained. It is zero if the server did not answer during
	// the deletion, or if the object disappeared in another way.
	Since time.Time
	// Size in bytes, or -1 if the login cannot read it.
	Size int64
	// Imported is true if the provider did not create the database.
	Imported bool
}

// An Existing function returns the UIDs of the owners and holders that still exist in Kubernetes.
type Existing func(context.Context) (map[string]bool, error)

// leftBehind selects the registry rows that are marked as retained, and those of the given holders.
const leftBehind = `WITH left_behind AS (SELECT * FROM ` + registryTable + ` WHERE control_plane = $1 AND (state = 'retained' OR holder = ANY($2)))`

// retainedSQL selects each database with its owner role and second login, and then the other roles.
const retainedSQL = leftBehind + ` SELECT * FROM (
	SELECT o.name AS database, coalesce(roles.names[1], pg_get_userbyid(d.datdba)) AS role, coalesce(roles.names[2], '') AS second_login,
		o.owner_uid, o.owner_namespace, o.owner_name, o.holder, o.state, o.updated_at,
		CASE WHEN has_database_privilege(d.oid, 'CONNECT') OR pg_has_role('pg_read_all_stats', 'USAGE') THEN pg_database_size(d.oid) ELSE -1 END AS size, o.imported
	FROM left_behind o JOIN pg_database d ON d.datname = o.name
	LEFT JOIN LATERAL (SELECT array_agg(r.name ORDER BY r.name = pg_get_userbyid(d.datdba) DESC, r.name) AS names FROM left_behind r -- The owner role is first.
		WHERE r.kind = 'role' AND r.owner_uid = o.owner_uid AND r.holder = o.holder) roles ON true
	WHERE o.kind = 'database'
	UNION ALL SELECT '' AS database, o.name AS role, '' AS second_login,
		o.owner_uid, o.owner_namespace, o.owner_name, o.holder, o.state, o.updated_at, -1 AS size, false AS imported
	FROM left_behind o JOIN pg_roles ON rolname = o.name
	WHERE o.kind = 'role' AND NOT EXISTS (SELECT FROM left_behind x JOIN pg_database ON datname = x.name
		WHERE x.kind = 'database' AND x.owner_uid = o.owner_uid AND x.holder = o.holder)) all_left
	ORDER BY database = '', database, role`

// Retained returns the databases that deleted objects of a control plane left behind, and then the
// other roles: those of additional logins, and those whose database was dropped. If existing is nil,
// it returns only those that are marked as retained.
func (i *Instance) Retained(ctx context.Context, controlPlane string, existing Existing) ([]RetainedDatabase, error) {
	deleted, err := i.deletedHolders(ctx, controlPlane, existing)
	if err != nil {
		return nil, err
	}
	return queryRegistry(ctx, i, func(row pgx.CollectableRow) (RetainedDatabase, error) {
		r, state := RetainedDatabase{Owner: Owner{ControlPlane: controlPlane}}, State("")
		err := row.Scan(&r.Database, &r.Role, &r.Second, &r.Owner.UID, &r.Owner.Namespace, &r.Owner.Name, &r.Owner.Holder, &state, &r.Since, &r.Size, &r.Imported)
		if state != StateRetained {
			r.Since = time.Time{}
		}
		return r, err
	}, retainedSQL, controlPlane, deleted)
}

// CountRetained returns the number of databases that Retained returns. It does not read their sizes.
func (i *Instance) CountRetained(ctx context.Context, controlPlane string, existing Existing) (int64, error) {
	deleted, err := i.deletedHolders(ctx, controlPlane, existing)
	if err != nil {
		return 0, err
	}
	names, err := queryRegistry(ctx, i, pgx.RowTo[string],
		leftBehind+" SELECT name FROM left_behind JOIN pg_database ON datname = name WHERE kind = 'database'", controlPlane, deleted)
	return int64(len(names)), err
}

// deletedHolders returns the holders in the registry that were deleted together with their owner.
//
// It reads the registry first, and Kubernetes second. In the other order, an object that is created
// between the two reads would seem deleted.
func (i *Instance) deletedHolders(ctx context.Context, controlPlane string, existing Existing) (deleted []string, err error) {
	if existing == nil {
		return nil, nil
	}
	owners, err := queryRegistry(ctx, i, pgx.RowToStructByPos[struct{ UID, Holder string }],
		"SELECT DISTINCT owner_uid, holder FROM "+registryTable+" WHERE control_plane = $1 AND state <> 'retained'", controlPlane)
	if err != nil || len(owners) == 0 {
		return nil, err
	}
	uids, err := existing(ctx)
	for _, o := range owners {
		if !uids[o.UID] && !uids[o.Holder] {
			deleted = append(deleted, o.Holder)
		}
	}
	return deleted, err
}

// A RegisteredLogin is an additional login of a composite's database.
type RegisteredLogin struct {
	Owner

	Database, PGDatabaseUID string
	// Roles has two entries after a rotation.
	Roles []string
}

// loginsSQL selects the additional logins of the databases that control plane $1 manages. The registry
// does not link a login to its database, so the query matches the namespace and name of their composites.
const loginsSQL = `WITH databases AS NOT MATERIALIZED (SELECT * FROM ` + registryTable + ` WHERE kind = 'database'),
	additional_logins AS (SELECT entry.* FROM ` + registryTable + ` entry JOIN pg_roles r ON r.rolname = entry.name AND r.oid = entry.oid
		WHERE kind = 'role'
			AND holder <> owner_uid -- The role belongs to a composite.
			AND holder NOT IN (SELECT holder FROM databases)) -- Its holder is not the PGDatabase of a registered database.
	SELECT login.control_plane, login.owner_uid, login.owner_namespace, login.owner_name, login.holder,
		db.name, db.holder, array_agg(login.name ORDER BY login.name) AS roles
	FROM databases db JOIN pg_database d ON d.datname = db.name JOIN additional_logins login USING (owner_namespace, owner_name)
	WHERE db.state = 'created' AND db.control_plane = $1 AND login.oid <> d.datdba AND (
		-- The login and the database belong to the same composite.
		login.owner_uid = db.owner_uid
		-- Or the database was taken over from the login's composite, which now has none, and the login can still connect.
		OR (login.owner_uid NOT IN (SELECT owner_uid FROM databases) AND has_database_privilege(login.oid, d.oid, 'CONNECT')))
	GROUP BY 1, 2, 3, 4, 5, 6, 7 ORDER BY roles`

// Logins returns the additional logins that the provider has created for composites with a database.
func (i *Instance) Logins(ctx context.Context, controlPlane string) ([]RegisteredLogin, error) {
	return queryRegistry(ctx, i, pgx.RowToStructByPos[RegisteredLogin], loginsSQL, controlPlane)
}
