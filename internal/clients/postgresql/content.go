package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5"
)

// This file reads (Inspect) and changes (EnsureContent) the schemas and extensions inside a database.
// Its owner, the tenant, is not trusted: the management role must never run a function of the tenant.
// The management role is the provider's own. The second login is a member of the owner role, and
// alternates with it in password rotations.

// A ContentSpec has the schemas and extensions that a database must contain.
type ContentSpec struct {
	Schemas    []string
	Extensions []ExtensionSpec
}

// Content is what a session finds inside a database.
type Content struct {
	// Extensions has all installed extensions.
	Extensions map[string]Extension
	// SchemaDrift is true if a schema is missing, or the owner cannot create tables in the default schema.
	SchemaDrift bool
}

// A ContentResult is the result of EnsureContent.
type ContentResult struct {
	// SchemaErr is nil if all schemas exist, and the owner can create tables in the default schema.
	SchemaErr error
	// Extensions has a result for each extension, or one result if all fail for the same reason.
	Extensions []ExtensionResult
}

// An ExtensionSpec is the desired state of an extension.
type ExtensionSpec struct {
	Name string
	// Schema is by default the one that the extension requires, or else public.
	Schema string
	// Version is optional. Without it, a new extension gets the server's default and is not updated.
	Version string
}

// An Extension is installed in a database.
type Extension struct {
	Name, Version, Schema string
	// Relocatable is true if the extension can be moved to another schema.
	Relocatable bool
}

// Satisfies reports whether the extension matches the spec.
func (e Extension) Satisfies(x ExtensionSpec) bool {
	return e.Name == x.Name && (x.Version == "" || x.Version == e.Version) && (x.Schema == "" || x.Schema == e.Schema)
}

// An ExtensionResult is an extension after EnsureContent. Err is nil if it matches the spec.
type ExtensionResult struct {
	Extension
	Err error
}

// Inspect logs in as the owner role or as its second login, which proves the password, and reads the
// content of the database.
//
// Without a password or a free connection, the management role reads the system catalogs instead.
// Do not add anything that calls functions, operators, casts or triggers of the tenant.
func (i *Instance) Inspect(ctx context.Context, user Credential, n Names, spec ContentSpec) (c Content, err error) {
	readCatalogs := func(s *session) error {
		missing, err := s.missingSchemas(ctx, spec.Schemas)
		c.SchemaDrift = len(missing) > 0
		if err != nil {
			return err
		}
		c.Extensions, err = s.installedExtensions(ctx)
		return err
	}
	if user.Password != "" { // The session of the user also proves the password.
		err = i.asUser(ctx, user, n.Database, func(s *session) error {
			if err := cmp.Or(s.setRole(ctx, n.Role), readCatalogs(s)); err != nil {
				return err
			}
			c.SchemaDrift = c.SchemaDrift || s.checkDefaultSchema(ctx) != nil // EnsureContent reports the cause.
			return nil
		})
		if !errors.Is(err, ErrLoginAtLimit) { // The server checks the password before the limit.
			return c, err
		}
	}
	// There is no password, or the user has no free connection. The management role reads instead.
	if len(spec.Schemas)+len(spec.Extensions) == 0 {
		return c, nil
	}
	err = i.asManager(ctx, managerInTenant, n.Database, readCatalogs)
	return c, err
}

// EnsureContent logs in as the owner role or as its second login, which proves the password. In the
// same session, it creates the schemas, and then creates, updates and moves extensions in the given
// order. It never drops anything. If the owner cannot create tables in schema public, the management
// role then grants that privilege: see grantPublic.
//
// An error means that the password is not proven. Failures after that are in the ContentResult.
//
// The scripts of extensions can call functions that the tenant created. So they run with the
// privileges of the owner role. SET ROLE from a role with more privileges is not safe, because such a
// function can call RESET ROLE. Extensions that need more privileges are left to an administrator.
func (i *Instance) EnsureContent(ctx context.Context, r Reservation, password string, spec ContentSpec) (out ContentResult, err error) {
	f, err := i.factsForChange(ctx, r)
	if err != nil {
		return out, err
	}
	if err := f.checkOwned(r, KindDatabase, KindRole); err != nil {
		return out, err
	}
	owner := r.Role // r.Role logs in. If it is the second login, another role owns the database.
	if f.Database != nil {
		owner = f.Database.Owner
	}
	out, err = i.ensureContentAsUser(ctx, Credential{r.Role, password}, r.Database, owner, spec)
	if err == nil && errors.Is(out.SchemaErr, errPublicDenied) {
		out.SchemaErr = i.grantPublic(ctx, r.Database, owner, f.Imported())
	}
	return out, err
}

