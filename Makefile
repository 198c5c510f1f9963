# Commands of the project. They need no set-up. The toolchain is built once, into the user's cache folder.

GO ?= go

# All commands use the same build flags, so that dependencies are compiled only once.
export CGO_ENABLED := 0
export GOFLAGS := -trimpath -buildvcs=false

.DEFAULT_GOAL := help

##@ Main

.PHONY: run
run: ## Start everything locally and apply the examples; Ctrl-C stops it
	@echo "Preparing the local control plane. The first time takes minutes: about half as long if micromamba is installed."
	@$(GO) run ./cluster/local/cmd/prepare
	@$(GO) build -o _output/run ./cluster/local/cmd/run && exec _output/run $(ARGS) # go run would report Ctrl-C as a failure.

.PHONY: test
test: ## Run the unit, integration and end-to-end tests
	@ls /usr/lib/postgresql/*/bin/psql >/dev/null 2>&1 || command -v psql >/dev/null || echo "NOT TESTED HERE: that URIs log in with libpq (TestURI), which takes psql: install postgresql-client." >&2
	@./hack/test unit integration

.PHONY: test-all
test-all: ## Run all tests that need no Pods, which takes about an hour
	@./hack/test all

.PHONY: test-cluster
test-cluster: ## Test with real Pods: on a node of its own (root, Linux), or with CONTEXT=name REGISTRY=host/path
	@./test/cluster/run $(if $(filter command line,$(origin CONTEXT)),'$(CONTEXT)' '$(REGISTRY)',$(if $(REGISTRY),$(error pass CONTEXT=name as an argument of make)))

.PHONY: deploy
deploy: ## Build this commit, push it to REGISTRY=host/path, and install it in kubectl's current cluster
	$(GO) run ./cluster/release/cmd/release --deploy --registry=$(or $(REGISTRY),$(error set REGISTRY=host/path)) $(ARGS)

.PHONY: unit
unit: ## Run the tests that need no server
	@./hack/test unit

.PHONY: e2e
e2e: ## Run the end-to-end tests; RUN=regexp selects some
	$(GO) test -timeout 60m -count=1 -v -run '$(or $(RUN),.)' ./test/e2e

.PHONY: render
render: ## Validate FILE=manifest.yaml and print all that it becomes, without a cluster
	@$(GO) run ./cluster/local/cmd/render $(or $(FILE),examples/tenant/tenant.yaml)

.PHONY: bench
bench: ## Run the benchmarks of the product; ARGS=-bench=Servers runs a part, TENANTS="50 300" Tenants on a real node
	$(if $(TENANTS),./test/cluster/run,$(GO) test ./test/bench -bench=. -benchtime=1x -timeout=0 -wait=40m $(ARGS))

.PHONY: faults
faults: ## Inject a fault at each external write of a Tenant's life; takes half an hour
	$(GO) test ./test/faults -count=1 -v -timeout=0 -sample=0

##@ Development

.PHONY: generate
generate: ## Regenerate all generated code
	$(GO) generate ./apis/...

.PHONY: check
check: ## Check lint, go.mod, generated files, and builds for macOS and Windows
	./hack/check

.PHONY: package
package: ## Build provider, functions and configurations as .xpkg in _output/
	$(GO) run ./cluster/release/cmd/release --working-tree --platforms=linux/$$($(GO) env GOHOSTARCH) -o _output

.PHONY: release
release: ## Build a release in _output/release/VERSION; REGISTRY=host/path if clusters pull from a mirror
	$(GO) run ./cluster/release/cmd/release $(if $(REGISTRY),--registry=$(REGISTRY)) $(ARGS)

.PHONY: help
help: ## Show this help
	@awk 'BEGIN {FS = ":.*## "} /^##@/ {printf "\n%s\n", substr($$0, 5)} /^[a-z-]+:.*## / {printf "  %-13s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
