# Applications like application.yaml that use the Secret in other ways, and their contract.
apiVersion: terdut.ryuvia.com/v1alpha1
kind: SecretContract
metadata: {namespace: shop, name: consumers}
spec:
  secretRef: {name: carts-db}
  requiredKeys: [{name: password}]
  workloadRefs:
  - {kind: Deployment, name: fixed}
  - {kind: Deployment, name: mounted}
  - {kind: Deployment, name: recreated}
  - {kind: Deployment, name: rendered}
  rotation: {restartOnChange: true}
---
# Only an init container reads the Secret.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: shop, name: rendered}
spec:
  selector: {matchLabels: {app: rendered}}
  template:
    metadata: {labels: {app: rendered}}
    spec:
      initContainers:
      - name: render
        image: docker.io/library/postgres:18
        command: [sh, -ec, 'echo "$URI" >/files/uri; echo "$CA" >/files/ca.crt']
        env:
        - {name: URI, valueFrom: {secretKeyRef: {name: carts-db, key: uri}}}
        - {name: CA, valueFrom: {secretKeyRef: {name: carts-db, key: ca.crt}}}
        volumeMounts: [{name: files, mountPath: /files}]
      containers:
      - name: client
        image: docker.io/library/postgres:18
        command:
        - sh
        - -c
        - URI=$(cat /files/uri); trap exit TERM; while sleep 2; do psql "$URI" -Atc 'SELECT session_user' || echo login failed; done
        env:
        - {name: PGSSLROOTCERT, value: /files/ca.crt}
        volumeMounts: [{name: files, mountPath: /files}]
      volumes: [{name: files, emptyDir: {}}]
---
# It reads a mounted file once.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: shop, name: mounted}
spec:
  selector: {matchLabels: {app: mounted}}
  template:
    metadata: {labels: {app: mounted}}
    spec:
      containers:
      - name: client
        image: docker.io/library/postgres:18
        command:
        - sh
        - -c
        - URI=$(cat /files/uri); trap exit TERM; while sleep 2; do psql "$URI" -Atc 'SELECT session_user' || echo login failed; done
        env:
        - {name: PGSSLROOTCERT, value: /files/ca.crt}
        volumeMounts: [{name: files, mountPath: /files}]
      volumes: [{name: files, secret: {secretName: carts-db}}]
---
# Its owner accepts downtime.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: shop, name: recreated, annotations: {terdut.ryuvia.com/allow-recreate: "true"}}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: recreated}}
  template:
    metadata: {labels: {app: recreated}}
    spec:
      containers:
      - name: client
        image: docker.io/library/postgres:18
        command:
        - sh
        - -c
        - trap exit TERM; while sleep 2; do psql "$URI" -Atc 'SELECT session_user' || echo login failed; done
        env:
        - {name: URI, valueFrom: {secretKeyRef: {name: carts-db, key: uri}}}
        - {name: PGSSLROOTCERT, value: /files/ca.crt}
        volumeMounts: [{name: files, mountPath: /files}]
      volumes: [{name: files, secret: {secretName: carts-db, items: [{key: ca.crt, path: ca.crt}]}}]
---
# Its user name is a literal.
apiVersion: apps/v1
kind: Deployment
metadata: {namespace: shop, name: fixed}
spec:
  selector: {matchLabels: {app: fixed}}
  template:
    metadata: {labels: {app: fixed}}
    spec:
      containers:
      - name: client
        image: docker.io/library/postgres:18
        command:
        - sh
        - -c
        - trap exit TERM; while sleep 2; do psql -Atc 'SELECT session_user' || echo login failed; done
        env:
        - {name: PGUSER, value: shop_carts}
        - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: carts-db, key: password}}}
        - {name: PGHOST, valueFrom: {secretKeyRef: {name: carts-db, key: host}}}
        - {name: PGPORT, valueFrom: {secretKeyRef: {name: carts-db, key: port}}}
        - {name: PGDATABASE, valueFrom: {secretKeyRef: {name: carts-db, key: dbname}}}
        - {name: PGSSLMODE, valueFrom: {secretKeyRef: {name: carts-db, key: sslmode}}}
        - {name: PGSSLROOTCERT, value: /files/ca.crt}
        volumeMounts: [{name: files, mountPath: /files}]
      volumes: [{name: files, secret: {secretName: carts-db, items: [{key: ca.crt, path: ca.crt}]}}]
