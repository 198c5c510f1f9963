# Permissions for authenticated metrics. Apply this and provider.yaml if the provider runs with
# --metrics-secure.
#
# The provider needs TokenReviews and SubjectAccessReviews to check the clients that read /metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-terdut:metrics-authorization
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
- kind: ServiceAccount
  name: provider-terdut
  namespace: crossplane-system
---
# Permission to read metrics. Bind this role to the ServiceAccount of Prometheus. It allows /metrics
# of the API server and of every component that checks its clients in this way.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-terdut:metrics-reader
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
