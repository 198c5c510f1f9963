# Capabilities for the token of an OpenBao provider config, for Tenants and SecretContracts. The KV version 2 engine is
# mounted at kv. For BaoSecrets with other paths, add the same rules for these paths.
path "kv/data/tenants/*" {
  capabilities = ["create", "read", "update"]
}
path "kv/metadata/tenants/*" {
  capabilities = ["create", "read", "update", "delete"]
}
path "kv/data/contracts/*" {
  capabilities = ["create", "read", "update"]
}
path "kv/metadata/contracts/*" {
  capabilities = ["create", "read", "update", "delete"]
}