// ensureContentAsUser logs in and applies the spec. It returns an error only if the password is not proven.
func (i *Instance) ensureContentAsUser(ctx context.Context, user Credential, database, owner string, spec ContentSpec) (out ContentResult, err error) {
	// A function of the tenant can catch the statement timeout, so the client has a deadline, too.
	// It starts at the first login, and also covers the retries of asUser.
	deadline := sync.OnceValue(func() time.Time { return time.Now().Add(extensionsTimeout) })
	loggedIn := false
	err = i.asUser(ctx, user, database, func(s *session) (err error) {
		loggedIn = true
		ctx, cancel := context.WithDeadline(ctx, deadline())
		defer cancel()
		out, err = s.ensureContent(ctx, owner, spec)
		return err
	})
	switch {
	case err == nil:
		return out, nil
	case errors.Is(err, ErrLoginAtLimit): // The password is proven, because the server checks it before the limit.
		if len(spec.Schemas) > 0 {
			out.SchemaErr = err
		}
		out.Extensions = failAll(spec.Extensions, err)
		return out, nil
	case loggedIn: // The session stopped early. out already has the result for the schemas.
		out.Extensions = failAll(spec.Extensions, err)
		return out, nil
	default: // The login failed.
		return out, err
	}
}

// failAll returns one result that stands for all extensions, or nil if there are none.
func failAll(specs []ExtensionSpec, err error) []ExtensionResult {
	if len(specs) == 0 {
		return nil
	}
	return []ExtensionResult{{Err: err}}
}

// ensureContent applies the spec as the owner role. It returns an error if it stops before the extensions
// have their results. The result for the schemas is valid even then.
func (s *session) ensureContent(ctx context.Context, owner string, spec ContentSpec) (out ContentResult, err error) {
	if err := s.setRole(ctx, owner); err != nil {
		return ContentResult{SchemaErr: err}, err
	}
	out.SchemaErr = s.ensureSchemas(ctx, spec.Schemas)
	if len(spec.Extensions) > 0 {
		out.Extensions, err = s.ensureExtensions(ctx, spec.Extensions)
	}
	return out, err
}

func (s *session) missingSchemas(ctx context.Context, schemas []string) ([]string, error) {
	if len(schemas) == 0 {
		return nil, nil
	}
	return collect(ctx, s, "schemas", "SELECT unnest($1::text[]) EXCEPT SELECT nspname FROM pg_namespace ORDER BY 1", []any{schemas}, pgx.RowTo[string])
}

// defaultSchemaSQL runs with the search path of the tenant, so all its names are qualified.
const defaultSchemaSQL = `SELECT pg_catalog.current_setting('search_path'), coalesce(s, ''), pg_catalog.has_schema_privilege(s, 'CREATE') IS TRUE,
	pg_catalog.to_regnamespace('public') IS NOT NULL FROM pg_catalog.current_schema() s`

// errPublicDenied means that public is the default schema, and the owner cannot create tables in it.
// On some hosted servers, it belongs to a role of the vendor.
var errPublicDenied = errors.New("the owner has no privileges on schema public")

// checkDefaultSchema returns an error if the session of an owner could not create a table with the
// search path of applications.
func (s *session) checkDefaultSchema(ctx context.Context) error {
	var path, schema string
	var canCreate, hasPublic bool
	err := cmp.Or(
		s.call(ctx, OpRead, s.database, "RESET search_path"),
		s.scan(ctx, s.database, defaultSchemaSQL, nil, &path, &schema, &canCreate, &hasPublic),
		s.call(ctx, OpRead, s.database, "SET search_path = "+safeSearchPath))
	if err != nil || canCreate {
		return err
	}
	skipsPublic := schema == "" && hasPublic && slices.Contains(splitNames(path), "public") // The owner has no USAGE.
	if schema == "public" || skipsPublic {
		return errPublicDenied
	}
	return errorf(ErrInvalidOption, "the owner cannot create tables with the search_path %q: add its first schema to schemas, or change settings.search_path",
		firstLine(path))
}

// ensureSchemas creates the schemas that are missing, and checks the default schema.
func (s *session) ensureSchemas(ctx context.Context, schemas []string) error {
	missing, err := s.missingSchemas(ctx, schemas)
	if err != nil {
		return err
	}
	for _, name := range missing {
		if err := validateName("schema", name); err != nil {
			return err
		}
		if err := s.exec(ctx, OpAddSchema, name, "CREATE SCHEMA IF NOT EXISTS "+ident(name)); err != nil {
			return asInvalidOption(err)
		}
	}
	return s.checkDefaultSchema(ctx)
}

