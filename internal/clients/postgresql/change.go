package postgresql

import (
	"context"
	"slices"
)

// A Change describes the databases and roles whose identity differs from the one in the registry, the
// provider's table of owners. An identity is the server's system identifier and the object's OID.
// pg_upgrade changes the first, and a restore from a dump the second. Both keep the registry.
type Change struct {
	// ID is a digest of the new identities, so its acceptance does not apply to any later change. It is
	// empty if nothing has changed.
	ID               string
	Databases, Roles int64
	// OtherServer is true if the system identifier has changed.
	OtherServer bool
}

// changedSQL defines two tables. changed has the registry rows whose new identity is safe to accept, and
// digest has Change.ID. $1 is the system identifier. It is empty if the server hides it: then only OIDs count.
const changedSQL = `WITH changed AS (
		SELECT recorded.kind, recorded.name, live.* FROM ` + registryTable + ` recorded
		LEFT JOIN pg_roles r ON recorded.kind = 'role' AND r.rolname = recorded.name
		LEFT JOIN pg_database d ON recorded.kind = 'database' AND d.datname = recorded.name
		LEFT JOIN ` + registryTable + ` owner_role ON owner_role.kind = 'role' AND owner_role.name = pg_get_userbyid(d.datdba)
		CROSS JOIN LATERAL (SELECT coalesce(r.oid, d.oid) AS oid, $1 <> '' AND recorded.server_identity NOT IN ('', $1) AS other_server) live
		WHERE recorded.oid IS NOT NULL AND (live.other_server OR live.oid <> recorded.oid) AND CASE
			-- The object was retained and then dropped. Others can only reuse its name once its row has the new system identifier.
			WHEN live.oid IS NULL THEN recorded.state = 'retained'
			-- A role must have no special privileges, and a database must belong to a role of its registered owner.
			WHEN recorded.kind = 'role' THEN NOT (r.rolsuper OR r.rolcreatedb OR r.rolcreaterole OR r.rolreplication OR r.rolbypassrls)
			ELSE owner_role.owner_uid = recorded.owner_uid END),
	digest AS (
		SELECT left(encode(sha256(convert_to($1 || string_agg((kind, name, oid)::text, '' ORDER BY kind, name), 'UTF8')), 'hex'), 16) AS id
		FROM changed WHERE oid IS NOT NULL) `

// AcceptChange stores the new identities in the registry if the ID of the change is one of the
// accepted ones. It returns the change that remains.
func (i *Instance) AcceptChange(ctx context.Context, accepted []string) (c Change, err error) {
	read := func(s *session) error {
		return s.scan(ctx, s.database, changedSQL+`SELECT coalesce(min(id), ''), count(oid) FILTER (WHERE kind = 'database'),
			count(oid) FILTER (WHERE kind = 'role'), count(oid) FILTER (WHERE other_server) > 0 FROM changed, digest`,
			[]any{s.identity}, &c.ID, &c.Databases, &c.Roles, &c.OtherServer)
	}
	err = i.ifRegistry(ctx, func(s *session) error {
		if err := read(s); err != nil || !slices.Contains(accepted, c.ID) {
			return err
		}
		if err := s.exec(ctx, OpRegister, s.database, changedSQL+`UPDATE `+registryTable+` o SET server_identity = $1, oid = coalesce(c.oid, o.oid)
			FROM changed c, digest WHERE (o.kind, o.name) = (c.kind, c.name) AND digest.id = $2`, s.identity, c.ID); err != nil {
			return err
		}
		return read(s)
	})
	return c, err
}
