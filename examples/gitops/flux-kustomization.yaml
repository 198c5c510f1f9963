# Generated from internal/reasons by make generate.
#
# Health checks for Flux: the Kustomization waits until its objects are ready for their current
# generation. Managed resources need no entry, because Flux knows the condition Ready.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: shop
  namespace: flux-system
spec:
  interval: 10m
  prune: true
  wait: true
  timeout: 5m
  path: ./shop
  sourceRef:
    kind: GitRepository
    name: shop
  healthCheckExprs:
  - apiVersion: terdut.ryuvia.com/v1alpha1
    kind: Tenant
    inProgress: "!has(status.observedGeneration) || status.observedGeneration != metadata.generation || !(status.phase in ['Ready', 'Conflict', 'Failed'])"
    failed: "status.phase in ['Conflict', 'Failed']"
    current: "has(status.conditions) && status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
  - apiVersion: terdut.ryuvia.com/v1alpha1
    kind: TerdutServer
    inProgress: "!has(status.observedGeneration) || status.observedGeneration != metadata.generation || !has(status.conditions) || !(status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') || status.conditions.exists(c, c.status == 'False' && c.reason in ['Ambiguous', 'BootstrapStateLost', 'Conflict', 'ExternalNameInvalid', 'ProgressDeadlineExceeded', 'RouteRejected', 'UnknownUser', 'WebhookSecretLost']))"
    # These reasons need a user. All others can end without one.
    failed: "!status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') && status.conditions.exists(c, c.status == 'False' && c.reason in ['Ambiguous', 'BootstrapStateLost', 'Conflict', 'ExternalNameInvalid', 'ProgressDeadlineExceeded', 'RouteRejected', 'UnknownUser', 'WebhookSecretLost'])"
    current: "status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
  - apiVersion: terdut.ryuvia.com/v1alpha1
    kind: TerdutTeam
    inProgress: "!has(status.observedGeneration) || status.observedGeneration != metadata.generation || !has(status.conditions) || !(status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') || status.conditions.exists(c, c.status == 'False' && c.reason in ['Conflict', 'ExternalNameInvalid', 'UnknownUser', 'WebhookSecretLost']))"
    # These reasons need a user. All others can end without one.
    failed: "!status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') && status.conditions.exists(c, c.status == 'False' && c.reason in ['Conflict', 'ExternalNameInvalid', 'UnknownUser', 'WebhookSecretLost'])"
    current: "status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"
  - apiVersion: terdut.ryuvia.com/v1alpha1
    kind: SecretContract
    inProgress: "!has(status.observedGeneration) || status.observedGeneration != metadata.generation || !has(status.conditions) || !status.conditions.exists(c, c.type == 'Satisfied' && !(c.reason in ['NotChecked', 'RestartRequested', 'RolloutInProgress', 'Waiting', 'ExternalSecretNotFound', 'ExternalSecretNotReady', 'SecretNotFound', 'StoreNotReady', 'SyncFailed', 'WorkloadNotFound']) && c.status != 'Unknown')"
    failed: "status.conditions.exists(c, c.type == 'Satisfied' && c.status == 'False')"
    current: "status.conditions.exists(c, c.type == 'Satisfied' && c.status == 'True')"
  # Provider configs have no condition Ready.
  - apiVersion: postgresql.terdut.ryuvia.com/v1alpha1
    kind: ClusterProviderConfig
    inProgress: &inProgress "!has(status.observedGeneration) || status.observedGeneration != metadata.generation || !has(status.conditions) || !status.conditions.exists(c, c.type == 'Healthy' && c.status != 'Unknown')"
    failed: &failed "status.conditions.exists(c, c.type == 'Healthy' && c.status == 'False')"
    current: &current "status.conditions.exists(c, c.type == 'Healthy' && c.status == 'True')"
  - {apiVersion: postgresql.terdut.ryuvia.com/v1alpha1, kind: ProviderConfig, inProgress: *inProgress, failed: *failed, current: *current}
  - {apiVersion: openbao.terdut.ryuvia.com/v1alpha1, kind: ClusterProviderConfig, inProgress: *inProgress, failed: *failed, current: *current}
  - {apiVersion: openbao.terdut.ryuvia.com/v1alpha1, kind: ProviderConfig, inProgress: *inProgress, failed: *failed, current: *current}
  - {apiVersion: oncall.terdut.ryuvia.com/v1alpha1, kind: ClusterProviderConfig, inProgress: *inProgress, failed: *failed, current: *current}
  - {apiVersion: oncall.terdut.ryuvia.com/v1alpha1, kind: ProviderConfig, inProgress: *inProgress, failed: *failed, current: *current}
