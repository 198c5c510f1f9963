# Generated from the Go types in apis; run make generate instead of editing it.
apiVersion: apiextensions.crossplane.io/v1
kind: CompositeResourceDefinition
metadata:
  name: xtenants.terdut.ryuvia.com
spec:
  claimNames:
    categories:
    - terdut
    kind: Tenant
    listKind: TenantList
    plural: tenants
    singular: tenant
  defaultCompositionRef:
    name: xtenants.terdut.ryuvia.com
  group: terdut.ryuvia.com
  names:
    categories:
    - terdut
    kind: XTenant
    listKind: XTenantList
    plural: xtenants
    singular: xtenant
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: PHASE
      type: string
    - jsonPath: .status.conditions[?(@.type=='Available')].reason
      name: REASON
      type: string
    - jsonPath: .status.database
      name: DATABASE
      type: string
    - jsonPath: .status.secretRef.name
      name: SECRET
      type: string
    - jsonPath: .status.credential.createdTime
      name: PASSWORD-AGE
      priority: 1
      type: date
    - jsonPath: .status.conditions[?(@.type=='Available')].message
      name: MESSAGE
      priority: 1
      type: string
    name: v1alpha1
    referenceable: true
    schema:
      openAPIV3Schema:
        description: |-
          A Tenant is a PostgreSQL database with a login role as its owner. OpenBao stores the role's
          password, and a Secret delivers the credentials to applications. A Tenant is Ready after a
          successful login with them.
        properties:
          spec:
            description: A TenantSpec is the desired state of a Tenant.
            properties:
              access:
                description: |-
                  Access says who can read the credential in OpenBao. Default: access.default of the
                  ClusterProviderConfig in baoRef. Unless an administrator has changed it, only ExternalSecrets
                  of this namespace can read the credential.
                properties:
                  kubernetes:
                    description: Kubernetes creates a policy, a role and a SecretStore
                      for this Tenant only.
                    properties:
                      serviceAccountName:
                        description: |-
                          ServiceAccountName is the ServiceAccount of this namespace that External Secrets logs in as.
                          Default: a new ServiceAccount for this purpose.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                        type: string
                    type: object
                  shared:
                    description: |-
                      Shared uses the store in secretStoreRef. Every user who can create an ExternalSecret for that
                      store can read all secrets that the store can read.
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set exactly one of kubernetes and shared
                  rule: '[has(self.kubernetes), has(self.shared)].filter(x, x).size()
                    == 1'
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
              connectionLimit:
                description: |-
                  ConnectionLimit is how many connections the owner role can have at the same time. -1 means no
                  limit. Default: 50.
                format: int32
                maximum: 262143
                minimum: -1
                type: integer
                x-kubernetes-validations:
                - message: 'connectionLimit 0 would block all connections: use -1
                    for no limit'
                  rule: self != 0
              database:
                description: |-
                  Database is the name of the database, at most 63 bytes. Default: a unique name made from the
                  namespace and the name of the Tenant.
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
                - message: database must not contain the control characters U+007F
                    to U+009F
                  rule: '!self.matches(''[\\x{7f}-\\x{9f}]'')'
              deletionPolicy:
                default: Retain
                description: |-
                  DeletionPolicy says what happens to the database, its owner role and the credential in
                  OpenBao when this Tenant is deleted.
                enum:
                - Retain
                - Delete
                type: string
              encoding:
                description: 'Encoding of the database. Default: UTF8.'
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
                  Import has the options for a database that already exists. An administrator must allow the
                  import, which also works without this field. The owner role then keeps its password and
                  connection limit.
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
                  rule: '!has(self.passwordFrom) || !has(self.revokeOldPassword) ||
                    !self.revokeOldPassword'
              instanceRef:
                default:
                  name: default
                description: |-
                  InstanceRef names the ClusterProviderConfig (postgresql.terdut.ryuvia.com) of the PostgreSQL
                  server.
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
                - message: instanceRef is immutable
                  rule: self == oldSelf
              locale:
                description: 'Locale (LC_COLLATE and LC_CTYPE) of the database. Default:
                  the locale of the template.'
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: locale is immutable
                  rule: self == oldSelf
              logins:
                description: |-
                  Logins are additional login roles of the database, each with its own password and Secret. If
                  you remove an entry, its role and its password are deleted, and no data.
                items:
                  description: A TenantLogin is an additional login role of the database.
                  properties:
                    access:
                      description: |-
                        Access is ReadOnly, ReadWrite or Owner. ReadOnly can read all current and future tables, views
                        and sequences in all schemas. ReadWrite can also change their data. Owner can also create,
                        change and drop objects.
                      enum:
                      - ReadOnly
                      - ReadWrite
                      - Owner
                      type: string
                    connectionLimit:
                      default: 50
                      description: |-
                        ConnectionLimit is how many connections the login can have at the same time. -1 means no
                        limit.
                      format: int32
                      maximum: 262143
                      minimum: -1
                      type: integer
                      x-kubernetes-validations:
                      - message: 'connectionLimit 0 would block all connections: use
                          -1 for no limit'
                        rule: self != 0
                    name:
                      description: Name of the login. The names of its role and its
                        Secret contain it.
                      maxLength: 32
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    rotation:
                      description: Rotation replaces the user name and the password
                        of this login.
                      properties:
                        every:
                          description: Every is the age at which a credential is replaced
                            automatically.
                          type: string
                          x-kubernetes-validations:
                          - message: every must be at least 24h
                            rule: duration(self) >= duration('24h')
                        leakedAt:
                          description: |-
                            LeakedAt reports a leak: set it to the current time. The current and the previous credential and
                            their sessions end at once, and the Secret gets a new one. Only a later time repeats this.
                          format: date-time
                          type: string
                        overlap:
                          description: |-
                            Overlap is how long the previous credential and its sessions work after the Secret has the new
                            one. A change can only shorten an overlap that has begun. With 0s, the user name stays the same.
                            A value is a hard deadline. Without one, the overlap ends when the previous credential is unused,
                            after 24 hours at the earliest and 7 days at the latest. An administrator can change these limits.
                          type: string
                          x-kubernetes-validations:
                          - message: overlap must not be negative
                            rule: duration(self) >= duration('0s')
                        trigger:
                          description: Trigger is any string. When you change it,
                            the Tenant gets a new credential.
                          maxLength: 128
                          pattern: ^[A-Za-z0-9._:-]*$
                          type: string
                        window:
                          description: Window limits automatic rotations to a time
                            of the day.
                          properties:
                            days:
                              description: 'Days on which the window starts. Default:
                                every day.'
                              items:
                                enum:
                                - Monday
                                - Tuesday
                                - Wednesday
                                - Thursday
                                - Friday
                                - Saturday
                                - Sunday
                                type: string
                              maxItems: 7
                              type: array
                              x-kubernetes-list-type: set
                            duration:
                              default: 4h
                              description: Duration of the window, from 1h to 24h.
                              type: string
                              x-kubernetes-validations:
                              - message: duration must be from 1h to 24h
                                rule: duration(self) >= duration('1h') && duration(self)
                                  <= duration('24h')
                            start:
                              description: Start of the window in UTC, for example
                                02:30.
                              pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                              type: string
                          required:
                          - start
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: window requires every
                        rule: '!has(self.window) || has(self.every)'
                      - message: every must be longer than overlap
                        rule: '!has(self.every) || duration(self.every) > (has(self.overlap)
                          ? duration(self.overlap) : duration(''24h''))'
                    secretName:
                      description: |-
                        SecretName is the Secret of this namespace that receives the credentials. Default:
                        <tenant>-db-<name>.
                      maxLength: 253
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                      type: string
                      x-kubernetes-validations:
                      - message: secretName is immutable
                        rule: self == oldSelf
                    validUntil:
                      description: |-
                        ValidUntil is when the login expires, for example 2030-01-31T18:00:00Z. From then on, the server
                        rejects its password, and the provider ends its sessions. The Tenant stays Ready.
                      format: date-time
                      type: string
                      x-kubernetes-validations:
                      - message: the year must be from 2000 to 9998
                        rule: self.getFullYear() >= 2000 && self.getFullYear() < 9999
                  required:
                  - access
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: secretName is immutable
                    rule: has(self.secretName) == has(oldSelf.secretName)
                maxItems: 10
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              owner:
                description: |-
                  Owner is the name of the login role that owns the database, at most 63 bytes. Default: the
                  name of the database.
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: owner is immutable
                  rule: self == oldSelf
                - message: owner must be at most 63 bytes
                  rule: bytes(self).size() <= 63
                - message: owner is reserved by PostgreSQL
                  rule: '!self.startsWith(''pg_'') && !(self in [''public'', ''none'',
                    ''postgres''])'
                - message: owner must not contain NUL
                  rule: '!self.contains(''\u0000'')'
                - message: owner must not contain the control characters U+007F to
                    U+009F
                  rule: '!self.matches(''[\\x{7f}-\\x{9f}]'')'
              rotation:
                description: Rotation replaces the user name and the password of applications.
                properties:
                  every:
                    description: Every is the age at which a credential is replaced
                      automatically.
                    type: string
                    x-kubernetes-validations:
                    - message: every must be at least 24h
                      rule: duration(self) >= duration('24h')
                  leakedAt:
                    description: |-
                      LeakedAt reports a leak: set it to the current time. The current and the previous credential and
                      their sessions end at once, and the Secret gets a new one. Only a later time repeats this.
                    format: date-time
                    type: string
                  overlap:
                    description: |-
                      Overlap is how long the previous credential and its sessions work after the Secret has the new
                      one. A change can only shorten an overlap that has begun. With 0s, the user name stays the same.
                      A value is a hard deadline. Without one, the overlap ends when the previous credential is unused,
                      after 24 hours at the earliest and 7 days at the latest. An administrator can change these limits.
                    type: string
                    x-kubernetes-validations:
                    - message: overlap must not be negative
                      rule: duration(self) >= duration('0s')
                  trigger:
                    description: Trigger is any string. When you change it, the Tenant
                      gets a new credential.
                    maxLength: 128
                    pattern: ^[A-Za-z0-9._:-]*$
                    type: string
                  window:
                    description: Window limits automatic rotations to a time of the
                      day.
                    properties:
                      days:
                        description: 'Days on which the window starts. Default: every
                          day.'
                        items:
                          enum:
                          - Monday
                          - Tuesday
                          - Wednesday
                          - Thursday
                          - Friday
                          - Saturday
                          - Sunday
                          type: string
                        maxItems: 7
                        type: array
                        x-kubernetes-list-type: set
                      duration:
                        default: 4h
                        description: Duration of the window, from 1h to 24h.
                        type: string
                        x-kubernetes-validations:
                        - message: duration must be from 1h to 24h
                          rule: duration(self) >= duration('1h') && duration(self)
                            <= duration('24h')
                      start:
                        description: Start of the window in UTC, for example 02:30.
                        pattern: ^([01][0-9]|2[0-3]):[0-5][0-9]$
                        type: string
                    required:
                    - start
                    type: object
                type: object
                x-kubernetes-validations:
                - message: window requires every
                  rule: '!has(self.window) || has(self.every)'
                - message: every must be longer than overlap
                  rule: '!has(self.every) || duration(self.every) > (has(self.overlap)
                    ? duration(self.overlap) : duration(''24h''))'
              schemas:
                description: |-
                  Schemas to create for the owner, before the extensions. If you remove an entry, its schema
                  stays.
                items:
                  maxLength: 63
                  minLength: 1
                  type: string
                  x-kubernetes-validations:
                  - message: a schema must have at most 63 bytes, no NUL, and not
                      begin with pg_
                    rule: bytes(self).size() <= 63 && !self.startsWith('pg_') && !self.contains('\u0000')
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              secretName:
                description: 'SecretName is the Secret of this namespace that receives
                  the credentials. Default: <name>-db.'
                maxLength: 253
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                type: string
                x-kubernetes-validations:
                - message: secretName is immutable
                  rule: self == oldSelf
              secretStoreRef:
                default:
                  kind: ClusterSecretStore
                  name: openbao
                description: |-
                  SecretStoreRef names a SecretStore or ClusterSecretStore of External Secrets for the same
                  OpenBao server. It is only used for shared access. If access is not set, another store than the
                  default one selects shared access.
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
              secretTemplate:
                description: |-
                  SecretTemplate adds labels, annotations and keys to the Secret, for applications that need
                  other key names or a connection string. The standard keys stay.
                properties:
                  annotations:
                    additionalProperties:
                      description: |-
                        An AnnotationValue is the value of an annotation. External Secrets would replace placeholders, and
                        an annotation must not contain a password.
                      maxLength: 4096
                      type: string
                      x-kubernetes-validations:
                      - message: annotations must not contain placeholders
                        rule: '!self.contains(''{{'')'
                    description: Annotations of the Secret.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations must have valid keys, such as app or example.org/app
                      rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                  data:
                    additionalProperties:
                      description: |-
                        A SecretValue is text with placeholders. External Secrets gets no other template code, because its
                        functions could read other Secrets, or show a value in an event.
                      maxLength: 4096
                      type: string
                      x-kubernetes-validations:
                      - message: '{{ must begin a placeholder, such as {{ .uri }}
                          or {{ .password | urlquery }}: see docs/applications/connect.md'
                        rule: self.matches('^([^{]|[{][^{]|[{][{] ?[.](host|hostaddr|port|dbname|owner|username|password|sslmode|uri|ca|jdbc|pgpass|dotnet)(
                          ?[|] ?(urlquery|toJson))? ?}})*[{]?$')
                      - message: a value can have {{ .ca }} only once, because it
                          can be large
                        rule: '!self.matches(''(?s)[{][{] ?[.]ca.*[{][{] ?[.]ca'')'
                    description: |-
                      Data has additional keys of the Secret. Values can contain placeholders such as {{ .uri }} or
                      {{ .password | urlquery }}. The names are host, hostaddr, port, dbname, owner, username,
                      password, sslmode, uri, ca, jdbc, pgpass and dotnet. The filters are urlquery and toJson.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: data must have keys of letters, digits, '-', '_' and
                        '.', and not begin with '..'
                      rule: self.all(k, k.matches('^[.]?[-_a-zA-Z0-9][-._a-zA-Z0-9]{0,251}$'))
                    - message: 'data must not have a standard key of the Secret: choose
                        another name'
                      rule: self.all(k, !(k in ['host', 'hostaddr', 'port', 'dbname',
                        'owner', 'username', 'password', 'sslmode', 'uri', 'ca.crt']))
                  labels:
                    additionalProperties:
                      description: A LabelValue is the value of a label.
                      maxLength: 63
                      pattern: ^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$
                      type: string
                    description: Labels of the Secret.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: labels must have valid keys, such as app or example.org/app
                      rule: self.all(k, k.matches('^([a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'))
                type: object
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
                description: |-
                  Template is a name in templates of the ClusterProviderConfig, or template0. The database starts
                  as a copy of it. Default: the entry named default, or else template0.
                maxLength: 63
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: template is immutable
                  rule: self == oldSelf
            type: object
            x-kubernetes-validations:
            - message: database is immutable
              rule: has(self.database) == has(oldSelf.database)
            - message: owner is immutable
              rule: has(self.owner) == has(oldSelf.owner)
            - message: template, encoding and locale are immutable
              rule: has(self.template) == has(oldSelf.template) && has(self.encoding)
                == has(oldSelf.encoding) && has(self.locale) == has(oldSelf.locale)
            - message: secretName is immutable
              rule: has(self.secretName) == has(oldSelf.secretName)
            - message: 'owner is required: the database name is a role name that PostgreSQL
                reserves'
              rule: has(self.owner) || !has(self.database) || !(self.database.startsWith('pg_')
                || self.database in ['public', 'none'])
            - message: 'import requires connectionLimit, because the default of 50
                may be too low: set the limit of the existing role, or -1 for none'
              rule: '!has(self.__import__) || has(self.connectionLimit)'
          status:
            description: A TenantStatus is the observed state of a Tenant.
            properties:
              credential:
                description: Credential describes the credential in the Secret.
                properties:
                  createdTime:
                    description: CreatedTime is when the password was generated.
                    format: date-time
                    type: string
                  leakedAt:
                    description: LeakedAt is the last value of rotation.leakedAt for
                      which the credentials were revoked.
                    format: date-time
                    type: string
                  previous:
                    description: Previous is the login of the previous credential,
                      while it works.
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
                  rotationTime:
                    description: RotationTime is when the next automatic rotation
                      starts.
                    format: date-time
                    type: string
                  trigger:
                    description: Trigger is the value of rotation.trigger for which
                      the password was generated.
                    type: string
                  username:
                    description: Username in the Secret.
                    type: string
                type: object
              database:
                description: Database is the name of the database.
                type: string
              deletionPolicy:
                description: DeletionPolicy is Delete if deleting this object now
                  could delete any of its data.
                enum:
                - Retain
                - Delete
                type: string
              extensions:
                description: Extensions are the names of the installed extensions.
                items:
                  maxLength: 63
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              host:
                description: Host that applications connect to.
                type: string
              hostaddr:
                description: HostAddr is an IP address that applications can connect
                  to instead of resolving host.
                type: string
              kvURL:
                description: KVURL is the URL of the credential in OpenBao's API.
                  It does not contain the credential.
                type: string
              logins:
                description: Logins are the additional logins.
                items:
                  description: A TenantLoginStatus is the observed state of an additional
                    login.
                  properties:
                    credential:
                      description: Credential describes the credential in its Secret.
                      properties:
                        createdTime:
                          description: CreatedTime is when the password was generated.
                          format: date-time
                          type: string
                        leakedAt:
                          description: LeakedAt is the last value of rotation.leakedAt
                            for which the credentials were revoked.
                          format: date-time
                          type: string
                        previous:
                          description: Previous is the login of the previous credential,
                            while it works.
                          properties:
                            keptUntil:
                              description: |-
                                KeptUntil is the end of minOverlap. After this time, the login ends once it is unused. It is
                                set only when secondLogin.overlap is not.
                              format: date-time
                              type: string
                            lastUsedTime:
                              description: LastUsedTime is approximately when the
                                provider last saw a session.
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
                              description: Users are up to five Pods and five clients
                                that use the login now.
                              items:
                                description: A LoginUser is a Pod that was created
                                  before the Secret changed, or a client with open
                                  sessions.
                                properties:
                                  address:
                                    description: Address of the client.
                                    type: string
                                  application:
                                    description: Application is the application_name
                                      of the sessions.
                                    type: string
                                  pod:
                                    description: Pod is the name of the Pod.
                                    type: string
                                  since:
                                    description: Since is when the Pod was created,
                                      or when the oldest session started.
                                    format: date-time
                                    type: string
                                required:
                                - since
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            validUntil:
                              description: ValidUntil is when the login ends, even
                                if it is in use. It is set when the overlap begins.
                              format: date-time
                              type: string
                          required:
                          - name
                          type: object
                        rotationTime:
                          description: RotationTime is when the next automatic rotation
                            starts.
                          format: date-time
                          type: string
                        trigger:
                          description: Trigger is the value of rotation.trigger for
                            which the password was generated.
                          type: string
                        username:
                          description: Username in the Secret.
                          type: string
                      type: object
                    name:
                      description: Name of the login.
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: ObservedGeneration is the metadata.generation that this
                  status describes.
                format: int64
                type: integer
              owner:
                description: Owner is the name of the role that owns the database.
                type: string
              phase:
                description: Phase is the progress of the Tenant.
                enum:
                - Planned
                - CredentialCreated
                - RoleCreated
                - DatabaseCreated
                - ExternalSecretCreated
                - CredentialProjected
                - Ready
                - Conflict
                - Failed
                type: string
              port:
                description: Port that applications connect to.
                format: int32
                type: integer
              secretRef:
                description: SecretRef names the Secret with the credentials.
                properties:
                  name:
                    description: Name of the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
            type: object
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec.extensions
          message: 'installed extensions cannot be removed, because that could drop
            data: keep their entries'
          rule: '!has(oldSelf.status) || !has(oldSelf.status.extensions) || !has(oldSelf.spec.extensions)
            || oldSelf.status.extensions.all(i, !oldSelf.spec.extensions.exists(o,
            o.name == i) || has(self.spec.extensions) && self.spec.extensions.exists(n,
            n.name == i))'
    served: true
