# The common commands. Build output is in build/<preset>; bin/ contains links to the release binaries.
#
# `make help` must fit on a screen of 80 x 24. Rarer tasks are scripts, which CONTRIBUTING.md lists.
.DEFAULT_GOAL := help
SHELL := /bin/bash

NODES ?= 3
DATA ?= data
HOST ?= 127.0.0.1
JOBS ?= $(shell nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
PRESET ?= release
SEED ?= 1
SEEDS ?= 1-1000
REPETITIONS ?= 3
PREFIX ?= /usr/local

# In a command like `make bench WAL`, treat the words after "bench" as a benchmark filter, not as make targets.
ifeq (bench,$(firstword $(MAKECMDGOALS)))
FILTER := $(wordlist 2,$(words $(MAKECMDGOALS)),$(MAKECMDGOALS))
$(eval $(FILTER):;@:)
endif

.PHONY: help cluster test test-short build scenario scenarios lab sim bench docker-build docker-up docker-down install
.PHONY: mutants conformance lint engine freeze release-check clean

help:
	@echo 'make cluster        run a local cluster until Ctrl-C (NODES=3 DATA=data)'
	@echo 'make test           build and run the tests (PRESET=debug, asan or tsan)'
	@echo 'make test-short     only the core, log, node, transports, store and one cluster'
	@echo 'make build          build everything; installs missing packages (PRESET=)'
	@echo 'make scenario       run a failure with and without its protection (NAME=)'
	@echo 'make scenarios      run all scenarios and print a table'
	@echo 'make lab            serve the lab at http://localhost:8000/'
	@echo 'make sim            simulate clusters with random faults (SEEDS=1-1000)'
	@echo 'make bench          measure the log, commits and gRPC (filter: make bench WAL)'
	@echo 'make docker-build   build the container image'
	@echo 'make docker-up      start three nodes, Prometheus and Grafana in containers'
	@echo 'make docker-down    stop the containers but keep their data'
	@echo 'make install        install the programs and libraries (PREFIX=/usr/local)'
	@echo 'make mutants        switch off each protection and check that a test notices'
	@echo 'make conformance    check runs against the TLA+ specification (DEEP=1: an hour)'
	@echo 'make lint           check formatting and run static analysis'
	@echo 'make engine         rebuild the WebAssembly lab engine and web/dist'
	@echo 'make freeze         record the public interfaces that later versions must keep'
	@echo 'make release-check  run every release check; takes hours (STEPS=)'
	@echo 'make clean          delete build/ and bin/, but not data/'
	@echo
	@echo 'bench/measure.sh measures whole clusters. CONTRIBUTING.md lists other scripts.'

# `$(BUILD) PROGRAM...` builds the given programs.
BUILD := tools/build.sh release $(JOBS)

cluster:
	@$(BUILD) raftly-server raftly-client
	@exec tools/cluster.sh "$(NODES)" "$(DATA)" "$(HOST)" "$(TLS)"

test:
	@tools/test.sh $(PRESET) $(JOBS)

test-short:
	@tools/test.sh $(PRESET) $(JOBS) short

build:
	@tools/build.sh $(PRESET) $(JOBS)

# Without a NAME, or with an unknown one, prints the names of all scenarios.
scenario:
	@$(BUILD) raftly-scenarios
	@bin/raftly-scenarios $(NAME) --seed $(SEED) $(if $(REAL),--real) $(if $(TRACE),--trace)

scenarios:
	@$(BUILD) raftly-scenarios
	@bin/raftly-scenarios --all --seed $(SEED) $(if $(REAL),--real) $(if $(TRACE),--trace)

# HOST=0.0.0.0 makes the lab accessible from other machines.
lab:
	@$(BUILD) raftly-lab
	@exec bin/raftly-lab serve $(or $(HOST),localhost):8000

sim:
	@$(BUILD) raftly-sim
	@bin/raftly-sim --seeds $(SEEDS) --pages build/sim

# The table omits LatencyPercentiles, which repeats ThreeNodePropose.
BENCH_ARGS ?= --table $(if $(FILTER),,--benchmark_filter='-LatencyPercentiles')
bench:
	@$(BUILD) raftly-bench
	@bin/raftly-bench $(if $(FILTER),--benchmark_filter='$(firstword $(FILTER))') \
	  --benchmark_repetitions=$(REPETITIONS) --benchmark_report_aggregates_only=$(if $(filter 1,$(REPETITIONS)),false,true) \
	  $(if $(JSON),--benchmark_out='$(JSON)' --benchmark_out_format=json) $(BENCH_ARGS)

docker-build docker-up docker-down: docker-%:
	@tools/docker.sh $*

install:
	@$(BUILD) programs library
	@cmake --install build/release --prefix $(PREFIX) --strip >/dev/null
	@echo "Installed in $(PREFIX). build/release/install_manifest.txt lists the files."

mutants:
	@$(BUILD) mutants
	@build/release/bin/mutants

# UPDATE=1 stores the rejected steps in lab/incidents. DEEP=1 checks the specification itself, and then whole seeds.
conformance:
	@tools/deps.sh tla
	@$(BUILD) record_steps raftly-sim
	@tests/tla/conformance.py --jobs $(JOBS) $(if $(DEEP),deep --minutes $(or $(MINUTES),60),quick $(if $(UPDATE),--update))

lint:
	@tools/deps.sh server test lint
	@tools/lint.sh $(JOBS)

engine:
	@tools/deps.sh web
	@tools/engine.sh build $(JOBS)
	@tools/web.sh build

freeze:
	@$(BUILD) raftly-server raftly-client print_interface
	@tests/python.sh tests/compatibility/interface.py

release-check:
	@RELEASE='$(RELEASE)' packaging/release_check.sh $(STEPS)

clean:
	rm -rf build bin
