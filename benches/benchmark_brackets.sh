#!/usr/bin/env bash
# Times a read of benchmark_brackets and of benchmark_table, on a connection that has read them before. Then counts the
# instructions of a read of the brackets, their histogram and a position. 1 % of the people have changed since the last refresh.
# The plain view computes exact averages and quartiles of the same 44 groups, from the people who consent.
# usage: benches/benchmark_brackets.sh        PG_CONFIG says which PostgreSQL; PEOPLE (a list of sizes) and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
read -ra sizes <<<"${PEOPLE:-10000 100000}"
failed=0
trap stop_cluster EXIT
# The instructions of parallel workers would not be counted.
start_cluster "$bin" fsync=off autovacuum=off jit=off work_mem=64MB max_parallel_workers_per_gather=0
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -o /dev/null "$@"; }
sql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core'

for people in "${sizes[@]}"; do
    sql -v schema="of_$people" -v people="$people" <<'SQL'
CREATE SCHEMA :schema;
SET search_path = :schema;
SELECT setseed(0.5);
CREATE TABLE users (id bigint PRIMARY KEY, city text, level integer, salary integer, shares boolean);
INSERT INTO users SELECT n, 'city ' || n % 10, n % 3, 30000 * exp(1.5 * random()), random() < 0.9 FROM generate_series(1, :people) AS n;
UPDATE users SET shares = true WHERE id = 7;
-- A column can have only one benchmark, so benchmark_table gets a copy.
CREATE TABLE copied (LIKE users INCLUDING ALL);
INSERT INTO copied SELECT * FROM users;
SELECT community_core.benchmark_table('pay_in_blocks', 'copied', 'id', 'salary', 'shares', '{city,level}');
SELECT community_core.benchmark_brackets('pay', 'users', 'id', 'salary', 'shares', '{city,level}');
CREATE VIEW plain AS
SELECT city, level, count(*), avg(salary), percentile_cont('{0.25,0.5,0.75}'::float8[]) WITHIN GROUP (ORDER BY salary) AS quartiles
FROM users WHERE shares GROUP BY CUBE (city, level) HAVING count(*) >= 5;
UPDATE users SET salary = salary + 5000 WHERE id % 100 = 0;
UPDATE copied SET salary = salary + 5000 WHERE id % 100 = 0;
VACUUM ANALYZE;
SQL
done

# milliseconds VIEW: prints the median of five reads. Two earlier reads fill the connection's caches.
milliseconds() {
    for _ in $(seq 7); do echo "TABLE $1;"; done | sql -c '\timing on' -f - | awk '/^Time/ && ++reads > 2 { print $2 }' | median
}

count() {
    printf '%s\n' "$1;" >"$cluster/script.sql"
    instructions_each "$cluster/script.sql" 2 prepared 2
}
# row WORK STATEMENT: compares it with the plain view for the current number of people.
row() { report_row benchmark_brackets "$1, $people people" 'a plain view' 'k instructions' "$(count "$2")" "$plain" '' '<= 0.5' || failed=1; }

report_heading
for people in "${sizes[@]}"; do
    for _ in $(seq "${ROUNDS:-5}"); do
        for view in plain pay pay_in_blocks; do milliseconds "of_$people.$view" >>"$cluster/$view.$people"; done
    done
    report_rounds benchmark_brackets "time to read benchmark_table, $people people" 'a plain view' ms "$cluster"/{pay_in_blocks,plain}."$people"
    report_rounds benchmark_brackets "time to read brackets, $people people" 'a plain view' ms "$cluster"/{pay,plain}."$people"
done
[ -z "${README_ONLY:-}" ] || exit 0

start_counting
for people in "${sizes[@]}"; do
    plain=$(count "TABLE of_$people.plain")
    row read "TABLE of_$people.pay"
    row histogram "SELECT * FROM community_core.benchmark_histogram('of_$people.pay')"
    row position "SELECT * FROM community_core.benchmark_position_of('of_$people.pay', '7')"
done
exit "$failed"
