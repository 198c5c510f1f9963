package postgresql

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgerrcode"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// maxMessageBytes is the length at which messages of the server are cut.
const maxMessageBytes = 512

// groupHint explains why the provider's own role may be locked out. It is a member of each tenant's role,
// and so of that role's groups. If one of them cannot log in with a password, neither can the provider.
const groupHint = ". If a tenant's role has joined a group that cannot use passwords, such as rds_iam, revoke that membership: see kubectl terdut doctor"

// Classes of errors, for errors.Is. An error can be in several classes.
var (
	ErrConflict              = errors.New("the role or database has another owner")
	ErrDataLost              = errors.New("the registered database does not exist")
	ErrIdentityChanged       = errors.New("the role or the database was replaced")
	ErrServerChanged         = errors.New("the server was upgraded, restored from a dump or replaced")
	ErrRestoredCopy          = errors.New("another cluster with the same identity uses the server")
	ErrQuotaExceeded         = errors.New("the namespace cannot have another database")
	ErrInUse                 = errors.New("the database is in use, or a lock timed out")
	ErrNotFound              = errors.New("the database, schema, role or other object does not exist")
	ErrInsufficientPrivilege = errors.New("a privilege is missing")
	ErrReadOnly              = errors.New("the server does not accept writes")
	ErrTooManyConnections    = errors.New("the server, the role, the database or the pool has no free connection")
	ErrLoginAtLimit          = errors.New("the password is correct, but the role or database has no free connection")
	ErrOutOfResources        = errors.New("there is temporarily no free connection, memory or disk space")
	ErrPasswordRejected      = errors.New("the server rejected the password")
	ErrLoginRejected         = errors.New("the password, pg_hba.conf or the role does not allow the login")
	ErrUntrusted             = errors.New("the certificate, the authentication method or the registry is not trusted")
	ErrUnreachable           = errors.New("the server does not answer, or is starting or stopping")
	ErrExtensionUnavailable  = errors.New("the server does not have the extension, its version or an update path")
	ErrInvalidOption         = errors.New("the template, encoding, locale, schema or setting cannot be used")
	ErrInvalidName           = errors.New("invalid name")
	ErrInvalidPassword       = errors.New("invalid password")
	ErrUnsupported           = errors.New("the configuration, the server version or the change is not supported")

	errNoRegistry = errors.New("the registry does not exist")
)

var sqlStates = map[error][]string{
	ErrInUse:                 {pgerrcode.ObjectInUse, pgerrcode.LockNotAvailable},
	ErrNotFound:              {pgerrcode.InvalidCatalogName, pgerrcode.InvalidSchemaName, pgerrcode.UndefinedObject},
	ErrInsufficientPrivilege: {pgerrcode.InsufficientPrivilege},
	ErrReadOnly:              {pgerrcode.ReadOnlySQLTransaction},
	ErrTooManyConnections:    {pgerrcode.TooManyConnections},
	ErrPasswordRejected:      {pgerrcode.InvalidPassword},
	ErrLoginRejected:         {pgerrcode.InvalidPassword, pgerrcode.InvalidAuthorizationSpecification},
	ErrExtensionUnavailable:  {pgerrcode.FeatureNotSupported, pgerrcode.InvalidParameterValue, pgerrcode.UndefinedFile},
	errNoRegistry:            {pgerrcode.InvalidCatalogName, pgerrcode.InvalidSchemaName, pgerrcode.UndefinedTable},
	ErrUnreachable: {
		pgerrcode.AdminShutdown, pgerrcode.CrashShutdown, pgerrcode.CannotConnectNow, pgerrcode.DatabaseDropped, pgerrcode.IdleSessionTimeout,
	},
}

// An Error is the error of an operation. It is safe to show: it contains no statement, parameter,
// credential or connection string.
type Error struct {
	Op        Op     // Empty if Message says everything.
	Subject   string // Usually the name of an object.
	Address   string // The host and port of the server.
	Code      string // The SQLSTATE, or empty if the server did not answer.
	Message   string // From the server or from this package.
	Privilege string // The missing privilege of an ErrInsufficientPrivilege.

	class error // A class that does not follow from Code, or nil.
	cause error // An error of package context, or nil.
}

func errorf(class error, format string, args ...any) error {
	return &Error{Message: fmt.Sprintf(format, args...), class: class}
}

func (e *Error) Error() string {
	if e.Op == "" {
		return e.Message
	}
	s := "cannot " + string(e.Op)
	if e.Subject != "" {
		s += fmt.Sprintf(" %q", e.Subject)
	}
	if e.Address != "" {
		s += " on " + e.Address
	}
	s += ": " + e.Message
	if e.Code != "" {
		s += " (SQLSTATE " + e.Code + ")"
	}
	if e.Privilege != "" {
		s += "; missing privilege: " + e.Privilege
	}
	return s
}

// Unwrap returns the error of a context, or nil.
func (e *Error) Unwrap() error { return e.cause }

