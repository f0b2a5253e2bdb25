# Development and CI tasks. `make help` lists them.

SHELL       := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help

# The harness, the benchmarks and the image build with the same settings, so
# each dependency is compiled once.
GOFLAGS            ?= -buildvcs=false
export GOFLAGS     := -trimpath $(filter-out -trimpath,$(GOFLAGS))
export CGO_ENABLED ?= $(if $(filter -race,$(GOFLAGS)),1,0)
export GOTOOLCHAIN ?= local
export GOWORK      := off

OUTPUT  := _output
HARNESS := $(OUTPUT)/harness
LINTER  := $(OUTPUT)/golangci-lint

# Modules that contain project code. The others only pin tool versions.
MODULES := . cluster cluster/function cluster/test/argocd cluster/crossplane/pkgtool

# `make test` skips the Go tests with this prefix and `make conformance` runs them. kuttl
# test cases are selected by the labels in their fixtures; see kuttl-tests/README.md.
SLOW_TESTS := TestConformance

# `make lint` runs vet.
TEST_FLAGS := -vet=off -timeout=30m

# The later -timeout applies. One test compiles a release for every platform.
SLOW_FLAGS := $(TEST_FLAGS) -timeout=90m -count=1 -run='^$(SLOW_TESTS)'

# $(call each,WORDS,COMMAND) runs COMMAND with each word in $each, also after a failure.
each = status=0; for each in $(1); do $(2) || status=1; done; exit $$status

# $(call slow_packages,DIRS) prints the packages under DIRS that have SLOW_TESTS.
slow_packages = grep -rlE --include='*_test.go' '^func $(SLOW_TESTS)' $(1) | xargs dirname | sort -u

# $(call on_node,LABEL) runs kuttl test cases on a real node, which needs root.
on_node = if [ "$$(id -u)" = 0 ]; then $(HARNESS) e2e --on=node --labels=$(1); else echo "not root: skipping the node tests; run 'sudo make e2e-node'"; fi

.PHONY: help
help: ## List the targets.
	@awk -F ':.*## ' '/^##@ / {printf "\n%s\n", substr($$0, 5)} /^[a-z0-9-]+:.*## / {printf "  %-20s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

##@ Try and develop

.PHONY: plugin
plugin: ## Build only kubectl-finops, into _output/bin.
	go build -ldflags="-s -w" -o $(OUTPUT)/bin/kubectl-finops ./cmd/kubectl-finops

.PHONY: demo
demo: harness ## Run an end-to-end demo that produces a bill and a PDF (V=1 prints every step; KEEP=1 keeps running, with twenty tenants).
	@$(HARNESS) demo $(if $(KEEP),--keep) $(if $(filter-out 0,$(V)),--verbose)

.PHONY: demo-catalog
demo-catalog: harness ## Run a demo of the component catalog, up to a published release (KEEP=1 leaves the cluster running).
	@$(HARNESS) demo --catalog $(if $(KEEP),--keep)

.PHONY: dev
dev: harness ## Run a development cluster; rebuild and restart the provider when files change (PROMETHEUS=1 adds Prometheus).
	@$(HARNESS) dev $(if $(PROMETHEUS),--prometheus)

.PHONY: node
node: harness ## Run a cluster with a real node and the provider image (needs root).
	@$(HARNESS) node

.PHONY: crossplane
crossplane: harness ## Run a cluster with Crossplane and the package installed.
	@$(HARNESS) crossplane

##@ Check

.PHONY: check
check: ## Format, lint and test what differs from main (BASE=commit compares with another; SCOPE=changed lints no importers).
	@$(MAKE) --no-print-directory --keep-going check-lint check-test

.PHONY: check-lint
check-lint: linter ## Format and lint what differs from main.
	@.ci/check lint $(MODULES)

.PHONY: check-test
check-test:
	@.ci/check test $(MODULES)

.PHONY: linter
linter:
	@go build -C cluster/tools/lint -ldflags="-s -w" -o $(CURDIR)/$(LINTER) github.com/golangci/golangci-lint/v2/cmd/golangci-lint

GENERATED := apis package/crds package-solar/crds examples/crossplane cluster/internal/project/modules.zip docs/reference

