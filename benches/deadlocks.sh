#!/usr/bin/env bash
# Counts the deadlocks of 8 clients that write to few rows, in each module. pgrx-tests/requests/mixed_load.sql lists the writes.
# usage: benches/deadlocks.sh        PG_CONFIG says which PostgreSQL; TRANSACTIONS scales it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=scripts/report.sh
. scripts/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
each=$((${TRANSACTIONS:-50000} / 8)) failed=0
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum_naptime=5s
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
"$bin/createdb" bench
psql -o /dev/null -c 'CREATE EXTENSION community_core' -f pgrx-tests/support/assertions.sql -f pgrx-tests/requests/mixed_load.sql
report_heading
for module in founders forum linkup spaces tenancy; do
    "$bin/pgbench" -n -c 8 -t "$each" -f - >/dev/null <<<"CALL test.act('$module')"
    # A deadlock at the commit leaves no outcome.
    clean=$(psql -c "SELECT count(*) FROM test.outcomes JOIN test.requests USING (place) WHERE module = '$module' AND state <> '40P01'")
    report_row deadlocks "$module: deadlocked" 'all of the load' transactions $((8 * each - clean)) $((8 * each)) '' '<= 0' || failed=1
done
exit "$failed"
