# `make` alone lists the everyday targets, and `make help-all` all of them.

VERSION  ?= $(shell sed -n 's/.*development = "\(.*\)"/\1/p' internal/version/version.go)
COMMIT   ?= $(shell git rev-parse --short=12 HEAD 2>/dev/null || echo unknown)
GO       ?= go
IMAGE    ?= stemedb:$(VERSION)
FUZZTIME ?= 5s
FUZZGUIDE ?= all
CHECKS   ?= 100
HISTORIES ?= 2000

# scripts/go-env.sh chooses the toolchain and the flags, for make and for the scripts.
go_env = $(shell GO='$(GO)' GOTOOLCHAIN='$(GOTOOLCHAIN)'; export GOTOOLCHAIN; . scripts/go-env.sh; printenv $(1))
export GOTOOLCHAIN := $(call go_env,GOTOOLCHAIN)
export GOFLAGS     := $(call go_env,GOFLAGS)
export CGO_ENABLED := 0

# Whatever is shipped or checked for vulnerabilities is built by the newest patch release, which Go downloads once.
# RELEASE_GO=local takes the installed Go instead. All other targets download no toolchain.
RELEASE_GO ?= go$(shell cat scripts/go-version)
dist image up-docker test-dist test-docker vuln: export GOTOOLCHAIN := $(RELEASE_GO)

# Property tests try the same inputs in every run. make test-random tries others.
export RAPID_SEED := 1

# What make bench runs. Some systems set NAME in the environment, so only the command line counts.
NAME :=

# What make mutants draws from: packages of a checkout, and of their files those whose names match ONLY.
COUNT    ?= 100
CHECKOUT ?= .
ONLY     ?=
PACKAGES ?= lens query $(addprefix query/,lint records changes find texts table disputes) index api/proof ingest fsm node \
  importer $(addprefix importer/,table mapping compare rows match job delivery exports advice basis spill sealed yamlfile)

# What make storm runs: SEED 0 draws a new seed, no KINDS are all, and no BINARY is the server of this checkout.
SEED     ?= 0
FAULTS   ?= 30
NODES    ?= 3,5
STORE    ?= boltdb,wal
KINDS    ?=
BINARY   ?=
# The claims of each signing key that a storm changes; 0 is a few thousand.
KEY_CLAIMS ?= 0
# What make simulate runs, with SEED and NODES as above: how many states of each size, and how often each.
STATES   ?= 100
REPEAT   ?= 1
# What make simulate-servers runs, with SEED and REPEAT as above: how many seeds, and how many at once.
SEEDS    ?= 50
JOBS     ?= 2
# The public data that make datasets fetches, and its parts: see tests/bench/datasets/README.md.
DATASETS ?= .cache/data
DATA     ?= $(DATASETS)/airports
MATCHING ?= $(wildcard $(DATASETS)/matching)
LOCOMO   ?= $(DATASETS)/locomo

# What make dist builds: see docs/operate/install.md.
PLATFORMS   ?= all
DIST        ?= dist
SIGNING_KEY ?=
MAINTAINER  ?= The StemeDB authors
SOURCE_DATE_EPOCH ?= $(shell git log -1 --no-show-signature --format=%ct 2>/dev/null || echo 0)

# What scripts/tool.sh installs in pinned versions. Each is a link into the user's cache.
TOOLS        := $(addprefix .cache/,actionlint etcd golangci-lint sdk-python site-tools)
GOLANGCI     := .cache/golangci-lint/golangci-lint
NPM          := npm --prefix sdk/typescript
NODE_MODULES := sdk/typescript/node_modules/.package-lock.json
DISPLAY_DIR  := tests/dashboards/display
PYTHON_TOOLS := .cache/sdk-python
SITE_TOOLS   := .cache/site-tools
WITH_PYTHON  := export PATH="$(CURDIR)/$(PYTHON_TOOLS)/bin:$$PATH";

MODULE   := github.com/stemedb/stemedb
COMMANDS := stemedb stemectl pharma-ingest load-test
LDFLAGS  := -s -w -X $(MODULE)/internal/version.number=$(VERSION) -X $(MODULE)/internal/version.commit=$(COMMIT)
COMPILE  := GO=$(GO) scripts/compile.sh -ldflags '$(LDFLAGS)'
BUILD    := $(COMPILE) -o bin/

