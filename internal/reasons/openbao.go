package reasons

// OpenBao has the reasons about an OpenBao server and its provider config.
var OpenBao = &Table{
	Title: "OpenBao provider configs", Package: pkgOpenBao,
	Entries: []Entry{
		{Names: names{"Probed"}, Class: Healthy, Meaning: "the server is usable"},
		{Names: names{"ConfigNotReady"}, Meaning: "the provider config or one of its Secrets is missing or incomplete",
			Action: "fix the object in the message. During a deletion, only `Synced` shows this"},
		{Names: names{"Sealed"}, Meaning: "the server is sealed or not initialised", Action: "unseal it", Command: "bao operator unseal"},
		{Names: names{"Unreachable"},
			Meaning: "the server does not answer, its certificate is not trusted, it is a standby that does not forward, or it is not OpenBao",
			Action:  "fix the cause in the message"},
		{Names: names{"Failed"}, Meaning: "another error", Action: "fix the cause in the message"},
		{Names: names{"PermissionDenied"}, Meaning: "OpenBao rejects the login, or the token lacks OpenBao's `default` policy",
			Action: "correct the credentials, or the policies of the token"},
		{Names: names{"MountNotFound"}, Meaning: "the auth method is not enabled at `authPath`", Action: "enable it, or correct `authPath`"},
	},
}

// BaoSecret has the reasons of a BaoSecret.
var BaoSecret = &Table{
	Title: "BaoSecret", Kinds: names{"BaoSecret"}, Package: pkgOpenBao,
	Includes: includes{anyCondition: {OpenBao}},
	Entries: []Entry{
		{Names: names{"Stored"}, Class: Healthy, Meaning: "the KV secret has all keys"},
		{Names: names{"Conflict"}, Class: Terminal, Meaning: "another owner has the KV secret",
			Action:  "follow the runbook. If you want the data of a deleted object, an administrator hands it over",
			Command: "kubectl terdut adopt -n NAMESPACE OBJECT", Link: "operations/troubleshooting.md#conflict"},
		{Names: names{"RefNotPermitted"}, Meaning: "the ClusterProviderConfig does not allow new KV secrets in this namespace",
			Action: "use another config, or let an administrator change `allowedNamespaces`"},
		{Names: names{"SourceNotReady"}, Meaning: "a Secret in `valueFrom` or its key is missing, empty or not valid UTF-8",
			Action: "create it. Encode binary values, for example as base64"},
		{Names: names{"TemplateFailed"}, Meaning: "a template is invalid, or a value for it is missing",
			Action: "correct it. Templates can use `{{ .key }}`, `{{ index . " +
				"\"key\" }}` for keys that are not templates, and `uriUser`, `uriPath`, `uriQuery`, `base64`, `toJson`"},
		{Names: names{"MountNotFound"}, Meaning: "there is no KV version 2 engine at the mount", Action: "enable it, or correct `mount` in the config"},
		{Names: names{"PermissionDenied"},
			Meaning: "OpenBao rejected the login, or the token lacks the capability in the message. OpenBao also reports this for a missing mount",
			Action:  "correct the credentials or the policy"},
		{Names: names{"CASMismatch"}, Meaning: "another client wrote the KV secret at the same time. The provider overwrote nothing and tries again",
			Action: "nothing. If it stays, find the other client"},
		{Names: names{"DataLost"}, Class: Terminal,
			Meaning: "the KV secret, its current version or a generated key disappeared, or the key is empty or not valid UTF-8", Action: "follow the runbook",
			Link: "operations/troubleshooting.md#datalost"},
		{Names: names{"RestoredCopy"}, Class: Terminal,
			Meaning: "the KV secret has the password of a database that another cluster with the same identity uses. The provider does not change it",
			Action:  "decide which cluster continues", Link: "operations/restore.md#restored-clusters"},
		{Names: names{"DatabaseUnreachable"}, Meaning: "the KV secret has the password of a database, and only changes while that server answers",
			Action: "fix the cause in the message. The current password stays"},
		{Names: names{"InUse"}, Meaning: "the object is being deleted, and a PGDatabase or PGLogin still needs its password",
			Action: "nothing. That object is deleted first"},
		{Names: names{"Degraded"}, Meaning: "the object is being deleted with the policy `Delete`, and the server is sealed or does not answer",
			Action: "start or unseal the server, or give up the KV secret", Link: "operations/troubleshooting.md#a-deletion-that-does-not-end"},
	},
}

// BaoAccess has the reasons of the kinds that give access to OpenBao.
var BaoAccess = &Table{
	Title: "Policy, KubernetesAuthRole, AppRole", Kinds: names{"Policy", "KubernetesAuthRole", "AppRole"}, Package: pkgOpenBao,
	Includes: includes{anyCondition: {OpenBao}},
	Entries: []Entry{
		{Names: names{"Conflict"}, Class: Terminal, Meaning: "another owner has an object of this name",
			Action: "add an `adoptions` entry with the path in the message to the provider config, or choose another external name"},
		{Names: names{"ExternalNameChanged"}, Class: Terminal,
			Meaning: "the annotation `crossplane.io/external-name` was changed, and the object with the previous name still exists",
			Action:  "restore the value in the message"},
		{Names: names{"MountNotFound"}, Meaning: "there is no auth method of this type at `backend`",
			Action: "enable it, or correct `access.kubernetes.authPath` of the ClusterProviderConfig"},
		{Names: names{"PermissionDenied"}, Meaning: "the provider's token lacks the capability in the message", Action: "extend its policy",
			Link: "platform/install.md#a-role-for-each-tenant"},
		{Names: names{"Failed"}, Meaning: "OpenBao rejected the object", Action: "correct the spec. The message has the cause"},
	},
}