// canGrantPublicSQL is false if there is an event trigger, which could call a function of the tenant.
const canGrantPublicSQL = `SELECT has_schema_privilege('public', 'USAGE WITH GRANT OPTION') AND has_schema_privilege('public', 'CREATE WITH GRANT OPTION')
	AND NOT EXISTS (SELECT FROM pg_event_trigger WHERE evtenabled <> 'D')`

// grantPublic gives the schema public the privileges that it has on a standard server. This is the
// only write of the management role in the database of a tenant. It must not accept another schema:
// a tenant can put the schema of an administrator on the search path.
func (i *Instance) grantPublic(ctx context.Context, database, owner string, imported bool) error {
	sql := "GRANT USAGE ON SCHEMA public TO PUBLIC; GRANT CREATE ON SCHEMA public TO " + ident(owner)
	if imported { // Other roles can connect to it, and must get no new privileges.
		sql = "GRANT USAGE, CREATE ON SCHEMA public TO " + ident(owner)
	}
	return i.asManager(ctx, managerInTenant, database, func(s *session) error {
		var canGrant bool
		if err := s.scan(ctx, database, canGrantPublicSQL, nil, &canGrant); err != nil {
			return err
		}
		if !canGrant {
			return errorf(ErrInsufficientPrivilege, "the owner cannot create tables in schema public. An administrator must run in database %q: %s", database, sql)
		}
		return s.exec(ctx, OpGrantSchema, "public", sql)
	})
}

func (s *session) installedExtensions(ctx context.Context) (map[string]Extension, error) {
	return collectMap[Extension](ctx, s, "extensions", `SELECT e.extname, ROW(e.extname, e.extversion, n.nspname, e.extrelocatable)
		FROM pg_extension e JOIN pg_namespace n ON n.oid = e.extnamespace`)
}

// An AvailableExtension is an extension that the server offers.
type AvailableExtension struct {
	Name string
	// Default is the default version. Versions lists all that CREATE EXTENSION accepts.
	Default  string
	Versions []string
}

// AvailableExtensions returns those of the extensions that the server offers, by name. It does not
// connect to the database of a tenant.
func (i *Instance) AvailableExtensions(ctx context.Context, specs []ExtensionSpec) (out map[string]AvailableExtension, err error) {
	var names []string
	for _, x := range specs {
		names = append(names, x.Name)
	}
	err = i.read(ctx, func(s *session) error {
		out, err = collectMap[AvailableExtension](ctx, s, "available extensions", `SELECT name,
			ROW(name, coalesce(default_version, ''), array_agg(version ORDER BY version))
			FROM pg_available_extensions JOIN pg_available_extension_versions USING (name)
			WHERE name = ANY($1::text[]::name[]) GROUP BY name, default_version`, names)
		return err
	})
	return out, err
}

// ensureExtensions returns the result of each extension, or an error if the remaining extensions must
// wait for the next reconcile.
//
// The script of an extension can run functions of the tenant, which can falsify what this session reads
// afterwards. That only affects the tenant's own status, until a new session verifies the extensions.
func (s *session) ensureExtensions(ctx context.Context, specs []ExtensionSpec) ([]ExtensionResult, error) {
	installed, err := s.installedExtensions(ctx)
	if err != nil {
		return nil, err
	}
	out := make([]ExtensionResult, len(specs))
	for n, x := range specs {
		out[n].Err = s.ensureExtension(ctx, x, installed[x.Name])
		if stopsExtensions(out[n].Err) {
			return nil, out[n].Err
		}
	}
	if installed, err = s.installedExtensions(ctx); err != nil {
		return nil, err
	}
	for n, x := range specs {
		e := installed[x.Name]
		out[n].Extension = cmp.Or(e, Extension{Name: x.Name})
		if out[n].Err == nil && !e.Satisfies(x) {
			out[n].Err = errorf(ErrUnsupported, "extension %q has version %q in schema %q after the update", x.Name, e.Version, e.Schema)
		}
	}
	return out, nil
}

// stopsExtensions reports whether the remaining extensions must wait for the next reconcile: the
// error is not about one extension, or is a timeout.
func stopsExtensions(err error) bool {
	// isRetryable counts a duplicate object as a race. Here it is a lasting conflict between the script
	// of one extension and an object of the tenant.
	race := isRetryable(err) && !hasCode(err, pgerrcode.DuplicateObject)
	return race || errors.Is(err, ErrUnreachable) || hasCode(err, pgerrcode.LockNotAvailable, pgerrcode.QueryCanceled)
}

