# A KV secret in OpenBao with a generated password, and a connection string that contains it. To
# generate a new password, change the rotation trigger.
#
# The provider's token needs access to this path. openbao-policy.hcl only allows the paths of
# Tenants and SecretContracts.
apiVersion: openbao.terdut.ryuvia.com/v1alpha1
kind: BaoSecret
metadata:
  namespace: shop
  name: invoices
spec:
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
  forProvider:
    path: apps/shop/invoices
    data:
    - key: username
      value: shop_invoices
    - key: password
      generate:
        length: 32
    - key: uri
      template: "postgresql://{{ uriUser .username }}:{{ uriUser .password }}@postgresql.databases.svc:5432/shop_invoices"
    deletionPolicy: Retain
    rotation:
      trigger: "2026-01"
