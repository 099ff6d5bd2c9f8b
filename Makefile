KAFKA_VERSION ?= 3.9.2
VULN_DB ?= https://vuln.go.dev
PREFIX ?= /usr/local
OUT ?= bin
ARCHS ?= amd64 arm64
GO ?= go
# One line for each stage; V=1 shows the full output.
STAGE = sh deploy/package/stage.sh
# Somebody else's checkout, such as a user's that root installs, is read all the same.
COMMIT = $(shell git -c safe.directory='*' describe --always --dirty --abbrev=40 --exclude='*' 2>/dev/null)
# The binary must not depend on this host's C library. Tests use the same settings, so
# that they run what is shipped and share one build cache with it.
export CGO_ENABLED = 0
# DWARF slows the build, and stack traces and profiles do not need it.
export BUILD_FLAGS = -trimpath -gcflags=all=-dwarf=false -ldflags=-w
export GOFLAGS := $(GOFLAGS) $(BUILD_FLAGS)
# The compiler and the linters spend much of their time on garbage collection.
lint check test: export GOGC = 400

.PHONY: help build lint check test nightly affected suites results quorum sim demo rehearse jars sshd kdc chromium pictures gallery promtool hosts hosts-tools update fix fuzz bench licences install package macos vuln go go-patched clean

help: ## list the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 12

build: go ## build bin/migrator
	@$(STAGE) "Getting Go modules" $(GO) list -buildvcs=false -deps -f '{{""}}' ./cmd/migrator
	@$(STAGE) "Building $(OUT)/migrator" $(GO) build -v -trimpath -buildvcs=false -ldflags "-w -X migrator/internal/base/buildinfo.commit=$(COMMIT)" -o $(OUT)/migrator ./cmd/migrator

go: # said before Go's own words, which name no remedy
	@sh deploy/package/go.sh $(GO)

go-patched: go
	@sh deploy/package/go-patched.sh "$$($(GO) env GOVERSION)"

rehearse: jars build ## migrate a real cluster on this host, from ZooKeeper to finalize
	@$(OUT)/migrator rehearse $(ARGS)

lint: ## gofmt, the limits for new lines, go vet, staticcheck and errcheck
	@test -z "$$(gofmt -l cmd docs internal test web)" || { echo "gofmt is needed on:"; gofmt -l cmd docs internal test web; exit 1; }
	$(GO) test -count=1 -vet=off ./test/lint
	$(GO) vet ./...
	GO="$(GO)" sh test/lint.sh

check: lint ## lint and the short tests, without Kafka; only what changed runs again
	$(GO) test -short -vet=off -p 8 $$($(GO) list ./... | grep -v /test/lab)

test: go ## run the tests that CI runs, including those on real Kafka
	@GO="$(GO)" MAKE="$(MAKE)" sh test/run.sh

NIGHTLY = GO="$(GO)" $(GO) run ./test/nightly $(if $(BUDGET),-budget $(BUDGET))
# Only from the command line, because some shells export GROUP.
given = $(if $(filter command,$(origin $(1))),$($(1)))
SELECTION = -groups "$(call given,GROUP)" -since "$(call given,SINCE)" -files "$(call given,FILES)" $(if $(call given,FAILED),-failed) $(SUITE)

nightly: jars sshd kdc chromium promtool ## run the long suites; GROUP=quorum or SUITE=revert selects, FAILED=1 repeats the failed tests, and BUDGET=30m limits the time
	@$(NIGHTLY) $(SELECTION)

affected: jars sshd kdc chromium promtool ## run the long suites that are due; SINCE=main runs those of your change, once
	@$(NIGHTLY) -affected $(SELECTION)

suites: ## show the groups of long suites and their state; SINCE=main or FILES=PATH shows those of a change
	@$(NIGHTLY) -list $(SELECTION)

results: ## write the passes of a release candidate to test/nightly/results.json
	@$(NIGHTLY) -publish

hosts: jars hosts-tools ## migrate, revert and finalize on seven hosts with systemd, SSH and sudo; needs root
	MIGRATOR_HOSTS=1 $(GO) test -count=1 -v -timeout 60m -run 'TestHosts_MigrateAndRevert|TestUnit_' ./test/hosts

quorum: jars ## recover real quorums from majority loss under load: TRIES=10 times with three voters, and once for each other layout
	MIGRATOR_QUORUM_TRIES=$(or $(TRIES),10) $(GO) test -count=1 -v -timeout 120m -run TestQuorum_Matrix ./test/lab

hosts-tools:
	@sh test/hosts/install.sh