# The runner chooses tests by their marks, and packages by their source: see tests/runner/doc.go.
# -vet=off: make lint has the checks of go vet, and each run of them analyses every dependency once more.
RUNNER   := $(GO) run ./tests/runner
# Pure logic: their tests start no node, and compile neither Pebble nor Raft.
QUICK      := ./assertion ./lens/... $(addprefix ./api/,export proof receipt v1) $(addprefix ./importer/,mapping match table) \
  $(addprefix ./internal/text/,bytesize display spelling unicode15 unixtime) $(addprefix ./internal/claims/,detcbor lthash) ./internal/memory/prose

.DEFAULT_GOAL := help
# Every target but those of files at the end is phony.
.PHONY: $(shell sed -n 's/^\([a-z-]*\):.*/\1/p' Makefile)

EVERYDAY := demo|build|up|up-docker|test|test-quick|lint|fmt|clean|help-all
list_targets = awk -F ':.*\#\# ' '/^($(1)):.*\#\# / {printf "  %-20s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

help: ## List the everyday targets
	@$(call list_targets,$(EVERYDAY))

help-all: ## List all targets
	@$(call list_targets,[a-z-]+)

build: ## Build the static binaries into bin/
	@mkdir -p bin
	$(BUILD) $(addprefix ./cmd/,$(COMMANDS))

up: build ## Run three nodes on loopback until Ctrl-C (HTTP 18180, 18190, 18200)
	bin/stemedb dev

up-docker: image build ## Start three nodes, HAProxy, Prometheus and Grafana with Docker Compose; GRAFANA=no WAIT=120
	@scripts/up-docker.sh

demo: ## Real claims into a real cluster: answers, a killed leader, nothing lost
	@echo 'The first run downloads and compiles about 1,000 packages, which takes several minutes.'
	@echo 'Later runs take less than a minute.'
	@$(BUILD) ./cmd/stemedb ./cmd/stemectl ./cmd/pharma-ingest ./tests/demo
	bin/demo --bin bin

# GOGC: the linker and the tests have small heaps, which Go would collect many times a second.
test test-quick test-essential test-system lint compat build-tests: export GOGC := 300
test: ## Run the tests that need only Go, with real three-node clusters
	@echo 'This takes many minutes, above all the first time. For the packages of pure logic, there is make test-quick.'
	@GO=$(GO) scripts/compile.sh ./cmd/stemedb ./cmd/stemectl
	$(RUNNER) -vet=off -timeout 15m -p 4 -parallel 3 ./...

test-quick: ## Run the tests of the packages of pure logic, which start no node; QUICK= names others
	$(RUNNER) -vet=off $(QUICK)

test-essential: ## Run the examples of the manual, the checks of manifests and dashboards, and the tests against the newest release
	$(RUNNER) -essential -vet=off -timeout 20m -p 3 -parallel 3 ./...

test-system: ## Run the other Go tests: mixed versions, other servers, fault injection and whatever takes long
	$(RUNNER) -system -vet=off -timeout 45m -p 3 -parallel 3 ./...
	$(GO) test -vet=off -tags stemedb_next_format ./fsm

test-random: ## Run the property tests and a fault injection test with a new seed, which it prints: SEED= CHECKS=100
	scripts/test-random.sh '$(SEED)' '$(CHECKS)'

test-sdk: test-sdk-python test-sdk-typescript test-sdk-openapi test-sdk-writers ## Lint, type-check and test the SDKs against real nodes; needs Python 3.14+ and Node 26+

test-sdk-typescript: build $(NODE_MODULES) ## Lint, type-check and test the TypeScript SDK, and drive the console against three nodes; needs Node 26+ and Chromium
	$(NPM) run bundle -- --check
	$(NPM) run types -- --check
	$(NPM) run lint
	$(NPM) test
	$(NPM) run test:console

test-console-programs: build $(NODE_MODULES) ## Drive the console in Firefox and through HAProxy, and open its downloads in LibreOffice; needs those, Chromium and Debian's apt-get
	scripts/debian-programs.sh
	$(NPM) run test:other-programs

