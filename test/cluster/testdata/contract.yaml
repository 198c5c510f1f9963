apiVersion: terdut.ryuvia.com/v1alpha1
kind: SecretContract
metadata: {namespace: shop, name: carts}
spec:
  secretRef: {name: carts-db}
  requiredKeys: [{name: uri, envName: URI}]
  workloadRefs: [{kind: Deployment, name: web}, {kind: StatefulSet, name: worker}]
  rotation: {restartOnChange: true}
