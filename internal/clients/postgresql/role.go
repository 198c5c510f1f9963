package postgresql

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
)

// A RoleSpec is the desired state of a role.
type RoleSpec struct {
	// ConnectionLimit is -1 for no limit.
	ConnectionLimit int
	// Password is required for a new role. If it is empty, an existing role keeps its password.
	Password string
	// ValidUntil is when the password expires, in whole seconds. Zero is never.
	ValidUntil time.Time
	// NeverExtendAccess keeps an existing role from getting LOGIN back, or a later expiry date.
	NeverExtendAccess bool
	// ActsAs is set for a second login, the role that alternates with another in rotations. It names that role.
	ActsAs string
}

func validUntil(t time.Time) string { return "VALID UNTIL " + literal(t.UTC().Format(time.RFC3339)) }

// A Credential is a user name with its password.
type Credential struct{ Username, Password string }

// EnsureRole creates the reserved role, or updates what differs, and sets the password if there is
// one. The role and its registry row change in one transaction.
func (i *Instance) EnsureRole(ctx context.Context, r Reservation, spec RoleSpec) error {
	return i.transact(ctx, r, func(s *session, f *Facts) error {
		if err := f.checkOwned(r, KindRole); err != nil {
			return err
		}
		return s.ensureRole(ctx, f, r, spec)
	})
}

// EnsureSecondLogin reserves the second login of any role, and creates or updates it.
func (i *Instance) EnsureSecondLogin(ctx context.Context, r Reservation, spec RoleSpec) error {
	return i.transact(ctx, r, func(s *session, f *Facts) error { return s.reserveAndEnsureRole(ctx, f, r, spec) }, lockKey(KindRole, r.Role))
}

func (s *session) reserveAndEnsureRole(ctx context.Context, f *Facts, r Reservation, spec RoleSpec) (err error) {
	if err := f.Check(KindRole, r); err != nil {
		return err
	}
	if f.RoleRow, err = s.reserve(ctx, f.input(KindRole, r)); err != nil {
		return err
	}
	return s.ensureRole(ctx, f, r, spec)
}

func (s *session) ensureRole(ctx context.Context, f *Facts, r Reservation, spec RoleSpec) error {
	if err := s.createOrAlterRole(ctx, f, spec); err != nil || spec.ActsAs == "" {
		return err
	}
	return s.actAs(ctx, r, spec.ActsAs)
}

func (s *session) createOrAlterRole(ctx context.Context, f *Facts, spec RoleSpec) (err error) {
	name, verifier := f.names.Role, ""
	if f.Role == nil || spec.Password != "" {
		if verifier, err = EncodePassword(spec.Password, s.i.cfg.PlaintextPasswords); err != nil {
			return err
		}
		defer func() { // The password policy of a server can quote what it refuses.
			if e, ok := errors.AsType[*Error](err); ok {
				e.Message = strings.ReplaceAll(e.Message, verifier, "(hidden)")
			}
		}()
	}
	if f.Role != nil {
		_, attributes := f.Role.changes(spec)
		if len(attributes) > 0 || verifier != "" { // A role can block ALTER ROLE with an open transaction.
			if err := s.endSessions(ctx, f, lockingSessionsSQL); err != nil {
				return err
			}
		}
		return s.apply(ctx, name,
			step{len(attributes) > 0, OpAlterRole, "ALTER ROLE " + ident(name) + " " + strings.Join(attributes, " ")},
			step{verifier != "", OpSetPassword, "ALTER ROLE " + ident(name) + " PASSWORD " + literal(verifier)})
	}
	sql := fmt.Sprintf("CREATE ROLE %s LOGIN CONNECTION LIMIT %d PASSWORD %s", ident(name), spec.ConnectionLimit, literal(verifier))
	if !spec.ValidUntil.IsZero() {
		sql += " " + validUntil(spec.ValidUntil)
	}
	if err := s.exec(ctx, OpCreateRole, name, sql); err != nil {
		return err
	}
	f.Role = &RoleFacts{}
	if err := s.scan(ctx, name, "SELECT oid FROM pg_roles WHERE rolname = $1", []any{name}, &f.Role.OID); err != nil {
		return err
	}
	f.RoleRow.reset(StateCreated, f.Role.OID, s.identity)
	return s.putRow(ctx, OpRegister, nil, *f.RoleRow)
}