// Is reports whether the error is in a class.
func (e *Error) Is(class error) bool {
	unreachable := class == ErrUnreachable && pgerrcode.IsConnectionException(e.Code)
	exhausted := class == ErrOutOfResources && (pgerrcode.IsInsufficientResources(e.Code) || errors.Is(e.class, ErrTooManyConnections))
	direct := class == e.class || slices.Contains(sqlStates[class], e.Code)
	return direct || unreachable || exhausted
}

// DataLostError returns the ErrDataLost of a database.
func DataLostError(database string) error {
	return errorf(ErrDataLost, "database %q was created before but does not exist: restore it, "+
		"or ask an administrator to allow an empty one with recreate in spec.adoptions of the provider config", database)
}

// InUseError returns the ErrInUse of a database that cannot be dropped or copied.
func InUseError(database string, sessions int) error {
	return errorf(ErrInUse, "database %q is in use by %d sessions", database, sessions)
}

// asInvalidOption adds the class ErrInvalidOption if the server has rejected a value.
func asInvalidOption(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && (pgerrcode.IsDataException(e.Code) || pgerrcode.IsSyntaxErrororAccessRuleViolation(e.Code)) {
		e.class = ErrInvalidOption
	}
	return err
}

func hasCode(err error, codes ...string) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && slices.Contains(codes, e.Code)
}

// wrap converts an error of the driver into one that is safe to show.
func (i *Instance) wrap(op Op, subject string, err error) error {
	if err == nil {
		return nil
	}
	e := &Error{Op: op, Subject: subject, Address: i.cfg.address()}
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok {
		e.Code, e.Message = pg.Code, firstLine(pg.Message)
		switch {
		case pg.Code == pgerrcode.InvalidAuthorizationSpecification:
			e.Message += "; " + cmp.Or(loginHints[pg.Routine], "check pg_hba.conf and that the role has LOGIN")
			missingOrNoLogin := pg.Routine == "InitializeSessionUserId"
			if op == OpConnect && !missingOrNoLogin { // OpConnect is for the provider's role, and OpLogin for a tenant's.
				e.Message += groupHint
			}
		case pg.Code == pgerrcode.InsufficientPrivilege:
			e.Privilege = op.privilege(subject)
		case pg.Code == pgerrcode.TooManyConnections && op == OpLogin && slices.Contains(limitRoutines, pg.Routine):
			e.class = ErrLoginAtLimit
		}
		return e
	}
	e.Message, e.class = classify(err)
	for _, c := range []error{context.Canceled, context.DeadlineExceeded} {
		if errors.Is(err, c) {
			e.cause = c
		}
	}
	return e
}

// limitRoutines are the functions of the server that check the connection limits of a role and a
// database. Both run after the authentication, so the password was correct. wrap compares function
// names, because the server translates its messages.
var limitRoutines = []string{"InitializeSessionUserId", "CheckMyDatabase"}

// loginHints has the next step after a rejected login, by the function of the server that rejected
// it. The server uses one SQLSTATE for all reasons except the password.
var loginHints = map[string]string{
	"ClientAuthentication":    "allow this connection in pg_hba.conf with method scram-sha-256",
	"auth_failed":             "pg_hba.conf selects another authentication method than scram-sha-256",
	"InitializeSessionUserId": "the role must exist and have LOGIN",
}

// classify returns the message and class of an error without an SQLSTATE. It only includes texts of
// the standard library about certificates, addresses and sockets.
func classify(err error) (message string, class error) {
	var (
		certificate *tls.CertificateVerificationError
		op          *net.OpError
	)
	text := err.Error()
	switch {
	case errors.As(err, &certificate):
		return "the server's certificate is not trusted: " + firstLine(certificate.Err.Error()), ErrUntrusted
	case errors.As(err, new(tls.AlertError)), errors.As(err, new(tls.RecordHeaderError)):
		return "TLS failed", ErrUntrusted
	case strings.Contains(text, "refused TLS connection"):
		return "the server does not offer TLS", ErrUntrusted
	case strings.Contains(text, "authentication method requirement"), strings.Contains(text, "SCRAM"):
		return "the server did not authenticate with SCRAM-SHA-256" + groupHint, ErrUntrusted
	case errors.As(err, new(*pgproto3.ExceededMaxBodyLenErr)), errors.Is(err, errTooMuchData):
		return errTooMuchData.Error(), ErrUnreachable
	case errors.Is(err, context.Canceled):
		return "the request was cancelled", ErrUnreachable
	case errors.As(err, new(*net.DNSError)):
		return "the host name cannot be resolved", ErrUnreachable
	case errors.Is(err, context.DeadlineExceeded), pgconn.Timeout(err):
		return "the server did not answer in time", ErrUnreachable
	case errors.As(err, &op):
		return firstLine(op.Err.Error()), ErrUnreachable
	default:
		return "the connection failed", ErrUnreachable
	}
}

func firstLine(s string) string {
	s, _, _ = strings.Cut(s, "\n")
	if len(s) > maxMessageBytes {
		s = strings.ToValidUTF8(s[:maxMessageBytes], "") + "..."
	}
	return s
}
