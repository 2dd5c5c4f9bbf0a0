#!/usr/bin/env bash
# Compares CREATE EXTENSION with all modules to restoring the same schemas from a dump. Then
# measures status() and an idle maintain() with 1,000,000 rows in each table, and with a tenth of
# that. Loading the rows takes twelve minutes and 17 GB of disk space.
# The load gives every user of linkup a deleted_at, but erases none. Four retention policies then
# read all users, so status() with all modules misses its target.
# usage: benches/operations.sh        PG_CONFIG says which PostgreSQL; ROWS and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. benches/support/report.sh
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

# Each database has the same tables, with a tenth of the rows in the small one.
for size in small large; do
    [ $size = large ] && count=$rows || count=$((rows / 10))
    echo "loading $count rows into each table that status() and maintain() read" >&2
    psql -d postgres -c "CREATE DATABASE modules_$size TEMPLATE bench" -c "CREATE DATABASE own_$size"
    psql -d modules_$size -v rows="$count" -f benches/load/operations.sql
    psql -d own_$size -v rows="$count" -f benches/load/maintenance.sql
done

status='SELECT * FROM community_core.status()'
for _ in $(seq $((3 * rounds))); do
    for size in small large; do
        times -d modules_$size -c "$status" -c "$status" | tail -n 1 >>"$cluster/status_$size"
        times -d own_$size -c "$status" -c "$status" | tail -n 1 >>"$cluster/own_status_$size"
        times -d own_$size -c 'CALL community_core.maintain()' >>"$cluster/idle_$size"
    done
done

report_heading
report_rounds operations 'CREATE EXTENSION' 'restoring its dump' ms "$cluster/create" "$cluster/restore" ''
growth() { report_rounds operations "$1" 'a tenth of the rows' ms "$cluster/$2_large" "$cluster/$2_small" '<= 1.5'; }
growth 'status(), all modules' status || failed=1
growth "status(), an application's tables" own_status || failed=1
growth 'an idle maintain()' idle || failed=1
exit "${failed:-0}"
