---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: pgdatabases.postgresql.terdut.ryuvia.com
spec:
  group: postgresql.terdut.ryuvia.com
  names:
    categories:
    - crossplane
    - managed
    - terdut
    kind: PGDatabase
    listKind: PGDatabaseList
    plural: pgdatabases
    shortNames:
    - pgdb
    singular: pgdatabase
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
    - jsonPath: .spec.forProvider.owner.name
      name: OWNER
      type: string
    - jsonPath: .status.conditions[?(@.type=='Ready')].reason
      name: REASON
      priority: 1
      type: string
    - jsonPath: .status.atProvider.usage.size
      name: SIZE
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A PGDatabase manages a PostgreSQL database with its owner role and extensions. Its external name
          is the name of the database.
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
            description: A PGDatabaseSpec is the desired state of a PGDatabase.
            properties:
              forProvider:
                description: PGDatabaseParameters are the desired state of a database
                  and its owner.
                properties:
                  connectionLimit:
                    default: -1
                    description: |-
                      ConnectionLimit is how many connections the database accepts at the same time. -1 means no
                      limit, or that an imported database keeps its limit.
                    format: int32
                    maximum: 262143
                    minimum: -1
                    type: integer
                    x-kubernetes-validations:
                    - message: 'connectionLimit 0 would block all connections: use
                        -1 for no limit'
                      rule: self != 0
                  database:
                    description: |-
                      Database is the name of the database, at most 63 bytes. Upper-case letters and special
                      characters are allowed, as in a quoted SQL identifier. Default: the external name, which is
                      the name of this object unless an administrator sets another.
                    maxLength: 63
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: database is immutable
                      rule: self == oldSelf
                    - message: database must be at most 63 bytes
                      rule: bytes(self).size() <= 63
                    - message: database is a system database of PostgreSQL
                      rule: '!(self in [''postgres'', ''template0'', ''template1''])'
                    - message: database must not contain NUL
                      rule: '!self.contains(''\u0000'')'
                  deletionPolicy:
                    default: Retain
                    description: |-
                      DeletionPolicy says what happens to the database and its owner role when this object is
                      deleted.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  encoding:
                    default: UTF8
                    description: Encoding of the database.
                    maxLength: 32
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: encoding is immutable
                      rule: self == oldSelf
                  extensions:
                    description: |-
                      Extensions to install. The provider installs them with the privileges of the owner. If an
                      extension needs a superuser, an administrator must install it. You can remove an entry only
                      while its extension is not installed.
                    items:
                      description: An Extension is a PostgreSQL extension to install.
                      properties:
                        name:
                          description: Name of the extension.
                          maxLength: 63
                          minLength: 1
                          type: string
                        schema:
                          default: public
                          description: |-
                            Schema for the objects of the extension. If the extension is in another schema and is
                            relocatable, the provider moves it.
                          maxLength: 63
                          minLength: 1
                          type: string
                        version:
                          description: |-
                            Version of the extension. Default: the server's default version when the extension is
                            installed, without later updates.
                          maxLength: 63
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  import:
                    description: |-
                      Import has the options for a database that the provider did not create. An administrator must
                      allow the import. Without this field, the owner role keeps its password and connection limit.
                    properties:
                      passwordFrom:
                        description: |-
                          PasswordFrom selects a key of a Secret of this namespace with the role's current password, for
                          applications with a fixed user name. The provider tests it, and a Tenant then copies it once.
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
                      revokeOldPassword:
                        description: |-
                          RevokeOldPassword ends the role's old password and its sessions, as soon as the Secret has the
                          new credential. Default: the old password keeps working.
                        type: boolean
                    type: object
                    x-kubernetes-validations:
                    - message: 'passwordFrom keeps the old password: to end it, rotate
                        it'
                      rule: '!has(self.passwordFrom) || !has(self.revokeOldPassword)
                        || !self.revokeOldPassword'
                  locale:
                    description: 'Locale (LC_COLLATE and LC_CTYPE) of the database.
                      Default: the locale of the template.'
                    maxLength: 63
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: locale is immutable
                      rule: self == oldSelf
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
                  owner:
                    description: Owner is the login role that owns the database.
                    properties:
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
                        - message: 'connectionLimit 0 would block all connections:
                            use -1 for no limit'
                          rule: self != 0
                      name:
                        description: |-
                          Name of the role, at most 63 bytes. Upper-case letters and special characters are allowed, as
                          in a quoted SQL identifier.
                        maxLength: 63
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: owner.name is immutable
                          rule: self == oldSelf
                        - message: owner.name must be at most 63 bytes
                          rule: bytes(self).size() <= 63
                        - message: owner.name is reserved by PostgreSQL
                          rule: '!self.startsWith(''pg_'') && !(self in [''public'',
                            ''none'', ''postgres''])'
                        - message: owner.name must not contain NUL
                          rule: '!self.contains(''\u0000'')'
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
                            description: SecretKeyRef selects a key of a Secret of
                              this namespace.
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
                      secondLogin:
                        description: |-
                          SecondLogin allows a rotation without a failed login. It requires loginCheck, which shows when
                          applications have the new credential. Default: a new password replaces the previous one at
                          once.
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
                    required:
                    - name
                    - passwordFrom
                    type: object
                    x-kubernetes-validations:
                    - message: 'owner.secondLogin cannot be removed: its role may
                        exist'
                      rule: '!has(oldSelf.secondLogin) || has(self.secondLogin)'
                    - message: owner.secondLogin.name must differ from owner.name
                      rule: '!has(self.secondLogin) || self.secondLogin.name != self.name'
                  restrictNames:
                    description: |-
                      RestrictNames requires that a new database or owner role has the default name of a Tenant, or
                      begins with the namespace and an underscore, such as shop_orders. Existing ones are exempt. Set
                      it in compositions whose users choose the names.
                    type: boolean
                  schemas:
                    description: |-
                      Schemas to create for the owner, before the extensions. If you remove an entry, its schema
                      stays.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: a schema must have at most 63 bytes, no NUL, and
                          not begin with pg_
                        rule: bytes(self).size() <= 63 && !self.startsWith('pg_')
                          && !self.contains('\u0000')
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  settings:
                    additionalProperties:
                      description: A SettingValue is the value of a PostgreSQL parameter,
                        as in postgresql.conf without the quotes.
                      maxLength: 512
                      pattern: ^[^\x00]*$
                      type: string
                    description: |-
                      Settings for new sessions of all logins, such as statement_timeout or search_path. They
                      override defaultSettings of the provider config. If you remove a key, the provider resets it.
                    maxProperties: 64
                    type: object
                  template:
                    default: default
                    description: |-
                      Template is template0, or a name in templates of the provider config. If that has no entry
                      named default, the default is template0.
                    maxLength: 63
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: template is immutable
                      rule: self == oldSelf
                  terminateConnections:
                    description: |-
                      TerminateConnections closes open connections to drop the database. Otherwise, the deletion
                      waits until the database has no connections.
                    type: boolean
                required:
                - owner
                type: object
                x-kubernetes-validations:
                - message: database is immutable
                  rule: has(self.database) == has(oldSelf.database)
                - message: locale is immutable
                  rule: has(self.locale) == has(oldSelf.locale)
                - message: owner.secondLogin requires loginCheck
                  rule: '!has(self.owner.secondLogin) || has(self.loginCheck)'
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
            description: A PGDatabaseStatus is the observed state of a PGDatabase.
            properties:
              atProvider:
                description: PGDatabaseObservation is the observed state of a database
                  and its owner.
                properties:
                  connectRoles:
                    description: ConnectRoles are the roles of the provider config
                      that have CONNECT.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  consumer:
                    description: A ConsumerObservation contains the connection settings
                      for applications.
                    properties:
                      caBundle:
                        description: CABundle contains CA certificates in PEM format,
                          with which applications verify the server.
                        type: string
                      host:
                        description: Host name for applications, which TLS verifies.
                        type: string
                      hostaddr:
                        description: HostAddr is an IP address that applications can
                          connect to instead of resolving host.
                        type: string
                      port:
                        description: Port for applications.
                        format: int32
                        type: integer
                      sslMode:
                        description: |-
                          An SSLMode is how a connection is encrypted and how the server is verified, as in libpq's
                          sslmode. The modes allow and prefer are not supported, because they can fall back to an
                          unencrypted connection.
                        enum:
                        - disable
                        - require
                        - verify-ca
                        - verify-full
                        type: string
                    type: object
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
                  databaseOID:
                    description: DatabaseOID is the object identifier (OID) of the
                      database.
                    format: int64
                    type: integer
                  deletionPolicy:
                    description: DeletionPolicy that applies if this object is deleted
                      now.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  encoding:
                    description: Encoding of the database.
                    type: string
                  extensions:
                    description: Extensions of the spec that are installed.
                    items:
                      description: An ExtensionObservation is an installed extension.
                      properties:
                        name:
                          description: Name of the extension.
                          maxLength: 63
                          type: string
                        schema:
                          description: Schema of the extension.
                          type: string
                        version:
                          description: Version of the extension.
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  import:
                    description: Import is set while the owner role of an imported
                      database has its old password.
                    properties:
                      passwordFrom:
                        description: PasswordFrom is import.passwordFrom, after a
                          login with it has succeeded.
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
                      username:
                        description: |-
                          Username for the credential: the second login, or the owner role if there is no second login
                          or import.passwordFrom is set.
                        type: string
                    required:
                    - username
                    type: object
                  leakedAt:
                    description: LeakedAt is the last value of secondLogin.leakedAt
                      for which both roles were revoked.
                    format: date-time
                    type: string
                  locale:
                    description: Locale of the database.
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
                  owner:
                    description: Owner is the name of the role that owns the database.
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
                  registry:
                    description: |-
                      A RegistryObservation is the entry for the database in the ownership registry, a table on the
                      server that records the owner of each database.
                    properties:
                      recordedOwner:
                        description: RecordedOwner is the owning object.
                        properties:
                          name:
                            description: Name of the owning object.
                            type: string
                          namespace:
                            description: Namespace of the owning object.
                            type: string
                          otherCluster:
                            description: OtherCluster is true if the object is in
                              another cluster.
                            type: boolean
                          uid:
                            description: UID of the owning object.
                            type: string
                        required:
                        - name
                        - namespace
                        - uid
                        type: object
                      retained:
                        description: Retained is true when the recorded owner was
                          deleted with deletionPolicy Retain.
                        type: boolean
                    type: object
                  serverIdentity:
                    description: ServerIdentity is the system identifier of the server.
                    type: string
                  serverVersion:
                    description: ServerVersion is the version of PostgreSQL.
                    type: string
                  settings:
                    description: Settings are the names of the settings that the provider
                      has applied.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  usage:
                    description: |-
                      A UsageObservation has the approximate usage of a database. It is measured every few minutes, and
                      updated here only after a clear change. Metrics have the exact values.
                    properties:
                      connectionLimit:
                        description: |-
                          ConnectionLimit is the limit of the database or of its owner, whichever is reached first. It
                          is missing if there is no limit.
                        format: int32
                        type: integer
                      connections:
                        description: Connections in use, of those that ConnectionLimit
                          applies to.
                        format: int32
                        type: integer
                      size:
                        description: Size of the database on disk, for example 850Mi.
                        type: string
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
        x-kubernetes-validations:
        - fieldPath: .spec.forProvider.extensions
          message: 'installed extensions cannot be removed, because that could drop
            data: keep their entries'
          rule: '!has(oldSelf.status) || !has(oldSelf.status.atProvider) || !has(oldSelf.status.atProvider.extensions)
            || !has(oldSelf.spec.forProvider.extensions) || oldSelf.status.atProvider.extensions.all(i,
            !oldSelf.spec.forProvider.extensions.exists(o, o.name == i.name) || has(self.spec.forProvider.extensions)
            && self.spec.forProvider.extensions.exists(n, n.name == i.name))'
    served: true
    storage: true
    subresources:
      status: {}
