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
	// PreviouslyApplied is OptionFacts.Applied of the last reconcile. The provider removes those of
	// its options that are no longer desired.
	PreviouslyApplied OptionNames
}

// OptionNames are sorted names of settings and roles.
type OptionNames struct{ Settings, ConnectRoles []string }

// OptionFacts are the result of comparing a database with its Options.
type OptionFacts struct {
	// Applied are the provider's options that the database has now. The caller stores them.
	Applied OptionNames
	// Drift are the options that must be set or removed.
	Drift OptionNames

	changeableSettings []string
}

const (
	// databaseSettingsSQL selects a row for each setting in $2 that any user can change. The provider's
	// role may be able to change more, but a tenant must not gain that privilege. There is no row for
	// local_preload_libraries, because a missing library makes logins fail.
	// The value is null if database $1 does not have the setting, or if it has 4096 bytes or more.
	databaseSettingsSQL = `SELECT lower(p.name), (SELECT ` + settingValueSQL + `
		FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) c
		WHERE datname = $1 AND setrole = 0 AND split_part(c, '=', 1) = p.name AND octet_length(c) < 4096)
	FROM pg_settings p WHERE lower(p.name) = ANY ($2) AND p.context = 'user' AND p.name <> 'local_preload_libraries'`
	// connectRolesSQL selects whether the owner of database $1 has granted CONNECT to each role in $2.
	// There is no row for a role that the provider manages. Otherwise a tenant could create a role
	// with a listed name that does not exist yet, and get CONNECT on the databases of others.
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
	canConnect, err := collectMap[bool](ctx, s, database, connectRolesSQL, database, slices.Concat(o.ConnectRoles, o.PreviouslyApplied.ConnectRoles))
	if err != nil {
		return nil, err
	}
	f := &OptionFacts{}
	for _, role := range slices.Sorted(maps.Keys(canConnect)) {
		if canConnect[role] {
			f.Applied.ConnectRoles = append(f.Applied.ConnectRoles, role)
		}
		if desired := slices.Contains(o.ConnectRoles, role); canConnect[role] != desired {
			f.Drift.ConnectRoles = append(f.Drift.ConnectRoles, role)
		}
	}
	names := slices.AppendSeq(slices.Clone(o.PreviouslyApplied.Settings), maps.Keys(o.Settings))
	slices.Sort(names)
	values, err := collectMap[*string](ctx, s, database, databaseSettingsSQL, database, names)
	if err != nil {
		return nil, err
	}
	f.changeableSettings = slices.Collect(maps.Keys(values))
	for _, name := range slices.Compact(names) {
		want, desired := o.Settings[name]
		isSet := values[name] != nil
		matches := desired && isSet && settingLiteral(name, *values[name]) == settingLiteral(name, want)
		// A setting with another value stays in Applied. Otherwise the provider would forget to reset it.
		stillApplied := isSet && slices.Contains(o.PreviouslyApplied.Settings, name)
		if matches || stillApplied {
			f.Applied.Settings = append(f.Applied.Settings, name)
		}
		mustSet, mustReset := desired && !matches, !desired && isSet
		if mustSet || mustReset {
			f.Drift.Settings = append(f.Drift.Settings, name)
		}
	}
	return f, nil
}

// EnsureOptions changes the options that differ. An invalid setting does not prevent the others.
func (i *Instance) EnsureOptions(ctx context.Context, r Reservation, o Options) error {
	return i.changeDatabase(ctx, r, func(s *session, facts *Facts) error {
		if err := facts.checkOwned(r, KindDatabase); err != nil {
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
		if !slices.Contains(f.changeableSettings, name) {
			invalid = append(invalid, errorf(ErrInvalidOption, "setting %q is unknown, or needs more privileges than the owner has: correct or remove it", name))
			continue
		}
		clause := " RESET " + ident(name)
		if value, desired := settings[name]; desired {
			clause = " SET " + ident(name) + " TO " + settingLiteral(name, value)
		}
		err := asInvalidOption(s.exec(ctx, OpAlterDatabase, database, "ALTER DATABASE "+ident(database)+clause))
		if errors.Is(err, ErrInvalidOption) {
			invalid = append(invalid, err)
		} else if err != nil {
			return err
		}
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