test-dashboards: $(DISPLAY_DIR)/node_modules/.package-lock.json ## Check the text and colour of the panels, with tools that make test-system then uses too; needs Node 26+ and Debian's apt-get
	npm --prefix $(DISPLAY_DIR) run lint
	scripts/debian-programs.sh
	$(GO) test -count=1 -vet=off ./tests/dashboards/...

generate: $(PYTHON_TOOLS) $(NODE_MODULES) ## Generate api/httpapi/schemas.json from api/v1, the types of both SDKs, and the console's script; needs Python and Node
	scripts/schemas.sh
	$(MAKE) build
	$(WITH_PYTHON) scripts/python-types.sh
	$(NPM) run types
	$(NPM) run bundle

test-sdk-python: build $(PYTHON_TOOLS) ## The Python part of test-sdk
	$(WITH_PYTHON) scripts/python-types.sh --check
	$(WITH_PYTHON) cd sdk/python && ruff format --check && ruff check && mypy && pytest -q --durations 15

test-postgres: build $(PYTHON_TOOLS) ## Test the example that keeps a copy in PostgreSQL, on a server of its own; needs PostgreSQL
	$(WITH_PYTHON) cd sdk/python && pytest -q tests/system_postgres_copy.py

test-sdk-openapi: build $(PYTHON_TOOLS) ## Test /openapi.json with a generated Python client and schemathesis
	$(WITH_PYTHON) cd tests/openapi && ruff format --check && ruff check && mypy && pytest -q

test-sdk-writers: $(PYTHON_TOOLS) $(NODE_MODULES) ## Compare random histories through all three SDKs with a model, and try the rules of writing in Python: SEED=0 HISTORIES=2000
	$(NPM) run build
	$(NPM) run build:dev
	$(WITH_PYTHON) $(GO) test -count=1 -vet=off -timeout 30m ./tests/writers -sdks -histories '$(HISTORIES)' -seed '$(SEED)'
	$(WITH_PYTHON) $(GO) test -count=1 -vet=off ./tests/writerules -python

test-race test-race-rest: export GOGC := 300
test-race test-race-rest: export CGO_ENABLED := 1
test-race test-race-rest: export RAPID_CHECKS := 10
test-race: ## Run the layers that accept, replicate and apply a write under the race detector
	$(RUNNER) -race-first -vet=off -timeout 30m -p 3 ./...

test-race-rest: ## Run their slow tests under the race detector, and all other packages with goroutines
	$(RUNNER) -race-rest -vet=off -timeout 45m -p 3 -parallel 3 ./...

build-tests: ## Type-check all packages for macOS, and compile all tests and those of test-race ahead of time, without linking them
	$(GO) run ./tests/typecheck darwin arm64
	$(GO) list -export -test ./... >/dev/null
	CGO_ENABLED=1 $(GO) list -export -test -race $$($(RUNNER) -race-first -list ./...) >/dev/null

test-docker: image ## make up-docker with images made here: ingest, ask, faults of nodes and links, upgrades; needs a Docker engine
	STEMEDB_IMAGE=$(IMAGE) scripts/test-docker.sh

test-kubernetes: ## Follow docs/operate/kubernetes.md on a Kubernetes of its own, with a writer; needs root, Debian 12 and micromamba
	scripts/kubernetes-programs.sh
	$(GO) test -vet=off -count=1 -timeout 60m -v ./tests/kubernetes -programs $(CURDIR)/.cache/kubernetes/bin

storm: ## Break a cluster in random ways under load: SEED= FAULTS= NODES=3,5 STORE=boltdb,wal KINDS=kill,loss,… KEY_CLAIMS= BINARY=
	$(GO) run ./tests/storm/cmd -seed '$(SEED)' -faults '$(FAULTS)' -nodes '$(NODES)' -store '$(STORE)' -kinds '$(KINDS)' -key-claims '$(KEY_CLAIMS)' -binary '$(BINARY)'

