# A development server with the address, Pod name and root token that OpenBao's chart gives to one.
apiVersion: v1
kind: Namespace
metadata: {name: openbao}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: openbao}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator"}
subjects: [{kind: ServiceAccount, namespace: openbao, name: default}]
---
apiVersion: v1
kind: Service
metadata: {namespace: openbao, name: openbao}
spec:
  selector: {app: openbao}
  ports: [{port: 8200}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {namespace: openbao, name: openbao}
spec:
  selector: {matchLabels: {app: openbao}}
  template:
    metadata: {labels: {app: openbao}}
    spec:
      containers:
      - name: openbao
        image: node.test/openbao:1
        args: [server, -dev, -dev-root-token-id=root, "-dev-listen-address=0.0.0.0:8200"]
        env: [{name: VAULT_ADDR, value: "http://127.0.0.1:8200"}, {name: HOME, value: /tmp}]
        readinessProbe: {httpGet: {path: /v1/sys/health, port: 8200}, periodSeconds: 2, timeoutSeconds: 10}
