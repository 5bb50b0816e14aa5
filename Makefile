# Two commands to know: `make demo` shows Wheelwright at work, `make test` proves it. Both need only Go, git and make.

GO ?= go
# GOGC is not exported, because the demo and the benchmarks must run with the default.
COMPILE = GOGC=$(or $(GOGC),400) $(GO)
TOOL = $(COMPILE) tool -modfile=hack/tools/go.mod
FLEET ?= embedded
FUZZTIME ?= 30s
# RUN is a regular expression that chooses tests of a suite.
RUN ?=
# RACE=1 runs the tests of all packages with the race detector, RACE=concurrent only those that hack/unit-tests.sh lists. Both need gcc.
RACE ?=
# COUNT=1 runs the tests of packages even if Go has cached their results. Suites always run.
COUNT ?=
PREFIX ?= $(HOME)/.local

# One set of flags, so that each package is compiled once. internal/platform/goflags has the same values, and their reasons.
export GOFLAGS += -tags=kustomize_disable_go_plugin_support -ldflags=-w -trimpath -gcflags=all=-dwarf=false
export CGO_ENABLED = 0

# Programs and suites of tests run as make's own children, so that a signal ends them with all that they have started: 'go run' and
# 'go test' would end alone. A suite is given by its folder, the time that it may take, its environment, and the tests if not all. Collecting
# garbage less often saves processor time, in the API servers most.
program = $(COMPILE) build -o bin/ ./$(1) && exec bin/$(notdir $(1))
suite = $(COMPILE) test -c -o bin/ ./$(1) && cd $(1) && GOGC=300 $(3) exec $(CURDIR)/bin/$(notdir $(1)).test -test.v -test.timeout=$(2) -test.run='$(or $(RUN),$(4))'
packages = GO=$(GO) RACE=$(RACE) COUNT=$(COUNT) hack/unit-tests.sh $(1)

.PHONY: demo demo-change demo-packages demo-vald install dist test test-quick test-all test-race ui-test unit soak soak-short e2e e2e-fleet e2e-poll e2e-interrupt e2e-gitops e2e-command-line e2e-kind e2e-ocm fault conformance kpt fuzz bench bench-short test-upgrade compat lint generate generate-sources verify build programs clean

demo: build ## a hub and two clusters, an application delivered, changed and deleted
	@bin/wheel demo

demo-vald: build ## the same with Vald, a vector search, that one object on the hub brings to both clusters
	@bin/wheel demo vald

demo-change: build ## commits that reach prod unattended, and a bad one that is rolled back in staging
	@bin/wheel demo change

demo-packages: build ## a package published in git, cloned, changed, and upgraded with a conflict
	@bin/wheel demo packages

build: ## bin/hub, bin/agent, bin/wheel and the programs of the control plane
	@$(call program,hack/build)

programs: ## what the Dockerfile copies: hub and agent for linux/amd64 and linux/arm64; VERSION=v0.1.0
	@$(call program,hack/build) image

install: build ## wheel, the programs of its local fleet, the charts and the examples; PREFIX=~/.local
	@$(call program,hack/release) install "$(DESTDIR)$(PREFIX:~/%=$(HOME)/%)"

dist: ## a release in dist/; VERSION=v0.1.0 PLATFORMS="linux/amd64 darwin/arm64" IMAGE=REGISTRY/wheelwright
	@$(call program,hack/release) dist

# The packages with API servers keep all processors busy. The end-to-end suites mostly wait, so the other packages are linked and run meanwhile.
test: build ## the tests of all packages, and one end-to-end pass
	@$(call packages,servers); servers=$$?; \
	$(MAKE) --no-print-directory --keep-going --jobs=3 e2e-fleet e2e-command-line test-quick && exit $$servers

test-all: build ## the same with the race detector on all packages, then the polling pass and the interrupt tests
	@$(MAKE) --no-print-directory --jobs=1 test-race e2e e2e-poll e2e-interrupt

test-race: build ## the tests of all packages with the race detector
	@$(MAKE) --no-print-directory unit RACE=1

test-quick: ## the packages whose tests need no API server
	@$(call packages,quick)
	$(COMPILE) test -C hack/tools/image $(COUNT:%=-count=%) .

unit: ## the tests of all packages, including those against real API servers
	@$(call packages)
	$(COMPILE) test -C hack/tools/image $(COUNT:%=-count=%) .

soak-short:
	$(call program,test/soak) -renders 20000

soak: ## a million renders: memory must stay flat
	$(call program,test/soak)

# The tests whose result depends on how work agents report.
feedback = Healthy|Dependent|CutOff|Delivered|TrueMeansLive|BreaksOneCluster|NotCalledApplied
# The tests that start a fleet for each of their cases, only to end it.
interrupts = ^TestAnInterrupted

e2e: build ## a whole fleet, and the command line
	@$(MAKE) --no-print-directory --jobs=2 e2e-fleet e2e-command-line

# These two run at once, since they wait more than they work.
e2e-fleet:
	$(call suite,test/e2e,30m,FLEET=$(FLEET) FEEDBACK=watch) -test.parallel=4

e2e-poll: ## the tests of feedback, with work agents that poll
	$(call suite,test/e2e,20m,FLEET=$(FLEET) FEEDBACK=poll,$(feedback)) -test.parallel=4

e2e-gitops: build ## from a commit to prod, with checks, a rollback and alerts; needs prometheus and promtool
	$(call suite,test/gitops,20m)

