package postgresql

import "context"

// MinimumVersion is the oldest supported version in the format of server_version_num.
const MinimumVersion = 150000

// A ProbeResult describes the server and the privileges of the management role.
type ProbeResult struct {
	ServerFacts
	// Superuser is true if the management role is a superuser.
	Superuser bool
	// Missing has the sorted names of missing privileges.
	Missing []string
}

const probeSQL = `SELECT rolsuper, ARRAY(SELECT name FROM (VALUES ('CREATEDB', rolcreatedb), ('CREATEROLE', rolcreaterole),
		('CONNECT on database "' || datname || '"', has_database_privilege(d.oid, 'CONNECT'))) privileges (name, granted)
		WHERE NOT granted AND NOT rolsuper ORDER BY name)
	FROM pg_roles LEFT JOIN pg_database d ON datname = $1 WHERE rolname = current_user`

// Probe connects to Config.Database, and reads the version of the server and the privileges of the
// management role.
func (i *Instance) Probe(ctx context.Context) (*ProbeResult, error) {
	p := &ProbeResult{}
	return p, i.asManager(ctx, management, i.cfg.Database, func(s *session) error {
		p.ServerFacts = s.server()
		return s.scan(ctx, i.cfg.Username, probeSQL, []any{i.cfg.RegistryDatabase}, &p.Superuser, &p.Missing)
	})
}
