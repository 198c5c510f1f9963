# The permissions that Crossplane needs to compose Tenants and SecretContracts. Packages cannot contain
# roles, so apply this once. TerdutServers also need crossplane-terdutserver.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: terdut:aggregate-to-crossplane
  labels:
    # The ClusterRole of Crossplane aggregates the roles with this label.
    rbac.crossplane.io/aggregate-to-crossplane: "true"
rules:
# Tenants and SecretContracts with provision have an ExternalSecret. Crossplane's RBAC manager
# grants the access to the kinds of this product.
- apiGroups: [external-secrets.io]
  resources: [externalsecrets]
  verbs: [get, list, watch, create, update, patch, delete]
# The ExternalSecrets read through SecretStores.
- apiGroups: [external-secrets.io]
  resources: [secretstores]
  verbs: [get, list, watch, create, update, patch, delete]
# For Tenants with access.kubernetes.
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get, list, watch, create, update, patch, delete]
