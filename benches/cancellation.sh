#!/usr/bin/env bash
# Measures how long a cancellation can wait in each long operation of pgrx-tests/operations/work/.
# A second session asks the backend every 20 ms to log its memory contexts. The backend does that at its next check
# for interrupts, where it would also notice a cancellation, so the longest pause in the log is the longest wait.
# usage: benches/cancellation.sh        PG_CONFIG says which PostgreSQL; ROWS scales it, and WORKLOADS chooses the files
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-50000} workloads=${WORKLOADS:-audit benchmarks erasure estimates input retention rollups undo}
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off fsync=off 'log_line_prefix=%n ' log_error_verbosity=terse
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=error'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 -o /dev/null "$@"; }

WATCH="DO \$\$ DECLARE backend int; BEGIN
    FOR attempt IN 1..500 LOOP
        PERFORM pg_stat_clear_snapshot(), pg_sleep(0.01);
        backend := pid FROM pg_stat_activity WHERE datname = 'copy' AND backend_type = 'client backend';
        EXIT WHEN backend IS NOT NULL;
    END LOOP;
    WHILE pg_log_backend_memory_contexts(backend) LOOP PERFORM pg_sleep(0.02); END LOOP;
END \$\$"

# longest_wait STATEMENT: runs it in a copy of the loaded database, and prints the longest pause in ms.
longest_wait() {
    local watcher start
    sql -c 'CREATE DATABASE copy TEMPLATE loaded STRATEGY file_copy'
    start=$(stat -c %s "$cluster/log")
    sql -c "$WATCH" &
    watcher=$!
    sql -d copy -c 'SELECT pg_sleep(0.2)' -c "$1" -c 'SELECT pg_sleep(0.05)'
    wait "$watcher"
    sql -c 'DROP DATABASE copy'
    tail -c "+$((start + 1))" "$cluster/log" |
        awk '/logging memory contexts/ { if (last && $1 - last > most) most = $1 - last; last = $1 } END { printf "%.0f\n", 1000 * most }'
}

failed=0
report_heading
for workload in $workloads; do
    script=$(sed "s/<n>/$rows/g; s/<i>/1/g" "pgrx-tests/operations/work/$workload.sql")
    sql -c 'CREATE DATABASE loaded'
    sql -d loaded -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core'
    sed '/^-- operations$/,$d' <<<"$script" | sql -d loaded
    while read -r statement; do sql -d loaded -c "$statement"; done < <(sed -n 's/^first: //p' <<<"$script")
    sql -d loaded -c ANALYZE

    : >"$cluster/waits"
    while read -r statement; do
        echo "$(longest_wait "$statement") $statement" >>"$cluster/waits"
    done < <(sed -n 's/^all: //p' <<<"$script")
    sql -c 'DROP DATABASE loaded'

    sort -rn "$cluster/waits" | awk 'NR <= 3' >&2
    longest=$(sort -rn "$cluster/waits" | awk 'NR == 1 { print $1 }')
    report_row cancellation "longest wait of a cancellation: $workload" 'half a second' ms "$longest" 500 '' '<= 1' || failed=1
done
exit "$failed"
