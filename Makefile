# The comment after ## is the target's help text, and ##@ starts a group of the help.
SHELL := /bin/bash
.DEFAULT_GOAL := help
# Tests start Java without a launcher, and scripts parse the output of other programs.
export LC_ALL := C.UTF-8
unexport LANGUAGE
MAVEN := ./mvnw -B
# Unlike -q, this shows the compiler's warnings, which fail the build.
QUIET := -Dorg.slf4j.simpleLogger.defaultLogLevel=warn
# These plugins warn about every replaced jar and every module that has only tests.
QUIET_PACKAGING := -Dorg.slf4j.simpleLogger.log.org.apache.maven.plugins.dependency=error -Dorg.slf4j.simpleLogger.log.org.apache.maven.plugins.jar=error
# The programs' directories. Maven only adds to them, so they are removed when a version may have changed.
DISTRIBUTIONS := node/target/lbnode lbctl/target/lbctl integrations/kubernetes/target/lbkube
# $(call suite,VARIABLES) COMMAND: prints the commit and the result, and lets RESUME=1 continue a run with the same VARIABLES.
suite = verify/tools/suite $@ '$(strip $(foreach name,$(1),$(if $($(name)),$(name)="$($(name))")))'
MAVEN_TESTS = verify/tools/maven-tests $@
ALL_SUITES := test test-system test-long test-simulation test-kernel test-kubernetes test-kubernetes-hosts test-databases test-certificates test-package test-client
MAKEFLAGS += --no-print-directory
BENCH := verify/benchmarks
.PHONY: help build dev package image dist test-package test-kernel test-kubernetes test-kubernetes-hosts test-databases test-certificates install-client test-client up down status check format docs site test test-system test-release test-all test-long test-simulation fuzz compile bench bench-maglev bench-install bench-kernel bench-dataplane bench-connections bench-core bench-replace bench-reconcile bench-api bench-overload bench-node bench-restart bench-compare bench-balance bench-vip bench-kubernetes chaos churn false-alarms soak storms

