package reasons

// SecretCheck has the reasons of the conditions and findings of a contract.
var SecretCheck = &Table{
	Title: "SecretCheck", Package: pkgContract,
	Includes: includes{"WorkloadsCurrent": {Restarts}},
	Entries: []Entry{
		{Names: names{"RulesSatisfied", "NotConfigured"}, Class: Healthy, Meaning: "valid, or not used"},
		{Names: names{"InvalidSpec", "InvalidPattern", "FeatureNotEnabled"}, Meaning: "the spec is invalid or uses an unimplemented feature",
			Action: "correct the rule in `status.violations`"},
		{Names: names{"AccessNotApproved"}, Meaning: "no grant covers the contract", Action: "let an administrator create a SecretAccessGrant"},
		{Names: names{"SecretNotFound"}, Meaning: "the Secret does not exist", Action: "check its name and source"},
		{Names: names{"SecretAccessDenied", "ExternalSecretAccessDenied", "WorkloadAccessDenied"},
			Meaning: "the provider has no permission to read the Secret, ExternalSecret or workload", Action: "check the provider's roles in this namespace"},
		{Names: names{"MissingRequiredKey", "EmptyValue"}, Meaning: "a key is missing or empty", Action: "correct the source of the Secret"},
		{Names: names{"TooShort", "TooLong", "PatternMismatch", "InvalidJSON", "InvalidURI", "InvalidPEM"}, Meaning: "a value violates its rule",
			Action: "correct the source of the Secret"},
		{Names: names{"TrailingNewline", "TrailingCarriageReturn", "LeadingByteOrderMark", "NULByte", "NotUTF8", "SurroundingQuotes", "SurroundingSpace",
			"DoubleBase64"}, Meaning: "a value has hidden characters", Action: "write the value again, for example with `printf` instead of `echo`"},
		{Names: names{"TLSUnexpectedBlock", "TLSCertificateInvalid", "TLSLeafNotFirst", "TLSChainOutOfOrder", "TLSNotCA", "TLSNotYetValid", "TLSExpired",
			"TLSExpiresSoon", "TLSHostNameMismatch", "TLSPrivateKeyMissing", "TLSPrivateKeyInvalid", "TLSPrivateKeyMismatch"},
			Meaning: "the key pair, order, dates or names of certificates are wrong", Action: "issue the certificate again"},
		{Names: names{"ValueTooLarge", "EvaluationBudgetExceeded"}, Meaning: "the Secret or the rules are too large",
			Action: "use a smaller Secret, or fewer or simpler patterns"},
		{Names: names{"ExternalSecretNotFound", "ExternalSecretNotReady"}, Meaning: "the ExternalSecret does not exist, or has not delivered its current spec",
			Action: "check its events"},
		{Names: names{"ExternalSecretTargetMismatch", "ExternalSecretNotOwner", "ExternalSecretTargetContested"},
			Meaning: "the ExternalSecret writes another Secret, does not own this one, or two ExternalSecrets write the same one",
			Action:  "correct `spec.target` of the ExternalSecrets"},
		{Names: names{"ExternalSecretReadFailed", "WorkloadReadFailed"}, Meaning: "the API server did not answer",
			Action: "nothing: the provider tries again within 15 seconds. If it stays, check the provider's log"},
		{Names: names{"ExternalSecretAPINotAvailable", "UnsupportedExternalSecretSchema"},
			Meaning: "External Secrets is not installed, or has an unknown version", Action: "install it, or set the provider's `--external-secrets-versions`"},
		{Names: names{"WorkloadNotFound", "ContainerNotFound"}, Meaning: "the workload or container does not exist",
			Action: "correct the names in `workloadRefs`"},
		{Names: names{"RequiredReferenceMissing", "OptionalReferenceNotAllowed", "EnvConflict", "AmbiguousEnvPrecedence", "KeyNotPortable",
			"UnsupportedConsumptionMode"}, Meaning: "the pod template does not use the key, uses it as optional, or takes the variable from elsewhere",
			Action: "see `status.workloadStatuses[].findings`"},
		{Names: names{"RotationTimestampMissing", "RotationTimestampInvalid", "RotationTimestampInFuture", "SecretTooOld"},
			Meaning: "the annotation with the time of the last rotation is missing, invalid, more than 5 minutes in the future, or too old",
			Action:  "rotate the Secret, and set the annotation"},
		{Names: names{"KeyNotProjected", "KeyNotFound"}, Meaning: "a volume lacks a required key, or the pod template refers to a key that does not exist",
			Action: "see `status.workloadStatuses[].uses`"},
	},
}

