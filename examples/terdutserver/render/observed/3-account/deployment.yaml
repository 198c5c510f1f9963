apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: oncall
  name: terdut-3cd0688dfc
  uid: 0000aaaa-0000-4000-8000-000000000002
  generation: 1
  annotations:
    crossplane.io/composition-resource-name: deployment
    deployment.kubernetes.io/revision: "1"
    terdut.ryuvia.com/desired: 482507c44eb089fb3ba7912a62d2edd8
  labels:
    app.kubernetes.io/instance: terdut
    app.kubernetes.io/name: terdut-server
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
          value: 'true'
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
status:
  observedGeneration: 1
  replicas: 1
  updatedReplicas: 1
  readyReplicas: 1
  availableReplicas: 1