// joinRole makes the provider's management role a member of the role. Only a member can create and drop
// its databases, and end its sessions. Since PostgreSQL 16, changing a role needs ADMIN OPTION, which
// its creator gets automatically. On 15, joinRole grants it, so that changes still work after an upgrade.
func (s *session) joinRole(ctx context.Context, f *Facts) error {
	if f.ManagerIsMember || f.Role == nil {
		return nil
	}
	member := ident(s.conn.PgConn().ParameterStatus("session_authorization")) // Some hosted servers crash on CURRENT_USER.
	if s.version < 160000 {
		member += " WITH ADMIN OPTION"
	}
	if err := s.grantMembership(ctx, f.names.Role, member); err != nil {
		return err
	}
	err := s.scan(ctx, f.names.Role, "SELECT pg_has_role($1::name, 'USAGE')", []any{f.names.Role}, &f.ManagerIsMember)
	if err != nil || f.ManagerIsMember {
		return err
	}
	return &Error{Op: OpGrantMembership, Subject: f.names.Role, Address: s.i.cfg.address(), Code: pgerrcode.InsufficientPrivilege,
		Message: "the management role does not inherit the privileges of its roles", Privilege: "INHERIT"}
}

// grantMembership makes a member, which is an SQL expression, inherit a role and able to SET ROLE.
func (s *session) grantMembership(ctx context.Context, role, member string) error {
	sql := "GRANT " + ident(role) + " TO " + member
	if s.version >= 160000 {
		sql += " WITH INHERIT TRUE, SET TRUE"
	}
	return s.exec(ctx, OpGrantMembership, role, sql)
}

// settingValueSQL is the value of the entry c of pg_db_role_setting. Any login can store it in the
// encoding of its own database, so functions that count characters, such as substr, could fail.
const settingValueSQL = "array_to_string((string_to_array(c, '='))[2:], '=')"

// settingIsUTF8SQL is true if the entry c is valid UTF-8. PostgreSQL has no function that checks this
// without an error, so it matches the bytes with the sequences of RFC 3629.
const settingIsUTF8SQL = `encode(replace(c, E'\\', '/')::bytea, 'hex') ~
	'^([0-7].|(c[^01]|d.|e0[ab].|ed[89].|(e[^0d]|f0[9ab].|f[1-3][89ab].|f48.)[89ab].)[89ab].)*$'`

// settingsSQL selects the settings of roles that the provider can copy to another role. It cannot
// copy those that need a superuser, or that are not UTF-8.
const settingsSQL = `SELECT s.setrole, s.setdatabase, split_part(c, '=', 1) AS name, ` + settingValueSQL + ` AS value
	FROM pg_db_role_setting s CROSS JOIN unnest(s.setconfig) c
	WHERE split_part(c, '=', 1) NOT IN ('role', 'local_preload_libraries') AND octet_length(c) < 1000 AND ` + settingIsUTF8SQL + `
		AND (coalesce((SELECT p.context = 'user' FROM pg_settings p WHERE p.name = split_part(c, '=', 1)), false)
			OR has_parameter_privilege(split_part(c, '=', 1), 'SET'))`

// nameLists are settings whose value is a list of names. The server would quote a literal with
// several names as one name.
var nameLists = []string{"search_path", "temp_tablespaces"}

// identifiers matches a list of names as ALTER ROLE stores it, which is also valid SQL.
var identifiers = regexp.MustCompile(`^([a-z_][a-z0-9_]*|("[^"]+")+)(, ([a-z_][a-z0-9_]*|("[^"]+")+))*$`)

