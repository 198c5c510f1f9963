---
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutServer
metadata:
  name: terdut
  namespace: oncall
spec:
  crossplane:
    resourceRefs:
    - apiVersion: apps/v1
      kind: Deployment
      name: terdut-3cd0688dfc
    - apiVersion: oncall.terdut.ryuvia.com/v1alpha1
      kind: Bootstrap
      name: terdut
    - apiVersion: oncall.terdut.ryuvia.com/v1alpha1
      kind: ProviderConfig
      name: terdut
    - apiVersion: secrets.terdut.ryuvia.com/v1alpha1
      kind: SecretCheck
      name: terdut-5e2f5b0773
    - apiVersion: terdut.ryuvia.com/v1alpha1
      kind: TerdutTeam
      name: terdut-platform-4696c4be07
    - apiVersion: v1
      kind: Service
      name: terdut
status:
  conditions:
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: WatchCircuitClosed
    status: "True"
    type: Responsive
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: DatabaseReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: DatabaseCredentialCurrent
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: ServerReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: Bootstrapped
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: TeamsReady
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: Available
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: ReconcileSuccess
    status: "True"
    type: Synced
  - lastTransitionTime: "2024-01-01T00:00:00Z"
    reason: Available
    status: "True"
    type: Ready
  credentialsSecretRef:
    name: bootstrap-0a1b2c3d4e
  endpoint: http://terdut.oncall.svc:8080
  observedGeneration: 0
  serviceName: terdut
  teams:
  - id: 1
    name: platform
    ready: true
---
apiVersion: oncall.terdut.ryuvia.com/v1alpha1
kind: Bootstrap
metadata:
  annotations:
    crossplane.io/composition-resource-name: bootstrap
    terdut.ryuvia.com/desired: 94b748281f22d83647a83a644ca68dbc
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
    crossplane.io/composite: terdut
  name: terdut
  namespace: oncall
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TerdutServer
    name: terdut
    uid: 60a78466-959f-57a4-adcc-abe88f4ed3e9
spec:
  forProvider:
    adminEmail: admin@example.org
    adminUsername: admin
    deletionPolicy: Retain
    endpoint: http://terdut.oncall.svc:8080
---
apiVersion: secrets.terdut.ryuvia.com/v1alpha1
kind: SecretCheck
metadata:
  annotations:
    crossplane.io/composition-resource-name: database-credential
    terdut.ryuvia.com/desired: c034708b09381fb90cdddfbc14fb50fb
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
    crossplane.io/composite: terdut
  name: terdut-5e2f5b0773
  namespace: oncall
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TerdutServer
    name: terdut
    uid: 60a78466-959f-57a4-adcc-abe88f4ed3e9
spec:
  forProvider:
    requiredKeys:
    - name: password
      nonEmpty: false
    secretRef:
      name: terdut-db
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    crossplane.io/composition-resource-name: deployment
    terdut.ryuvia.com/desired: 482507c44eb089fb3ba7912a62d2edd8
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
    crossplane.io/composite: terdut
  name: terdut-3cd0688dfc
  namespace: oncall
  ownerReferences:
  - apiVersion: oncall.terdut.ryuvia.com/v1alpha1
    kind: Bootstrap
    name: terdut
    uid: 0000aaaa-0000-4000-8000-000000000000
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TerdutServer
    name: terdut
    uid: 60a78466-959f-57a4-adcc-abe88f4ed3e9
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: terdut
      app.kubernetes.io/name: terdut-server
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: terdut
        app.kubernetes.io/name: terdut-server
    spec:
      automountServiceAccountToken: false
      containers:
      - env:
        - name: TERDUT_LISTEN_ADDR
          value: :8080
        - name: TERDUT_BASE_URL
          value: http://terdut.oncall.svc:8080
        - name: TERDUT_DATABASE_DSN
          value: postgres://postgresql.databases.svc:5432/oncall_terdut?sslmode=verify-full
        - name: PGUSER
          valueFrom:
            secretKeyRef:
              key: username
              name: terdut-db
        - name: PGPASSWORD
          valueFrom:
            secretKeyRef:
              key: password
              name: terdut-db
        - name: PGSSLROOTCERT
          value: /etc/terdut-server/database/ca.crt
        - name: TERDUT_PASSWORD_LOGIN
          value: "true"
        image: git.ryuvia.com/niklas/terdut-server:v0.33.0
        livenessProbe:
          failureThreshold: 6
          periodSeconds: 10
          tcpSocket:
            port: http
        name: server
        ports:
        - containerPort: 8080
          name: http
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 5
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
          runAsNonRoot: true
        startupProbe:
          failureThreshold: 150
          periodSeconds: 2
          tcpSocket:
            port: http
        volumeMounts:
        - mountPath: /tmp
          name: tmp
        - mountPath: /etc/terdut-server/database
          name: database
          readOnly: true
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      volumes:
      - emptyDir: {}
        name: tmp
      - name: database
        secret:
          items:
          - key: ca.crt
            path: ca.crt
          secretName: terdut-db
---
apiVersion: oncall.terdut.ryuvia.com/v1alpha1
kind: ProviderConfig
metadata:
  annotations:
    crossplane.io/composition-resource-name: provider-config
    terdut.ryuvia.com/desired: 7780aeeef31b01b716a7cf4b2523b20f
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
    crossplane.io/composite: terdut
  name: terdut
  namespace: oncall
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TerdutServer
    name: terdut
    uid: 60a78466-959f-57a4-adcc-abe88f4ed3e9
spec:
  allowedTeams:
    namespaces:
      from: Selector
      selector:
        matchLabels:
          kubernetes.io/metadata.name: shop
  bootstrapRef:
    name: terdut
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    crossplane.io/composition-resource-name: service
    terdut.ryuvia.com/desired: d6da1a15d5a50db3625af1b5b350d32d
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
    crossplane.io/composite: terdut
  name: terdut
  namespace: oncall
  ownerReferences:
  - apiVersion: oncall.terdut.ryuvia.com/v1alpha1
    kind: Bootstrap
    name: terdut
    uid: 0000aaaa-0000-4000-8000-000000000000
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TerdutServer
    name: terdut
    uid: 60a78466-959f-57a4-adcc-abe88f4ed3e9
spec:
  ports:
  - name: http
    port: 8080
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
  type: ClusterIP
---
apiVersion: terdut.ryuvia.com/v1alpha1
kind: TerdutTeam
metadata:
  annotations:
    crossplane.io/composition-resource-name: terdutteam/platform
    terdut.ryuvia.com/desired: 156f4eebe44558eb80c173d394fcf596
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
    crossplane.io/composite: terdut
    terdut.ryuvia.com/team: platform
  name: terdut-platform-4696c4be07
  namespace: oncall
  ownerReferences:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TerdutServer
    name: terdut
    uid: 60a78466-959f-57a4-adcc-abe88f4ed3e9
spec:
  deadmanSwitches:
  - matcher: alertname=Watchdog
    name: watchdog
    severity: critical
    timeout: 15m
  displayName: Platform
  escalation:
    fallbackTopic: ""
    levels:
    - targets:
      - kind: oncall
      timeout: 5m
    - targets:
      - kind: oncall
      - kind: user
        username: admin
      timeout: 15m
    repeatCount: 2
  integrations:
  - kind: alertmanager
    name: alertmanager
    secretName: platform-webhook
  serverRef:
    name: terdut
