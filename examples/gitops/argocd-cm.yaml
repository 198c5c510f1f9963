# Generated from internal/reasons by make generate.
#
# Settings of Argo CD: merge them into the ConfigMap argocd-cm. docs/platform/gitops.md explains them. An
# object is Progressing until its status is about its current generation.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
  namespace: argocd
data:
  # Argo CD must not recognise its objects by a label: Crossplane copies the labels of a claim to
  # its composite resource.
  application.resourceTrackingMethod: annotation
  resource.exclusions: |
    - apiGroups: ["*"]
      kinds: [ProviderConfigUsage]
  # Crossplane writes these fields.
  resource.customizations.ignoreDifferences.all: |
    jsonPointers:
    - /spec/crossplane/compositionRevisionRef
    - /spec/crossplane/resourceRefs
  # Managed resources and provider configs.
  resource.customizations: |
    "*.terdut.ryuvia.com/*":
      health.lua: |
        hs = {status = "Progressing", message = "The object has not been reconciled yet"}
        if obj.kind == "SecretAccessGrant" then
          return {status = "Healthy", message = "The object has no status"}
        end
        if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
          return hs
        end
        -- A person must resolve these reasons. All others can end without help.
        failed = {
          BootstrapStateLost = true,
          Conflict = true,
          DataLost = true,
          ExternalNameChanged = true,
          ExternalNameInvalid = true,
          NameNotPermitted = true,
          RestoredCopy = true,
          UnknownUser = true,
          WebhookSecretLost = true,
        }
        for _, c in ipairs(obj.status.conditions or {}) do
          if (c.type == "Synced" or c.type == "Healthy") and c.status == "False" or c.type == "Ready" and failed[c.reason] then
            return {status = "Degraded", message = c.message or c.reason}
          end
          if c.type == "Ready" or c.type == "Healthy" then
            hs.message = c.message or c.reason
            if c.status == "True" then
              hs.status = "Healthy"
            end
          end
        end
        return hs
  resource.customizations.health.terdut.ryuvia.com_Tenant: |
    hs = {status = "Progressing", message = "The Tenant has not been reconciled yet"}
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return hs
    end
    hs.message = obj.status.phase
    if obj.status.phase == "Conflict" or obj.status.phase == "Failed" then
      hs.status = "Degraded"
    end
    for _, c in ipairs(obj.status.conditions or {}) do
      if c.type == "Ready" and c.status == "True" then
        hs.status = "Healthy"
      end
      if c.type == "Available" and c.message ~= nil then
        hs.message = c.message
      end
    end
    return hs
  resource.customizations.health.terdut.ryuvia.com_TerdutServer: |
    hs = {status = "Progressing", message = "The TerdutServer has not been reconciled yet"}
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return hs
    end
    hs.message = "The TerdutServer is not ready yet"
    -- A person must resolve these reasons. All others can end without help.
    failed = {
      Ambiguous = true,
      BootstrapStateLost = true,
      Conflict = true,
      ExternalNameInvalid = true,
      ProgressDeadlineExceeded = true,
      RouteRejected = true,
      UnknownUser = true,
      WebhookSecretLost = true,
    }
    for _, c in ipairs(obj.status.conditions or {}) do
      if c.type == "Ready" and c.status == "True" then
        return {status = "Healthy", message = "The TerdutServer is ready"}
      end
      if c.status == "False" and failed[c.reason] then
        hs.status = "Degraded"
        hs.message = c.message or c.reason
      end
    end
    return hs
  resource.customizations.health.terdut.ryuvia.com_TerdutTeam: |
    hs = {status = "Progressing", message = "The TerdutTeam has not been reconciled yet"}
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return hs
    end
    hs.message = "The TerdutTeam is not ready yet"
    -- A person must resolve these reasons. All others can end without help.
    failed = {
      Conflict = true,
      ExternalNameInvalid = true,
      UnknownUser = true,
      WebhookSecretLost = true,
    }
    for _, c in ipairs(obj.status.conditions or {}) do
      if c.type == "Ready" and c.status == "True" then
        return {status = "Healthy", message = "The TerdutTeam is ready"}
      end
      if c.status == "False" and failed[c.reason] then
        hs.status = "Degraded"
        hs.message = c.message or c.reason
      end
    end
    return hs
  resource.customizations.health.terdut.ryuvia.com_SecretContract: |
    hs = {status = "Progressing", message = "The SecretContract has not been reconciled yet"}
    if obj.status == nil or obj.status.observedGeneration ~= obj.metadata.generation then
      return hs
    end
    progressing = {
      NotChecked = true,
      RestartRequested = true,
      RolloutInProgress = true,
      Waiting = true,
      ExternalSecretNotFound = true,
      ExternalSecretNotReady = true,
      SecretNotFound = true,
      StoreNotReady = true,
      SyncFailed = true,
      WorkloadNotFound = true,
    }
    for _, c in ipairs(obj.status.conditions or {}) do
      if c.type == "Satisfied" then
        hs.message = c.reason
        if c.message ~= nil and c.message ~= "" then
          hs.message = c.message
        end
        if c.status == "True" then
          hs.status = "Healthy"
        elseif c.status == "False" and not progressing[c.reason] then
          hs.status = "Degraded"
        end
      end
    end
    return hs