.PHONY: generate
generate: ## Generate the deepcopy code, the CRDs, the Crossplane manifest, the archive of tool sources and the reference pages.
	go generate ./apis
	go generate -C cluster ./internal/project
	cluster/install/generate-crossplane.sh
	go run ./test/docs/generate

.PHONY: verify
verify: generate ## Check that generated files and Go module files are up to date.
	@test -z "$$(git status --porcelain -- $(GENERATED))" || { git --no-pager diff -- $(GENERATED); git status --porcelain -- $(GENERATED); echo "generated files are out of date: run 'make generate' and commit"; exit 1; }
	@$(call each,$(MODULES),(cd $$each && go mod tidy -diff && go mod verify >/dev/null))

.PHONY: lint
lint: ## Run the linters, including the import rules and the web page's type check (needs Node.js).
	@$(MAKE) --no-print-directory --keep-going lint-go lint-web

.PHONY: lint-go
lint-go: linter
	@.ci/lint $(LINTER) $(MODULES)
	@$(LINTER) fmt --diff cluster/tools/cmd # Type-checking kubebox would compile Kubernetes.

.PHONY: lint-web
lint-web:
	@cd test/ui/_browser && { npm ls >/dev/null 2>&1 || npm ci; } && npm run --silent lint

TEST_TARGETS := test-go test-node test-harness test-kuttl

.PHONY: test
test: setup ## Run the unit, API server, PostgreSQL and kuttl tests; as root also on a real node.
	@# Two at a time, because the node tests mostly wait.
	@.ci/timed target test $(MAKE) --no-print-directory --keep-going -j2 $(addprefix timed-,$(TEST_TARGETS))

.PHONY: setup
setup: ## Install the system packages that the tests need; without root, print the command that does.
	@.ci/setup

# timed-TARGET makes TARGET and records its wall and CPU time.
timed-%:
	@echo "== make $* ($$(date -u +%H:%M:%S))"
	@.ci/timed target $* $(MAKE) --no-print-directory $*

# Concurrent targets must not both link the harness.
$(addprefix timed-,$(TEST_TARGETS)): harness

MODULE   := .
PACKAGES := ./...

# Tests spend much of their time waiting for servers, so small machines run two per CPU.
TEST_JOBS ?= $(shell n=$$(getconf _NPROCESSORS_ONLN); echo $$((n < 4 ? 2 * n : n)))

# Less garbage collection saves a fifth of the servers' and the linker's CPU time.
test-go test-kuttl test-node: export GOGC ?= 400

# -exec is part of the test cache's key, so the checkout's path stays in a variable.
test-go: export TIMED := $(CURDIR)/.ci/timed
TIMED_FLAGS := -exec='env -S "$${TIMED} package"' -toolexec='env -S "$${TIMED} tool"'

# Tests of the other modules read files outside their module, which the test cache does not track.
.PHONY: test-go
test-go: harness ## Run the Go tests of one module (MODULE=dir, PACKAGES=./pkg).
	@$(if $(filter .,$(MODULE)),$(HARNESS) with --assets --postgres -- go test,go test -C $(MODULE) -count=1) -p $(TEST_JOBS) $(TIMED_FLAGS) $(TEST_FLAGS) -skip='^$(SLOW_TESTS)' $(PACKAGES)

.PHONY: test-harness
test-harness: harness
	@$(call each,$(filter-out .,$(MODULES)),$(MAKE) --no-print-directory test-go MODULE=$$each PACKAGES=./...)

# Each concurrent test case has a control plane, which takes CPU time to start and while it is idle.
.PHONY: test-kuttl
test-kuttl: harness
	@$(HARNESS) e2e --on=controlplane --skip-labels=slow --parallel=$$(($(TEST_JOBS) < 6 ? $(TEST_JOBS) : 6))

.PHONY: test-node
test-node: harness
	@$(call on_node,node)

.PHONY: test-fast
test-fast: ## Run the tests of the core and the OpenCost client, which need no server.
	go test ./internal/core/... ./internal/clients/opencost/...

