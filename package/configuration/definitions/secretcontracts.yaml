# Generated from the Go types in apis; run make generate instead of editing it.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: secretcontracts.terdut.ryuvia.com
spec:
  defaultCompositionRef:
    name: secretcontracts.terdut.ryuvia.com
  group: terdut.ryuvia.com
  names:
    categories:
    - terdut
    kind: SecretContract
    listKind: SecretContractList
    plural: secretcontracts
    shortNames:
    - scn
    singular: secretcontract
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Satisfied')].status
      name: SATISFIED
      type: string
    - jsonPath: .status.conditions[?(@.type=='Satisfied')].reason
      name: REASON
      type: string
    - jsonPath: .spec.secretRef.name
      name: SECRET
      type: string
    - jsonPath: .status.missingKeyCount
      name: MISSING
      type: integer
    - jsonPath: .status.violationCount
      name: VIOLATIONS
      type: integer
    name: v1alpha1
    referenceable: true
    schema:
      openAPIV3Schema:
        description: |-
          A SecretContract lists what an application requires of a Secret, and its status reports whether
          the Secret matches. It can create the Secret, see provision, and restart workloads after a change,
          see rotation.restartOnChange. It does not change the application otherwise.
        properties:
          spec:
            description: A SecretContractSpec is what an application requires of a
              Secret.
            properties:
              checkRequest:
                description: |-
                  CheckRequest is any string. When you change it, the Secret is checked again, and then the
                  string is copied to the status.
                maxLength: 128
                type: string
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
                        set any variable: use EnvVars, or write envFrom in the workload'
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
              provision:
                description: |-
                  Provision creates the Secret from a secret in OpenBao. Unset: the Secret is managed
                  elsewhere.
                properties:
                  baoRef:
                    default:
                      name: default
                    description: BaoRef names the ClusterProviderConfig (openbao.terdut.ryuvia.com)
                      of the OpenBao server.
                    properties:
                      name:
                        description: Name of the ClusterProviderConfig.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - message: baoRef is immutable
                      rule: self == oldSelf
                  keys:
                    description: |-
                      Keys of the secret in OpenBao. If you add other keys in OpenBao, they are copied to the
                      Secret too. Use this for values that cannot be generated and must not be in a manifest.
                    items:
                      description: A ProvisionedKey is a key of a Secret that is created
                        for the contract.
                      properties:
                        generate:
                          description: Generate a random value. It is stored only
                            in OpenBao and in the Secret.
                          properties:
                            length:
                              default: 32
                              description: Length of the value in characters.
                              format: int32
                              maximum: 1024
                              minimum: 16
                              type: integer
                            symbols:
                              description: Symbols adds punctuation characters to
                                the letters and digits.
                              type: boolean
                          type: object
                        name:
                          description: Name of the key. It must also be in requiredKeys.
                          maxLength: 253
                          minLength: 1
                          pattern: ^[A-Za-z0-9._-]+$
                          type: string
                        value:
                          description: |-
                            Value in clear text. Users who can read this contract can read it, so do not use it for
                            passwords.
                          maxLength: 65536
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of value and generate
                        rule: has(self.value) != has(self.generate)
                    maxItems: 64
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  path:
                    description: |-
                      Path of the secret in OpenBao, below <mount>/contracts/<namespace>/. Default: the name of the
                      contract.
                    maxLength: 400
                    minLength: 1
                    pattern: ^[^\x00-\x1f\x7f]+$
                    type: string
                    x-kubernetes-validations:
                    - message: path is immutable
                      rule: self == oldSelf
                    - message: path must not have empty, . or .. segments, nor a leading
                        or trailing slash
                      rule: self.split('/').all(s, s != '' && s != '.' && s != '..')
                  rotation:
                    description: Rotation generates new values.
                    properties:
                      trigger:
                        description: Trigger is any string. When you change it, all
                          generated values are generated again.
                        maxLength: 128
                        pattern: ^[A-Za-z0-9._:-]*$
                        type: string
                    required:
                    - trigger
                    type: object
                  secretStoreRef:
                    default:
                      kind: ClusterSecretStore
                      name: openbao
                    description: |-
                      SecretStoreRef names a SecretStore or ClusterSecretStore of External Secrets for the same
                      OpenBao server. The default store is used only if the ClusterProviderConfig has
                      access.default Shared. Otherwise, the contract uses access.namespaceStore, which can read the
                      secrets of this namespace.
                    properties:
                      kind:
                        default: ClusterSecretStore
                        description: Kind of the store.
                        enum:
                        - ClusterSecretStore
                        - SecretStore
                        type: string
                      name:
                        description: Name of the store.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                required:
                - keys
                type: object
                x-kubernetes-validations:
                - message: path is immutable
                  rule: has(self.path) == has(oldSelf.path)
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
                      description: TLS configures the check of certificates for format
                        TLS.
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
                          description: PrivateKey is the key of the Secret with the
                            private key.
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
                          description: WarningDays is how many days before the expiry
                            of a certificate a warning is reported.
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
                    rule: '!has(self.tls) || (has(self.format) && self.format == ''TLS'')'
                maxItems: 256
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              rotation:
                description: Rotation restarts workloads after a change of the Secret,
                  and limits the age of its data.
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
                description: WorkloadRefs name the workloads that must use the Secret.
                items:
                  description: A WorkloadReference names a workload in the same namespace
                    whose Pods must use the Secret.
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
                  - message: apps/v1 has Deployment, StatefulSet and DaemonSet; batch/v1
                      has Job and CronJob; argoproj.io/v1alpha1 has Rollout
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
            - message: 'set at most one of provision and externalSecretRef: provision
                creates its own ExternalSecret'
              rule: '!has(self.provision) || !has(self.externalSecretRef)'
            - message: provision.keys must only have keys of requiredKeys
              rule: '!has(self.provision) || self.provision.keys.all(k, self.requiredKeys.exists(r,
                r.name == k.name))'
            - message: provision.keys must generate values with a length that requiredKeys
                allows
              rule: '!has(self.provision) || self.provision.keys.all(k, !has(k.generate)
                || self.requiredKeys.all(r, r.name != k.name || (!has(r.minLength)
                || r.minLength <= k.generate.length) && (!has(r.maxLength) || r.maxLength
                >= k.generate.length)))'
            - message: secretRef is immutable while the Secret is provisioned
              rule: '!has(self.provision) || !has(oldSelf.provision) || self.secretRef.name
                == oldSelf.secretRef.name'
            - message: policy.requireExternalSecretReady needs externalSecretRef
              rule: '!has(self.policy) || !has(self.policy.requireExternalSecretReady)
                || !self.policy.requireExternalSecretReady || has(self.externalSecretRef)'
            - message: policy.requireWorkloadReference needs workloadRefs
              rule: '!has(self.policy) || !has(self.policy.requireWorkloadReference)
                || !self.policy.requireWorkloadReference || (has(self.workloadRefs)
                && self.workloadRefs.size() > 0)'
            - message: policy.requireRotationPolicy needs rotation.maxAge
              rule: '!has(self.policy) || !has(self.policy.requireRotationPolicy)
                || !self.policy.requireRotationPolicy || (has(self.rotation) && has(self.rotation.maxAge))'
            - message: injection.mode EnvVars needs workloadRefs with containers,
                and without Jobs and CronJobs
              rule: '!has(self.injection) || self.injection.mode != ''EnvVars'' ||
                (has(self.workloadRefs) && self.workloadRefs.size() > 0 && self.workloadRefs.all(w,
                w.apiVersion == ''apps/v1'' && has(w.containers) && w.containers.size()
                > 0))'
          status:
            description: A SecretContractStatus is the result of the last check. It
              does not contain secret values.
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
                description: CheckRequest is the last checkRequest of the spec that
                  was processed.
                type: string
              kvURL:
                description: |-
                  KVURL is the URL of the secret in OpenBao's API from which the Secret is created. It does not
                  contain a credential.
                type: string
              lastCheckedTime:
                description: LastCheckedTime is when the findings last changed.
                format: date-time
                type: string
              missingKeyCount:
                description: MissingKeyCount is the number of all missing keys.
                format: int32
                type: integer
              missingKeys:
                description: MissingKeys are the required keys that the Secret does
                  not have, sorted.
                items:
                  type: string
                type: array
              nextCheckTime:
                description: |-
                  NextCheckTime is when the findings can change because of time, for example when a certificate
                  expires.
                format: date-time
                type: string
              observedGeneration:
                description: ObservedGeneration is the metadata.generation that this
                  status describes.
                format: int64
                type: integer
              observedSecret:
                description: ObservedSecret is the Secret that was checked.
                properties:
                  dataChangedTime:
                    description: DataChangedTime is when the data of the Secret last
                      changed.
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
                description: Truncated is true if a list does not contain all entries.
                type: boolean
              violationCount:
                description: ViolationCount is the number of all violations.
                format: int32
                type: integer
              violations:
                description: Violations are the findings that make the contract fail,
                  including missing keys, sorted.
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
                description: Warnings are findings that do not make the contract fail.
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
                description: WorkloadStatuses are the results for each workload of
                  the contract.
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
                      description: Findings in the Pod template, sorted by path. Only
                        the first 8 are listed.
                      items:
                        description: A WorkloadFinding is a reason why a workload
                          does not use the Secret as the contract requires.
                        properties:
                          path:
                            description: Path of the field in the Pod template.
                            type: string
                          reason:
                            description: Reason why this field does not match the
                              contract.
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
                          description: Reason is VariablesPresent, or the reason why
                            the workload does not have all variables.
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
                      description: Restart of the workload. Only contracts with rotation.restartOnChange
                        have it.
                      properties:
                        reason:
                          description: Reason is the progress of the restart, or the
                            reason why there is none.
                          type: string
                        time:
                          description: Time is when the provider last restarted the
                            workload.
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
                        description: A WorkloadUse is a field of a Pod template that
                          uses the Secret. It is for information only.
                        properties:
                          form:
                            description: 'Form of the use: Env, EnvFrom, Volume, Projected,
                              SubPath or ImagePullSecret.'
                            type: string
                          needsRestart:
                            description: NeedsRestart is true if a running Pod gets
                              new values only after a restart.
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
        required:
        - spec
        type: object
    served: true
