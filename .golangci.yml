# All linters are enabled, except those with a reason below.
version: "2"

run:
  timeout: 15m
  build-tags: [cluster, thirdparty]

linters:
  default: all
  disable:
    # gocognit limits the complexity of functions.
    - cyclop
    - funlen
    - gocyclo
    - maintidx
    - nestif
    # Matters of style.
    - dupword # It also reports intended repetitions.
    - embeddedstructfieldcheck # An empty line after embedded fields is optional.
    - funcorder # Functions are ordered for readers.
    - godoclint # A group of fields can share a comment.
    - mnd # The context explains a number.
    - nlreturn # Empty lines separate steps, not returns.
    - nonamedreturns # Named results are documentation, and deferred functions can set them.
    - varnamelen # Go uses short names in small scopes.
    - whitespace # An empty line after a long signature is allowed.
    - wsl # Replaced by wsl_v5.
    - wsl_v5 # Empty lines separate steps.
    - paralleltest # Tests share servers.
    - tparallel # Same as paralleltest.
    - testpackage # Some tests use unexported functions.
    # Linters whose rules do not apply here.
    - err113 # Errors are created with their context. Clients have predicates such as IsNotFound.
    - exhaustive # A default case is enough.
    - exhaustruct # Omitted fields have their default.
    - forcetypeassert # Tests know the types of their own values.
    - gochecknoglobals # Lookup tables and scheme builders are globals.
    - gochecknoinits # API types register themselves, as in Kubernetes.
    - ireturn # Libraries require functions that return their interfaces.
    - interfacebloat # Interfaces come from libraries.
    - intrange # Classic loops are allowed.
    - noinlineerr # if err := f(); err != nil is idiomatic.
    - nilnil # A missing object is not always an error.
    - tagalign # Markers and tags of API types are not aligned.
    - tagliatelle # Other servers define some JSON names.
    - wrapcheck # Only the function with the context wraps an error.
    - noctx # Local processes outlive the context of their start.
    - contextcheck # Cleanup must run after the caller's context has ended.
    - errchkjson # Tests encode their own values.
    - goprintffuncname # Functions such as report need no suffix f.
    - gosmopolitan # Tests use names in several scripts.
    - musttag # The output of the go command has the names of the fields.
    - recvcheck # Format methods need a value receiver.
    - inamedparam # The type is enough.
    - perfsprint # fmt is easier to read, and speed does not matter.
    - prealloc # Same as perfsprint.
    - unparam # Parameters of test helpers make the calls readable.
    - testableexamples # Some examples are only compiled.
    - predeclared # Names such as max and close are allowed in small scopes.
    - gomoddirectives # Tool modules need the replacements of Kubernetes.
  settings:
    depguard:
      rules:
        # These packages read Secrets, so they must not be able to log or send data.
        contract:
          files: ["**/internal/contract/*.go", "!$test"]
          list-mode: strict
          allow: [bytes$, cmp$, crypto$, crypto/x509$, encoding/base64$, encoding/json$, encoding/pem$, maps$, net/netip$, net/url$,
            regexp, slices$, strconv$, strings$, time$, unicode, k8s.io/apimachinery/pkg/api/validate/content$,
            k8s.io/apimachinery/pkg/util/validation$, github.com/crossplane/crossplane/apis/v2/core/v2$,
            github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1$]
        consume:
          files: ["**/internal/contract/consume/*.go", "!$test"]
          list-mode: strict
          allow: [cmp$, fmt$, maps$, path$, slices$, strings$, k8s.io/api/core/v1$, github.com/ryuvia/provider-terdut/internal/contract$,
            github.com/ryuvia/provider-terdut/apis/secrets/v1alpha1$]
    gocognit:
      min-complexity: 30
    godot:
      exclude: ['^ ?\+\w+='] # Markers for the generators.
    lll:
      line-length: 160
    govet:
      enable-all: true
      disable:
        - fieldalignment # Fields are ordered for readers.
        - shadow # An err in a smaller scope is idiomatic.
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: error-strings
        - name: unused-parameter
    gosec:
      excludes:
        - G101 # Names of Secrets and reasons are not credentials.
        - G104 # errcheck reports these.
        - G404 # Jitter does not need secure randomness.
        - G115 # Schema or protocol limit the numbers.
        - G204 # The local control plane starts processes.
        - G301 # Other users read the folders of the local control plane.
        - G302 # Same as G301.
        - G304 # Paths come from flags and tests.
        - G306 # Same as G301.
    modernize:
      disable:
        - omitzero # API types have the same tags as those of Kubernetes.
        - newexpr # ptr.To is easier to read.
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      checks: [all, -ST1000, -ST1005, -ST1016, -ST1020, -ST1021, -ST1022]
  exclusions:
    generated: strict
    presets: [std-error-handling]
    rules:
      - linters: [staticcheck]
        text: GetEventRecorderFor # crossplane-runtime needs this recorder.
      - linters: [lll]
        source: ^\s*// \+kubebuilder # A marker cannot be wrapped.
      - path: _test\.go
        linters: [containedctx, dupl, errcheck, errorlint, forbidigo, gocognit, goconst, gosec, modernize, revive, thelper, usestdlibvars, usetesting, wastedassign] # Tests are explicit.
      - path: cmd/
        linters: [forbidigo] # Commands print.
      - path: internal/controller/(openbao|postgresql)/config\.go
        linters: [dupl] # The configs of the two groups are similar.
      - path: apis/
        linters: [dupl, revive, staticcheck] # API types are data.

formatters:
  enable: [gofmt]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