.PHONY: e2e-gitea
e2e-gitea: build ## a push, its webhook, promotion and commit statuses with a real Gitea; needs gitea on the PATH, or GITEA=/path/to/gitea
	$(call suite,test/gitea,20m,GITEA=$(abspath $(GITEA)))

e2e-command-line:
	$(call suite,test/cli,20m) $(if $(RUN),,-test.skip=$(interrupts))

e2e-interrupt: build ## fleets and suites leave nothing behind when they are interrupted or killed
	$(call suite,test/cli,20m,,$(interrupts))

e2e-kind: ## the same suite on kind clusters, with OCM's own programs; needs Docker and clusteradm; NODE_IMAGE=kindest/node:v1.36.1
	$(call suite,test/e2e,80m,FLEET=kind)

e2e-ocm: ## the same suite with OCM's own programs on the embedded fleet; OCM=/path/to/ocm has its programs and manifests, of any release from 1.1
	$(call suite,test/e2e,40m,FLEET=upstream OCM=$(abspath $(OCM)))

.PHONY: e2e-flux
e2e-flux: build ## hands over a chart and a kustomization from Flux's own controllers; FLUX=/path/to/programs has them, and their CRDs in crds
	$(if $(FLUX),,$(error set FLUX to a folder with Flux's controllers, as docs/handover.md describes))
	$(call suite,test/flux,20m,FLUX=$(abspath $(FLUX)))

ui-test: build ## the dashboard in a real Chromium, which must be installed; leaves pictures of all pages in test/ui/pictures
	$(call suite,test/ui,20m)

fault: build ## fault injection for the agent and the hub manager: kills, pauses, network partitions and API errors
	$(call suite,test/fault,40m) -test.parallel=4
	$(call suite,test/fault/hub,40m) -test.parallel=4
	$(call suite,test/fault/restore,40m) -test.parallel=4
	$(call suite,hub/change/gate,20m,,TestStoppingAndRollingBack) -seeds=2000
	$(call suite,test/e2e,40m,REFACTORINGS=140 SEED=$(or $(SEED),2),Refactorings)

test-upgrade: build ## a running fleet is upgraded from the latest release, or from FROM=commit
	$(call suite,test/upgrade,20m,FROM=$(FROM))

conformance: ## conformance tests of the simulated work agent; WORK_AGENT=/path/to/work runs it against OCM's own binary
	$(call suite,fleet/ocm/conformance,30m)

kpt: ## packages are rendered and upgraded as with kpt; KPT=/path/to/kpt is a checkout of it, CATALOG=/path/to/catalog one of its function catalog
	$(call suite,test/kpt,10m,KPT=$(abspath $(KPT)) CATALOG=$(abspath $(CATALOG)))

.PHONY: health-corpus
health-corpus: ## checks the health assessment against Argo CD's test data; ARGOCD=/path/to/argo-cd is a checkout of it
	$(if $(ARGOCD),,$(error set ARGOCD to a checkout of argoproj/argo-cd))
	ARGOCD=$(abspath $(ARGOCD)) $(GO) test -vet=off -count=1 -v -run TestArgoCDCorpus ./internal/component/assessment

fuzz: ## hostile definitions, properties, patches and files; FUZZTIME=10m for each target
	@$(call program,hack/fuzz) -time $(FUZZTIME)

bench: build ## results in bench/results/latest.json; RUN="hub rollout" chooses benchmarks, OCM=/path/to/ocm and FLUX=/path/to/flux add peers
	export OCM=$(abspath $(OCM)) FLUX=$(abspath $(FLUX)) && $(call program,test/bench) $(RUN)

bench-short: build ## a few rounds of each measurement, to see that it works
	$(call program,test/bench) --short

# The control plane is three calls into Kubernetes, all of which would be analyzed with them.
linted = $$($(GO) list ./... | grep -v /fleet/controlplane/)

lint: verify compat ## go vet, staticcheck, generated files up to date, compatibility with the latest release
	$(COMPILE) vet $(linted)
	$(TOOL) staticcheck $(linted)

compat: ## CRDs, chart values, commands and Go API are compatible with the latest release, or with FROM=commit
	$(call program,test/compat) $(FROM:%=-from %)

generate: generate-sources ## deep copies and CRDs from the API types, YAML from the CUE of examples, kustomizations from the charts, docs/reference
	@$(MAKE) --no-print-directory build
	$(COMPILE) run ./hack/reference

generate-sources:
	$(TOOL) controller-gen object:headerFile=hack/boilerplate.go.txt paths=./shared/api/...
	$(TOOL) controller-gen crd paths=./shared/api/... output:crd:dir=manifests/crds
	$(COMPILE) run ./hack/definition examples/quickstart/definitions/component/webservice > examples/quickstart/definition.yaml
	$(COMPILE) run ./hack/definition examples/helm-chart/definitions/component/helm-chart > examples/helm-chart/definition.yaml
	for crd in manifests/charts/*/crds/*.yaml; do cp manifests/crds/$${crd##*/} $$crd || exit 1; done
	$(COMPILE) run ./hack/kustomization

verify: build ## fails when generated files are out of date; changes none of them
	@hack/verify-generated.sh
	$(COMPILE) run ./hack/reference -check

clean: ## what this checkout built; the programs of the control plane stay in the user's cache
	rm -rf bin dist bench/results
