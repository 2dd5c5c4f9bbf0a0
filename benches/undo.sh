#!/usr/bin/env bash
# Compares undoing one UPDATE with restore_row(), in a log that many tables share. A session's first
# call, which finds empty caches, is measured separately from its later calls.
# Also measures the check of a large tree, against a table whose columns have other names.
# And compares the revert of a bulk UPDATE, of which half the rows have changed since, with the full undo of such an UPDATE.
# Then compares audit_table_at() with a query on a plain log, and measures the memory of a revert.
# usage: benches/undo.sh        PG_CONFIG says which PostgreSQL; TABLES, NODES, ROWS and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
tables=${TABLES:-500} rounds=${ROUNDS:-5} nodes=${NODES:-100000} rows=${ROWS:-100000}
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

# Each tree has a root and its leaves. One leaf is deleted, and another root is added later.
sql -o /dev/null -v nodes="$nodes" <<'SQL'
CREATE TABLE bounds (id int PRIMARY KEY, parent_id int, tree_id int, lft int, rght int, level int);
INSERT INTO bounds VALUES (1, NULL, 1, 1, 2 * :nodes, 0);
INSERT INTO bounds SELECT n, 1, 1, 2 * n - 2, 2 * n - 1, 1 FROM generate_series(2, :nodes) n ORDER BY md5(n::text);
CREATE TABLE paths (id int PRIMARY KEY, path text UNIQUE, depth int, numchild int);
INSERT INTO paths VALUES (1, '00000001', 1, :nodes - 1);
INSERT INTO paths SELECT n, '00000001' || lpad(n::text, 8, '0'), 2, 0 FROM generate_series(2, :nodes) n;
CREATE TABLE plain (id int PRIMARY KEY, a int, b int, c int, d int, e int);
INSERT INTO plain TABLE bounds;
SELECT community_core.audit_tables();
SELECT format('SET community_core.audit_context = %L; DELETE FROM %1$I WHERE id = 2', name) FROM unnest('{plain, bounds, paths}'::text[]) name \gexec
UPDATE paths SET numchild = numchild - 1 WHERE id = 1;
RESET community_core.audit_context;
INSERT INTO bounds VALUES (0, NULL, 2, 1, 2, 0);
INSERT INTO paths VALUES (0, '00000002', 1, 0);
VACUUM ANALYZE bounds, paths, plain;
SQL
for table in plain bounds paths; do
    for _ in $(seq 0 "$rounds"); do
        printf '%s\n' 'BEGIN;' '\timing on' "SELECT community_core.revert_changes('$table', context => '$table');" '\timing off' 'ROLLBACK;'
    done | sql | awk '/^Time/ && seen++ { print $2 }' >"$cluster/tree.$table"
done

sql -o /dev/null -v rows="$rows" <<'SQL'
CREATE TABLE whole (id int PRIMARY KEY, price int, name text);
INSERT INTO whole SELECT n, 30, 'Lamp' FROM generate_series(1, :rows) n;
CREATE TABLE half (LIKE whole INCLUDING ALL);
INSERT INTO half TABLE whole;
SELECT community_core.audit_tables();
SELECT format('SET community_core.audit_context = %L; UPDATE %1$I SET price = 3', name) FROM unnest('{whole, half}'::text[]) name \gexec
RESET community_core.audit_context;
UPDATE half SET price = 4 WHERE id % 2 = 0;
VACUUM ANALYZE;
SQL

# time_bulk NAME EXPECTED_ROWS CALL
time_bulk() {
    printf '%s\n' 'BEGIN;' '\timing on' "SELECT count(*) FROM community_core.$3;" '\timing off' 'ROLLBACK;' 'VACUUM;' |
        PGOPTIONS='-c client_min_messages=error' sql >"$cluster/output"
    grep -qx "$2" "$cluster/output"
    awk '/^Time/ { print $2 }' "$cluster/output" >>"$cluster/bulk.$1"
}
for _ in $(seq "$rounds"); do
    time_bulk undo "$rows" "revert_changes('whole', context => 'whole')"
    time_bulk revert $((rows / 2)) "revert_changes('half', context => 'half', confirm => '{partial}') WHERE later_entry IS NOT NULL"
done

