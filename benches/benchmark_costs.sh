#!/usr/bin/env bash
# Counts the instructions of a benchmark's first build and of its daily full refresh, and the WAL records of that refresh.
# The data is that of benchmark.sh in three tables, with 8,000 people of whom nobody changes.
# usage: benches/benchmark_costs.sh        PG_CONFIG says which PostgreSQL
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/report.sh
. scripts/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=scripts/instructions.sh
. scripts/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
people=8000 failed=0
trap stop_cluster EXIT
# The instructions of parallel workers would not be counted.
start_cluster "$bin" fsync=off autovacuum=off work_mem=64MB max_parallel_workers_per_gather=0
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -o /dev/null -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' \
    -v people=$people -f benches/load/scores.sql -c 'SELECT make()'

# count STATEMENT UNCOUNTED_RUNS
count() {
    echo "$1;" >"$cluster/script.sql"
    instructions_each "$cluster/script.sql" 1 simple "$2"
}
# row WORK INSTRUCTIONS MUST
row() { report_row benchmark_costs "$1" 'a materialized view' 'k instructions' "$2" "$view" '' "<= $3" || failed=1; }

report_heading
start_counting
view=$(count 'REFRESH MATERIALIZED VIEW CONCURRENTLY benchmark_stage_aggregates' 1)
row 'first build' "$(count "SELECT community_core.refresh_benchmark('irs_by_stage')" 0)" 3.0
sql -c 'VACUUM ANALYZE irs_by_stage_people, irs_by_stage_blocks, irs_by_stage_groups'
full="SELECT community_core.refresh_benchmark('irs_by_stage', full => true)"
row 'daily full refresh' "$(count "$full" 1)" 3.5

restart_cluster
records=$(sql -c "EXPLAIN (ANALYZE, WAL, FORMAT YAML) $full" | awk -v people=$people '/WAL Records/ { print $3 / people }')
report_limit benchmark_costs 'WAL of that refresh for each person' records "$records" 0.1 || failed=1
exit "$failed"
