# Entry points for developers. Build output is in build/<preset>; bin/ contains links to the release binaries.
#
#   make test        make cluster        make help
.DEFAULT_GOAL := help
SHELL := /bin/bash

NODES ?= 3
DATA ?= data
HOST ?= 127.0.0.1
JOBS ?= $(shell nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
SEED ?= 1
SEEDS ?= 1-1000
MESSAGES ?= 10000000
REPETITIONS ?= 3
PREFIX ?= /usr/local

# In a command like `make bench WAL`, treat the words after "bench" as a benchmark filter, not as make targets.
ifeq (bench,$(firstword $(MAKECMDGOALS)))
FILTER := $(wordlist 2,$(words $(MAKECMDGOALS)),$(MAKECMDGOALS))
$(eval $(FILTER):;@:)
endif

.PHONY: help deps build test test-short test-debug test-asan test-tsan test-web bench load failover context-switches follower-load slow-links startup soak damage years cluster lab lab-speed scenario scenarios sim mutants hostile fuzz web docs screenshots docker-build docker-up docker-down docker-logs fmt lint clean
.PHONY: install package freeze release-check test-engine engine site conformance conformance-deep

help:
	@echo 'make build             build everything; installs missing packages first'
	@echo 'make test              build and run all tests except those of the dashboard (RAFTLY_PORTABLE=ON: as on macOS)'
	@echo 'make test-short        the same without slow tests'
	@echo 'make test-web          run the dashboard tests, also in Chromium; installs Node and Chromium if missing'
	@echo 'make test-engine       compare the traces of g++, clang and WebAssembly; test the site and saved pages'
	@echo 'make test-asan         run the tests with AddressSanitizer and UBSan (SHORT=1: without slow tests)'
	@echo 'make test-tsan         run the tests with ThreadSanitizer (SHORT=1)'
	@echo 'make bench             print a table of latencies and the limits of the machine (make bench WAL; BENCH_ARGS=)'
	@echo 'make load              measure throughput and latency of a cluster, and of etcd if installed (LOAD_NODES=3)'
	@echo 'make failover          measure the time from kill -9 of the leader to the next accepted write (TIMES=30)'
	@echo 'make startup           measure recovery time and memory for different log lengths (ENTRIES="10000 1000000")'
	@echo 'make context-switches  measure context switches, CPU time and system calls per write, by thread (CONNECTIONS=1)'
	@echo 'make follower-load     compare requests through the leader, a follower and all nodes (CONNECTIONS=64)'
	@echo 'make slow-links        measure replication with limited bandwidth and long round trips (ROWS=snapshot BIN=dir)'
	@echo 'make soak              make damage, then kill nodes under writes and check for lost writes (MINUTES=10 each)'
	@echo 'make damage            damage the files of one node again and again, and check that it recovers (MINUTES=10)'
	@echo 'make years             measure memory, restarts and snapshots after many writes (WRITES=10000000 MIB=1024)'
	@echo 'make cluster           run a local cluster until Ctrl-C (NODES=3 DATA=data HOST=127.0.0.1)'
	@echo 'make scenario          run a failure scenario with its protection on and off (NAME= SEED=1 REAL=1 TRACE=1)'
	@echo 'make scenarios         run all scenarios and print a table'
	@echo 'make sim               simulate clusters with random faults and check their safety (SEEDS=1-1000)'
	@echo 'make lab               serve the lab at http://localhost:8000/ (HOST=0.0.0.0)'
	@echo 'make lab-speed         measure the lab: tracing, shrinking, frames per second (SEEDS=40)'
	@echo 'make mutants           disable each protection and check that the tests notice'
	@echo 'make conformance       check incidents, mutations and a few seeds against the TLA+ specification (UPDATE=1)'
	@echo 'make conformance-deep  check the specification itself, and then simulator seeds against it (MINUTES=60)'
	@echo 'make hostile           send millions of invalid messages to the Raft core (MESSAGES=10000000)'
	@echo 'make fuzz              fuzz all parsers with libFuzzer and sanitizers (MINUTES=1 TARGET=)'
	@echo 'make web               build web/dist, which is committed and embedded in the server (needs Node)'
	@echo 'make engine            build the WebAssembly module of the lab, which is committed, and then web/dist'
	@echo 'make site              write the lab and the documentation to build/site, for any web host (SITE_URL=)'
	@echo 'make docs              build the documentation as a site with search in build/docs, and check its links'
	@echo 'make screenshots       create the screenshots of the dashboard for docs/ (needs Node and Chromium)'
	@echo 'make docker-up         run three nodes, Prometheus and Grafana (docker-build, docker-down, docker-logs)'
	@echo 'make install           install the programs and the libraries (PREFIX=/usr/local)'
	@echo 'make package           build the Debian package and the tarball in build/package'
	@echo 'make freeze            record the public interfaces, which later versions must keep'
	@echo 'make release-check     run everything that a release must pass, for hours (STEPS="debian upgrade" RELEASE=rev)'
	@echo 'make fmt               format the C++ files'
	@echo 'make lint              check format, dashboard (with Node), clang-tidy, thread safety and style'
	@echo 'make deps              install the packages that are needed for building and testing'
	@echo 'make clean             delete build/ and bin/, but not data/'

# `$(BUILD) PROGRAM...` builds the given programs. Without arguments, it builds everything.
BUILD := tools/build.sh release $(JOBS)

deps:
	@tools/deps.sh server test

build:
	@$(BUILD)

test:
	@tools/test.sh release $(JOBS)

test-short:
	@tools/test.sh release $(JOBS) --label-exclude slow

test-debug test-asan test-tsan: test-%:
	@tools/test.sh $* $(JOBS) $(if $(SHORT),--label-exclude slow)

test-web:
	@tools/deps.sh web
	@$(BUILD) raftly-server raftly-lab
	@tools/web.sh test

test-engine: site
	@tools/deps.sh firefox
	@$(BUILD) raftly-lab raftly-sim
	@tools/engine.sh test $(JOBS)

# The table omits LatencyPercentiles, which repeats ThreeNodePropose, and CopyOverGrpc, which measures only the machine.
BENCH_ARGS ?= --table $(if $(FILTER),,--benchmark_filter='-LatencyPercentiles|CopyOverGrpc')
bench:
	@$(BUILD) raftly-bench
	@bin/raftly-bench $(if $(FILTER),--benchmark_filter='$(firstword $(FILTER))') \
	  --benchmark_repetitions=$(REPETITIONS) --benchmark_report_aggregates_only=$(if $(filter 1,$(REPETITIONS)),false,true) \
	  $(if $(JSON),--benchmark_out='$(JSON)' --benchmark_out_format=json) $(BENCH_ARGS)

load:
	@$(BUILD) raftly-server raftly-load raftly-trivial-http
	@bench/scripts/load.sh $(JSON)

context-switches:
	@$(BUILD) raftly-server raftly-load
	@bench/scripts/context_switches.sh $(or $(CONNECTIONS),1)

follower-load:
	@$(BUILD) raftly-server raftly-load
	@bench/scripts/follower_load.sh $(or $(CONNECTIONS),64)

slow-links:
	@$(BUILD) raftly-link raftly-load $(if $(BIN),,raftly-server)
	@bench/scripts/slow_links.py $(if $(BIN),--bin '$(BIN)') $(if $(SCALE),--scale $(SCALE)) $(ROWS)

failover:
	@$(BUILD) raftly-server
	@bench/scripts/failover.sh $(or $(TIMES),30)

startup:
	@$(BUILD) raftly-server raftly-load
	@bench/scripts/startup.sh $(ENTRIES)

damage:
	@$(BUILD) raftly-server raftly-client raftly-soak bad_sector
	@bench/scripts/damage.sh $(or $(MINUTES),10)

soak: damage
	@$(BUILD) raftly-server raftly-soak
	@bench/scripts/soak.sh $(or $(MINUTES),10)

years:
	@$(BUILD) raftly-server raftly-load raftly-bench
	@bench/scripts/years.sh $(WRITES) $(MIB)

cluster:
	@$(BUILD) raftly-server raftly-client
	@exec tools/cluster.sh "$(NODES)" "$(DATA)" "$(HOST)" "$(TLS)"

# Without a NAME, or with an unknown one, prints the names of all scenarios.
scenario:
	@$(BUILD) raftly-scenarios
	@bin/raftly-scenarios $(NAME) --seed $(SEED) $(if $(REAL),--real) $(if $(TRACE),--trace)

# HOST=0.0.0.0 makes the lab accessible from other machines.
lab:
	@$(BUILD) raftly-lab
	@exec bin/raftly-lab serve $(or $(HOST),localhost):8000

scenarios:
	@$(BUILD) raftly-scenarios
	@bin/raftly-scenarios --all --seed $(SEED) $(if $(REAL),--real) $(if $(TRACE),--trace)

lab-speed:
	@$(BUILD) raftly-lab raftly-sim
	@bench/scripts/lab.sh

sim:
	@$(BUILD) raftly-sim
	@bin/raftly-sim --seeds $(SEEDS) --pages build/sim

mutants:
	@$(BUILD) mutants
	@build/release/bin/mutants

conformance:
	@tools/deps.sh tla
	@$(BUILD) record_steps raftly-sim
	@tests/tla/conformance.py --jobs $(JOBS) quick $(if $(UPDATE),--update)

conformance-deep:
	@tools/deps.sh tla
	@$(BUILD) record_steps raftly-sim
	@tests/tla/conformance.py --jobs $(JOBS) deep --minutes $(or $(MINUTES),60)

docker-build docker-up docker-down docker-logs: docker-%:
	@tools/docker.sh $*

hostile:
	@$(BUILD) core_test
	@RAFTLY_FUZZ_MESSAGES=$(MESSAGES) build/release/bin/core_test --gtest_filter='Fuzz.*'

fuzz:
	@tools/fuzz.sh $(or $(MINUTES),1) $(JOBS) $(TARGET)

install:
	@$(BUILD) programs library
	@cmake --install build/release --prefix $(PREFIX) --strip >/dev/null
	@echo "Installed in $(PREFIX). build/release/install_manifest.txt lists the files."

package:
	@packaging/package.sh $(JOBS)

freeze:
	@$(BUILD) raftly-server raftly-client print_interface
	@tests/python.sh tests/compatibility/interface.py

release-check:
	@RELEASE='$(RELEASE)' packaging/release_check.sh $(STEPS)

fmt:
	@tools/deps.sh format
	@git ls-files --cached --others --exclude-standard '*.h' '*.cc' | xargs -r clang-format-14 -i

web:
	@tools/web.sh build

engine:
	@tools/deps.sh web
	@tools/engine.sh build $(JOBS)
	@tools/web.sh build

docs:
	@tools/docs.sh

site: docs
	@tools/deps.sh web
	@tools/web.sh site

screenshots:
	@$(BUILD) raftly-server raftly-lab
	@tools/web.sh screenshots

lint:
	@tools/deps.sh server test lint
	@tools/lint.sh $(JOBS)

clean:
	rm -rf build bin