# The plain log has the whole row of each change. A tenth of the rentals has changed since the moment that is read.
few=$((rows / 5))
sql -o /dev/null -v rows="$few" <<'SQL'
CREATE TABLE rentals (id bigint PRIMARY KEY, member_id int, bicycle_id int, started_at timestamptz, price numeric(8, 2), state text, note text);
SELECT community_core.audit_tables();
INSERT INTO rentals SELECT n, n % 500, n % 100, now(), 12.5, 'returned', md5(n::text) FROM generate_series(1, :rows) n;
CREATE SCHEMA plain;
CREATE TABLE plain.log (id bigserial PRIMARY KEY, table_name text, record_id text, operation text, new_data jsonb, at timestamptz DEFAULT now());
CREATE INDEX ON plain.log (table_name, record_id);
INSERT INTO plain.log (table_name, record_id, operation, new_data) SELECT 'rentals', id, 'INSERT', to_jsonb(rentals) FROM rentals;
SQL
moment=$(sql -c 'SELECT clock_timestamp()')
sql -c "WITH paid AS (UPDATE rentals SET state = 'paid' WHERE id % 10 = 0 RETURNING *)
        INSERT INTO plain.log (table_name, record_id, operation, new_data) SELECT 'rentals', id, 'UPDATE', to_jsonb(paid) FROM paid" \
    -c 'VACUUM ANALYZE rentals, plain.log, public_audit.audit_log'
declare -A past=(
    [ours]="SELECT * FROM community_core.audit_table_at('rentals', '$moment')"
    [plain]="SELECT new_data FROM (SELECT DISTINCT ON (record_id) operation, new_data FROM plain.log
             WHERE table_name = 'rentals' AND at <= '$moment' ORDER BY record_id, id DESC) latest WHERE operation <> 'DELETE'"
)
[ "$(sql -c "${past[ours]}" | cksum)" = "$(sql -c "${past[plain]}" | cksum)" ]
cpu="SELECT 'cpu', split_part(pg_read_file('/proc/self/schedstat'), ' ', 1);"
for name in ours plain; do
    for _ in $(seq 0 "$rounds"); do
        printf '%s\n' "SELECT count(image) FROM (${past[$name]}) past (image);" "$cpu"
    done | PGOPTIONS='-c max_parallel_workers_per_gather=0' sql |
        awk -F'|' '$1 == "cpu" { if (last) print ($2 - last) / 1e6; last = $2 }' >"$cluster/past.$name"
done

failed=0
report_heading
report_rounds undo "revert of $rows rows of which half stay" 'a full undo' ms "$cluster/bulk.revert" "$cluster/bulk.undo" '<= 2' || failed=1
for call in first later; do
    report_rounds undo "one row among $tables tables with a note each, a session's $call call" restore_row ms \
        "$cluster/$call.undo" "$cluster/$call.restore" '<= 3' || failed=1
done
for table in bounds paths; do
    report_rounds undo "one node of a tree with $nodes $table" 'a table without a tree' ms \
        "$cluster/tree.$table" "$cluster/tree.plain" || failed=1
done
report_rounds undo "audit_table_at of $few rows, CPU time" 'DISTINCT ON in a plain log' ms \
    "$cluster/past.ours" "$cluster/past.plain" '<= 4' || failed=1

# VmHWM also counts the shared buffers that a backend has touched, and the buffers that work_mem limits.
sql -c "ALTER SYSTEM SET shared_buffers = '2MB'" -c "ALTER SYSTEM SET work_mem = '256kB'"
# shellcheck disable=SC2119
restart_cluster
# peak_of_revert ROWS ASSIGNMENTS: prints the backend's peak memory in kB.
peak_of_revert() {
    sql -o /dev/null -v rows="$1" -v assignments="$2" <<'SQL' || return
DROP TABLE IF EXISTS seats;
CREATE TABLE seats (id int PRIMARY KEY, price int, from_left int NOT NULL UNIQUE, from_right int NOT NULL UNIQUE DEFERRABLE);
INSERT INTO seats SELECT n, 30, n, n FROM generate_series(1, :rows) n;
SELECT community_core.audit_tables();
UPDATE seats SET :assignments;
ANALYZE seats, public_audit.audit_log;
SQL
    sql -o /dev/null -c "SELECT community_core.revert_changes('seats', max(id)::text) FROM public_audit.audit_log" \
        -c '\o' -c "SELECT substring(pg_read_file('/proc/self/status') FROM 'VmHWM:\s*(\d+)')"
}
# report_memory WORK FEW_ROWS MANY_ROWS ASSIGNMENTS
report_memory() {
    local small large
    small=$(peak_of_revert "$2" "$4")
    large=$(peak_of_revert "$3" "$4")
    report_limit undo "$1" 'kB a row' "$(awk "BEGIN { print ($large - $small) / ($3 - $2) }")" 1.5
}
report_memory 'peak memory of a revert of opposite shifts' $((few / 8)) $((few / 2)) \
    'from_left = from_left - 1, from_right = from_right + 1' || failed=1
report_memory 'peak memory of a revert' $((few / 2)) $((2 * few)) 'price = 3' || failed=1
exit "$failed"