simulate: export GOGC := 300
simulate: ## Report the random states of the network in which service does not return, in simulated time: SEED= STATES=100 NODES=3,5 REPEAT=1 ARGS=-logs
	$(GO) test -C tests/simulation -vet=off -timeout 0 -alone -seed '$(SEED)' -states '$(STATES)' -nodes '$(NODES)' -repeat '$(REPEAT)' $(ARGS)

simulate-servers: ## Run whole servers and their clients through random faults, in simulated time: SEED= SEEDS=50 REPEAT=1 JOBS=2
	$(GO) test -C cmd/stemedb -vet=off -timeout 0 -alone -servers.seed '$(SEED)' -servers.seeds '$(SEEDS)' \
	  -servers.repeat '$(REPEAT)' -servers.jobs '$(JOBS)' -servers.journals '$(CURDIR)/.cache/simulation' $(ARGS)

mutants: ## Count how many of COUNT=100 small mistakes the tests of their own package notice: SEED= PACKAGES= ONLY= CHECKOUT=
	$(GO) run ./tests/mutants -count '$(COUNT)' -seed '$(or $(SEED),0)' -only '$(ONLY)' -checkout '$(CHECKOUT)' $(PACKAGES)

fuzz: ## Run every fuzz target for FUZZTIME (5s)
	scripts/fuzz.sh $(FUZZTIME) $(FUZZGUIDE)

# ARGS with -sdk has the SDKs for Python and TypeScript as clients, so they are prepared first.
WITH_SDKS := $(findstring -sdk,$(ARGS))
LOG_STORES := peers -systems stemedb-wal,stemedb -only writes-1,writes-16,batches-100 -rounds 3 -duration 3s
bench: $(if $(WITH_SDKS),$(PYTHON_TOOLS) $(NODE_MODULES)) ## Compare the two log stores on three nodes, or run the benchmark NAME= of tests/bench/README.md with ARGS=
	$(if $(WITH_SDKS),$(NPM) run build && $(NPM) run build:dev)
	$(GO) run ./tests/bench $(or $(NAME),$(LOG_STORES)) $(ARGS)

bench-scale: ## One node with 20 million small claims: writes, a new node, restarts, reads, memory; about an hour; ARGS=-h lists options
	$(GO) run ./tests/bench scale $(ARGS)

bench-updates: ## A million updates of 1,000 questions on three nodes, with and without expiry: disk, memory and CPU time; ARGS=-h lists options
	$(GO) run ./tests/bench updates $(ARGS)

datasets: ## Fetch the public data of the benchmarks into .cache/data, and derive their inputs; SETS= names some; needs pip
	$(GO) run ./tests/bench data -into '$(DATASETS)' $(SETS)

# DuckDB is installed only if there are airports for it.
DUCKDB := $(if $(wildcard $(DATA)/airportsdata.csv.gz),$(PYTHON_TOOLS))

# The module of the benchmark imports the main one. -mod=mod lets it follow updates of that one's dependencies.
bench-peers: .cache/etcd $(DUCKDB) ## Compare with etcd, the newest release, rqlite (RQLITE) and DuckDB (DATA); BINARY= is another server; ARGS=-h lists options
	$(GO) -C tests/bench/peers build -mod=mod -o ../../../.cache/bench-peers .
	.cache/bench-peers -etcd .cache/etcd/etcd -rqlite '$(RQLITE)' -binary '$(BINARY)' -data '$(DATA)' -python '$(DUCKDB:%=$(CURDIR)/%/bin/python)' $(ARGS)

load-test: ## Load a three-node cluster for about 7 minutes; dated results in uat/production-readiness/results
	scripts/run-load-test.sh

readiness: ## Run the production-readiness checklist for about 25 minutes; a dated report in uat/production-readiness/results
	scripts/verify-production-readiness.sh

readiness-hour: ## Write 1,000 claims a second to three nodes for an hour; a dated report beside that of the checklist
	scripts/verify-production-readiness.sh --hour --verbose

bench-recall: ## Compare full-text search, semantic search (with EMBEDDING_URL) and SQLite's FTS5 on LoCoMo, whose data is in the folder LOCOMO; needs sqlite3
	$(GO) run ./tests/bench recall -embedding-url '$(EMBEDDING_URL)' $(LOCOMO)

