#!/usr/bin/env bash
# Measures audit_tables() on 30 tables while 8 clients write them. Each transaction writes three
# random tables in about 20 ms, so the tables are never free together.
# usage: benches/busy_tables.sh        PG_CONFIG says which PostgreSQL; ROUNDS scales it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
rounds=${ROUNDS:-5} failed_calls=0 failed_clients=0
trap stop_cluster EXIT
start_cluster "$bin"
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=error'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }

create_application() {
    sql -d postgres -c 'DROP DATABASE IF EXISTS bench WITH (FORCE)' -c 'CREATE DATABASE bench'
    sql -f benches/load/busy_tables.sql
}

# Calls audit_tables(), and appends its milliseconds to a file, even if the call gives up.
time_call() {
    local start
    start=$(date +%s%3N)
    sql -o /dev/null -c "SET statement_timeout = '1min'" -c 'SELECT community_core.audit_tables()' || failed_calls=$((failed_calls + 1))
    echo $(($(date +%s%3N) - start)) >>"$1"
}

for _ in $(seq "$rounds"); do
    create_application
    time_call "$cluster/idle"

    create_application
    "$bin/pgbench" -n -c 8 -t 1 -f - >/dev/null <<<'CALL load.serve()' &
    clients=$!
    sleep 2
    start=$(sql -c 'SELECT now()')
    time_call "$cluster/busy"
    sql -c 'INSERT INTO load.stop VALUES (now())'
    wait "$clients" || true

    failed_clients=$((failed_clients + 8 - $(sql -c 'SELECT count(*) FROM load.finished_clients')))
    sql -c "SELECT load.rate('$start'::timestamptz - interval '1s', '$start')" >>"$cluster/before"
    sql -c "SELECT load.rate('$start', (TABLE load.stop))" >>"$cluster/during"
done

missed=0
report_heading
report_rounds busy_tables 'audit_tables() on 30 busy tables' 'idle tables' ms "$cluster/busy" "$cluster/idle" || missed=1
report_rounds busy_tables 'requests during the call' 'before it' tps "$cluster/during" "$cluster/before" || missed=1
report_row busy_tables 'calls that failed' 'all calls' calls "$failed_calls" $((2 * rounds)) '' '<= 0' || missed=1
report_row busy_tables 'clients with a failed request' 'all clients' clients "$failed_clients" $((8 * rounds)) '' '<= 0' || missed=1
exit "$missed"
