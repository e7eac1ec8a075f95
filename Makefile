# The front door. Each target's help is the comment after ##.
SHELL := /bin/bash
.DEFAULT_GOAL := help
# The formatter's check needs Maven itself on JDK 25; without one the other checks run all the same.
JDK25 := $(firstword $(wildcard /usr/lib/jvm/*25*/bin/javac))
MAVEN := $(if $(JDK25),JAVA_HOME=$(patsubst %/bin/javac,%,$(JDK25))) ./mvnw -B
# What the tests must not do without here: one that needs it fails instead of being skipped.
NEEDS := QUORUMLB_REQUIRE_OVS=1 QUORUMLB_REQUIRE_BIRD=1 QUORUMLB_REQUIRE_PYTHON=1 QUORUMLB_REQUIRE_NODE=1 QUORUMLB_REQUIRE_PROMETHEUS=1 QUORUMLB_REQUIRE_CHROMIUM=1
# Commands side by side: each fails the run, none ends the others.
BESIDE = xargs -0 -n 1 -P 2 bash -c
# What comes before the tests. The compiler's last modules wait for each other: the linters have the other processor meanwhile.
PREPARE = scripts/prepare && printf '%s\0' scripts/compile scripts/lint | $(BESIDE)
# Error Prone takes what the tests leave of the processors. What it finds is said again at the end: the tests say much.
TESTED = printf '%s\0' 'nice -n 19 scripts/error-prone' '$(NEEDS) $(MAVEN) -T3 verify -Pcluster' | $(BESIDE) || { cat verify/lint/target/findings; false; }
.PHONY: help build dev package test-package install-client test-client up down status check test test-all test-long bench bench-maglev bench-install bench-dataplane bench-connections bench-api chaos soak

help: ## this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

build: ## compile the controller and lbctl (no tests)
	@cluster-compose/build

dev: build ## run a cluster in one process, to write clients against: no root, no containers; PORT=n: other ports (docs/dev.md)
	@$(if $(JDK25),JAVA_HOME=$(patsubst %/bin/javac,%,$(JDK25))) node/target/lbnode/bin/lbnode dev $(if $(PORT),--port $(PORT))

package: ## .deb and .tar.gz of the node and of lbctl, with their own Java, in packaging/target
	@packaging/build

install-client: ## the API's classes for Java programs into the local Maven repository (io.quorumlb:proto, with sources and javadoc)
	$(MAVEN) -q -Pclient -Dmaven.test.skip=true -pl proto -am install
	@echo "installed: io.quorumlb:proto; a project that uses it: proto/example"

up: ## start the site: engine, images, three nodes, members; wait until converged; 200 connections to each VIP; OBSERVE=1: Prometheus beside it
	@cluster-compose/up

down: ## remove containers, networks and volumes; stop the engine if we started it (down --images by hand: everything)
	@cluster-compose/down

status: ## what each node runs, from the cluster itself
	@docker exec quorumlb-n1 lbctl cluster status

check: ## what has changed since the last good check and what depends on it, in about a minute: no switches, no containers
	@scripts/check

test: ## all that decides: unit and property tests, architecture rules, simulated clusters, real switches, and the site with real packets
	@$(PREPARE)
	@rm -rf */target/*-reports
	@$(TESTED); status=$$?; scripts/list-retries; exit $$status

test-all: test ## the same, then every long case and fault, the packages and the client (about two hours on two cores)
	@$(MAKE) --no-print-directory --keep-going -j1 test-long test-package test-client

test-long: ## only the long cases and faults; TESTS="TraceIT FaultsIT": only those of these classes
	@scripts/prepare && scripts/compile
	@$(NEEDS) scripts/long-tests $(TESTS)

test-package: package ## install the packages in bare Debian 12 and 13, serve clients there, upgrade, purge; upgrade three machines of each release to them (as root, half an hour)
	@packaging/test
	@packaging/test-upgrade
	@packaging/test-upgrade first

test-client: install-client ## build proto/example, a project of its own, with the installed classes
	$(MAVEN) -q -f proto/example/pom.xml package

bench: ## measure the running site: detection, failover, commit to proven
	@chaos/measure

bench-maglev: ## measure how long one slot table takes to build, every size, version and state (about 25 minutes)
	@scripts/bench-maglev

bench-install: ## measure installs and restarts of a private Open vSwitch beside ovs-ofctl, with real packets (as root, three minutes)
	@scripts/bench-install

bench-dataplane: ## measure the data plane beside nginx, haproxy, nft and OVN: connections, packets, bulk (about 15 minutes at rest)
	@scripts/bench-dataplane

bench-connections: ## measure what changes of a pool do to 2,000 open connections, beside nginx, haproxy and OVN (about five minutes at rest)
	@scripts/bench-dataplane --measure changes

bench-api: ## measure the API of the running site: a large site at once, writes with followers, long lists, one flip among 10,000 members
	@scripts/bench-api

chaos: ## the faults that can be put on a running site, and how
	@for fault in $$(grep -lsE --exclude=lib.sh "^ *(tell|record) " chaos/*); do sed -n "2,/^[^#]/s/^# //p" $$fault; echo; done

soak: ## ten minutes of traffic at 100 connections/s to each VIP with a fault every 20 s (SOAK_SECONDS to change); SEEDS=n: n simulated clusters instead
	@$(if $(SEEDS),scripts/simulate --seeds $(SEEDS) $(if $(FROM),--from $(FROM)),chaos/soak $${SOAK_SECONDS:-600})
