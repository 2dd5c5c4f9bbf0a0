#!/usr/bin/env bash
# Counts the instructions of a benchmark's first build and of its daily full refresh, and the WAL records of that refresh.
# The data is that of benchmark.sh in three tables, with 8,000 people of whom nobody changes.
# It also counts what benchmark_table adds to the writes of README's table, with prepared statements and their commits.
# The rows that begin with "one table" use that table with 50,000 people, of whom one in 1,000 changes before the refresh.
# usage: benches/benchmark_costs.sh        PG_CONFIG says which PostgreSQL
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
people=8000 failed=0
trap stop_cluster EXIT
# The instructions of parallel workers would not be counted.
start_cluster "$bin" fsync=off autovacuum=off work_mem=64MB max_parallel_workers_per_gather=0
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -o /dev/null -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' \
    -v people=$people -f benches/load/scores.sql -c 'SELECT make()'
for table in bare published; do
    sql -c "CREATE TABLE $table (user_id bigserial PRIMARY KEY, team text, score integer, shares boolean)" \
        -c "INSERT INTO $table (team, score, shares) SELECT 'team ' || n % 160, 50 + n % 31, true FROM generate_series(1, $people) AS n"
done
sql -o /dev/null -c "SELECT community_core.benchmark_table('by_team', 'published', 'user_id', 'score', 'shares', '{team}')" \
    -c 'VACUUM ANALYZE bare, published, by_team_people, by_team_blocks'
sql -c 'CREATE TABLE large (LIKE bare INCLUDING ALL)' -c 'SELECT setseed(0.5)' -o /dev/null \
    -c "INSERT INTO large SELECT n, 'team ' || n % 160, 50 + floor(30 * random()), true FROM generate_series(1, 50000) AS n" \
    -c 'CREATE MATERIALIZED VIEW plain_by_team AS
        SELECT team, count(*), avg(score), percentile_cont(0.5) WITHIN GROUP (ORDER BY score) AS median
        FROM large WHERE shares GROUP BY team HAVING count(*) >= 5' \
    -c 'CREATE UNIQUE INDEX ON plain_by_team (team)' -c 'VACUUM ANALYZE large'

# count STATEMENT UNCOUNTED_RUNS
count() {
    echo "$1;" >"$cluster/script.sql"
    instructions_each "$cluster/script.sql" 1 simple "$2"
}
# row WORK INSTRUCTIONS MUST
row() { report_row benchmark_costs "$1" 'a materialized view' 'k instructions' "$2" "$view" '' "<= $3" || failed=1; }
# write WORK MUST RUNS STATEMENT: runs the statement on both tables. :turn counts the runs from 1.
write() {
    local table counts=()
    for table in published bare; do
        printf '%s\n' '\set turn :turn + 1' "${4/@table@/$table};" >"$cluster/script.sql"
        counts+=("$(instructions_each "$cluster/script.sql" "$3")")
    done
    report_row benchmark_costs "$1" 'a bare write' 'k instructions' "${counts[@]}" '' "<= $2" || failed=1
}

report_heading
start_counting
update='UPDATE @table@ SET score = score + 1 WHERE user_id'
insert='INSERT INTO @table@ (team, score, shares)'
write 'change one value' 1.9 200 "$update = :turn * 37"
write 'insert one person' 3.0 200 "$insert VALUES ('team 1', 60, true)"
[ -z "${README_ONLY:-}" ] || exit "$failed"

view=$(count 'REFRESH MATERIALIZED VIEW CONCURRENTLY benchmark_stage_aggregates' 1)
row 'first build' "$(count "SELECT community_core.refresh_benchmark('irs_by_stage')" 0)" 3.0
sql -c 'VACUUM ANALYZE irs_by_stage_people, irs_by_stage_blocks, irs_by_stage_groups'
full="SELECT community_core.refresh_benchmark('irs_by_stage', full => true)"
row 'daily full refresh' "$(count "$full" 1)" 3.5

view=$(count 'REFRESH MATERIALIZED VIEW CONCURRENTLY plain_by_team' 1)
# 5.55 is a speed of 0.18, and 1.428 is one of 0.7.
# Like the view, the build has an uncounted run, which loads the library. That one reads an empty table.
sql -c 'CREATE TABLE empty (LIKE bare INCLUDING ALL)'
build="SELECT community_core.benchmark_table('of_' || name, name::regclass, 'user_id', 'score', 'shares', '{team}')
       FROM concat(CASE WHEN to_regclass('of_empty') IS NULL THEN 'empty' ELSE 'large' END) AS name"
row 'one table, first build' "$(count "$build" 1)" 5.55
sql -c 'SET default_statistics_target = 10' -c 'VACUUM ANALYZE of_large_people, of_large_blocks, of_large_groups'
change='UPDATE large SET score = 50 + (score - 43) % 30 WHERE user_id = ANY (ARRAY(SELECT generate_series(7::bigint, 50000, 1000)))'
row 'one table, daily full refresh' "$(count "$change; SELECT community_core.refresh_benchmark('of_large', full => true)" 1)" 1.428

write 'change 1,000 values' 2.5 8 "$update BETWEEN :turn % 8 * 1000 + 1 AND :turn % 8 * 1000 + 1000"
write 'insert 1,000 people' 2.5 8 "$insert SELECT 'team ' || n % 160, 50 + n % 31, true FROM generate_series(1, 1000) AS n"

restart_cluster
records=$(sql -c "EXPLAIN (ANALYZE, WAL, FORMAT YAML) $full" | awk -v people=$people '/WAL Records/ { print $3 / people }')
report_limit benchmark_costs 'WAL of that refresh for each person' records "$records" 0.1 || failed=1
exit "$failed"
