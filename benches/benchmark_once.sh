#!/usr/bin/env bash
# Compares benchmark_once() with a GROUP BY CUBE that computes the same quantiles, on salaries in
# 100 × 100 groups.
# usage: PG_CONFIG=... benches/benchmark_once.sh        PEOPLE (1000000) and ROUNDS (3) scale it
set -euo pipefail
cd "$(dirname "$0")/.."
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
trap stop_cluster EXIT
# work_mem is that of benchmark.sh.
start_cluster "$bin" fsync=off shared_buffers=512MB work_mem=64MB autovacuum=off
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XqAt -v ON_ERROR_STOP=1 "$@"; }
people=${PEOPLE:-1000000}
sql -o /dev/null -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' -c 'SELECT setseed(0.5)' -c "
    CREATE TABLE salaries AS
    SELECT md5(n::text)::uuid AS subject, exp(10 + random() + random())::integer AS value, true AS consent,
           'city ' || floor(100 * random()) AS city, 'job ' || floor(100 * random()) AS job
    FROM generate_series(1, $people) AS n" -c 'VACUUM ANALYZE salaries'

ours="SELECT * FROM community_core.benchmark_once('TABLE salaries', '{city,job}')"
plain="SELECT city, job, count(*), avg(value), percentile_cont('{0.5,0.25,0.75,0.9}'::float8[]) WITHIN GROUP (ORDER BY value)
       FROM salaries WHERE consent GROUP BY CUBE (city, job) HAVING count(*) >= 5"
milliseconds() { sql -o /dev/null -c '\timing on' -c "$1" | awk '/^Time/ { print $2 }'; }
for _ in $(seq "${ROUNDS:-3}"); do
    milliseconds "$ours" >>"$cluster/ours"
    milliseconds "$plain" >>"$cluster/plain"
done

# The peak of a new session's own memory, without the shared buffers and program files that it has touched. Without parallel
# workers, it includes all of PostgreSQL's sorting.
peak="SELECT sum(line[2]::bigint * CASE line[1] WHEN 'VmHWM' THEN 1024 ELSE -1024 END)
      FROM regexp_matches(pg_read_file('/proc/self/status'), '(VmHWM|RssFile|RssShmem):\s*(\d+)', 'g') line"
mapfile -t memory < <(sql -c 'SET max_parallel_workers_per_gather = 0' -c "$peak" -c "SELECT count(*) FROM ($ours) AS published" -c "$peak")
# At full size, every group is published.
[ "$people" -lt 1000000 ] || [ "${memory[1]}" = $((101 * 101)) ]

failed=0
report_heading
report_rounds benchmark_once 'publishing 100 by 100 groups' 'GROUP BY CUBE' ms "$cluster/ours" "$cluster/plain" '<= 1.5' || failed=1
report_limit benchmark_once 'memory per person' bytes $(((memory[2] - memory[0]) / people)) 200 || failed=1
exit "$failed"
