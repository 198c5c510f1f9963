# An application that logs in once a second, and logs the user name or "login failed". The test replaces
# KIND and NAME.
apiVersion: apps/v1
kind: KIND
metadata: {namespace: shop, name: NAME}
spec:
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers:
      - name: client
        image: docker.io/library/postgres:18
        command:
        - sh
        - -c
        - trap exit TERM; while sleep 1; do psql "$URI" -Atc 'SELECT session_user' || echo login failed; done
        env:
        - {name: URI, valueFrom: {secretKeyRef: {name: carts-db, key: uri}}}
        - {name: PGSSLROOTCERT, value: /etc/postgresql/ca.crt}
        volumeMounts: [{name: ca, mountPath: /etc/postgresql}]
      volumes: [{name: ca, secret: {secretName: carts-db, items: [{key: ca.crt, path: ca.crt}]}}]
