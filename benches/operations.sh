#!/usr/bin/env bash
# Measures CREATE EXTENSION with all modules, beside restoring the same schemas from a dump. Then it measures status() with
# 1,000,000 rows in each table that it reads. Loading them takes ten minutes and 15 GB of disk.
# usage: benches/operations.sh        PG_CONFIG says which PostgreSQL; ROWS and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. scripts/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
rows=${ROWS:-1000000} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off full_page_writes=off max_wal_size=8GB shared_buffers=512MB autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qX -o /dev/null -v ON_ERROR_STOP=1 "$@"; }
# Prints the milliseconds of each statement.
times() { psql -c '\timing on' "$@" | awk '/^Time/ { print $2 }'; }
new_database() { psql -d postgres -c 'DROP DATABASE IF EXISTS bench' -c 'CREATE DATABASE bench'; }

new_database
psql -c 'CREATE EXTENSION community_core'
"$bin/pg_dump" -f "$cluster/dump.sql"
for _ in $(seq "$rounds"); do
    new_database
    times -1 -f "$cluster/dump.sql" | awk '{ sum += $1 } END { print sum }' >>"$cluster/restore"
    new_database
    times -c 'CREATE EXTENSION community_core' >>"$cluster/create"
done

echo "loading $rows rows into each table that status() reads" >&2
psql -v rows="$rows" -f benches/operations.sql
status='SELECT * FROM community_core.status()'
for _ in $(seq $((3 * rounds))); do
    times -c "$status" -c "$status" | paste -s >>"$cluster/status"
done

report_heading
report_rounds operations 'CREATE EXTENSION' 'restoring its dump' ms "$cluster/create" "$cluster/restore" ''
report_limit operations 'status(), first call of a session' ms "$(cut -f 1 "$cluster/status" | median)" 100 || failed=1
report_limit operations 'status(), later calls' ms "$(cut -f 2 "$cluster/status" | median)" 100 || failed=1
exit "${failed:-0}"
