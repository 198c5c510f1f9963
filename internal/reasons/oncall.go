package reasons

// OnCall has the reasons about an on-call server and its provider config.
var OnCall = &Table{
	Title: "On-call provider configs", Package: pkgOnCall,
	Entries: []Entry{
		{Names: names{"Probed"}, Class: Healthy, Meaning: "the server is usable"},
		{Names: names{"ConfigNotReady"}, Meaning: "the Bootstrap or Secret of the config is missing, or has no key yet", Action: "check that object"},
		{Names: names{"Unauthorized"}, Meaning: "the server rejects the server-wide key", Action: "check the Bootstrap, or the Secret of the config"},
		{Names: names{"PermissionDenied"}, Meaning: "the key lacks the permission", Action: "use an instance-scoped key"},
		{Names: names{"Unreachable"}, Meaning: "the server does not answer, its certificate is not trusted, or a proxy answers in its place",
			Action: "fix the cause in the message"},
		{Names: names{"RateLimited"}, Meaning: "the server limits the rate. The provider waits for the time that the server requested", Action: "nothing"},
		{Names: names{"Failed"}, Meaning: "another error", Action: "fix the cause in the message"},
	},
}

// Bootstrap has the reasons of a Bootstrap.
var Bootstrap = &Table{
	Title: "Bootstrap", Kinds: names{"Bootstrap"}, Package: pkgOnCall,
	Includes: includes{anyCondition: {OnCall}},
	Entries: []Entry{
		{Names: names{"Bootstrapped"}, Class: Healthy,
			Meaning: "the provider has an account, and its key works. The message has the version of the server, and requests that it does not support"},
		{Names: names{"ServerNotReady"}, Meaning: "the server does not answer yet. The provider tries again every few seconds",
			Action: "start the server. The message has the cause"},
		{Names: names{"BootstrapStateLost"}, Class: Terminal,
			Meaning: "the server has users, but the provider has no valid key: the key was revoked, or the first response was lost",
			Action:  "set `adminKeySecretRef` to the key of an administrator. If a proxy caused a wrong response, delete the Bootstrap and apply it again"},
		{Names: names{"Conflict"}, Class: Terminal, Meaning: "the account of this name can reach only one team, or it belongs to another endpoint",
			Action: "choose another `serviceAccountName`, or create a new Bootstrap"},
		{Names: names{"ConfigNotReady"}, Meaning: "with `managementPolicies: [\"Observe\"]`, the provider needs the key of an administrator",
			Action: "set `adminKeySecretRef`"},
		{Names: names{"InUse"}, Meaning: "the object is being deleted, and the Team in the message still uses it",
			Action: "delete the Team, or let its config name another server"},
		{Names: names{"Degraded"}, Meaning: "the object is being deleted, and the server does not answer",
			Action: "nothing. After a few attempts, the object is deleted and the credential is kept"},
	},
}

// Team has the reasons of a Team.
var Team = &Table{
	Title: "Team", Kinds: names{"Team"}, Package: pkgOnCall,
	Includes: includes{anyCondition: {OnCall}},
	Entries: []Entry{
		{Names: names{"InSync"}, Class: Healthy, Meaning: "the team matches the spec, and its key works"},
		{Names: names{"RefNotPermitted"},
			Meaning: "the config does not allow Teams of this namespace. The provider changes nothing in the team, and deletes nothing",
			Action:  "allow the namespace in `allowedTeams` of the config, or delete the Team"},
		{Names: names{"ServerNotFound"}, Meaning: "the config does not exist", Action: "create it, or correct `serverRef`"},
		{Names: names{"ServerChanged"}, Meaning: "the config now points to another server than the one with the team",
			Action: "restore the address, or create a new Team"},
		{Names: names{"Conflict"}, Class: Terminal, Meaning: "another owner has a team of this name, or the id belongs to another team",
			Action: "choose another `displayName`, or take the team over", Link: "operations/runbooks.md#take-over-objects-on-an-on-call-server"},
		{Names: names{"ExternalNameInvalid"}, Class: Terminal, Meaning: "the annotation `crossplane.io/external-name` is not an id", Action: "correct it"},
		{Names: names{"InUse"}, Meaning: "the Team is being deleted, and the server refuses because of the object in the message", Action: "delete that object"},
		{Names: names{"Degraded"}, Meaning: "the Team is being deleted, and the server does not answer",
			Action: "start the server, or give up the team. If the config or its Bootstrap is deleted too, the Team is deleted after a few attempts",
			Link:   "operations/troubleshooting.md#a-deletion-that-does-not-end"},
	},
}

// TeamResources has the reasons of the kinds that belong to a Team.
var TeamResources = &Table{
	Title: "EscalationPolicy, DeadmanSwitch, Integration", Kinds: names{"EscalationPolicy", "DeadmanSwitch", "Integration"}, Package: pkgOnCall,
	Includes: includes{anyCondition: {OnCall}},
	Entries: []Entry{
		{Names: names{"InSync"}, Class: Healthy, Meaning: "the server matches the spec. The Secret of an Integration has its webhook"},
		{Names: names{"WaitingForTeam"}, Class: Progressing,
			Meaning: "`teamRef` or `teamSelector` matches no Team or several Teams, or the Team is not ready for changes",
			Action:  "check the Team. The object continues without help"},
		{Names: names{"Conflict"}, Class: Terminal,
			Meaning: "another owner has an object of this name, or the Secret of an Integration; several users have the name in a policy; or the Secret is " +
				"immutable", Action: "the message names the object. Use another name, delete the other object, or take it over",
			Link: "operations/runbooks.md#take-over-objects-on-an-on-call-server"},
		{Names: names{"UnknownUser"}, Class: Terminal, Meaning: "the server does not have the users in the message. The policy on the server does not change",
			Action: "correct `username`, or create the user"},
		{Names: names{"WebhookSecretLost"}, Class: Terminal,
			Meaning: "the Secret of an Integration, or its content, disappeared. The server shows a webhook only once, and still accepts alerts there",
			Action:  "senders that have the URL continue to work. For a new webhook, delete the Integration, create it again, and update the senders"},
		{Names: names{"ExternalNameInvalid"}, Class: Terminal, Meaning: "the annotation `crossplane.io/external-name` is not an id",
			Action: "correct or remove it"},
		{Names: names{"Unauthorized"}, Meaning: "the server does not know the key of the Team",
			Action: "usually nothing: the Team gets a new key. If it stays, check the Team"},
		{Names: names{"PermissionDenied"}, Meaning: "the key of the Team lacks the permission", Action: "check the Team: its account may belong to another team"},
		{Names: names{"Degraded"}, Meaning: "the object is being deleted, and the server does not answer",
			Action: "start the server. If it does not come back, delete the Team, and its Bootstrap or provider config. Or give up the object",
			Link:   "operations/troubleshooting.md#a-deletion-that-does-not-end"},
		{Names: names{"ConfigNotReady"}, Meaning: "the Secret with the key of the Team was changed by hand",
			Action: "delete that Secret. The Team creates a new one"},
	},
}
