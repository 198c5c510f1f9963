---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: secretchecks.secrets.terdut.ryuvia.com
spec:
  group: secrets.terdut.ryuvia.com
  names:
    categories:
    - crossplane
    - managed
    - terdut
    kind: SecretCheck
    listKind: SecretCheckList
    plural: secretchecks
    singular: secretcheck
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .spec.forProvider.secretRef.name
      name: SECRET
      type: string
    - jsonPath: .status.atProvider.missingKeyCount
      name: MISSING
      type: integer
    - jsonPath: .status.atProvider.violationCount
      name: VIOLATIONS
      type: integer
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
          A SecretCheck checks that a Secret matches the requirements of a contract, and that workloads use
          it. With rotation.restartOnChange, it also restarts workloads. It needs no provider config.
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
            description: |-
              A SecretCheckSpec is the desired state of a SecretCheck. It has no connection details, because
              crossplane-runtime would read and write another Secret for them.
            properties:
              forProvider:
                description: SecretCheckParameters are the requirements for a Secret.
                properties:
                  checkRequest:
                    description: |-
                      CheckRequest is any string. When you change it, the provider checks the Secret again and then
                      copies the string to the status.
                    maxLength: 128
                    type: string
                  contractGeneration:
                    description: |-
                      ContractGeneration is the metadata.generation of the SecretContract that this check belongs
                      to. The provider copies it to the status.
                    format: int64
                    minimum: 0
                    type: integer
                  externalSecretRef:
                    description: ExternalSecretRef names the ExternalSecret that must
                      write the Secret.
                    properties:
                      apiVersion:
                        default: external-secrets.io/v1
                        description: |-
                          APIVersion of the ExternalSecret. The provider must support it (flag
                          --external-secrets-versions).
                        maxLength: 128
                        type: string
                      name:
                        description: Name of the ExternalSecret.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                    required:
                    - name
                    type: object
                  injection:
                    description: Injection adds environment variables with references
                      to the Secret to workloads.
                    properties:
                      mode:
                        default: Disabled
                        description: |-
                          Mode is EnvVars to add a variable for each key of requiredKeys to the containers in
                          workloadRefs. An administrator must permit this in the namespace. Each workload must have the
                          annotation terdut.ryuvia.com/approved-contract-uid with the UID of this contract, and the
                          annotation terdut.ryuvia.com/approved-variables with these variables. EnvFrom is refused.
                        enum:
                        - Disabled
                        - EnvFrom
                        - EnvVars
                        type: string
                        x-kubernetes-validations:
                        - message: 'EnvFrom would let anyone who can write the Secret
                            set any variable: use EnvVars, or write envFrom in the
                            workload'
                          rule: self != 'EnvFrom'
                    type: object
                  policy:
                    description: Policy says which optional checks must succeed.
                    properties:
                      requireExternalSecretReady:
                        description: |-
                          RequireExternalSecretReady makes the contract fail if the ExternalSecret is not ready. It
                          needs externalSecretRef.
                        type: boolean
                      requireRotationPolicy:
                        description: |-
                          RequireRotationPolicy makes the contract fail if the data is too old. It needs
                          rotation.maxAge.
                        type: boolean
                      requireWorkloadReference:
                        description: |-
                          RequireWorkloadReference makes the contract fail if a workload does not use the Secret. It
                          needs workloadRefs.
                        type: boolean
                    type: object
                  requiredKeys:
                    description: RequiredKeys are the rules for the keys of the Secret.
                    items:
                      description: A KeyRule is the rule for a key of the Secret.
                      properties:
                        envName:
                          description: |-
                            EnvName is the environment variable that containers must set from this key. Default: the name
                            of the key.
                          maxLength: 253
                          pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                          type: string
                        format:
                          default: None
                          description: |-
                            Format of the value. JSON: any JSON value. URI: an absolute URI. PEM: one or more PEM blocks
                            only. TLS: valid certificates in PEM format.
                          enum:
                          - None
                          - JSON
                          - URI
                          - PEM
                          - TLS
                          type: string
                        maxLength:
                          description: MaxLength is the maximum length of the decoded
                            value in bytes.
                          format: int32
                          minimum: 0
                          type: integer
                        minLength:
                          description: MinLength is the minimum length of the decoded
                            value in bytes.
                          format: int32
                          minimum: 0
                          type: integer
                        name:
                          description: Name of the key in the Secret.
                          maxLength: 253
                          minLength: 1
                          pattern: ^\.?[A-Za-z0-9_-][A-Za-z0-9._-]*$
                          type: string
                        nonEmpty:
                          default: true
                          description: NonEmpty is true if the value must not be empty.
                            White space counts as a value.
                          type: boolean
                        pattern:
                          description: |-
                            Pattern is a regular expression (Go syntax) that must match a part of the value. Use \A and
                            \z to match the whole value.
                          maxLength: 1024
                          type: string
                        plainText:
                          description: |-
                            PlainText reports characters that are easy to overlook: a trailing newline, a byte order
                            mark, NUL bytes, and quotes or white space around the value.
                          type: boolean
                        required:
                          default: true
                          description: |-
                            Required is true if the key must exist. The other rules also apply to optional keys that
                            exist.
                          type: boolean
                        tls:
                          description: TLS configures the check of certificates for
                            format TLS.
                          properties:
                            hostNames:
                              description: |-
                                HostNames are DNS names and IP addresses that the server certificate must be valid for. DNS
                                names can start with a wildcard (*.).
                              items:
                                maxLength: 253
                                minLength: 1
                                type: string
                              maxItems: 32
                              type: array
                              x-kubernetes-list-type: set
                            privateKey:
                              default: tls.key
                              description: PrivateKey is the key of the Secret with
                                the private key.
                              maxLength: 253
                              pattern: ^\.?[A-Za-z0-9_-][A-Za-z0-9._-]*$
                              type: string
                            use:
                              default: Server
                              description: |-
                                Use of the certificates. Server: the certificate chain of a server, leaf first, with a
                                private key. CA: a bundle of CA certificates.
                              enum:
                              - Server
                              - CA
                              type: string
                            warningDays:
                              description: WarningDays is how many days before the
                                expiry of a certificate a warning is reported.
                              format: int32
                              maximum: 3650
                              minimum: 0
                              type: integer
                          type: object
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: minLength must not be more than maxLength
                        rule: '!has(self.minLength) || !has(self.maxLength) || self.minLength
                          <= self.maxLength'
                      - message: 'tls needs format: TLS'
                        rule: '!has(self.tls) || (has(self.format) && self.format
                          == ''TLS'')'
                    maxItems: 256
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  rotation:
                    description: Rotation restarts workloads after a change of the
                      Secret, and limits the age of its data.
                    properties:
                      maxAge:
                        description: |-
                          MaxAge is the maximum time since the last rotation, in hours, minutes and seconds, for
                          example 720h.
                        maxLength: 24
                        pattern: ^([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?$
                        type: string
                        x-kubernetes-validations:
                        - message: must be longer than 0s, for example 720h
                          rule: self != '' && duration(self) > duration('0s')
                      restartOnChange:
                        description: |-
                          RestartOnChange restarts the workloads of workloadRefs when their containers run with old
                          values and the contract is satisfied. An administrator must permit restarts in the namespace.
                          Each workload must have the annotation terdut.ryuvia.com/approved-contract-uid with the UID of
                          this contract, or terdut.ryuvia.com/approved-contract-name if the namespace allows that.
                        type: boolean
                      rotatedAtAnnotation:
                        default: terdut.ryuvia.com/rotated-at
                        description: |-
                          RotatedAtAnnotation is the annotation of the Secret with the time of the last rotation, in
                          RFC 3339 format.
                        maxLength: 317
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$
                        type: string
                    type: object
                  secretRef:
                    description: SecretRef names the Secret.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - message: 'name must be a valid Secret name: lower-case letters,
                        digits, - and .'
                      rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')
                  workloadRefs:
                    description: WorkloadRefs name the workloads that must use the
                      Secret.
                    items:
                      description: A WorkloadReference names a workload in the same
                        namespace whose Pods must use the Secret.
                      properties:
                        apiVersion:
                          default: apps/v1
                          description: APIVersion of the workload.
                          enum:
                          - apps/v1
                          - batch/v1
                          - argoproj.io/v1alpha1
                          type: string
                        consumption:
                          default: Any
                          description: |-
                            Consumption is how containers must use the Secret. EnvFrom: the whole Secret with envFrom.
                            EnvVars: each key with env. Any: both are allowed.
                          enum:
                          - Any
                          - EnvFrom
                          - EnvVars
                          type: string
                        containers:
                          description: 'Containers that must use the Secret. Default:
                            all containers except init containers.'
                          items:
                            maxLength: 63
                            minLength: 1
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: set
                        includeInitContainers:
                          description: IncludeInitContainers also checks init containers.
                          type: boolean
                        kind:
                          description: Kind of the workload.
                          enum:
                          - Deployment
                          - StatefulSet
                          - DaemonSet
                          - Job
                          - CronJob
                          - Rollout
                          type: string
                        name:
                          description: Name of the workload.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: apps/v1 has Deployment, StatefulSet and DaemonSet;
                          batch/v1 has Job and CronJob; argoproj.io/v1alpha1 has Rollout
                        rule: 'self.kind in {''apps/v1'': [''Deployment'', ''StatefulSet'',
                          ''DaemonSet''], ''batch/v1'': [''Job'', ''CronJob''], ''argoproj.io/v1alpha1'':
                          [''Rollout'']}[self.apiVersion]'
                    maxItems: 32
                    type: array
                    x-kubernetes-list-map-keys:
                    - apiVersion
                    - kind
                    - name
                    x-kubernetes-list-type: map
                required:
                - requiredKeys
                - secretRef
                type: object
                x-kubernetes-validations:
                - message: policy.requireExternalSecretReady needs externalSecretRef
                  rule: '!has(self.policy) || !has(self.policy.requireExternalSecretReady)
                    || !self.policy.requireExternalSecretReady || has(self.externalSecretRef)'
                - message: policy.requireWorkloadReference needs workloadRefs
                  rule: '!has(self.policy) || !has(self.policy.requireWorkloadReference)
                    || !self.policy.requireWorkloadReference || (has(self.workloadRefs)
                    && self.workloadRefs.size() > 0)'
                - message: policy.requireRotationPolicy needs rotation.maxAge
                  rule: '!has(self.policy) || !has(self.policy.requireRotationPolicy)
                    || !self.policy.requireRotationPolicy || (has(self.rotation) &&
                    has(self.rotation.maxAge))'
                - message: injection.mode EnvVars needs workloadRefs with containers,
                    and without Jobs and CronJobs
                  rule: '!has(self.injection) || self.injection.mode != ''EnvVars''
                    || (has(self.workloadRefs) && self.workloadRefs.size() > 0 &&
                    self.workloadRefs.all(w, w.apiVersion == ''apps/v1'' && has(w.containers)
                    && w.containers.size() > 0))'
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
            x-kubernetes-validations:
            - message: 'a SecretCheck has no connection details: remove writeConnectionSecretToRef'
              rule: '!has(self.writeConnectionSecretToRef)'
          status:
            description: A SecretCheckStatus is the observed state of a SecretCheck.
            properties:
              atProvider:
                description: SecretCheckObservation is the result of a check.
                properties:
                  certificates:
                    description: Certificates are the expiry times of keys with format
                      TLS.
                    items:
                      description: A CertificateStatus is the expiry time of a certificate.
                      properties:
                        key:
                          description: Key of the Secret with the certificate.
                          type: string
                        notAfter:
                          description: NotAfter is when the certificate expires.
                          format: date-time
                          type: string
                      required:
                      - key
                      - notAfter
                      type: object
                    type: array
                  checkRequest:
                    description: CheckRequest is the last checkRequest of the spec
                      that was processed.
                    type: string
                  contractGeneration:
                    description: ContractGeneration is the contractGeneration of the
                      spec that was checked.
                    format: int64
                    type: integer
                  lastCheckedTime:
                    description: LastCheckedTime is when the findings last changed.
                    format: date-time
                    type: string
                  missingKeyCount:
                    description: MissingKeyCount is the number of all missing keys.
                    format: int32
                    type: integer
                  missingKeys:
                    description: MissingKeys are the required keys that the Secret
                      does not have, sorted.
                    items:
                      type: string
                    type: array
                  nextCheckTime:
                    description: |-
                      NextCheckTime is when the findings can change because of time, for example when a certificate
                      expires.
                    format: date-time
                    type: string
                  observedSecret:
                    description: ObservedSecret is the Secret that was checked.
                    properties:
                      dataChangedTime:
                        description: DataChangedTime is when the data of the Secret
                          last changed.
                        format: date-time
                        type: string
                      name:
                        description: Name of the Secret.
                        type: string
                      resourceVersion:
                        description: ResourceVersion of the Secret when it was checked.
                        type: string
                      uid:
                        description: UID of the Secret.
                        type: string
                    required:
                    - name
                    - resourceVersion
                    - uid
                    type: object
                  truncated:
                    description: Truncated is true if a list does not contain all
                      entries.
                    type: boolean
                  violationCount:
                    description: ViolationCount is the number of all violations.
                    format: int32
                    type: integer
                  violations:
                    description: Violations are the findings that make the contract
                      fail, including missing keys, sorted.
                    items:
                      description: A Finding is a rule that a key does not match.
                      properties:
                        key:
                          description: 'Key of the Secret. Empty: the finding is about
                            the whole contract.'
                          type: string
                        reason:
                          description: Reason why the rule does not match.
                          type: string
                        rule:
                          description: Rule that does not match.
                          type: string
                      required:
                      - reason
                      - rule
                      type: object
                    type: array
                  warnings:
                    description: Warnings are findings that do not make the contract
                      fail.
                    items:
                      description: A Finding is a rule that a key does not match.
                      properties:
                        key:
                          description: 'Key of the Secret. Empty: the finding is about
                            the whole contract.'
                          type: string
                        reason:
                          description: Reason why the rule does not match.
                          type: string
                        rule:
                          description: Rule that does not match.
                          type: string
                      required:
                      - reason
                      - rule
                      type: object
                    type: array
                  workloadStatuses:
                    description: WorkloadStatuses are the results for each workload
                      of the contract.
                    items:
                      description: A WorkloadStatus is the result for a workload.
                      properties:
                        apiVersion:
                          description: APIVersion of the workload.
                          type: string
                        configured:
                          description: Configured is true when all selected containers
                            use the Secret as the contract requires.
                          type: boolean
                        containers:
                          description: Containers that were checked.
                          items:
                            type: string
                          type: array
                        findingCount:
                          description: FindingCount is the number of all findings.
                          format: int32
                          type: integer
                        findings:
                          description: Findings in the Pod template, sorted by path.
                            Only the first 8 are listed.
                          items:
                            description: A WorkloadFinding is a reason why a workload
                              does not use the Secret as the contract requires.
                            properties:
                              path:
                                description: Path of the field in the Pod template.
                                type: string
                              reason:
                                description: Reason why this field does not match
                                  the contract.
                                type: string
                            required:
                            - path
                            - reason
                            type: object
                          type: array
                        injection:
                          description: Injection of variables into the workload. Only
                            contracts with injection.mode EnvVars have it.
                          properties:
                            reason:
                              description: Reason is VariablesPresent, or the reason
                                why the workload does not have all variables.
                              type: string
                            variables:
                              description: |-
                                Variables that the workload must approve, in the format CONTAINER/VARIABLE=SECRET/KEY. Only the
                                first 64 are listed.
                              items:
                                type: string
                              type: array
                          required:
                          - reason
                          type: object
                        kind:
                          description: Kind of the workload.
                          type: string
                        name:
                          description: Name of the workload.
                          type: string
                        reason:
                          description: Reason for the value of configured.
                          type: string
                        restart:
                          description: Restart of the workload. Only contracts with
                            rotation.restartOnChange have it.
                          properties:
                            reason:
                              description: Reason is the progress of the restart,
                                or the reason why there is none.
                              type: string
                            time:
                              description: Time is when the provider last restarted
                                the workload.
                              format: date-time
                              type: string
                          required:
                          - reason
                          type: object
                        useCount:
                          description: UseCount is the number of all uses.
                          format: int32
                          type: integer
                        uses:
                          description: |-
                            Uses of the Secret in the Pod template, including init containers. Only the
                            first 8 are listed, those with reasons first.
                          items:
                            description: A WorkloadUse is a field of a Pod template
                              that uses the Secret. It is for information only.
                            properties:
                              form:
                                description: 'Form of the use: Env, EnvFrom, Volume,
                                  Projected, SubPath or ImagePullSecret.'
                                type: string
                              needsRestart:
                                description: NeedsRestart is true if a running Pod
                                  gets new values only after a restart.
                                type: boolean
                              path:
                                description: Path of the field in the Pod template.
                                type: string
                              reasons:
                                description: |-
                                  Reasons why the use may be a mistake: OptionalReferenceNotAllowed, KeyNotProjected,
                                  KeyNotPortable or KeyNotFound.
                                items:
                                  description: A ConditionReason represents the reason
                                    a resource is in a condition.
                                  type: string
                                type: array
                            required:
                            - form
                            - path
                            type: object
                          type: array
                      required:
                      - apiVersion
                      - configured
                      - kind
                      - name
                      - reason
                      type: object
                    type: array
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
            x-kubernetes-map-type: atomic
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
