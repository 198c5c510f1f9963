package postgresql

import "fmt"

// An Op is an operation. Errors have its text after "cannot".
type Op string

// Operations that only read.
const (
	OpConfigure Op = "use configuration"
	OpConnect   Op = "connect to database"
	OpLogin     Op = "log in to database"
	OpRead      Op = "read facts of"
	OpLock      Op = "lock database name"
)

// Operations that write. Config.Hook is called before each of them.
const (
	OpCommit            Op = "commit"
	OpCreateRegistry    Op = "create registry database"
	OpCreateSchema      Op = "set up registry in database"
	OpHeartbeat         Op = "write heartbeat in database"
	OpReserve           Op = "reserve"
	OpRegister          Op = "register"
	OpUnregister        Op = "unregister"
	OpCreateRole        Op = "create role"
	OpAlterRole         Op = "alter role"
	OpSetPassword       Op = "set password of role"
	OpDropRole          Op = "drop role"
	OpGrantMembership   Op = "become member of role"
	OpChangeAccess      Op = "change privileges of role"
	OpEndSessions       Op = "end sessions of role"
	OpCreateDatabase    Op = "create database"
	OpAlterDatabase     Op = "alter database"
	OpRevokePublic      Op = "revoke privileges of PUBLIC on database"
	OpTerminateSessions Op = "drop database and its sessions"
	OpDropDatabase      Op = "drop database"
	OpAddSchema         Op = "create schema"
	OpGrantSchema       Op = "grant privileges on schema"
	OpCreateExtension   Op = "create extension"
	OpUpdateExtension   Op = "update extension"
	OpMoveExtension     Op = "move extension"
)

func (o Op) privilege(subject string) string {
	switch o {
	case OpCreateRegistry, OpCreateDatabase:
		return "CREATEDB, and membership in the owner with SET"
	case OpCreateSchema, OpHeartbeat, OpReserve, OpRegister, OpUnregister:
		return "ownership of schema " + registrySchema + " in the registry database"
	case OpCreateRole:
		return "CREATEROLE"
	case OpAlterRole, OpSetPassword, OpDropRole, OpGrantMembership:
		return fmt.Sprintf("ADMIN OPTION on role %q, with CREATEROLE", subject)
	case OpAlterDatabase, OpRevokePublic, OpDropDatabase:
		return fmt.Sprintf("ownership of database %q, by membership in its owner with INHERIT", subject)
	case OpTerminateSessions, OpEndSessions:
		return "pg_signal_backend"
	case OpCreateExtension, OpUpdateExtension, OpMoveExtension:
		return "superuser: an administrator must do this, because the provider uses the privileges of the database owner"
	case OpConnect, OpLogin:
		return fmt.Sprintf("CONNECT on database %q", subject)
	default:
		return "see the server's message"
	}
}
