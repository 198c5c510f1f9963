# A server that accepts only TLS and SCRAM from the network. Its other settings are the defaults.
apiVersion: v1
kind: Service
metadata: {namespace: databases, name: postgresql}
spec:
  selector: {app: postgresql}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {namespace: databases, name: postgresql}
spec:
  selector: {matchLabels: {app: postgresql}}
  template:
    metadata: {labels: {app: postgresql}}
    spec:
      securityContext: {runAsUser: 999, fsGroup: 999}
      containers:
      - name: postgresql
        image: docker.io/library/postgres:18
        env: [{name: PGDATA, value: /tmp/data}, {name: PGHOST, value: /tmp}]
        command:
        - sh
        - -ec
        - |
          initdb --pwfile=/secret/password --encoding=UTF8 --no-sync
          printf 'local all all trust\nhostssl all all all scram-sha-256\n' >$PGDATA/pg_hba.conf
          exec postgres -h '*' -k /tmp -c ssl=on -c ssl_cert_file=/secret/tls.crt -c ssl_key_file=/secret/tls.key
        readinessProbe: {exec: {command: [pg_isready]}, periodSeconds: 5, timeoutSeconds: 10}
        volumeMounts: [{name: secret, mountPath: /secret}]
      volumes: [{name: secret, secret: {secretName: postgresql, defaultMode: 0440}}]
