#!/usr/bin/env bash
# Measures a new connection's first statement, if it loads the library: CREATE TEMP TABLE, which runs the event triggers.
# The other side is the same statement in a database without the extension. Both are measured again with the library preloaded.
# usage: benches/first_statement.sh        PG_CONFIG says which PostgreSQL; ROUNDS (5) and TIMES (40) scale it
set -euo pipefail
cd "$(dirname "$0")/.."
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off client_min_messages=warning
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -d postgres -c 'CREATE DATABASE plain' -c 'CREATE DATABASE ours'
sql -d ours -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core'

# Prints the median milliseconds of the statement, on new connections to the database $1.
first_statement() {
    for _ in $(seq "${TIMES:-40}"); do
        LC_ALL=C sql -d "$1" -c '\timing on' -c 'CREATE TEMP TABLE scratch (id int)'
    done | awk '$1 == "Time:" { print $2 }' | median
}

# compare WORK
compare() {
    rm -f "$cluster"/{ours,plain}.ms
    for _ in $(seq "${ROUNDS:-5}"); do
        for database in ours plain; do first_statement $database >>"$cluster/$database.ms"; done
    done
    report_rounds first_statement "$1" 'no extension' ms "$cluster/ours.ms" "$cluster/plain.ms"
}

report_heading
compare "a connection's first CREATE TEMP TABLE"
sql -d postgres -c 'ALTER SYSTEM SET shared_preload_libraries = community_core'
# shellcheck disable=SC2119
restart_cluster
compare 'the same with the library preloaded'
