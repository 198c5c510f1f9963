package reasons

// Common has the reasons that all kinds share. Crossplane sets most of them.
var Common = &Table{
	Title: "All kinds",
	Entries: []Entry{
		{Names: names{"Available"}, Class: Healthy, Meaning: "the object or the step is complete"},
		{Names: names{"Creating"}, Class: Progressing, Meaning: "the object is not Ready yet, or the last attempt to create it failed",
			Action: "check its other conditions"},
		{Names: names{"Deleting"}, Class: Progressing, Meaning: "the object is being deleted", Action: "wait. If it stays, find the cause",
			Link: "operations/troubleshooting.md#a-deletion-that-does-not-end"},
		{Names: names{"ReconcileError", "Unknown"}, Meaning: "the last attempt of the managed resource failed. The provider tries again",
			Action: "fix the cause in the message of its condition `Synced`"},
		{Names: names{"ReconcilePaused"}, Meaning: "the object is paused, so nothing changes", Action: "remove the annotation",
			Command: "kubectl -n NAMESPACE annotate KIND NAME crossplane.io/paused-"},
		{Names: names{"UnhealthyPackageRevision"}, Meaning: "the provider or a function does not run", Action: "read its events, and the logs of its Pod"},
	},
}

// Composite has the reasons that all composite resources share.
var Composite = &Table{
	Title: "Composite resources", Package: pkgComposites,
	Intro: "`Available` repeats the most important problem, because functions cannot set the reason of `Ready`.",
	Entries: []Entry{
		{Names: names{"Available"}, Class: Healthy, Meaning: "the step is complete"},
		{Names: names{"Waiting"}, Class: Progressing, Meaning: "an earlier step is not complete",
			Action: "if it stays, check `Ready` and `Synced` of the object in the message"},
		{Names: names{"ReconcileError"}, Condition: "Synced", Meaning: "a function or Crossplane rejected something",
			Action: "correct the field or grant the permission in the message. " +
				"If it says `forbidden`, apply `package/install/crossplane.yaml`, and for TerdutServers also `crossplane-terdutserver.yaml`"},
		{Names: names{"WatchCircuitOpen"}, Condition: "Responsive", Meaning: "Crossplane throttles the object, because it changed too often", Action: "nothing",
			Link: "operations/runbooks.md#conditions-of-crossplane"},
	},
}

// Delivery has the reasons about a Secret that External Secrets delivers from OpenBao.
var Delivery = &Table{
	Title: "Delivery of Secrets", Package: pkgComposites,
	Entries: []Entry{
		{Names: names{"PathNotExact"}, Meaning: "because of the name of the KV mount, no policy can allow only this KV secret",
			Action: "use a mount whose name has only letters, digits and `. _ / -`, and no part `data` or `metadata`"},
		{Names: names{"SyncFailed"}, Class: Pending, Meaning: "External Secrets cannot deliver the Secret and tries again",
			Action: "if it stays, read the events of the ExternalSecret, and find the cause", Command: "kubectl -n NAMESPACE describe externalsecret EXTERNALSECRET",
			Link: "operations/troubleshooting.md#external-secrets-cannot-read-the-password"},
		{Names: names{"SecretImmutable"}, Meaning: "the Secret is marked immutable", Action: "delete the Secret, so that External Secrets creates it again",
			Command: "kubectl -n NAMESPACE delete secret SECRET"},
		{Names: names{"StoreNotReady"}, Class: Pending, Meaning: "the SecretStore cannot log in to OpenBao", Action: "read its events, and find the cause",
			Command: "kubectl -n NAMESPACE describe secretstore SECRETSTORE", Link: "operations/troubleshooting.md#external-secrets-cannot-read-the-password"},
	},
}

// Tenant has the reasons of a Tenant.
var Tenant = &Table{
	Title: "Tenant", Kinds: names{"Tenant"}, Package: pkgComposites,
	Intro: "If only `LoginsReady` is False, the database and the other logins work. The message names the login.",
	Includes: includes{
		anyCondition: {Composite, Delivery}, "CredentialReady": {BaoSecret}, "AccessReady": {BaoAccess},
		"DatabaseReady": {PGDatabase}, "LoginVerified": {PGDatabase}, "LoginsReady": {PGLogin, BaoSecret},
	},
	Entries: []Entry{
		{Names: names{"Conflict"}, Condition: "LoginsReady", Class: Terminal,
			Meaning: "another owner has the role, the KV secret or the Secret of the login, or two logins have the same `secretName`",
			Action:  "remove the login, and add it again with another `name` or `secretName`"},
		{Names: names{"Conflict"}, Condition: "SecretProjected", Class: Terminal, Meaning: "another owner has the Secret",
			Action: "create the Tenant again with another `secretName`"},
	},
}

