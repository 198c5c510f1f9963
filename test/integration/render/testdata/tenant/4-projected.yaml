---
apiVersion: terdut.ryuvia.com/v1alpha1
kind: Tenant
metadata:
  name: orders
  namespace: shop
spec:
  crossplane:
    resourceRefs:
    - apiVersion: external-secrets.io/v1
      kind: ExternalSecret
      name: orders-b5d65f7e45
    - apiVersion: openbao.terdut.ryuvia.com/v1alpha1
      kind: BaoSecret
      name: orders-89e84928d6
    - apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
      kind: PGDatabase
      name: orders-8bb7f9fec2
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: CredentialReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: DatabaseReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: AccessReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: SecretProjected
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Secret orders-db does not exist yet.
    reason: SecretNotReady
    status: "False"
    type: LoginVerified
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: Secret orders-db does not exist yet.
    reason: SecretNotReady
    status: "False"
    type: Available
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Creating
    status: "False"
    type: Ready
  database: shop_orders
  deletionPolicy: Retain
  extensions:
  - pgcrypto
  host: postgresql.databases.svc
  kvURL: https://openbao.openbao.svc:8200/v1/kv/data/tenants/shop/orders
  observedGeneration: 0
  owner: shop_orders
  phase: CredentialProjected
  port: 5432
  secretRef:
    name: orders-db
---
apiVersion: openbao.terdut.ryuvia.com/v1alpha1
kind: BaoSecret
metadata:
  annotations:
    crossplane.io/composition-resource-name: credential
  labels:
    crossplane.io/composite: orders
  name: orders-89e84928d6
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: orders
    uid: 4c788571-8060-5241-90db-05c9655edb6b
spec:
  forProvider:
    data:
    - key: host
      value: postgresql.databases.svc
    - key: port
      value: "5432"
    - key: dbname
      value: shop_orders
    - key: owner
      value: shop_orders
    - key: username
      value: shop_orders
    - generate:
        length: 32
      key: password
    - key: sslmode
      value: verify-full
    - key: uri
      template: postgresql://{{ uriUser .username }}:{{ uriUser .password }}@{{ .host
        }}:{{ .port }}/{{ uriPath .dbname }}?sslmode={{ uriQuery .sslmode }}
    deletionPolicy: Retain
    path: tenants/shop/orders
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
kind: PGDatabase
metadata:
  annotations:
    crossplane.io/composition-resource-name: database
    crossplane.io/external-name: shop_orders
  labels:
    crossplane.io/composite: orders
  name: orders-8bb7f9fec2
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: orders
    uid: 4c788571-8060-5241-90db-05c9655edb6b
spec:
  forProvider:
    database: shop_orders
    deletionPolicy: Retain
    extensions:
    - name: pgcrypto
      schema: public
    loginCheck:
      secretRef:
        name: orders-db
        passwordKey: password
        usernameKey: username
    owner:
      connectionLimit: 50
      name: shop_orders
      passwordFrom:
        baoSecretRef:
          key: password
          name: orders-89e84928d6
      secondLogin:
        name: shop_orders_3a58c7cb78
        usernameKey: username
    restrictNames: true
    terminateConnections: true
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: external-secrets.io/v1
kind: ExternalSecret
metadata:
  annotations:
    crossplane.io/composition-resource-name: external-secret
  labels:
    crossplane.io/composite: orders
  name: orders-b5d65f7e45
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: orders
    uid: 4c788571-8060-5241-90db-05c9655edb6b
spec:
  dataFrom:
  - extract:
      conversionStrategy: Default
      decodingStrategy: None
      key: tenants/shop/orders
      metadataPolicy: None
      version: "1"
  refreshInterval: 1h0m0s
  secretStoreRef:
    kind: ClusterSecretStore
    name: terdut-namespace
  target:
    creationPolicy: Owner
    deletionPolicy: Retain
    name: orders-db
