#!/usr/bin/env bash
# Counts the instructions of a benchmark over a view of three tables: its first build, single writes with their commits, and
# the growth of bulk writes. It also measures how the memory of a bulk write grows. 8,000 users have five ratings each.
# usage: benches/benchmark_views.sh        PG_CONFIG says which PostgreSQL
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
people=${PEOPLE:-8000} failed=0
trap stop_cluster EXIT
# The instructions of parallel workers would not be counted.
start_cluster "$bin" fsync=off autovacuum=off work_mem=64MB max_parallel_workers_per_gather=0
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core'

# Both schemas have the same tables, and only "published" gets a benchmark.
for schema in bare published; do
    sql -v schema=$schema -v people="$people" <<'SQL'
CREATE SCHEMA :schema;
SET search_path = :schema;
CREATE TABLE users (id bigint PRIMARY KEY);
CREATE TABLE profiles (user_id bigint PRIMARY KEY REFERENCES users, age_band integer, shares boolean);
CREATE TABLE ratings (id bigserial PRIMARY KEY, user_id bigint NOT NULL REFERENCES users, stars integer);
CREATE INDEX ON ratings (user_id);
INSERT INTO users SELECT generate_series(1, :people);
INSERT INTO profiles SELECT id, id % 8, true FROM users;
INSERT INTO ratings (user_id, stars) SELECT id, 1 + abs(hashint8(5 * id + n)) % 5 FROM users, generate_series(1, 5) AS n;
CREATE VIEW ratings_of_users WITH (security_invoker) AS
SELECT u.id, p.age_band, p.shares, (SELECT avg(stars) FROM ratings r WHERE r.user_id = u.id) AS stars
FROM users u JOIN profiles p ON p.user_id = u.id;
VACUUM ANALYZE users, profiles, ratings;
SQL
done
sql -c 'CREATE MATERIALIZED VIEW plain AS
        SELECT age_band, count(*), avg(stars), percentile_cont(0.5) WITHIN GROUP (ORDER BY stars) AS median
        FROM bare.ratings_of_users WHERE shares GROUP BY age_band HAVING count(*) >= 5' -c 'CREATE UNIQUE INDEX ON plain (age_band)'

# count STATEMENT RUNS PROTOCOL UNCOUNTED_RUNS: :turn counts the runs from 1.
count() {
    printf '%s\n' '\set turn :turn + 1' "$1;" >"$cluster/script.sql"
    instructions_each "$cluster/script.sql" "${@:2}"
}
# row WORK AGAINST UNIT OURS OTHER [MUST]
row() { report_row benchmark_views "${@:1:5}" '' "${6:-}" || failed=1; }
# write WORK STATEMENT
write() {
    row "$1" 'a bare write' 'k instructions' "$(count "${2/@/published}" 100)" "$(count "${2/@/bare}" 100)"
}
# ratings ROWS PERSON: inserts ratings, of which the nth belongs to PERSON.
ratings() { echo "INSERT INTO published.ratings (user_id, stars) SELECT $2, 3 FROM generate_series(1, $1) AS n"; }
# growth WORK PERSON
growth() {
    local small
    small=$(count "$(ratings $((people / 4)) "$2")" 1 simple 1)
    row "$1" 'a quarter of the rows' 'k instructions' "$(count "$(ratings "$people" "$2")" 1 simple 1)" "$small" '<= 5'
}
# memory ROWS: prints by how many kB a new backend's address space grows at most during a write for so many people.
memory() {
    local status="substring(pg_read_file('/proc/self/status'), 'VmPeak:\s*(\d+)')::bigint"
    sql <<SQL
SELECT $status AS before \gset
WITH added AS (INSERT INTO published.users SELECT (SELECT max(id) FROM published.users) + generate_series(1, $1) RETURNING id)
INSERT INTO published.profiles SELECT id, id % 8, true FROM added;
SELECT $status - :before;
SQL
}

report_heading
start_counting
build="SELECT count(*) FROM community_core.benchmark_table('stars', 'published.ratings_of_users', 'id', 'stars', 'shares', '{age_band}')"
row 'first build' 'a materialized view' 'k instructions' "$(count "$build" 1 simple 0)" \
    "$(count 'REFRESH MATERIALIZED VIEW CONCURRENTLY plain' 1 simple 1)"
sql -c 'VACUUM ANALYZE published.stars_people, published.stars_blocks, published.stars_groups'
write 'insert one rating' "INSERT INTO @.ratings (user_id, stars) VALUES (1 + :turn * 7 % $people, 3)"
write 'change one rating' 'UPDATE @.ratings SET stars = stars % 5 + 1 WHERE id = :turn * 13'
growth 'insert a rating for everybody' n
growth 'insert as many for one person' 7

restart_cluster
small=$(memory $((people * 10)))
row 'memory of an import' 'a quarter of the rows' kB "$(memory $((people * 40)))" "$small" '<= 5'
exit "$failed"