bench-match: ## Grade entity resolution on made-up sets and on the real ones in the folder MATCHING, and time 100,000 records
	$(GO) run ./tests/bench match -data '$(MATCHING)'

costs: ## Print what operations cost in allocations, bytes, keys, log entries and syncs, beside the budgets
	@$(RUNNER) -costs -vet=off -count=1 ./...
	@$(GO) test -v -vet=off -count=1 -timeout 30m ./api/httpapi -alone -long-histories | awk '/cost: |^(ok|FAIL)/; /^ok/ { ok = 1 } END { exit !ok }'

lens-bench: ## Test every lens on claim sets with known answers, generated and in DATASETS
	$(GO) run ./tests/bench lens -data '$(DATASETS)'

compat: ## Check that programs which follow the manual of the previous release keep working
	scripts/compat.sh

# actionlint would use shellcheck and pyflakes in whatever version is installed, so they are switched off.
lint: .cache/golangci-lint .cache/actionlint ## Run actionlint, golangci-lint with the checks of go vet, and the check for steps hidden in conditions
	$(GO) run ./tests/unfold .
	.cache/actionlint/actionlint -shellcheck= -pyflakes= .github/workflows/*.yml
	$(GOLANGCI) run ./...
	cd deploy/packaging && $(GO) mod tidy -diff && ../../$(GOLANGCI) run ./...

vuln: ## Look for known vulnerabilities that the code reaches
	scripts/govulncheck.sh

fmt: .cache/golangci-lint ## Format the code, and move steps that are hidden in conditions onto their own lines
	$(GO) run ./tests/unfold -w .
	$(GOLANGCI) fmt ./...

docs: ## Check the documentation: links, settings, targets, and the examples by running them
	$(GO) test -vet=off -timeout 30m ./tests/docs ./tests/tutorials ./tests/operations

site: $(SITE_TOOLS) ## Build the manual as a searchable website in .cache/site/html; needs Python 3.14+
	$(SITE_TOOLS)/bin/python docs/site/build.py .cache/site
	@echo 'To read it, run: python3 -m http.server --bind 127.0.0.1 --directory .cache/site/html'

rules: ## Check the alert rules by their unit tests, and the configurations of Prometheus, Alertmanager and HAProxy
	scripts/check-rules.sh

# Containers run Linux on the engine's architecture, whatever this machine is.
image: ## Build the container image, with static binaries for Linux
	@docker info >/dev/null || { echo 'No Docker engine answers. Start one, or use make up, which needs none.' >&2; exit 1; }
	@mkdir -p bin/linux/data
	GOOS=linux GOARCH=$$(docker version --format '{{.Server.Arch}}') $(COMPILE) -o bin/linux/ ./cmd/stemedb ./cmd/stemectl
	docker build -f deploy/Dockerfile -t $(IMAGE) .

dist: $(NODE_MODULES) ## Build a release into dist/: archives, .deb, .rpm, images, wheels, npm packages, SBOMs; VERSION= PLATFORMS= SIGNING_KEY=
	$(GO) -C deploy/packaging build -o ../../.cache/packaging .
	.cache/packaging -source . -output "$(DIST)" -version '$(VERSION)' -commit '$(COMMIT)' -time '$(SOURCE_DATE_EPOCH)' \
		-platforms '$(PLATFORMS)' -maintainer "$(MAINTAINER)" -signing-key "$(SIGNING_KEY)"

test-dist: $(NODE_MODULES) ## Build a release for this machine and install each part of it in a container; needs a Docker engine
	scripts/test-dist.sh

clean: ## Remove what was built here; the tools in ~/.cache/stemedb stay
	rm -rf bin dist .cache

.PHONY: $(TOOLS)
$(TOOLS):
	@scripts/tool.sh $(@F)

$(NODE_MODULES): sdk/typescript/package-lock.json
	$(NPM) ci --ignore-scripts --include=dev --no-audit --no-fund

$(DISPLAY_DIR)/node_modules/.package-lock.json: $(DISPLAY_DIR)/package-lock.json
	npm --prefix $(DISPLAY_DIR) ci --ignore-scripts --include=dev --no-audit --no-fund