.PHONY: e2e
e2e: harness ## Run the kuttl tests (SUITE=name, ON=controlplane|node|named, TESTS=dir or its alias STORIES=dir).
	@$(HARNESS) e2e $(if $(ON),--on=$(ON)) $(if $(TESTS)$(STORIES),--stories=$(or $(STORIES),$(TESTS))) $(if $(SUITE),--suite=$(SUITE))

.PHONY: e2e-node
e2e-node: harness ## Run kuttl tests on a real node (needs root; SUITE=name).
	@$(HARNESS) e2e --on=node $(if $(SUITE),--suite=$(SUITE),--labels=node,slow-node)

##@ Slow checks

.PHONY: conformance
conformance: setup ## Run the slow tests that make test skips (CORPUS=dir with the FOCUS rules and OCM descriptors; see CONTRIBUTING.md).
	@test -z "$${CORPUS:-}" || test -d "$$CORPUS" || { echo "CORPUS=$$CORPUS is not a directory" >&2; exit 1; }
	@test -f "$${CORPUS:-}/model-1.2.json" || test -f "$${CORPUS:-}/focus/model-1.2.json" || \
		echo "NOT CHECKED: the export against the FOCUS rules; set CORPUS to a directory with model-1.2.json (docs/reference/focus.md)"
	@test -f "$${CORPUS:-}/focus_sample.csv" || test -f "$${CORPUS:-}/focus/focus_sample.csv" || \
		echo "NOT CHECKED: the import of a real cloud bill; set CORPUS to a directory with focus_sample.csv"
	@test -d "$${CORPUS:-}/ctf" || test -d "$${CORPUS:-}/ocm/ctf" || \
		echo "NOT CHECKED: OCM descriptors of other projects; set CORPUS to a directory with expected.json and ctf (docs/design/catalog.md#tests)"
	@test -f "$${CORPUS:-}/ocm/chart-artifact-set.tgz" || test -f "$${CORPUS:-}/ocm/ocm/chart-artifact-set.tgz" || \
		echo "NOT CHECKED: a chart archive of the OCM project; set CORPUS to a directory with ocm/chart-artifact-set.tgz (docs/design/catalog.md#tests)"
	@$(MAKE) --no-print-directory --keep-going conformance-go conformance-harness conformance-kuttl kubernetes-versions conformance-node

.PHONY: conformance-go
conformance-go: harness
	@$(call each,flux prometheus-3 thanos,$(HARNESS) tool $$each >/dev/null) # Building them during the tests would slow them all.
	@CORPUS=$${CORPUS:+$$(realpath -- "$$CORPUS")} $(HARNESS) with --assets --postgres -- \
		go test $(SLOW_FLAGS) $$($(call slow_packages,--exclude-dir=cluster --exclude-dir=$(OUTPUT) --exclude-dir='.?*' .))

.PHONY: conformance-harness
conformance-harness:
	@$(call each,$$($(call slow_packages,cluster)),go test -C $$each $(SLOW_FLAGS) .)

.PHONY: conformance-kuttl
conformance-kuttl: harness
	@$(HARNESS) e2e --on=controlplane --labels=slow

.PHONY: conformance-node
conformance-node: harness
	@$(call on_node,slow-node)

.PHONY: kubernetes-versions
kubernetes-versions: harness ## Test the CRDs, admission policies and a first bill on Kubernetes 1.30 and 1.34.
	@oldest=$$($(HARNESS) tool kubernetes-1.30); \
	newest=$$(KUBEBUILDER_ASSETS= FINOPS_TEST_KUBERNETES=conda $(HARNESS) assets --kuttl=false); \
	for dir in "$$oldest" "$$newest"; do \
		export KUBEBUILDER_ASSETS=$$dir; \
		"$$dir/kube-apiserver" --version; \
		go test $(TEST_FLAGS) -count=1 ./apis/...; \
		go test $(TEST_FLAGS) -count=1 ./test/admission -sources=65000; \
		$(HARNESS) e2e --on=controlplane --labels=versions; \
	done

.PHONY: faults
faults: harness ## Run the fault injection tests (docs/design/faults.md) with more crash points and seeds.
	@$(HARNESS) with --assets --postgres -- go run ./test/faults/cmd/run

.PHONY: mutants
mutants: harness ## Run the mutation tests (ONLY=text selects mutants).
	@$(HARNESS) with --assets --postgres -- go run ./test/mutation $(if $(ONLY),--only "$(ONLY)")