// ensureExtension applies the spec to the current extension, which is zero if it is not installed.
func (s *session) ensureExtension(ctx context.Context, x ExtensionSpec, current Extension) error {
	// Without a schema, PostgreSQL would use pg_catalog, the first schema of the search path.
	schema := cmp.Or(x.Schema, "public")
	if err := cmp.Or(validateName("extension", x.Name), validateName("schema", schema)); err != nil {
		return err
	}
	if current.Satisfies(x) {
		return nil
	}
	needsCreate := current.Name == ""
	needsUpdate := !needsCreate && x.Version != "" && x.Version != current.Version
	needsMove := !needsCreate && x.Schema != "" && x.Schema != current.Schema
	firstOp := OpMoveExtension
	if needsCreate {
		firstOp = OpCreateExtension
	} else if needsUpdate {
		firstOp = OpUpdateExtension
	}
	fixedSchema, err := s.checkExtension(ctx, firstOp, x, current)
	if err != nil {
		return err
	}
	create, alter := "CREATE EXTENSION "+ident(x.Name), "ALTER EXTENSION "+ident(x.Name)
	if x.Schema != "" || !fixedSchema {
		create += " SCHEMA " + ident(schema)
	}
	if x.Version != "" {
		create += " VERSION " + ident(x.Version)
	}
	err = s.apply(ctx, x.Name,
		step{needsCreate, OpCreateExtension, create},
		step{needsUpdate, OpUpdateExtension, alter + " UPDATE TO " + ident(x.Version)},
		step{needsMove && current.Relocatable, OpMoveExtension, alter + " SET SCHEMA " + ident(x.Schema)})
	if err == nil && needsMove && !current.Relocatable {
		return errorf(ErrUnsupported, "cannot move extension %q: it is in schema %q and cannot be moved", x.Name, current.Schema)
	}
	return err
}

// checkExtensionSQL takes the name $1, desired version $2, installed version $3 and schema $4.
const checkExtensionSQL = `SELECT e.name IS NOT NULL AS available, v.schema IS NOT NULL AS fixed_schema,
	$2 = '' OR v.version IS NOT NULL AS has_version,
	CASE WHEN $2 IN ('', $3) OR $3 = '' OR e.name IS NULL THEN true
		ELSE EXISTS (SELECT FROM pg_extension_update_paths(e.name) p WHERE p.source = $3 AND p.target = $2 AND p.path IS NOT NULL) END AS has_path,
	$4 = '' OR EXISTS (SELECT FROM pg_namespace WHERE nspname = $4) AS has_schema,
	ARRAY(SELECT r::text FROM unnest(v.requires) r WHERE NOT EXISTS (SELECT FROM pg_extension x WHERE x.extname = r) ORDER BY 1) AS missing
	FROM (VALUES ($1::name)) spec (name)
	LEFT JOIN pg_available_extensions e ON e.name = spec.name
	LEFT JOIN pg_available_extension_versions v ON v.name = e.name AND v.version = coalesce(nullif($2, ''), e.default_version)`

// checkExtension reports whether the extension requires a certain schema. If the operation is
// impossible, it returns an error with the SQLSTATE that the server would return. This prevents a
// failed statement in each reconcile.
func (s *session) checkExtension(ctx context.Context, op Op, x ExtensionSpec, current Extension) (fixedSchema bool, err error) {
	var available, hasVersion, hasPath, hasSchema bool
	var missing []string
	err = s.scan(ctx, x.Name, checkExtensionSQL, []any{x.Name, x.Version, current.Version, x.Schema},
		&available, &fixedSchema, &hasVersion, &hasPath, &hasSchema, &missing)
	fail := func(code, format string, args ...any) (bool, error) {
		return false, &Error{Op: op, Subject: x.Name, Address: s.i.cfg.address(), Code: code, Message: fmt.Sprintf(format, args...)}
	}
	switch {
	case err != nil:
		return false, err
	case op != OpMoveExtension && !available:
		return fail(pgerrcode.FeatureNotSupported,
			"the server does not have it: check the spelling and correct the entry, or ask an administrator to install its files on the server")
	case op == OpUpdateExtension && !hasPath:
		return fail(pgerrcode.InvalidParameterValue, "the server has no update path from version %q to %q", current.Version, x.Version)
	case op == OpCreateExtension && !hasVersion:
		return fail(pgerrcode.InvalidParameterValue, "the server does not have version %q", x.Version)
	case !hasSchema:
		return fail(pgerrcode.InvalidSchemaName, "schema %q does not exist: check the spelling, or add it to schemas", x.Schema)
	case op != OpMoveExtension && len(missing) > 0:
		return fail(pgerrcode.UndefinedObject, "it requires extensions that are not installed: %s", strings.Join(missing, ", "))
	}
	return fixedSchema, nil
}
