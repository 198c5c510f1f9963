---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: pglogins.postgresql.terdut.ryuvia.com
spec:
  group: postgresql.terdut.ryuvia.com
  names:
    categories:
    - crossplane
    - managed
    - terdut
    kind: PGLogin
    listKind: PGLoginList
    plural: pglogins
    singular: pglogin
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
    - jsonPath: .spec.forProvider.access
      name: ACCESS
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
          A PGLogin manages an additional login role of a database, which can read it, write to it, or act as
          its owner. Its external name is the name of the role.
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
            description: A PGLoginSpec is the desired state of a PGLogin.
            properties:
              forProvider:
                description: PGLoginParameters are the desired state of a login.
                properties:
                  access:
                    description: |-
                      Access is ReadOnly, ReadWrite or Owner. ReadOnly and ReadWrite apply to all current and future
                      tables, views and sequences of the owner, in all schemas. Owner can also create, change and
                      drop objects.
                    enum:
                    - ReadOnly
                    - ReadWrite
                    - Owner
                    type: string
                  connectionLimit:
                    default: -1
                    description: |-
                      ConnectionLimit is how many connections the role can have at the same time. -1 means no
                      limit.
                    format: int32
                    maximum: 262143
                    minimum: -1
                    type: integer
                    x-kubernetes-validations:
                    - message: 'connectionLimit 0 would block all connections: use
                        -1 for no limit'
                      rule: self != 0
                  databaseRef:
                    description: |-
                      DatabaseRef names the PGDatabase of this namespace that the login can use. Both must have the
                      same providerConfigRef.
                    properties:
                      name:
                        description: Name of the PGDatabase.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-validations:
                    - message: databaseRef is immutable
                      rule: self == oldSelf
                  deletionPolicy:
                    default: Delete
                    description: |-
                      DeletionPolicy says what happens to the role when this object is deleted. Delete revokes its
                      privileges and drops it. The data of the database always stays.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  loginCheck:
                    description: |-
                      LoginCheck tests the credentials in a Secret. This object is Ready only after a successful
                      login.
                    properties:
                      secretRef:
                        description: SecretRef names the Secret with the credentials,
                          in this namespace.
                        properties:
                          name:
                            description: Name of the Secret.
                            maxLength: 253
                            minLength: 1
                            type: string
                          passwordKey:
                            default: password
                            description: PasswordKey is the key of the password in
                              the Secret.
                            maxLength: 253
                            minLength: 1
                            type: string
                          usernameKey:
                            default: username
                            description: UsernameKey is the key of the user name in
                              the Secret.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                  passwordFrom:
                    description: |-
                      PasswordFrom is the source of the role's password. The provider sends only its SCRAM-SHA-256
                      verifier to the server.
                    properties:
                      baoSecretRef:
                        description: |-
                          BaoSecretRef selects a key of a BaoSecret of this namespace. The provider reads the password
                          from OpenBao and does not store it in Kubernetes.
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
                      secretKeyRef:
                        description: SecretKeyRef selects a key of a Secret of this
                          namespace.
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
                    type: object
                    x-kubernetes-validations:
                    - message: set exactly one of baoSecretRef and secretKeyRef
                      rule: has(self.baoSecretRef) != has(self.secretKeyRef)
                  role:
                    description: |-
                      Role is the name of the login role, at most 63 bytes. Upper-case letters and special
                      characters are allowed, as in a quoted SQL identifier.
                    maxLength: 63
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: role is immutable
                      rule: self == oldSelf
                    - message: role must be at most 63 bytes
                      rule: bytes(self).size() <= 63
                    - message: role is reserved by PostgreSQL
                      rule: '!self.startsWith(''pg_'') && !(self in [''public'', ''none'',
                        ''postgres''])'
                    - message: role must not contain NUL
                      rule: '!self.contains(''\u0000'')'
                  secondLogin:
                    description: |-
                      SecondLogin allows a rotation without a failed login. It requires loginCheck. Default: a new
                      password replaces the previous one at once.
                    properties:
                      leakedAt:
                        description: |-
                          LeakedAt reports a leak: a later time than before makes the provider revoke both roles. It then
                          applies a new password only if its source has this same time: in rotation.leakedAt of the
                          BaoSecret, or in the key leakedAt of the Secret.
                        format: date-time
                        type: string
                      name:
                        description: |-
                          Name of the role, at most 63 bytes. The provider creates the role when it first finds this user
                          name. Its sessions act as the first role, and have the same privileges.
                        maxLength: 63
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: secondLogin.name is immutable
                          rule: self == oldSelf
                        - message: secondLogin.name must be at most 63 bytes
                          rule: bytes(self).size() <= 63
                        - message: secondLogin.name is reserved by PostgreSQL
                          rule: '!self.startsWith(''pg_'') && !(self in [''public'',
                            ''none'', ''postgres''])'
                        - message: secondLogin.name must not contain NUL
                          rule: '!self.contains(''\u0000'')'
                      overlap:
                        description: |-
                          Overlap is how long the previous login works after the Secret of loginCheck has the new one. A
                          change can only shorten an overlap that has begun. Default: see rotation of the provider config.
                        type: string
                        x-kubernetes-validations:
                        - message: overlap must not be negative
                          rule: duration(self) >= duration('0s')
                      usernameKey:
                        description: |-
                          UsernameKey is the key of the user name in the BaoSecret or Secret of passwordFrom. The user
                          name must be the name of the first role or of the second login. To rotate the password, change
                          the user name and the password at the same time.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    - usernameKey
                    type: object
                  validUntil:
                    description: |-
                      ValidUntil is when the login expires, for example 2030-01-31T18:00:00Z. From then on, the server
                      rejects its password, and the provider ends its sessions.
                    format: date-time
                    type: string
                    x-kubernetes-validations:
                    - message: the year must be from 2000 to 9998
                      rule: self.getFullYear() >= 2000 && self.getFullYear() < 9999
                required:
                - access
                - databaseRef
                - passwordFrom
                - role
                type: object
                x-kubernetes-validations:
                - message: 'secondLogin cannot be removed: its role may exist'
                  rule: '!has(oldSelf.secondLogin) || has(self.secondLogin)'
                - message: secondLogin.name must differ from role
                  rule: '!has(self.secondLogin) || self.secondLogin.name != self.role'
                - message: secondLogin requires loginCheck
                  rule: '!has(self.secondLogin) || has(self.loginCheck)'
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
            description: A PGLoginStatus is the observed state of a PGLogin.
            properties:
              atProvider:
                description: A PGLoginObservation is the observed state of a login.
                properties:
                  credentialVersion:
                    description: CredentialVersion is the version of the password
                      that last logged in successfully.
                    properties:
                      id:
                        description: ID is an opaque value that changes with the password.
                        type: string
                      kv:
                        description: KV is the version of the KV secret, if the password
                          comes from a BaoSecret.
                        properties:
                          createdTime:
                            description: CreatedTime is when this version was written.
                            format: date-time
                            type: string
                          version:
                            description: Version is the number of the version of the
                              KV secret.
                            format: int64
                            type: integer
                        type: object
                    required:
                    - id
                    type: object
                  leakedAt:
                    description: LeakedAt is the last value of secondLogin.leakedAt
                      for which both roles were revoked.
                    format: date-time
                    type: string
                  login:
                    description: Login is the role that last logged in successfully
                      with the password.
                    type: string
                  loginVerifiedSecret:
                    description: |-
                      LoginVerifiedSecret is the version of the Secret of loginCheck that last logged in successfully:
                      its UID and resource version.
                    type: string
                  loginVerifiedTime:
                    description: LoginVerifiedTime is when the current credentials
                      of loginCheck first logged in successfully.
                    format: date-time
                    type: string
                  previousLogin:
                    description: PreviousLogin is set while the login of the previous
                      credential still works.
                    properties:
                      keptUntil:
                        description: |-
                          KeptUntil is the end of minOverlap. After this time, the login ends once it is unused. It is
                          set only when secondLogin.overlap is not.
                        format: date-time
                        type: string
                      lastUsedTime:
                        description: LastUsedTime is approximately when the provider
                          last saw a session.
                        format: date-time
                        type: string
                      name:
                        description: Name of the role.
                        type: string
                      overdue:
                        description: |-
                          Overdue is true if the login is still in use after half of secondLogin.overlap. When that is
                          not set, half of minOverlap applies.
                        type: boolean
                      podsChecked:
                        description: |-
                          PodsChecked is true if the provider could list the Pods of the namespace. Otherwise it only sees
                          sessions, and can miss short ones.
                        type: boolean
                      users:
                        description: Users are up to five Pods and five clients that
                          use the login now.
                        items:
                          description: A LoginUser is a Pod that was created before
                            the Secret changed, or a client with open sessions.
                          properties:
                            address:
                              description: Address of the client.
                              type: string
                            application:
                              description: Application is the application_name of
                                the sessions.
                              type: string
                            pod:
                              description: Pod is the name of the Pod.
                              type: string
                            since:
                              description: Since is when the Pod was created, or when
                                the oldest session started.
                              format: date-time
                              type: string
                          required:
                          - since
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      validUntil:
                        description: ValidUntil is when the login ends, even if it
                          is in use. It is set when the overlap begins.
                        format: date-time
                        type: string
                    required:
                    - name
                    type: object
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
