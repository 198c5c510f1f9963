# Adoptions allow a Tenant to take over an existing database or KV secret. Without one, the Tenant
# reports a Conflict. Its message has the uid of the recorded owner, for the field from.
apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: adopting
spec:
  host: postgresql.databases.svc
  credentials:
    secretRef:
      namespace: crossplane-system
      name: postgresql-admin
  adoptions:
  # A database that was created manually.
  - database: legacy
    from: Unregistered
    to: shop/legacy
  # A database that was retained when an earlier Tenant with this name was deleted.
  - database: shop_orders
    from: 0f7d7a3e-3c1c-4a56-9a7e-0d8b1c1f2a11
    to: shop/orders
