# The Pods of the composition functions. They meet the Pod Security Standard "restricted".
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: function-terdut
spec:
  deploymentTemplate:
    spec:
      selector: {}
      template:
        spec:
          # Functions do not use the Kubernetes API.
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: package-runtime
            securityContext:
              allowPrivilegeEscalation: false
              capabilities: {drop: [ALL]}
              readOnlyRootFilesystem: true
            resources:
              requests:
                cpu: 25m
                memory: 64Mi
              limits:
                memory: 512Mi
            env:
            # 90 % of the memory limit. Change both together.
            - name: GOMEMLIMIT
              value: 460MiB
---
# Functions that Crossplane installs as dependencies have no runtimeConfigRef. This selects the
# runtime config by image name instead.
apiVersion: pkg.crossplane.io/v1beta1
kind: ImageConfig
metadata:
  name: function-terdut-runtime
spec:
  matchImages:
  - prefix: ghcr.io/ryuvia/function-
  runtime:
    configRef:
      name: function-terdut
