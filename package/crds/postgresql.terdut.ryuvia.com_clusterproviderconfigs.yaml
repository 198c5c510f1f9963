---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.20.1
  name: clusterproviderconfigs.postgresql.terdut.ryuvia.com
spec:
  group: postgresql.terdut.ryuvia.com
  names:
    categories:
    - crossplane
    - providerconfig
    - terdut
    kind: ClusterProviderConfig
    listKind: ClusterProviderConfigList
    plural: clusterproviderconfigs
    singular: clusterproviderconfig
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Healthy')].status
      name: HEALTHY
      type: string
    - jsonPath: .spec.host
      name: HOST
      type: string
    - jsonPath: .status.server.serverVersion
      name: VERSION
      type: string
    - jsonPath: .status.users
      name: USERS
      priority: 1
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A ClusterProviderConfig configures access to a PostgreSQL server for the PGDatabases of all
          namespaces. Administrators manage it.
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
            description: A ClusterProviderConfigSpec is the desired state of a ClusterProviderConfig.
            properties:
              adoptions:
                description: Adoptions allow PGDatabases to take over existing databases.
                items:
                  description: |-
                    An Adoption is an administrator's permission to take over existing databases and their roles.

                    For one database, it names the recorded owner (a UID, or Unregistered) and the new owner:
                    {database: orders, from: Unregistered, to: shop/orders}. For all databases, it has only from:
                      - Retained: a new object gets what a deleted object with the same name left behind.
                      - ControlPlane/UID: an object replaces the one with the same name in that previous cluster.
                      - Original/TIME: this cluster, restored from a backup, replaces the one last active at TIME.
                      - Server/ID: the provider accepts this upgrade or restore of the server.
                  properties:
                    database:
                      default: '*'
                      description: 'Database to take over. Default: all.'
                      maxLength: 63
                      minLength: 1
                      type: string
                    from:
                      description: |-
                        From is the UID of the recorded owner of one external resource, or Unregistered if it has none.
                        For all external resources, it is Retained or ControlPlane/UID. PostgreSQL also has Original/TIME
                        and Server/ID. See docs/operations/restore.md.
                      maxLength: 64
                      minLength: 1
                      type: string
                    recreate:
                      description: |-
                        Recreate allows the provider to create an external resource again after it was lost with its
                        data.
                      type: boolean
                    to:
                      description: |-
                        To is the new owner as namespace/name: the Tenant, or the managed resource if it does not
                        belong to a composite resource.
                      maxLength: 317
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                      type: string
                  required:
                  - from
                  type: object
                  x-kubernetes-validations:
                  - message: set both database and to, or neither
                    rule: has(self.to) == (self.database != '*')
                  - message: set database, from and to, or only from with Retained,
                      ControlPlane/UID, Original/TIME or Server/ID
                    rule: has(self.to) != self.from.matches('^(Retained|(ControlPlane|Server)/.+|Original/[0-9-]{10}T[0-9:]{8}Z)$')
                  - message: recreate requires database and to
                    rule: has(self.to) || !has(self.recreate)
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - database
                - from
                x-kubernetes-list-type: map
              allowedNamespaces:
                default:
                  from: All
                description: |-
                  AllowedNamespaces are the namespaces whose PGDatabases can create databases on this server.
                  Existing databases are not affected.
                properties:
                  from:
                    default: All
                    description: From is All for all namespaces, or Selector for the
                      namespaces that selector matches.
                    enum:
                    - All
                    - Selector
                    type: string
                  selector:
                    description: Selector matches the labels of namespaces.
                    properties:
                      matchExpressions:
                        description: matchExpressions is a list of label selector
                          requirements. The requirements are ANDed.
                        items:
                          description: |-
                            A label selector requirement is a selector that contains values, a key, and an operator that
                            relates the key and values.
                          properties:
                            key:
                              description: key is the label key that the selector
                                applies to.
                              type: string
                            operator:
                              description: |-
                                operator represents a key's relationship to a set of values.
                                Valid operators are In, NotIn, Exists and DoesNotExist.
                              type: string
                            values:
                              description: |-
                                values is an array of string values. If the operator is In or NotIn,
                                the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                the values array must be empty. This array is replaced during a strategic
                                merge patch.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - key
                          - operator
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      matchLabels:
                        additionalProperties:
                          type: string
                        description: |-
                          matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                          map is equivalent to an element of matchExpressions, whose key field is "key", the
                          operator is "In", and the values array contains only "value". The requirements are ANDed.
                        type: object
                    type: object
                    x-kubernetes-map-type: atomic
                type: object
                x-kubernetes-validations:
                - message: set selector if and only if from is Selector
                  rule: has(self.selector) == (self.from == 'Selector')
              caBundle:
                description: |-
                  CABundle contains CA certificates in PEM format to verify the server's certificate. Default:
                  the CA certificates of the provider's image.
                maxLength: 65536
                type: string
              caBundleRef:
                description: CABundleRef selects the CA certificates in a Secret.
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
                  namespace:
                    description: Namespace of the Secret.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - key
                - name
                - namespace
                type: object
              clientCertificateRef:
                description: ClientCertificateRef names a kubernetes.io/tls Secret
                  with the provider's client certificate.
                properties:
                  name:
                    description: Name of the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace of the Secret.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - name
                - namespace
                type: object
              connectRoles:
                description: |-
                  ConnectRoles get CONNECT on all databases, for poolers, monitoring and backups. The provider
                  ignores roles that do not exist, and roles of tenants.
                items:
                  maxLength: 63
                  minLength: 1
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              consumer:
                description: |-
                  Consumer contains the connection settings for applications, if they differ from those of the
                  provider.
                properties:
                  caBundle:
                    description: |-
                      CABundle contains CA certificates in PEM format, with which applications verify the server.
                      It is shown in the status of PGDatabases.
                    maxLength: 65536
                    type: string
                  host:
                    description: Host is the DNS name that applications connect to.
                    maxLength: 253
                    type: string
                  hostaddr:
                    description: |-
                      HostAddr is an IP address that applications can connect to instead of resolving host. TLS
                      still verifies host.
                    maxLength: 45
                    type: string
                  port:
                    description: Port that applications connect to.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  skipLoginCheck:
                    description: |-
                      SkipLoginCheck says that the provider cannot reach this address. It then tests logins only at
                      its own address, and the condition LoginVerified says so.
                    type: boolean
                type: object
              credentials:
                description: |-
                  Credentials of the role that the provider logs in as. It needs CREATEDB and CREATEROLE, but
                  not SUPERUSER.
                properties:
                  passwordKey:
                    default: password
                    description: PasswordKey is the key of the password in the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                  secretRef:
                    description: SecretRef names a Secret.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: Namespace of the Secret.
                        maxLength: 63
                        minLength: 1
                        type: string
                    required:
                    - name
                    - namespace
                    type: object
                  usernameKey:
                    default: username
                    description: UsernameKey is the key of the user name in the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - secretRef
                type: object
              database:
                default: postgres
                description: Database that the provider connects to for administration.
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: template databases cannot be used for connections
                  rule: self != 'template0' && self != 'template1'
              defaultSettings:
                additionalProperties:
                  description: A SettingValue is the value of a PostgreSQL parameter,
                    as in postgresql.conf without the quotes.
                  maxLength: 512
                  pattern: ^[^\x00]*$
                  type: string
                description: DefaultSettings apply to all databases that do not have
                  the same key in their settings.
                maxProperties: 64
                type: object
              host:
                description: Host is the DNS name of the server. TLS verifies it,
                  even if hostaddr is set.
                maxLength: 253
                minLength: 1
                type: string
              hostaddr:
                description: HostAddr is an IP address to connect to instead of resolving
                  host.
                maxLength: 45
                type: string
              limits:
                description: Limits for each database and for each namespace.
                properties:
                  connectionLimit:
                    description: |-
                      ConnectionLimit is the highest owner.connectionLimit that a PGDatabase can set. -1 (no limit)
                      is then not allowed. Default: any value.
                    format: int32
                    maximum: 262143
                    minimum: 1
                    type: integer
                  databasesPerNamespace:
                    description: |-
                      DatabasesPerNamespace is how many databases a namespace can have on this server, including
                      retained databases of deleted objects. Default: any number.
                    format: int32
                    minimum: 1
                    type: integer
                type: object
              maxConnections:
                default: 8
                description: |-
                  MaxConnections limits how many connections the provider has to this server at the same time,
                  including those for login checks.
                format: int32
                maximum: 200
                minimum: 3
                type: integer
              plaintextPasswords:
                description: |-
                  PlaintextPasswords makes the provider send passwords instead of SCRAM verifiers, for servers that
                  refuse verifiers. The server can then log them. It needs the sslMode verify-full.
                type: boolean
              port:
                default: 5432
                description: Port of the server.
                format: int32
                maximum: 65535
                minimum: 1
                type: integer
              registryDatabase:
                default: terdut
                description: |-
                  RegistryDatabase is the database in which the provider records the owner of each database.
                  The provider creates it if it does not exist.
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: registryDatabase is immutable
                  rule: self == oldSelf
                - message: registryDatabase must be at most 63 bytes
                  rule: bytes(self).size() <= 63
                - message: template databases cannot be used for connections
                  rule: self != 'template0' && self != 'template1'
              rotation:
                description: Rotation says how long a previous credential works if
                  its object sets no overlap.
                properties:
                  maxOverlap:
                    default: 168h
                    description: MaxOverlap is when the previous login ends, even
                      if it is still in use.
                    type: string
                  minOverlap:
                    default: 24h
                    description: MinOverlap is how long the previous login always
                      works. After that, it ends once it is unused.
                    type: string
                type: object
                x-kubernetes-validations:
                - message: minOverlap must be from 1s to maxOverlap
                  rule: duration(self.minOverlap) >= duration('1s') && duration(self.minOverlap)
                    <= duration(self.maxOverlap)
              sslMode:
                default: verify-full
                description: SSLMode for connections of the provider and of applications.
                enum:
                - disable
                - require
                - verify-ca
                - verify-full
                type: string
              templates:
                description: |-
                  Templates that teams can choose, in addition to template0. The entry named default applies to
                  new databases that name no template.
                items:
                  description: A Template is a template database that an administrator
                    offers.
                  properties:
                    database:
                      description: Database to copy. It must have IS_TEMPLATE set,
                        and an owner with CREATEDB or SUPERUSER.
                      maxLength: 63
                      minLength: 1
                      type: string
                    name:
                      description: Name by which teams choose the template.
                      maxLength: 63
                      minLength: 1
                      type: string
                  required:
                  - database
                  - name
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              verifyInterval:
                description: |-
                  VerifyInterval is how often the provider checks the login and the extensions of an unchanged
                  database. Default: the value of the provider's flag --verify-interval.
                type: string
                x-kubernetes-validations:
                - message: verifyInterval must be at least 10s
                  rule: duration(self) >= duration('10s')
            required:
            - credentials
            - host
            type: object
            x-kubernetes-validations:
            - message: set at most one of caBundle and caBundleRef
              rule: '!(has(self.caBundle) && has(self.caBundleRef))'
          status:
            description: A ProviderConfigStatus is the observed state of a provider
              config.
            properties:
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
              heartbeat:
                description: Heartbeat of this cluster on the server.
                properties:
                  last:
                    description: Last heartbeat that the provider has written to the
                      registry.
                    format: date-time
                    type: string
                  next:
                    description: Next heartbeat that the provider will write to the
                      registry.
                    format: date-time
                    type: string
                required:
                - last
                - next
                type: object
              observedGeneration:
                description: ObservedGeneration is the metadata.generation that the
                  conditions describe.
                format: int64
                type: integer
              server:
                description: Server is the result of the last health check.
                properties:
                  change:
                    description: Change is set after an upgrade or a restore from
                      a dump, until an administrator accepts it.
                    properties:
                      databases:
                        description: Databases is the number of databases with a new
                          identity.
                        format: int64
                        type: integer
                      from:
                        description: From is the value for the entry in spec.adoptions
                          that accepts exactly this change.
                        type: string
                      roles:
                        description: Roles is the number of roles with a new identity.
                        format: int64
                        type: integer
                    required:
                    - databases
                    - from
                    - roles
                    type: object
                  missingPrivileges:
                    description: |-
                      MissingPrivileges are the privileges that the provider's role needs but does not have,
                      sorted.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                  retainedDatabases:
                    description: |-
                      RetainedDatabases is the number of databases on the server that deleted objects of this
                      cluster left behind.
                    format: int64
                    type: integer
                  serverIdentity:
                    description: ServerIdentity is the system identifier of the server.
                      initdb creates it.
                    type: string
                  serverVersion:
                    description: ServerVersion is the version of PostgreSQL, for example
                      16.4.
                    type: string
                  tls:
                    description: 'TLS is the TLS version of the connection. Empty:
                      the connection is not encrypted.'
                    type: string
                  warnings:
                    description: Warnings are restrictions and risks of the server.
                      kubectl terdut doctor prints them.
                    items:
                      description: A ServerWarning is a problem that only an administrator
                        can fix.
                      properties:
                        fix:
                          description: Fix is the next step.
                          type: string
                        message:
                          description: Message describes the problem.
                          type: string
                      required:
                      - fix
                      - message
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              unlistedLogins:
                description: |-
                  UnlistedLogins are the roles of logins that their Tenant does not list any more, for example
                  after a restore. The provider disables them. The list has at most 100 entries.
                items:
                  description: An UnlistedLogin is a role that the provider created
                    for a login which its Tenant does not list.
                  properties:
                    error:
                      description: 'Error says why the role may still have access.
                        Empty: it has no LOGIN and no session.'
                      type: string
                    role:
                      description: Role is the name of the role.
                      type: string
                    tenant:
                      description: Tenant is the namespace/name of the Tenant.
                      type: string
                  required:
                  - role
                  - tenant
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              users:
                description: Users of this provider configuration.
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
