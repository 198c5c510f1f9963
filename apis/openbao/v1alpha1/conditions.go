package v1alpha1

import xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

// TypeKVSecretReady is true when this object owns the secret in OpenBao, and the secret has all keys
// of the spec.
const TypeKVSecretReady xpv2.ConditionType = "KVSecretReady"

// TypeHealthy of a provider config is true when the last health check
// succeeded and the server accepted the credentials.
const TypeHealthy xpv2.ConditionType = "Healthy"
