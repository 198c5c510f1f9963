package reasons

// PostgreSQL has the reasons about a PostgreSQL server and its provider config.
var PostgreSQL = &Table{
	Title: "PostgreSQL provider configs", Package: pkgPostgreSQL,
	Entries: []Entry{
		{Names: names{"Probed"}, Class: Healthy, Meaning: "the server is usable"},
		{Names: names{"InstanceUnreachable"}, Meaning: "the server does not answer, its certificate is not trusted, or it has no TLS or SCRAM-SHA-256",
			Action: "fix the cause in the message, or report it to the administrator of the server"},
		{Names: names{"RestoredCopy"}, Class: Terminal, Meaning: "another cluster with the same identity uses the server. This cluster changes nothing",
			Action: "decide which cluster continues", Link: "restore.md#restored-clusters"},
		{Names: names{"Failed"}, Meaning: "another error, or a server older than version 15", Action: "fix the cause in the message, which also has the SQLSTATE"},
		{Names: names{"ConfigNotReady"}, Meaning: "the provider config or one of its Secrets is missing or incomplete",
			Action: "fix the object in the message. During a deletion, only `Synced` shows this"},
		{Names: names{"InsufficientPrivilege"}, Meaning: "the management role lacks privileges",
			Action: "grant those in the message, which are also in `status.server.missingPrivileges`"},
		{Names: names{"ReadOnly"}, Meaning: "the server is a standby", Action: "use the address of the primary"},
		{Names: names{"LoginRejected"}, Meaning: "the server rejects the management role", Action: "correct its credentials, or the line in `pg_hba.conf`"},
		{Names: names{"TooManyConnections"}, Meaning: "the server has no free connection", Action: "close connections, or raise `max_connections`"},
	},
}

// PGDatabase has the reasons of a PGDatabase.
var PGDatabase = &Table{
	Title: "PGDatabase", Package: pkgPostgreSQL,
	Intro:    "`Ready` repeats the first problem of `PreflightPassed`, `RoleReady`, `DatabaseReady`, `ExtensionsReady` and `LoginVerified`.",
	Includes: includes{anyCondition: {PostgreSQL}},
	Entries: []Entry{
		{Names: names{"Passed"}, Class: Healthy, Meaning: "the step is complete"},
		{Names: names{"Pending"}, Class: Progressing,
			Meaning: "an earlier step is not complete. For `LoginVerified`: the Secret still has the previous credential, which works",
			Action:  "check that step. After a rotation, check the ExternalSecret if it stays"},
		{Names: names{"Conflict"}, Class: Terminal, Meaning: "another owner has the database, role or Secret",
			Action:  "follow the runbook. If you want the data of a deleted Tenant, an administrator hands it over",
			Command: "kubectl terdut adopt -n NAMESPACE OBJECT", Link: "troubleshooting.md#conflict"},
		{Names: names{"RefNotPermitted"}, Meaning: "the ClusterProviderConfig does not allow new databases in this namespace",
			Action: "use another config, or let an administrator change `allowedNamespaces`"},
		{Names: names{"NameNotPermitted"}, Class: Terminal, Meaning: "the name could belong to another namespace",
			Action: "apply the Tenant again with another name, or let an administrator add the `adoptions` entry in the message", Link: "tenant.md#names"},
		{Names: names{"LimitExceeded"}, Meaning: "`connectionLimit`, or the number of databases in the namespace, exceeds a limit of the ClusterProviderConfig",
			Action: "lower `connectionLimit`, delete databases, or let an administrator raise the limit. Retained databases count until they are dropped"},
		{Names: names{"CredentialNotReady"},
			Meaning: "the BaoSecret or Secret with the password is missing, empty, unreadable or not Ready, or has the user name of another role. " +
				"Existing roles keep their passwords", Action: "wait during a creation. Otherwise fix the object in the message"},
		{Names: names{"ExtensionUnavailable"}, Meaning: "the server does not have this extension or version",
			Action: "correct the entry, or let an administrator install the files on the server"},
		{Names: names{"ExtensionFailed"}, Meaning: "the server could not install, move or update the extension",
			Action: "the message has the cause. An installation is cancelled after 20 seconds: then an administrator runs it"},
		{Names: names{"LoginRejected"}, Meaning: "the server rejected the password, or `pg_hba.conf` does not allow the login",
			Action: "wait a moment during a rotation with the overlap `0s`. Otherwise follow the message. For the management role, check the Secret of the config"},
		{Names: names{"SecretNotReady"}, Meaning: "the delivered Secret or one of its keys is missing or empty",
			Action: "wait during a creation. Otherwise check the ExternalSecret"},
		{Names: names{"InsufficientPrivilege"}, Meaning: "the management role lacks the privilege in the message, or the extension needs a superuser",
			Action: "grant the privilege, or install the extension", Link: "troubleshooting.md#an-extension-needs-a-superuser"},
		{Names: names{"ReadOnly"}, Meaning: "the server is a standby, or the owner set `default_transaction_read_only` for the database",
			Action: "set the address of the primary in the config, or let the owner reset the setting"},
		{Names: names{"TooManyConnections"}, Meaning: "the server has no free connection, or all `maxConnections` of the config are in use",
			Action: "raise the limit in the message. A database that was Ready stays Ready", Link: "operations.md#a-busy-database-stays-ready"},
		{Names: names{"DataLost"}, Class: Terminal, Meaning: "the database was deleted outside Kubernetes", Action: "follow the runbook",
			Link: "troubleshooting.md#datalost"},
		{Names: names{"IdentityChanged"}, Meaning: "the database, the role or the whole server is not the one that was recorded",
			Action: "find out why. If it is correct, for example after a restore from a dump, accept it", Link: "restore.md#restored-servers"},
		{Names: names{"InUse"},
			Meaning: "other sessions are connected and `terminateConnections` is not set, the template database is busy, or a session locks the extension or a role",
			Action:  "end the sessions, or set `terminateConnections`"},
		{Names: names{"ExternalNameChanged"}, Class: Terminal, Meaning: "the annotation `crossplane.io/external-name` was changed after the database was created",
			Action: "restore the value in the message"},
		{Names: names{"Degraded"}, Meaning: "the object is being deleted with the policy `Delete`, and the server does not answer",
			Action: "start the server, or give up the database", Link: "troubleshooting.md#a-deletion-that-does-not-end"},
	},
}

// PGLogin has the reasons of a PGLogin that differ from those of a PGDatabase.
var PGLogin = &Table{
	Title: "PGLogin", Package: pkgPostgreSQL,
	Includes: includes{anyCondition: {PGDatabase}},
	Entries: []Entry{
		{Names: names{"DatabaseNotReady"}, Meaning: "the PGDatabase of a PGLogin does not exist, has no database yet, or refers to another provider config",
			Action: "create the PGDatabase, or create the PGLogin again with the same `providerConfigRef`"},
		{Names: names{"Conflict"}, Class: Terminal, Meaning: "another owner has the role or the Secret. The provider changed neither",
			Action: "choose another name"},
		{Names: names{"CredentialNotReady"},
			Meaning: "the password of the login or of the database's owner is missing or being rotated. The provider changes privileges with the owner's login",
			Action:  "wait during a rotation. Otherwise fix the object in the message"},
		{Names: names{"InUse"}, Meaning: "a session locks the role, or the object and its PGDatabase are being deleted",
			Action: "end that session or prepared transaction. A deleted role is dropped after its database"},
	},
}
