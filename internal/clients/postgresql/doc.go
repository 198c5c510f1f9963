// Package postgresql is a client for PostgreSQL 15 and later. It does not depend on Kubernetes.
//
// # Connections
//
// An Instance is a server with one set of credentials. Config.MaxConnections limits all its
// connections. An operation uses one connection at a time, so operations cannot deadlock.
//
// A new connection costs the server more than most statements, because of TLS and SCRAM. A new
// database needs one: the session that verifies its login also applies and reads its extensions.
//
// Most statements run in the registry database, because all databases of a server share roles and
// the list of databases. So one transaction can read the registry and the objects that it
// describes. These connections are reused. Sessions in the database of a tenant, and sessions that
// verify a login, are closed after use.
//
// The client uses session settings and advisory locks. It must connect to the server directly, not
// through a transaction pooler. The size of answers is limited, so that a server cannot exhaust the
// memory of the provider.
//
// # Ownership
//
// The registry has a row for each role and database with its owner. Only management roles can
// write to it. Names, comments and owners of objects prove nothing by themselves. Each change takes
// a Reservation, and fails with an ErrConflict, ErrIdentityChanged or ErrDataLost if the registry does
// not match it.
//
// The next reconcile continues after an interruption between any two statements:
//
//   - Reserve writes both rows in one transaction. It checks under an advisory lock that neither
//     object exists, or that the rows already have this owner.
//   - CREATE ROLE and the OID in its row are one transaction. So if a role exists but its row
//     has no OID, another client has created it after the reservation.
//   - CREATE DATABASE cannot run in a transaction, so a database can exist while its row has no OID.
//     The provider accepts that database as its own if the registered role owns it. This is safe,
//     because a tenant cannot create it: neither that role nor the logins that are its members have
//     CREATEDB. Only a superuser can, or a member with CREATEDB, such as a management role.
//   - CREATE DATABASE runs under an advisory lock. Otherwise one process of the provider could create
//     the database after another process has deleted its row.
//   - A new database does not allow connections until PUBLIC has lost its privileges. After an
//     interruption, the database has drift, which the next update corrects.
//   - A drop removes the object first, and then its row. A row without an object is deleted.
//
// # Restored Kubernetes clusters
//
// A Kubernetes cluster that was restored from a backup has the same UIDs as the original, so the
// registry sees both as the same owner. To tell them apart, the provider regularly writes a timestamp,
// the Heartbeat, to its provider config and to the registry. A copy finds a newer timestamp in the
// registry than its own. It can still read, but each change fails with an ErrRestoredCopy.
//
// # Secrets
//
// The server only receives SCRAM-SHA-256 verifiers, unless Config.PlaintextPasswords is set.
// Errors contain the SQLSTATE, the message and the address, but no connection string, statement or
// parameter. They do not wrap errors of the driver, which contain these.
package postgresql