sim: ## run the simulator: a crash at every journal entry, 500 seeds of random faults, and the search; N=2000 seeds, SEED=7 alone, or SEARCH=CASE alone
	@echo "seeds: $(or $(SEED),1 to $(or $(N),500))"
	MIGRATOR_NIGHTLY=1 SIM_SEED=$(SEED) SIM_N=$(N) $(GO) test -count=1 -timeout 60m $(if $(SEED),-v -run TestWhatever,$(if $(SEARCH),-v -run TestSearch_OneCase,-run 'TestWhatever|TestKilled|TestThereAndBack|TestTheRulesCatch|TestSearch')) ./internal/engine/orchestrate

demo: build ## run the service and the dashboard on simulated clusters, without Java
	@$(OUT)/migrator demo $(ARGS)

jars: ## download the JARs of Kafka and ZooKeeper into .lab with Maven
	@$(STAGE) "Getting Java and Kafka $(KAFKA_VERSION)" sh internal/rehearse/lab/jars.sh $(KAFKA_VERSION) .lab/kafka-$(KAFKA_VERSION)

sshd: ## install the OpenSSH server, sudo and BusyBox for the node access tests; needs root if they are missing
	@$(STAGE) "Getting OpenSSH, sudo and BusyBox" sh internal/remote/sshtest/install.sh

kdc: ## install MIT Kerberos for the tests of GSSAPI; needs root if it is missing
	@$(STAGE) "Getting Kerberos" sh internal/remote/connect/kdctest/install.sh

chromium: ## install Chromium, axe-core, nginx and an OpenID Connect provider for the tests of the dashboard
	@$(STAGE) "Getting Chromium, nginx and a login provider" sh test/browser/install.sh .lab/axe.min.js

pictures: chromium ## regenerate the screenshots of the README and the manual
	mkdir -p docs/pictures
	MIGRATOR_PICTURES=$(CURDIR)/docs/pictures $(GO) test -count=1 ./test/browser -run TestPictures

gallery: chromium ## save every page at 3, 60 and 1,000 brokers into .lab/gallery, for a visual review
	mkdir -p .lab/gallery
	MIGRATOR_GALLERY=$(CURDIR)/.lab/gallery $(GO) test -count=1 -timeout 20m ./test/browser -run TestGallery

promtool: ## install Prometheus and promtool into .lab, for the tests of metrics and alerts
	@$(STAGE) "Getting Prometheus" sh test/monitoring/install.sh .lab/promtool

update: ## rewrite golden files and docs/reference; review the diff before you commit it
	$(GO) test ./internal/configgen ./internal/config ./internal/datadir/schema ./internal/preflight/draft ./internal/preflight/privileges ./internal/phases/runbook ./web ./cmd/migrator -update
	$(GO) test ./test/monitoring -run TestMetricsReference -update
	$(GO) test ./test/compat ./internal/server/httpapi -run TestReleased -update

vuln: ## check Go and the modules for known vulnerabilities in VULN_DB; the call traces are in bin/vuln.json
	@mkdir -p $(OUT)
	GOFLAGS= $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.9.0 -db $(VULN_DB) -format json ./cmd/migrator > $(OUT)/vuln.json
	@$(GO) run ./test/vuln < $(OUT)/vuln.json

fix: ## format the Go code
	gofmt -w cmd internal test web

fuzz: ## run each fuzz target for a minute; this is the suite fuzz
	$(NIGHTLY) fuzz

bench: jars ## compare bulk and plain reads of 404,000 znodes in a real ZooKeeper
	$(GO) test ./test/lab -run '^$$' -bench BulkReading -benchtime 1x -timeout 20m

licences: ## write the license texts of all linked modules to bin/LICENCES
	@mkdir -p $(OUT)
	GO="$(GO)" sh deploy/package/licences.sh > $(OUT)/LICENCES

install: build licences ## install the binary, man pages, shell completions and manual under PREFIX (/usr/local)
	sh deploy/package/install.sh $(OUT) "$(DESTDIR)$(PREFIX)"

package: go-patched build licences ## build a deb, an rpm and a tar.gz for each of ARCHS, with checksums and an SBOM, in bin/package
	sh deploy/package/package.sh $(OUT) $(ARCHS)

macos: ## cross-compile for macOS into bin/darwin-ARCH; these binaries are untested
	@for arch in $(ARCHS); do GOOS=darwin GOARCH=$$arch $(MAKE) -s build OUT=$(OUT)/darwin-$$arch || exit; done

clean: ## remove the build output, but keep the JARs
	rm -rf $(OUT)
