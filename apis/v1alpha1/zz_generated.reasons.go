// Code generated from internal/reasons. DO NOT EDIT.

package v1alpha1

const (
	// TerdutServer: the provider cannot read the Secret, so the condition is Unknown.
	ReasonAccessNotApproved = "AccessNotApproved"
	// TerdutServer: the cluster has several databases or owners.
	ReasonAmbiguous = "Ambiguous"
	// Composite resources: the step is complete.
	ReasonAvailable = "Available"
	// Tenant: another owner has the role, the KV secret or the Secret of the login, or two logins have the same `secretName`.
	// Tenant: another owner has the Secret.
	// TerdutServer: another owner has the Service of this name.
	// TerdutServer: another owner has the Bootstrap or ProviderConfig of this name.
	// TerdutTeam: the server has another team with this `displayName`, or another owner has the Secret of an integration.
	// SecretContract: another owner has the Secret or the KV secret, or another ExternalSecret writes the same Secret.
	ReasonConflict = "Conflict"
	// TerdutServer: the Deployment cannot create Pods.
	ReasonFailedCreate = "FailedCreate"
	// TerdutServer: the database needs no Secret. The condition is True.
	ReasonNoCredential = "NoCredential"
	// SecretContract: the provider has not checked this generation, or its SecretCheck is paused or was changed by hand.
	ReasonNotChecked = "NotChecked"
	// SecretContract: the contract does not use this check.
	ReasonNotConfigured = "NotConfigured"
	// TerdutServer: the Tenant or database cluster in the spec does not exist in this namespace.
	// TerdutServer: the Secret of the database does not exist. New replicas cannot start.
	ReasonNotFound = "NotFound"
	// Delivery of Secrets: because of the name of the KV mount, no policy can allow only this KV secret.
	ReasonPathNotExact = "PathNotExact"
	// TerdutServer: the replicas do not start.
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"
	// Composite resources: a function or Crossplane rejected something.
	ReasonReconcileError = "ReconcileError"
	// TerdutTeam: `allowedTeams` of the server does not allow this namespace.
	ReasonRefNotPermitted = "RefNotPermitted"
	// TerdutServer: the Gateway rejects the HTTPRoute.
	ReasonRouteRejected = "RouteRejected"
	// TerdutServer: the provider cannot read the Secret, so the condition is Unknown.
	ReasonSecretAccessDenied = "SecretAccessDenied"
	// Delivery of Secrets: the Secret is marked immutable.
	ReasonSecretImmutable = "SecretImmutable"
	// Delivery of Secrets: the SecretStore cannot log in to OpenBao.
	ReasonStoreNotReady = "StoreNotReady"
	// Delivery of Secrets: External Secrets cannot deliver the Secret and tries again.
	ReasonSyncFailed = "SyncFailed"
	// Composite resources: an earlier step is not complete.
	// TerdutServer: the Secret of the database has changed, and the replicas are being restarted.
	// TerdutTeam: the managed resources are not ready yet.
	// SecretContract: an earlier step is not complete.
	ReasonWaiting = "Waiting"
	// Composite resources: Crossplane throttles the object, because it changed too often.
	ReasonWatchCircuitOpen = "WatchCircuitOpen"
)