// actAs makes the login r.Role a member of the role target. Its sessions act as that role, so all new
// objects belong to it, and have the same settings. target is the owner role or a login with AccessOwner.
func (s *session) actAs(ctx context.Context, r Reservation, target string) error {
	// Facts compare a Second with its Role, so the login is read as the Second of target.
	targetFacts, err := s.facts(ctx, Names{Database: r.Database, Role: target, Second: r.Role}, noLock)
	if err != nil {
		return err
	}
	loginFacts := targetFacts.Second
	if err := s.joinRole(ctx, loginFacts); err != nil {
		return err
	}
	if loginFacts.Role == nil || loginFacts.Role.SessionsActAsOwner {
		return nil
	}
	login := ident(r.Role)
	if err := s.grantMembership(ctx, target, login); err != nil {
		return err
	}
	sessionRole := target
	if targetFacts.Role != nil && targetFacts.Role.MemberOfOwner { // target is itself a login with AccessOwner.
		sessionRole = targetFacts.Database.Owner
	}
	everywhere, here := "ALTER ROLE "+login, "ALTER ROLE "+login+" IN DATABASE "+ident(r.Database)
	for _, sql := range []string{everywhere + " RESET ALL", here + " RESET ALL", everywhere + " SET role TO " + literal(sessionRole)} {
		if err := s.exec(ctx, OpAlterRole, r.Role, sql); err != nil {
			return err
		}
	}

	// The login gets a copy of each setting of target, for all databases or only for this one.
	type setting struct {
		Here        bool
		Name, Value string
	}
	settings, err := collect(ctx, s, target, `SELECT s.setdatabase <> 0, s.name, s.value FROM (`+settingsSQL+`) s
		WHERE s.setrole = (SELECT oid FROM pg_roles WHERE rolname = $1) AND s.setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = $2))`,
		[]any{target, r.Database}, pgx.RowToStructByPos[setting])
	if err != nil {
		return err
	}
	for _, x := range settings {
		sql := everywhere
		if x.Here {
			sql = here
		}
		sql += " SET " + ident(x.Name)
		switch {
		case x.Name == "temp_tablespaces" && identifiers.MatchString(x.Value):
			sql += " TO " + x.Value // Unlike set_config below, this accepts a tablespace that does not exist.
		case slices.Contains(nameLists, x.Name): // A literal would become one name. So this session sets the list, and FROM CURRENT copies it.
			if err := s.call(ctx, OpRead, x.Name, "SELECT set_config($1, $2, true)", x.Name, x.Value); err != nil {
				return err
			}
			// The tenant chose this search path. Later statements of this session must not use it:
			// they would call functions of the tenant with the privileges of the management role.
			sql += " FROM CURRENT; SET LOCAL " + ident(x.Name) + " TO DEFAULT"
		default:
			sql += " TO " + literal(x.Value)
		}
		if err := s.exec(ctx, OpAlterRole, r.Role, sql); err != nil {
			return err
		}
	}
	return nil
}

// LogIn proves a password. The server checks it before the connection limits of the role and the
// database, so a session that exceeds one of them is also a successful login.
func (i *Instance) LogIn(ctx context.Context, user Credential, database string) error {
	if err := i.asUser(ctx, user, database, func(*session) error { return nil }); !errors.Is(err, ErrLoginAtLimit) {
		return err
	}
	return nil
}

// CheckEndpoint logs in at the address for applications, if there is one. It also runs a query,
// because a pooler can accept a login without the server. It returns an ErrTooManyConnections if
// the query waits for a connection of the pooler.
func (i *Instance) CheckEndpoint(ctx context.Context, user Credential, database string) error {
	if i.cfg.Endpoint == nil {
		return nil
	}
	err := i.run(ctx, application, user, database, func(s *session) error {
		ctx, cancel := context.WithTimeout(ctx, endpointTimeout)
		defer cancel()
		var standby bool
		err := s.scan(ctx, database, "SELECT pg_catalog.pg_is_in_recovery()", nil, &standby)
		if errors.Is(err, context.DeadlineExceeded) {
			return &Error{Op: OpLogin, Subject: database, Message: "no connection to the server became free", class: ErrTooManyConnections}
		}
		if standby {
			return &Error{Op: OpLogin, Subject: database, Message: "the server is a standby", class: ErrReadOnly}
		}
		return err
	})
	if errors.Is(err, ErrLoginAtLimit) {
		return nil
	}
	if e, ok := errors.AsType[*Error](err); ok {
		e.Address = i.cfg.forApplications().address()
	}
	return err
}
