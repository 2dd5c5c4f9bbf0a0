# community_core: what a person types. Everything else is in scripts/.
# Before version 4.4, make does not pass the variables of its command line to $(shell).
SHELL_ENV := PG_CONFIG='$(PG_CONFIG)'
# The version is chosen once, when a target first needs it.
PG ?= $(eval PG := $(or $(shell $(SHELL_ENV) scripts/pg-major),$(error cannot choose a PostgreSQL)))$(PG)
PG_CONFIG ?= $(shell scripts/pg-config $(PG))
TEST ?=
DUMP ?=
KEEP ?=
CHECK ?=
SINCE ?= HEAD
ROUNDS ?= 50
BUILT = target/built
SOURCES = src sql scripts .cargo build.rs Cargo.toml Cargo.lock community_core.control

.DEFAULT_GOAL := help
.PHONY: help setup setup-build demo app screenshots clients check check-deep test test-all test-long coverage faults types docs upgrade all install package bench clean

help: ## list these targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | awk -F ':.*## ' '{printf "  make %-12s %s\n", $$1, $$2}'
	@echo "  PG=15|16|17|18|19 chooses the PostgreSQL, PG_CONFIG=/path/pg_config an installation of your own"

setup: ## install what building and testing need; nothing the second time
	@scripts/setup $(PG)

setup-build:
	@scripts/setup $(PG) --build

demo: setup-build ## build, start a throwaway cluster, run a story, stop it; DUMP=folder loads a Stack Exchange dump
	@KEEP=$(KEEP) scripts/demo $(PG) $(DUMP)

app: setup-build ## build, start a throwaway cluster with lively data, and a web application on it
	@scripts/app $(PG)

screenshots: setup ## click through the web application in headless Chromium, and write docs/pictures
	@scripts/app $(PG) stories docs/pictures

clients: setup ## run one story with each client of examples/clients, through PgBouncer
	@scripts/clients $(PG)

check: setup ## run format, clippy and the tests of the folders that changed; SINCE=commit counts from there
	@scripts/check $(PG) $(SINCE)

check-deep: setup ## run the checks for a release or a change in src/pg, on a server with assertions and under valgrind
	@pgrx-tests/drivers/check-deep

test: $(if $(TEST),setup,setup-build) ## run the quick tests; TEST=name runs all tests whose name contains it
	@scripts/test $(PG) $(or $(TEST),--quick)

test-all: setup ## run all tests in their short form
	@scripts/test $(PG) $(TEST)

test-long: setup ## run every test in its long form: all seeds, rounds and stored releases
	@COMMUNITY_CORE_LONG=1 scripts/test $(PG) $(TEST)

coverage: setup ## run the tests, and print which share of src/ they reach, in the backends too
	@pgrx-tests/drivers/coverage $(PG) $(TEST)

faults: setup ## run 50 rounds of killed backends and servers; ROUNDS=n runs another number
	@COMMUNITY_CORE_FAULTS=$(ROUNDS) scripts/test $(PG) operations::faults

types: setup ## write types/database.ts from a database and check it; CHECK=1 only compares
	@scripts/types $(PG) $(if $(CHECK),--check)

docs: setup ## write docs/reference from the catalogue of a database; CHECK=1 only compares
	@scripts/docs $(PG) $(if $(CHECK),--check)

upgrade: setup ## write the script of ALTER EXTENSION UPDATE from the last release; CHECK=1 only compares
	@pgrx-tests/releases/tools/write-upgrades $(PG) $(if $(CHECK),--check)

all: setup-build ## make a release build for the PostgreSQL of PG_CONFIG=/path/pg_config, without installing the extension
	@rm -rf $(BUILT) $(BUILT).for
	@scripts/build $(PG_CONFIG) $(BUILT)
	@echo $(PG_CONFIG) >$(BUILT).for

# pgxn runs `make all` and then `sudo make install`, and root may have no cargo. So a build that is up to date is only copied.
install: ## install a release build into the PostgreSQL of PG_CONFIG=/path/pg_config
	@grep -qsxF $(PG_CONFIG) $(BUILT).for && [ -z "$$(find $(SOURCES) -newer $(BUILT).for)" ] || $(MAKE) --no-print-directory all
	@scripts/install "$$(cat $(BUILT).for)" --built $(BUILT)

package: setup-build ## make a Debian package for a PostgreSQL in /usr/lib/postgresql, or a tar of the files for any other
	@scripts/package $(PG)

bench: setup ## measure the engines beside their plain alternatives, and write benches/RESULTS.md
	@scripts/bench $(PG)

clean: ## remove what the builds made
	cargo clean