FUZZTIME ?= 1m

.PHONY: fuzz
fuzz: ## Search for new failures with every fuzz test (FUZZTIME=5s sets the time per test).
	@grep -rEo --include='*_test.go' '^func Fuzz[A-Za-z]+' internal | while IFS=: read -r file fuzz; do \
		go test -run='^$$' -fuzz="^$${fuzz#func }$$" -fuzztime=$(FUZZTIME) "./$$(dirname "$$file")" || exit; done

# conda-forge's etcd 3.4 disables the API server's cached and streaming lists, which
# clusters of this Kubernetes version have. KUBEBUILDER_ASSETS still takes precedence.
BENCH_ETCD := $(if $(KUBEBUILDER_ASSETS),,$(CURDIR)/$(OUTPUT)/etcd)

.PHONY: bench
bench: harness ## Run the benchmarks (ONLY=P1,P3 selects goals, SCALE=0.1 scales the workload, PROFILE=1 writes CPU profiles).
	$(if $(BENCH_ETCD),go build -C cluster/tools -o $(BENCH_ETCD) go.etcd.io/etcd/server/v3)
	@$(if $(BENCH_ETCD),TEST_ASSET_ETCD=$(BENCH_ETCD)) $(HARNESS) with --assets --postgres --fsync -- go run ./cmd/bench $(if $(ONLY),--only $(ONLY)) $(if $(SCALE),--scale $(SCALE)) $(if $(PROFILE),--profile)

.PHONY: bench-docs
bench-docs: ## Replace the results in docs/performance.md and the sizing table with the last make bench.
	go run ./cmd/bench --document docs/performance.md

##@ Build

.PHONY: build
build: ## Build the provider, kubectl-finops and solarctl into _output, stamped with the Git commit if available.
	CGO_ENABLED=0 go build -trimpath -buildvcs=$(if $(shell git rev-parse --verify --quiet HEAD 2>/dev/null),true,false) -ldflags="-s -w" -o $(OUTPUT)/provider-finops ./cmd/provider
	CGO_ENABLED=0 go build -trimpath -buildvcs=$(if $(shell git rev-parse --verify --quiet HEAD 2>/dev/null),true,false) -ldflags="-s -w" -o $(OUTPUT)/kubectl-finops ./cmd/kubectl-finops
	CGO_ENABLED=0 go build -trimpath -buildvcs=$(if $(shell git rev-parse --verify --quiet HEAD 2>/dev/null),true,false) -ldflags="-s -w" -o $(OUTPUT)/solarctl ./cmd/solarctl
	ln -f $(OUTPUT)/solarctl $(OUTPUT)/kubectl-solar

.PHONY: harness
harness: ## Build the test cluster harness.
	@go build -C cluster -o $(CURDIR)/$(HARNESS) ./cmd/harness

.PHONY: image
image: harness ## Build the container image without Docker (OUT=file, ARCH=arm64) and print its digest.
	@$(HARNESS) image $(if $(OUT),-o $(OUT)) $(if $(ARCH),--arch $(ARCH))

.PHONY: package
package: harness ## Build the Crossplane packages with the embedded image: _output/provider-{finops,solar}-ARCH.xpkg (ARCH=arm64).
	@$(HARNESS) package $(if $(ARCH),--arch $(ARCH))
	@$(HARNESS) package --catalog $(if $(ARCH),--arch $(ARCH))

.PHONY: release
release: ## Build a release into _output/release (VERSION=v0.2.0 REGISTRY=host/path; PUSH=1 uploads it).
	@go build -C cluster -o $(CURDIR)/$(OUTPUT)/build-release ./cmd/release
	@$(OUTPUT)/build-release

.PHONY: push
push: ## Push only the image and the chart, and build kubectl-finops into _output/bin (VERSION=v0.2.0 REGISTRY=host/path).
	@go build -C cluster -o $(CURDIR)/$(OUTPUT)/build-release ./cmd/release
	@$(OUTPUT)/build-release push

.PHONY: clean
clean: ## Remove _output. The cache outside the repository is kept.
	rm -rf $(OUTPUT)