// Restarts has the reasons of a contract that restarts workloads.
var Restarts = &Table{
	Title: "Restarts", Package: pkgContract,
	Entries: []Entry{
		{Names: names{"NoRestartNeeded", "RolloutCompleted"}, Class: Healthy, Meaning: "no container runs with old values"},
		{Names: names{"RestartRequested", "RolloutInProgress"}, Class: Progressing,
			Meaning: "the provider restarts the workload soon, or its Pods are being replaced", Action: "wait"},
		{Names: names{"RolloutStuck"}, Meaning: "the new Pods do not become available", Action: "check the events and logs of these Pods"},
		{Names: names{"ContractNotSatisfied"},
			Meaning: "the Secret has changed, but `Satisfied` is not True, or another contract of the workload has an invalid Secret. " +
				"The workload keeps the old values", Action: "correct the Secret"},
		{Names: names{"LoginNotVerified"}, Meaning: "the provider has not logged in to the database with the Secret",
			Action: "check the conditions of the PGDatabase or PGLogin"},
		{Names: names{"RestartNotPermitted"}, Meaning: "the provider has no permission to restart workloads in this namespace",
			Action: "let an administrator allow it", Link: "restarts.md#switch-it-on"},
		{Names: names{"RestartNotApproved"}, Meaning: "the workload does not approve this contract", Action: "let its owner change the annotation in the message"},
		{Names: names{"UnsupportedRolloutStrategy"}, Meaning: "the Deployment is paused, or the update strategy does not replace all Pods step by step",
			Action: "restart it yourself, or allow `Recreate`", Link: "restarts.md#annotations-of-the-workload"},
	},
}

// Injection has the reasons of a contract that adds variables to workloads.
var Injection = &Table{
	Title: "Injection", Package: pkgContract,
	Intro: "The reasons in `status.workloadStatuses[].injection` of a contract.",
	Entries: []Entry{
		{Names: names{"VariablesPresent"}, Class: Healthy, Meaning: "the workload has all variables"},
		{Names: names{"InjectionRequested"}, Class: Progressing, Meaning: "the provider adds the variables soon",
			Action: "wait. If it stays, check `Synced` of the SecretCheck"},
		{Names: names{"InjectionNotPermitted"}, Meaning: "the provider has no permission to change workloads in this namespace",
			Action: "let an administrator allow it", Link: "injection.md#switch-it-on"},
		{Names: names{"InjectionNotApproved"}, Meaning: "the workload does not approve this contract, or not all variables", Action: "let its owner approve them",
			Link: "injection.md#switch-it-on"},
		{Names: names{"VariablesRemoved"}, Meaning: "a user or controller has removed variables that were there. The provider does not add them again",
			Action: "change `checkRequest` of the contract to add them again"},
		{Names: names{"EnvConflict", "ContainerNotFound"}, Meaning: "the workload has a variable of this name with another source, or no such container",
			Action: "see `status.workloadStatuses[].findings`"},
		{Names: names{"ContractNotSatisfied"}, Meaning: "the Secret does not satisfy the contract", Action: "correct the Secret"},
		{Names: names{"UnsupportedRolloutStrategy"}, Meaning: "the Deployment is paused, or the update strategy does not replace all Pods step by step",
			Action: "write the variables in the manifest"},
	},
}
