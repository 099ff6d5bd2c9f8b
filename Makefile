KAFKA_VERSION ?= 3.9.2
# Lines that came after this commit are held to staticcheck.
LINTED_SINCE = 2b999bd
VULN_DB ?= https://vuln.go.dev
PREFIX ?= /usr/local
OUT ?= bin
ARCHS ?= amd64 arm64
GO ?= go
# Somebody else's checkout, such as a user's that root installs, is read all the same.
COMMIT = $(shell git -c safe.directory='*' describe --always --dirty --abbrev=40 --exclude='*' 2>/dev/null)
# The binary must not depend on this host's C library. Tests use the same settings, so
# that they run what is shipped and share one build cache with it.
export CGO_ENABLED = 0
export GOFLAGS := $(GOFLAGS) -trimpath
# The compiler and the linters spend much of their time on garbage collection.
lint check test: export GOGC = 400

.PHONY: help build lint check test nightly quorum sim demo rehearse jars sshd chromium pictures promtool hosts hosts-tools update fix fuzz bench licences install package vuln go clean

help: ## this list
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed 's/:.*## /\t/' | expand -t 12

build: go ## build bin/migrator
	$(GO) build -trimpath -buildvcs=false -ldflags "-X migrator/internal/base/buildinfo.commit=$(COMMIT)" -o $(OUT)/migrator ./cmd/migrator

go: # said before Go's own words, which name no remedy
	@sh deploy/package/go.sh $(GO)

rehearse: jars build ## the main job: migrate a real cluster on this machine, forward to the end
	$(OUT)/migrator rehearse $(ARGS)

lint: ## gofmt, go vet, and staticcheck on new lines
	@test -z "$$(gofmt -l cmd internal test web)" || { echo "gofmt is needed on:"; gofmt -l cmd internal test web; exit 1; }
	$(GO) vet ./...
	GO="$(GO)" sh test/staticcheck.sh $(LINTED_SINCE)

check: lint ## lint and the short tests, without Kafka; only what changed runs again
	$(GO) test -short -vet=off -p 8 $$($(GO) list ./... | grep -v /test/lab)

test: jars sshd chromium promtool ## all that CI runs, real ZooKeeper and Kafka included
	GO="$(GO)" MAKE="$(MAKE)" sh test/run.sh

nightly: jars sshd chromium promtool ## the long suites of test/nightly, each under 40 minutes; SUITE=upgrades runs one
	GO="$(GO)" sh test/nightly/run.sh $(SUITE)

hosts: jars hosts-tools ## seven machines with systemd, ssh and sudo: there, back and to the end, as root
	MIGRATOR_HOSTS=1 $(GO) test -count=1 -v -timeout 60m -run 'TestMachinesGoForwardAndBack|TestUnit_' ./test/hosts

quorum: jars ## real clusters lose their majority under load and are recovered: TRIES=10 times with three voters, once each other kind
	MIGRATOR_QUORUM_TRIES=$(or $(TRIES),10) $(GO) test -count=1 -v -timeout 120m -run TestQuorumMatrix ./test/lab

hosts-tools:
	@sh test/hosts/install.sh

sim: ## the simulator: a death at every journal entry, 500 seeds of random faults; N=2000 seeds, or SEED=7 alone
	@echo "seeds: $(or $(SEED),1 to $(or $(N),500))"
	MIGRATOR_NIGHTLY=1 SIM_SEED=$(SEED) SIM_N=$(N) $(GO) test -count=1 -timeout 60m $(if $(SEED),-v -run TestWhatever,-run 'TestWhatever|TestKilled|TestThereAndBack|TestTheRulesCatch') ./internal/engine/orchestrate

demo: build ## the service and its page on a simulated cluster, no Java
	$(OUT)/migrator demo $(ARGS)

jars: ## get Kafka's and ZooKeeper's jars through Maven into .lab, once
	@sh internal/rehearse/lab/jars.sh $(KAFKA_VERSION) .lab/kafka-$(KAFKA_VERSION)

sshd: ## install OpenSSH's server, sudo and busybox for the tests of access to nodes, as root where they are missing
	@sh internal/remote/sshtest/install.sh

chromium: ## install Chromium, axe-core, nginx and an OpenID Connect provider for the tests of the dashboard
	@sh test/browser/install.sh .lab/axe.min.js

pictures: chromium ## take the pictures of the README and the guide anew
	mkdir -p docs/pictures
	MIGRATOR_PICTURES=$(CURDIR)/docs/pictures $(GO) test -count=1 ./test/browser -run TestPictures

promtool: ## install Prometheus and promtool into .lab, for the tests of metrics and alerts
	@sh test/monitoring/install.sh .lab/promtool

update: ## rewrite golden files and docs/reference; read the difference before you commit it
	$(GO) test ./internal/configgen ./internal/config ./internal/preflight/draft ./internal/phases/runbook ./web ./cmd/migrator -update
	$(GO) test ./test/monitoring -run TestTheManual -update

vuln: ## known vulnerabilities in what the program really calls; asks VULN_DB on the internet, so no test does it
	GOFLAGS= $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.9.0 -db $(VULN_DB) ./cmd/migrator

fix: ## format
	gofmt -w cmd internal test web

fuzz: ## each fuzz target for a minute
	@for p in $$($(GO) list ./internal/...); do for f in $$($(GO) test -list '^Fuzz' $$p | grep '^Fuzz'); do \
		$(GO) test $$p -run '^$$' -fuzz "^$$f$$" -fuzztime 60s -fuzzminimizetime 5x || exit 1; done; done

bench: jars ## 404,000 znodes of a real ZooKeeper, read in bulk and plainly, side by side
	$(GO) test ./test/lab -run '^$$' -bench BulkReading -benchtime 1x -timeout 20m

licences: ## the licence texts of all that is linked into the program, as bin/LICENCES
	@mkdir -p $(OUT)
	GO="$(GO)" sh deploy/package/licences.sh > $(OUT)/LICENCES

install: build licences ## build and install below PREFIX (/usr/local): the program, manual pages, completion for shells, an example
	sh deploy/package/install.sh $(OUT) "$(DESTDIR)$(PREFIX)"

package: build licences ## a deb, an rpm and a tar.gz for each of ARCHS, with checksums and an SBOM, in bin/package
	sh deploy/package/package.sh $(OUT) $(ARCHS)

clean: ## remove what was built; keeps the jars
	rm -rf $(OUT)
