#!/usr/bin/env bash
# Measures the readers of an audit log in a database with 1,000 other analyzed tables: the first page of one table's
# feed, a whole export, and the export of the last 100 entries from logs of two sizes. Times are the backend's CPU time.
# usage: benches/readers.sh        PG_CONFIG says which PostgreSQL; ENTRIES and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
entries=${ENTRIES:-100000} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
# Parallel workers would use CPU time that the backend does not report.
start_cluster "$bin" autovacuum=off max_parallel_workers_per_gather=0
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -o /dev/null -v entries="$entries" -f benches/load/readers.sql

# measure NAME CALLS QUERY: records the ms of CPU time for each call, in a session that has run the query before.
measure() { sql -c "SELECT cpu_time($2, \$q\$$3\$q\$)" >>"$cluster/$1"; }

for _ in $(seq "$rounds"); do
    measure table_feed 200 "SELECT * FROM community_core.audit_feed('large.orders')"
    measure log_feed 200 "SELECT * FROM community_core.audit_feed('large_audit.audit_log')"
    measure export 1 "SELECT sum(length(line)) FROM community_core.export_audit('large_audit.audit_log') AS line"
    measure to_json 1 'SELECT sum(length(line)) FROM (SELECT to_json(l)::text FROM large_audit.audit_log l
                                                      UNION ALL SELECT to_json(s)::text FROM large_audit.audit_log_seal s) AS t (line)'
    for size in small large; do
        measure "since.$size" 50 "SELECT count(*) FROM $size.kept, community_core.export_audit_since('${size}_audit.audit_log', checkpoint)"
    done
done

failed=0
report_heading
report_rounds readers "a table's feed beside 1,000 tables" "the whole log's feed" 'ms of CPU' "$cluster/table_feed" "$cluster/log_feed" '<= 2' || failed=1
report_rounds readers export_audit 'to_json of both tables' 'ms of CPU' "$cluster/export" "$cluster/to_json" '<= 2' || failed=1
report_rounds readers 'export_audit_since, ten times the log' 'the small log' 'ms of CPU' "$cluster/since.large" "$cluster/since.small" '<= 1.3' || failed=1
exit "$failed"