// TerdutServer has the reasons of a TerdutServer.
var TerdutServer = &Table{
	Title: "TerdutServer", Kinds: names{"TerdutServer"}, Package: pkgComposites,
	Includes: includes{anyCondition: {Composite}, "Bootstrapped": {Bootstrap}, "TeamsReady": {Team, TeamResources}},
	Entries: []Entry{
		{Names: names{"NotFound"}, Condition: "DatabaseReady", Meaning: "the Tenant or database cluster in the spec does not exist in this namespace",
			Action: "create it, or correct the name"},
		{Names: names{"Ambiguous"}, Condition: "DatabaseReady", Class: Terminal, Meaning: "the cluster has several databases or owners",
			Action: "set `database.postgresClusterRef.database` and `user`"},
		{Names: names{"Waiting"}, Condition: "DatabaseCredentialCurrent", Class: Progressing,
			Meaning: "the Secret of the database has changed, and the replicas are being restarted",
			Action:  "wait. If it stays, check the Tenant, and the Pods of the Deployment"},
		{Names: names{"NotFound"}, Meaning: "the Secret of the database does not exist. New replicas cannot start", Action: "create it, or correct the name"},
		{Names: names{"NoCredential"}, Condition: "DatabaseCredentialCurrent", Class: Healthy, Meaning: "the database needs no Secret. The condition is True"},
		{Names: names{"AccessNotApproved", "SecretAccessDenied"}, Condition: "DatabaseCredentialCurrent",
			Meaning: "the provider cannot read the Secret, so the condition is Unknown",
			Action:  "create a SecretAccessGrant for this TerdutServer, or correct the provider's role"},
		{Names: names{"Conflict"}, Condition: "ServerReady", Class: Terminal, Meaning: "another owner has the Service of this name",
			Action: "create the TerdutServer again with another name"},
		{Names: names{"Conflict"}, Condition: "Bootstrapped", Class: Terminal, Meaning: "another owner has the Bootstrap or ProviderConfig of this name",
			Action: "create the TerdutServer again with another name"},
		{Names: names{"RouteRejected"}, Condition: "ServerReady", Class: Terminal, Meaning: "the Gateway rejects the HTTPRoute",
			Action: "check the status of the HTTPRoute. The Gateway must allow routes of this namespace"},
		{Names: names{"ProgressDeadlineExceeded"}, Condition: "ServerReady", Class: Terminal, Meaning: "the replicas do not start",
			Action: "check the conditions of the Deployment, and the events and logs of its Pods", Command: "kubectl -n NAMESPACE logs deployment/DEPLOYMENT"},
		{Names: names{"FailedCreate"}, Condition: "ServerReady", Meaning: "the Deployment cannot create Pods", Action: "read its conditions",
			Command: "kubectl -n NAMESPACE describe deployment DEPLOYMENT"},
	},
}

// TerdutTeam has the reasons of a TerdutTeam.
var TerdutTeam = &Table{
	Title: "TerdutTeam", Kinds: names{"TerdutTeam"}, Package: pkgComposites,
	Includes: includes{anyCondition: {Composite}, "TeamReady": {Team, TeamResources}},
	Entries: []Entry{
		{Names: names{"Waiting"}, Condition: "TeamReady", Class: Progressing, Meaning: "the managed resources are not ready yet",
			Action: "if it stays, check that the TerdutServer in `serverRef` is Ready"},
		{Names: names{"RefNotPermitted"}, Condition: "TeamReady", Meaning: "`allowedTeams` of the server does not allow this namespace",
			Action: "ask the owner of the server"},
		{Names: names{"Conflict"}, Condition: "TeamReady", Class: Terminal,
			Meaning: "the server has another team with this `displayName`, or another owner has the Secret of an integration", Action: "choose another name"},
	},
}

// SecretContract has the reasons of a SecretContract.
var SecretContract = &Table{
	Title: "SecretContract", Kinds: names{"SecretContract"}, Package: pkgComposites,
	Includes: includes{anyCondition: {Composite, SecretCheck}, "Provisioned": {Delivery, BaoSecret}},
	Entries: []Entry{
		{Names: names{"NotChecked"}, Class: Progressing,
			Meaning: "the provider has not checked this generation, or its SecretCheck is paused or was changed by hand",
			Action:  "wait. If it stays, check the SecretCheck and the provider"},
		{Names: names{"NotConfigured"}, Class: Healthy, Meaning: "the contract does not use this check"},
		{Names: names{"Waiting"}, Condition: "Provisioned", Class: Progressing, Meaning: "an earlier step is not complete",
			Action: "see the message. With `--secret-authorization=grants`, the contract also waits for a SecretAccessGrant"},
		{Names: names{"Conflict"}, Condition: "Provisioned", Class: Terminal,
			Meaning: "another owner has the Secret or the KV secret, or another ExternalSecret writes the same Secret",
			Action:  "choose another Secret name, or hand the KV secret over", Link: "operations/troubleshooting.md#hand-over-retained-data"},
	},
}