target/versions: $(wildcard pom.xml */pom.xml */*/pom.xml)
	@rm -rf $(DISTRIBUTIONS) && mkdir -p $(@D) && touch $@

##@ Everyday

build: target/versions ## build lbnode, lbctl and lbkube, without tests
	@cluster-compose/build

dev: build ## run a cluster in one process, without root or containers; PORT=n selects other ports
	@node/target/lbnode/bin/lbnode dev $(if $(PORT),--port $(PORT))

test: target/versions ## run the quick tests of all modules, without root; MODULE=consensus or TESTS="A B" narrows them
	@$(call suite,MODULE TESTS) $(MAVEN_TESTS) -Dquick -Pquick-tests; status=$$?; \
	  echo "left out, in 'make test-system' (root): the linters, Error Prone, slow tests, tests with Open vSwitch or other programs, the lab"; \
	  echo "left out, in 'make test-release' and 'make test-all' (root): long tests, the kernel datapath, Kubernetes, databases, certificates, the packages, the client example"; \
	  exit $$status

check: target/versions ## run the tests of make test with Error Prone and the format check; MODULE and TESTS narrow them
	@$(MAVEN_TESTS) -Pquick-tests

format: ## format the Java sources
	@$(MAVEN) -q spotless:apply

docs: target/versions ## regenerate docs/reference from the code
	@TESTS='*ReferenceTest ProtocolDocsTest' $(MAVEN_TESTS) -Dquick -Dgenerated.update=true

site: ## build the documentation with MkDocs in target/site, without root
	@packaging/site/build

help: ## list the targets
	@awk -F ':.*## ' '/^##@ / { printf "%s%s:\n", groups++ ? "\n" : "", substr($$0, 5) } \
	  /^[a-z-]+:.*## / { printf "  make %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

##@ Lab

up: target/versions ## start the container lab and send 200 connections to each VIP; LAYOUT=flat selects one NIC and no BGP, LAYOUT=witness also a witness, LAYOUT=routed three racks, OBSERVE=1 adds Prometheus
	@cluster-compose/up

down: ## remove the lab's containers, networks and volumes; stop the Docker engine if make up started it
	@cluster-compose/down

status: ## show the status of the lab's cluster
	@docker exec quorumlb-n1 lbctl cluster status

chaos: ## list the faults that can be injected into the running lab
	@for fault in $$(grep -lsE --exclude=lib.sh "^ *(announce_fault|record) " chaos/*); do sed -n "2,/^[^#]/s/^# //p" $$fault; echo; done

##@ Packages and releases

package: ## build the .deb, .rpm and .tar.gz packages, with a bundled JRE, in packaging/target; PACKAGED=1 keeps the last build
	@$(if $(PACKAGED),,packaging/build)

image: package ## build the lbkube image as an OCI archive in packaging/target/kubernetes
	@packaging/build-image packaging/target/kubernetes/lbkube.oci.tar

dist: ## build a signed release from a clean checkout in packaging/target/dist; KEY=FILE names the secret OpenPGP key
	@packaging/dist "$(or $(KEY),$(error make dist needs KEY=FILE, a secret OpenPGP key; see docs/internals/releasing.md))"

install-client: ## install the Java client (io.quorumlb:client and io.quorumlb:proto) in the local Maven repository
	$(MAVEN) -q -Pclient -Dquick -Dmaven.test.skip=true -pl proto/client -am install
	@echo "installed io.quorumlb:client and io.quorumlb:proto; see proto/example"

##@ More tests

# These ship nothing, so they also run on a host that cannot get the pinned JDK.
test-package test-kubernetes: export QUORUMLB_UNPINNED_JDK = 1

# The lab runs the packaged programs, so they are built before any test starts. The modules compile mostly one
# after another, so the linters and the format check get the idle CPU time.
compile: target/versions
	@verify/tools/prepare
	@echo "compiling with Error Prone, beside the linters and the format check"
	@printf '%s\0' '$(MAVEN) $(QUIET) $(QUIET_PACKAGING) -T2 -DskipTests package' \
	  'nice -n 19 verify/tools/lint && nice -n 19 $(MAVEN) $(QUIET) spotless:check' | xargs -0 -n 1 -P 2 bash -c

test-system: ## run the linters, Error Prone, and the tests that are slow or need a real switch or the lab (as root on Debian, with Node.js 26)
	@$(call suite,MODULE TESTS) bash -c 'make compile && $(MAVEN_TESTS) -Psystem-tests,cluster -Dspotless.check.skip'

test-release: ## run test, test-system, pinned simulation seeds and the most telling scenarios of every rig (as root, at most 150 minutes on two cores)
	@$(call suite) verify/release/test

test-all: ## run every test suite in full (as root, about ten hours on two cores)
	@$(call suite) bash -c 'make --keep-going -j1 $(ALL_SUITES); status=$$?; echo; tail -n $(words $(ALL_SUITES)) verify/.suites/results; exit $$status'

# One module at a time: beside other tests, a storm is inconclusive and a virtual machine reaches its time limit.
test-long: ## run the tests tagged "long" (as root); TESTS="TraceIT FaultsIT" selects classes
	@$(call suite,MODULE TESTS) bash -c 'make compile && $(MAVEN_TESTS) -T1 -Pcluster,long -Dspotless.check.skip'

# The clock selects the first seed, so that every run has new ones.
test-simulation: ## simulate clusters with 300 new seeds (SEEDS=n; FROM=n pins the first), without root
	@$(call suite,SEEDS FROM) verify/simulation/simulate --seeds $(or $(SEEDS),300) --from $(or $(FROM),$$(date +%s)000)

PACKAGE_TESTS := rpms flat-bookworm flat-trixie witness ansible-witness ansible-released install upgrade
package_test_rpms := packaging/test-rpms
package_test_flat-bookworm := packaging/test-flat bookworm
package_test_flat-trixie := packaging/test-flat trixie
package_test_witness := packaging/test-witness bookworm
package_test_ansible-witness := packaging/test-ansible witness
package_test_ansible-released := packaging/test-ansible released
package_test_install := packaging/test
package_test_upgrade := packaging/test-upgrade
test-package: ## install, upgrade and purge the packages on Debian 12 and 13 and imitations of RHEL and Ubuntu, under traffic (as root, an hour and a half); TESTS="upgrade" selects scripts
	@$(call suite,TESTS) bash -c 'make package && verify/tools/steps "$$@"' - \
	  $(foreach name,$(or $(TESTS),$(PACKAGE_TESTS)),'$(or $(package_test_$(name)),$(error TESTS has '$(name)'; choose from $(PACKAGE_TESTS)))')

test-kernel: ## test the default install, three nodes on the kernel datapath (as root); TESTS="Failures drain" selects scenarios
	@$(call suite,TESTS) bash -c 'make build && verify/kernel/rig test $(addprefix -k ,$(TESTS))'

test-kubernetes-hosts: ## test Kubernetes on the three nodes, on the kernel datapath (as root); TESTS="reboot" selects scenarios
	@$(call suite,TESTS) bash -c 'make build && verify/kernel/rig kubernetes $(addprefix -k ,$(TESTS))'

test-kubernetes: ## test lbkube with a real API server, kube-proxy and packets (as root); TESTS="Outages" selects scenarios
	@$(call suite,TESTS) bash -c 'make build image && verify/kubernetes/rig test $(addprefix -k ,$(TESTS))'

test-databases: ## test Patroni and MariaDB behind a single-primary pool, beside HAProxy (as root, ten minutes); TESTS="switchover" selects events
	@$(call suite,TESTS) bash -c 'make build && verify/tools/steps "$$@"' - 'verify/databases/rig $(TESTS)'

test-certificates: ## test power cuts, renewal and revival of clusters with advanced clocks (as root); TESTS="Revival" selects scenarios
	@$(call suite,TESTS) bash -c 'make build && verify/certificates/rig $(addprefix -k ,$(TESTS))'

test-client: ## build proto/example against the installed client
	@$(call suite) bash -c 'make install-client && verify/tools/steps "$$@"' - \
	  '$(MAVEN) -q -f proto/example/pom.xml package' \
	  '$(MAVEN) -q -f proto/example/grpc/pom.xml package'

fuzz: ## fuzz the parsers with Jazzer, 60 s per target (FUZZ_SECONDS=n); TARGETS="Netlink Manifest" selects targets
	@$(call suite,FUZZ_SECONDS TARGETS) verify/fuzz/fuzz $(or $(FUZZ_SECONDS),60) $(TARGETS)

##@ Benchmarks

bench: ## measure failure detection, leader failover and commit latency in the running lab
	@$(BENCH)/bench-failover

bench-maglev: ## measure slot table builds (about 25 minutes)
	@$(BENCH)/bench-maglev

bench-install: ## measure flow installs and switch restarts beside ovs-ofctl (as root, three minutes)
	@$(BENCH)/bench-install

bench-kernel: ## count the kernel datapath's instructions per packet beside IPVS, nftables and OVN-style flows, and the cost of source NAT (as root)
	@$(BENCH)/bench-kernel
	@$(BENCH)/bench-kernel --measure shared-link
	@$(BENCH)/bench-kernel --measure fill
	@$(BENCH)/bench-kernel --measure ports

bench-dataplane: ## measure the userspace datapath beside nginx, HAProxy, nftables and OVN (as root, about 15 minutes)
	@$(BENCH)/bench-dataplane

bench-connections: ## count the connections that changes and node events break, beside other load balancers (as root, about 20 minutes)
	@$(BENCH)/bench-connections

bench-core: ## measure the CPU time of the controller, idle and per write, with up to 10,000 members
	@$(BENCH)/bench-core

bench-replace: ## measure the CPU time of replacing a member in each of 12 and of 120 services (five minutes)
	@$(BENCH)/bench-replace

bench-reconcile: ## measure the CPU time of the Kubernetes controller per change, with 100 and 1,000 Services
	@$(BENCH)/bench-reconcile

bench-api: ## measure the API of the running lab with 10,000 members
	@$(BENCH)/bench-api

bench-overload: ## check the running lab under API overload, with a quarter of a core per controller (as root, two minutes)
	@$(BENCH)/bench-overload

bench-node: ## measure idle CPU beside etcd, memory and controller restarts in the running lab (seven minutes)
	@$(BENCH)/bench-node

bench-restart: ## measure controller restarts and idle memory with the packages' class archive (as root, five minutes)
	@$(BENCH)/bench-restart

bench-compare: ## run the controller benchmarks of the previous release and of this checkout in turns, recreating the lab (as root)
	@$(BENCH)/bench-compare

bench-balance: ## measure least connections and a connection limit in the flat lab, beside HAProxy (as root)
	@$(BENCH)/bench-balance

bench-vip: ## measure VIP failover, server faults and new connections per second in the running flat lab, beside keepalived with HAProxy (as root)
	@$(BENCH)/bench-vip
	@$(BENCH)/bench-vip --servers
	@$(BENCH)/bench-vip --rate

bench-kubernetes: build ## measure the time from a new Service to its first response, beside SIZES="1 100 1000" others (as root)
	@verify/kubernetes/rig bench $(SIZES)

##@ Long runs under faults and load

storms: ## run and check fault storms in all layouts, recreating the lab (as root, three hours); SEEDS, FROM, MINUTES, LAYOUTS, MODES
	@$(call suite,SEEDS FROM MINUTES LAYOUTS MODES) verify/storm/storms

churn: ## create and delete objects in the running flat lab, and check that the use of resources levels off (as root, an hour); MINUTES
	@verify/churn/churn $(MINUTES)

false-alarms: ## check that nothing moves in the running flat lab under CPU load, a SYN flood and shared loss (as root, 30 minutes); MINUTES
	@verify/false-alarms/run $(MINUTES)

soak_options = $(strip $(if $(SEEDS),--seeds $(SEEDS)) $(if $(MINUTES),--minutes $(MINUTES)) $(if $(FROM),--from $(FROM)) $(if $(PROFILE),--profile $(PROFILE)) $(if $(NODES),--nodes $(NODES)))
soak: ## run one fault storm of ten minutes in the running lab (SOAK_SECONDS=n); SEEDS=n or MINUTES=n simulates clusters instead, with FROM, PROFILE, NODES
	$(if $(and $(soak_options),$(SOAK_SECONDS)),$(error SOAK_SECONDS is for the lab; limit a simulation with SEEDS or MINUTES))
	@$(if $(soak_options),verify/simulation/simulate $(soak_options),chaos/soak $${SOAK_SECONDS:-600})
