---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: bootstraps.oncall.terdut.ryuvia.com
spec:
  group: oncall.terdut.ryuvia.com
  names:
    categories:
    - crossplane
    - managed
    - terdut
    kind: Bootstrap
    listKind: BootstrapList
    plural: bootstraps
    singular: bootstrap
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .metadata.annotations.crossplane\.io/external-name
      name: EXTERNAL-NAME
      type: string
    - jsonPath: .spec.forProvider.endpoint
      name: ENDPOINT
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].reason
      name: REASON
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A Bootstrap manages the provider's service account on an on-call server. If the server has no
          users, the provider first creates an administrator. A Bootstrap needs no provider config. Its
          external name is the ID of the service account.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: A BootstrapSpec is the desired state of a Bootstrap.
            properties:
              forProvider:
                description: BootstrapParameters are the desired state of the provider's
                  account on an on-call server.
                properties:
                  adminEmail:
                    description: AdminEmail is the email address of the first user.
                    maxLength: 320
                    minLength: 3
                    pattern: ^[^@\s]+@[^@\s]+$
                    type: string
                  adminKeySecretRef:
                    description: |-
                      AdminKeySecretRef selects an administrator's API key in a Secret of this namespace. It is
                      needed if the server already has users, for example on a retained database. The provider uses
                      it only while it has no API key of its own, and does not copy it.
                    properties:
                      key:
                        description: Key in the Secret's data.
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - key
                    - name
                    type: object
                  adminUsername:
                    description: |-
                      AdminUsername is the name of the first user. The provider creates this user if the server has
                      no users.
                    maxLength: 253
                    minLength: 1
                    type: string
                  caBundle:
                    description: |-
                      CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
                      the CA certificates of the provider's image.
                    maxLength: 65536
                    minLength: 1
                    type: string
                  deletionPolicy:
                    default: Retain
                    description: |-
                      DeletionPolicy says what happens to the provider's service account when this object is
                      deleted. Retain keeps the account and its API key, for a server that is created again on the
                      same database. Delete removes both.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  endpoint:
                    description: |-
                      Endpoint is the http or https URL of the server. It cannot be changed, because the provider
                      sends credentials to it.
                    maxLength: 2048
                    type: string
                    x-kubernetes-validations:
                    - message: 'endpoint is immutable: the account belongs to one
                        server'
                      rule: self == oldSelf
                    - message: must be an http or https URL without credentials, query
                        and fragment
                      reason: FieldValueForbidden
                      rule: self.matches('^https?://[^/?#@]+(/[^?#]*)?$')
                  keyRotation:
                    description: KeyRotation replaces the API key of the provider's
                      service account.
                    properties:
                      trigger:
                        description: |-
                          Trigger is any string. When you change it, the provider creates a new API key, starts to use
                          it, and then revokes the account's other API keys.
                        maxLength: 128
                        pattern: ^[A-Za-z0-9._:-]*$
                        type: string
                    required:
                    - trigger
                    type: object
                  serviceAccountName:
                    default: provider-terdut
                    description: ServiceAccountName is the name of the provider's
                      service account on the on-call server.
                    maxLength: 253
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: serviceAccountName is immutable
                      rule: self == oldSelf
                required:
                - adminEmail
                - adminUsername
                - endpoint
                type: object
              managementPolicies:
                default:
                - '*'
                description: |-
                  THIS IS A BETA FIELD. It is on by default but can be opted out
                  through a Crossplane feature flag.
                  ManagementPolicies specify the array of actions Crossplane is allowed to
                  take on the managed and external resources.
                  See the design doc for more information: https://github.com/crossplane/crossplane/blob/499895a25d1a1a0ba1604944ef98ac7a1a71f197/design/design-doc-observe-only-resources.md?plain=1#L223
                  and this one: https://github.com/crossplane/crossplane/blob/444267e84783136daa93568b364a5f01228cacbe/design/one-pager-ignore-changes.md
                items:
                  description: |-
                    A ManagementAction represents an action that the Crossplane controllers
                    can take on an external resource.
                  enum:
                  - Observe
                  - Create
                  - Update
                  - Delete
                  - LateInitialize
                  - '*'
                  type: string
                type: array
              providerConfigRef:
                default:
                  kind: ClusterProviderConfig
                  name: default
                description: |-
                  ProviderConfigReference specifies how the provider that will be used to
                  create, observe, update, and delete this managed resource should be
                  configured.
                properties:
                  kind:
                    description: Kind of the referenced object.
                    type: string
                  name:
                    description: Name of the referenced object.
                    type: string
                required:
                - kind
                - name
                type: object
              writeConnectionSecretToRef:
                description: |-
                  WriteConnectionSecretToReference specifies the namespace and name of a
                  Secret to which any connection details for this managed resource should
                  be written. Connection details frequently include the endpoint, username,
                  and password required to connect to the managed resource.
                properties:
                  name:
                    description: Name of the secret.
                    type: string
                required:
                - name
                type: object
            required:
            - forProvider
            type: object
          status:
            description: A BootstrapStatus is the observed state of a Bootstrap.
            properties:
              atProvider:
                description: BootstrapObservation is the observed state of the provider's
                  service account.
                properties:
                  credentialsSecretRef:
                    description: CredentialsSecretRef names the Secret with the API
                      key, in the provider's namespace.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  deletionPolicy:
                    description: DeletionPolicy that applies if this object is deleted
                      now.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  keyID:
                    description: KeyID is the ID of the current API key.
                    format: int64
                    type: integer
                  keyRotationTrigger:
                    description: |-
                      KeyRotationTrigger is the value of keyRotation.trigger for which the current API key was
                      created.
                    type: string
                  serviceAccountID:
                    description: ServiceAccountID is the ID of the service account
                      on the server.
                    format: int64
                    type: integer
                type: object
              conditions:
                description: Conditions of the resource.
                items:
                  description: A Condition that may apply to a resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        LastTransitionTime is the last time this condition transitioned from one
                        status to another.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        A Message containing details about this condition's last transition from
                        one status to another, if any.
                      type: string
                    observedGeneration:
                      description: |-
                        ObservedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      type: integer
                    reason:
                      description: A Reason for this condition's last transition from
                        one status to another.
                      type: string
                    status:
                      description: Status of this condition; is it currently True,
                        False, or Unknown?
                      type: string
                    type:
                      description: |-
                        Type of this condition. At most one of each condition type may apply to
                        a resource at any point in time.
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              lastHandledReconcileAt:
                description: |-
                  LastHandledReconcileAt holds the value of the most recent
                  reconcile-requested-at annotation token that the controller has
                  processed. Users can compare this to the annotation to determine
                  whether a reconcile request has been handled.
                type: string
              observedGeneration:
                description: |-
                  ObservedGeneration is the latest metadata.generation
                  which resulted in either a ready state, or stalled due to error
                  it can not recover from without human intervention.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
