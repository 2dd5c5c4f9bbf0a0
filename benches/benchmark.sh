#!/usr/bin/env bash
# Compares a benchmark of a million people in 160 groups with a materialized view of each group's count, average and median.
# The view recomputes everything at each refresh, and does not protect against subtraction.
# The rows that begin with "one table" use README's example, which has one row for each person. Both refreshes follow 1,000 changes.
# The other rows join three tables, with five scores for each person. Their view is much slower, because it looks up each
# person's latest score in an index.
# usage: PG_CONFIG=... benches/benchmark.sh        PEOPLE (1000000) and ROUNDS (3) scale it
set -euo pipefail
cd "$(dirname "$0")/.."
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
trap stop_cluster EXIT
# The tables take 1.3 GB. Both sides find them in the shared buffers.
start_cluster "$bin" fsync=off shared_buffers=2GB work_mem=64MB maintenance_work_mem=256MB \
    max_wal_size=8GB checkpoint_timeout=1h autovacuum=off
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -X -q -v ON_ERROR_STOP=1 "$@"; }
psql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core'
psql -o /dev/null -v people="${PEOPLE:-1000000}" -v rounds="${ROUNDS:-3}" -v readme_only="${README_ONLY:-0}" -f benches/load/benchmark.sql

# The samples of a work's side, in the order they were taken.
samples() {
    psql -At -c "SELECT ms FROM sample WHERE work = '$1' AND side = '$2' ORDER BY number" >"$cluster/$1.$2"
    echo "$cluster/$1.$2"
}
failed=0
compare() {
    report_rounds benchmark "$@" || failed=1
}
report_heading
table=$(samples table plain)
# 3.333 is a speed of 0.3, and 1.428 is one of 0.7.
compare 'one table, first build' 'a materialized view' ms "$(samples table_build ours)" "$table" '<= 3.333'
compare 'one table, refresh after 1,000 changes' 'a materialized view' ms "$(samples table_refresh ours)" "$table"
compare 'one table, daily full refresh' 'a materialized view' ms "$(samples table_full ours)" "$table" '<= 1.428'
[ -z "${README_ONLY:-}" ] || exit "$failed"

document=$(samples document plain)
# 0.0125 is 80 times faster, and 0.05 is 20 times.
compare 'three tables, refresh after 1,000 changes' 'a materialized view' ms "$(samples refresh ours)" "$document" '<= 0.0125'
compare 'three tables, refresh that renews 1,000 blocks' 'a materialized view' ms \
    "$(samples renewal ours)" "$document" '<= 0.05'
compare "three tables, first build, ${PEOPLE:-1000000} people" 'a materialized view' ms "$(samples build ours)" "$document" '<= 1.5'
# The view has only one dimension to group by, which favours it.
compare 'three tables, refresh after 1,000 changes, with four skewed dimensions' 'a materialized view' ms \
    "$(samples skewed ours)" "$document" '<= 0.05'
compare '20,000 score inserts with the queue' 'without' ms \
    "$(samples insert ours)" "$(samples insert plain)" '<= 1.15'
# costs.sh has the limit for withdrawals, in instructions.
compare '20,000 withdrawals' 'the same UPDATEs without the engine' ms \
    "$(samples withdrawal ours)" "$(samples withdrawal plain)"
compare '2,000 sign-ups with 20 questions as series' 'with one question' ms \
    "$(samples signup series)" "$(samples signup single)" '<= 2.0'
# A view is asked again after each write, which a table is spared.
compare '20,000 withdrawals under a consent view' 'with a consent table' ms \
    "$(samples withdrawal view)" "$(samples withdrawal ours)" '<= 6.0'
compare '2,000 sign-ups under a consent view' 'with a consent table' ms \
    "$(samples signup single_view)" "$(samples signup single)" '<= 3.0'
compare 'the same with 20 questions as series' 'with one question' ms \
    "$(samples signup series_view)" "$(samples signup single_view)" '<= 2.0'
report_limit benchmark 'reading all cells' ms "$(median <"$(samples reading ours)")" 5 '<= 0.2' || failed=1
exit "$failed"
