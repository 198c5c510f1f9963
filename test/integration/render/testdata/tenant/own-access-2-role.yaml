---
apiVersion: terdut.ryuvia.com/v1alpha1
kind: Tenant
metadata:
  name: payments
  namespace: shop
spec:
  crossplane:
    resourceRefs:
    - apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
      kind: KubernetesAuthRole
      name: payments-b5f6438c20
    - apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
      kind: Policy
      name: payments-d5725a7bea
    - apiVersion: openbao.terdut.ryuvia.com/v1alpha1
      kind: BaoSecret
      name: payments-2d0815dc03
    - apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
      kind: PGDatabase
      name: payments-73e1da91bd
    - apiVersion: v1
      kind: ServiceAccount
      name: payments-0209f66a13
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
    message: The policy, the role and the SecretStore are created after the credential
      is stored.
    reason: Waiting
    status: "False"
    type: AccessReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The Secret is delivered after the database, the credential and the access
      are ready.
    reason: Waiting
    status: "False"
    type: SecretProjected
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The login is verified after the database is ready and the Secret is delivered.
    reason: Waiting
    status: "False"
    type: LoginVerified
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    message: The policy, the role and the SecretStore are created after the credential
      is stored.
    reason: Waiting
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
  database: shop_payments
  deletionPolicy: Retain
  host: postgresql.databases.svc
  kvURL: https://openbao.openbao.svc:8200/v1/kv/data/tenants/shop/payments
  observedGeneration: 0
  owner: shop_payments
  phase: DatabaseCreated
  port: 5432
  secretRef:
    name: payments-db
---
apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
kind: KubernetesAuthRole
metadata:
  annotations:
    crossplane.io/composition-resource-name: auth-role
    crossplane.io/external-name: tenants.shop.payments
  labels:
    crossplane.io/composite: payments
  name: payments-b5f6438c20
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: payments
    uid: 341710d6-6b5e-5a60-b6f2-040e8ac3fd3f
spec:
  forProvider:
    audience: openbao
    backend: kubernetes
    boundServiceAccountNames:
    - payments-0209f66a13
    boundServiceAccountNamespaces:
    - shop
    tokenMaxTtl: 600
    tokenNoDefaultPolicy: true
    tokenPolicies:
    - tenants.shop.payments
    tokenTtl: 600
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: openbao.terdut.ryuvia.com/v1alpha1
kind: BaoSecret
metadata:
  annotations:
    crossplane.io/composition-resource-name: credential
  labels:
    crossplane.io/composite: payments
  name: payments-2d0815dc03
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: payments
    uid: 341710d6-6b5e-5a60-b6f2-040e8ac3fd3f
spec:
  forProvider:
    data:
    - key: host
      value: postgresql.databases.svc
    - key: port
      value: "5432"
    - key: dbname
      value: shop_payments
    - key: owner
      value: shop_payments
    - key: username
      value: shop_payments
    - generate:
        length: 32
      key: password
    - key: sslmode
      value: verify-full
    - key: uri
      template: postgresql://{{ uriUser .username }}:{{ uriUser .password }}@{{ .host
        }}:{{ .port }}/{{ uriPath .dbname }}?sslmode={{ uriQuery .sslmode }}
    deletionPolicy: Retain
    path: tenants/shop/payments
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
kind: PGDatabase
metadata:
  annotations:
    crossplane.io/composition-resource-name: database
    crossplane.io/external-name: shop_payments
  labels:
    crossplane.io/composite: payments
  name: payments-73e1da91bd
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: payments
    uid: 341710d6-6b5e-5a60-b6f2-040e8ac3fd3f
spec:
  forProvider:
    database: shop_payments
    deletionPolicy: Retain
    loginCheck:
      secretRef:
        name: payments-db
        passwordKey: password
        usernameKey: username
    owner:
      connectionLimit: 50
      name: shop_payments
      passwordFrom:
        baoSecretRef:
          key: password
          name: payments-2d0815dc03
      secondLogin:
        name: shop_payments_d172ea25bf
        usernameKey: username
    restrictNames: true
    terminateConnections: true
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: access.openbao.terdut.ryuvia.com/v1alpha1
kind: Policy
metadata:
  annotations:
    crossplane.io/composition-resource-name: policy
    crossplane.io/external-name: tenants.shop.payments
  labels:
    crossplane.io/composite: payments
  name: payments-d5725a7bea
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: payments
    uid: 341710d6-6b5e-5a60-b6f2-040e8ac3fd3f
spec:
  forProvider:
    policy: |
      path "kv/data/tenants/shop/payments" {
        capabilities = ["read"]
      }
      path "kv/metadata/tenants/shop/payments" {
        capabilities = ["read"]
      }
      path "auth/token/lookup-self" {
        capabilities = ["read"]
      }
      path "auth/token/revoke-self" {
        capabilities = ["update"]
      }
  providerConfigRef:
    kind: ClusterProviderConfig
    name: default
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  annotations:
    crossplane.io/composition-resource-name: service-account
  labels:
    crossplane.io/composite: payments
  name: payments-0209f66a13
  namespace: shop
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Tenant
    name: payments
    uid: 341710d6-6b5e-5a60-b6f2-040e8ac3fd3f
