package postgresql

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Options are the desired settings of a database, and the roles of administrators that can connect.
// Other settings and grants stay as they are.
type Options struct {
	// Settings have names in lower case.
	Settings     map[string]string
	ConnectRoles []string
	// Applied are those that the provider has set before. It removes the ones that are no longer desired.
	Applied OptionNames
}

// OptionNames are sorted names of settings and roles.
type OptionNames struct{ Settings, ConnectRoles []string }

// OptionFacts say which Options the database has (Applied), and which must change (Drift).
type OptionFacts struct {
	Applied, Drift OptionNames

	// allowed are the settings that the provider may change.
	allowed []string
}

const (
	// databaseSettingsSQL selects the value that a database ($1) has for each setting ($2), or null.
	// It omits settings that the owner cannot change, because the management role can have more
	// privileges. It omits a value that is too long for the answer.
	databaseSettingsSQL = `SELECT lower(p.name), (SELECT ` + settingValueSQL + `
		FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) c
		WHERE datname = $1 AND setrole = 0 AND split_part(c, '=', 1) = p.name AND octet_length(c) < 4096)
	FROM pg_settings p WHERE lower(p.name) = ANY ($2) AND p.context = 'user' AND p.name <> 'local_preload_libraries'`
	// connectRolesSQL selects whether the owner of a database ($1) has granted CONNECT to each role
	// ($2). It omits registered roles, because a tenant can take the name of a role that is missing.
	connectRolesSQL = `SELECT rolname::text, EXISTS (SELECT FROM pg_database, aclexplode(datacl) a
		WHERE datname = $1 AND a.grantee = r.oid AND a.grantor = datdba AND a.privilege_type = 'CONNECT')
	FROM pg_roles r WHERE rolname::text = ANY ($2) AND NOT EXISTS (SELECT FROM ` + registryTable + ` WHERE kind = 'role' AND name = rolname)`
)

// ObserveOptions compares a registered database with the options.
func (i *Instance) ObserveOptions(ctx context.Context, database string, o Options) (f *OptionFacts, err error) {
	err = i.inRegistry(ctx, func(s *session) error {
		f, err = s.optionFacts(ctx, database, o)
		return err
	})
	return f, err
}

func (s *session) optionFacts(ctx context.Context, database string, o Options) (*OptionFacts, error) {
	canConnect, err := collectMap[bool](ctx, s, database, connectRolesSQL, database, slices.Concat(o.ConnectRoles, o.Applied.ConnectRoles))
	if err != nil {
		return nil, err
	}
	f := &OptionFacts{}
	for _, role := range slices.Sorted(maps.Keys(canConnect)) {
		if canConnect[role] {
			f.Applied.ConnectRoles = append(f.Applied.ConnectRoles, role)
		}
		if canConnect[role] != slices.Contains(o.ConnectRoles, role) {
			f.Drift.ConnectRoles = append(f.Drift.ConnectRoles, role)
		}
	}
	names := slices.AppendSeq(slices.Clone(o.Applied.Settings), maps.Keys(o.Settings))
	slices.Sort(names)
	values, err := collectMap[*string](ctx, s, database, databaseSettingsSQL, database, names)
	if err != nil {
		return nil, err
	}
	f.allowed = slices.Collect(maps.Keys(values))
	for _, name := range slices.Compact(names) {
		want, desired := o.Settings[name]
		isSet := values[name] != nil
		matches := desired && isSet && settingLiteral(name, *values[name]) == settingLiteral(name, want)
		// A setting that the provider has applied stays in Applied, so that it can be reset later.
		if matches || isSet && slices.Contains(o.Applied.Settings, name) {
			f.Applied.Settings = append(f.Applied.Settings, name)
		}
		if !matches && (desired || isSet) {
			f.Drift.Settings = append(f.Drift.Settings, name)
		}
	}
	return f, nil
}

// EnsureOptions changes the options that differ. An invalid setting does not prevent the others.
func (i *Instance) EnsureOptions(ctx context.Context, r Reservation, o Options) error {
	return i.changeDatabase(ctx, r, func(s *session, owned *Facts) error {
		if err := owned.checkOwned(r, KindDatabase); err != nil {
			return err
		}
		f, err := s.optionFacts(ctx, r.Database, o)
		if err != nil {
			return err
		}
		for _, role := range f.Drift.ConnectRoles {
			sql := "REVOKE CONNECT ON DATABASE " + ident(r.Database) + " FROM " + ident(role) + " CASCADE"
			if slices.Contains(o.ConnectRoles, role) {
				sql = "GRANT CONNECT ON DATABASE " + ident(r.Database) + " TO " + ident(role)
			}
			if err := s.exec(ctx, OpAlterDatabase, r.Database, sql); err != nil {
				return err
			}
		}
		return s.applySettings(ctx, r.Database, o.Settings, f)
	})
}

func (s *session) applySettings(ctx context.Context, database string, settings map[string]string, f *OptionFacts) error {
	var invalid []error
	for _, name := range f.Drift.Settings {
		if !slices.Contains(f.allowed, name) {
			invalid = append(invalid, errorf(ErrInvalidOption, "setting %q is unknown, or needs more privileges than the owner has: correct or remove it", name))
			continue
		}
		clause := " RESET " + ident(name)
		if value, desired := settings[name]; desired {
			clause = " SET " + ident(name) + " TO " + settingLiteral(name, value)
		}
		err := asInvalidOption(s.exec(ctx, OpAlterDatabase, database, "ALTER DATABASE "+ident(database)+clause))
		if err != nil && !errors.Is(err, ErrInvalidOption) {
			return err
		}
		invalid = append(invalid, err)
	}
	return errors.Join(invalid...)
}

// listItem matches a name in a list such as search_path. Its group has the text in double quotes.
var listItem = regexp.MustCompile(`"((?:[^"]|"")*)"|[^,\s]+`)

// splitNames returns the names in a list such as search_path.
func splitNames(list string) (names []string) {
	for _, m := range listItem.FindAllStringSubmatch(list, -1) {
		if strings.HasPrefix(m[0], `"`) {
			names = append(names, strings.ReplaceAll(m[1], `""`, `"`))
		} else {
			names = append(names, strings.ToLower(m[0]))
		}
	}
	return names
}

// settingLiteral returns the value of a setting as SQL. A list needs a literal for each name.
func settingLiteral(name, value string) string {
	if !slices.Contains(nameLists, name) {
		return literal(value)
	}
	items := splitNames(value)
	for n := range items {
		items[n] = literal(items[n])
	}
	return cmp.Or(strings.Join(items, ", "), "''")
}
