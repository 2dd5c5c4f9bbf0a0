#!/usr/bin/env bash
# Compares undoing one UPDATE with restore_row(), in a log that many tables share. A session's first
# call, which finds empty caches, is measured separately from its later calls.
# usage: benches/undo.sh        PG_CONFIG says which PostgreSQL; TABLES and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/report.sh
. scripts/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
tables=${TABLES:-500} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
start_cluster "$bin"
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
"$bin/createdb" bench
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -o /dev/null -v tables="$tables" <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT format('CREATE TABLE list_%s (id int PRIMARY KEY, price int); INSERT INTO list_%1$s VALUES (1, 30)', n)
FROM generate_series(1, :tables) n \gexec
SELECT community_core.audit_tables();
UPDATE list_1 SET price = 3;
ANALYZE;
SQL
[ "$(sql -c "SELECT count(*) FROM public_audit.audit_log_seal WHERE chain = '~notes'")" -ge "$tables" ]

# measure NAME CALL
measure() {
    for _ in {1..6}; do
        printf '%s\n' 'BEGIN;' '\timing on' "SELECT community_core.$2;" '\timing off' 'SELECT price FROM list_1;' 'ROLLBACK;'
    done | sql >"$cluster/output"
    [ "$(grep -cx 30 "$cluster/output")" = 6 ]
    awk '/^Time/ { print $2 }' "$cluster/output" >"$cluster/times"
    head -n 1 "$cluster/times" >>"$cluster/first.$1"
    tail -n +2 "$cluster/times" | median >>"$cluster/later.$1"
}
for _ in $(seq "$rounds"); do
    measure undo "undo_transaction('list_1', '1')"
    measure restore "restore_row('list_1', '1', '1', before => true)"
done

failed=0
report_heading
for call in first later; do
    report_rounds undo "one row among $tables tables with a note each, a session's $call call" restore_row ms \
        "$cluster/$call.undo" "$cluster/$call.restore" '<= 3' || failed=1
done
exit "$failed"
