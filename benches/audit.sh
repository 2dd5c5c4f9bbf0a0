#!/usr/bin/env bash
# Measures a table that is audited with audit_changes(), which logs whole rows in a single hash
# chain by default. Lanes are parallel chains. Writes are compared with a PL/pgSQL row trigger that
# fills the same columns, without hashes. The other rows check that a bulk update, an old snapshot
# or a larger log does not slow the extension down, and that ten times the rows need little more memory.
# usage: benches/audit.sh        PG_CONFIG says which PostgreSQL; ROWS, ENTRIES, WRITES, ROUNDS and SECONDS_EACH scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-200000} entries=${ENTRIES:-1000000} writes=${WRITES:-20000} rounds=${ROUNDS:-3}
few=$((rows / 10))
trap stop_cluster EXIT
start_cluster "$bin" shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h autovacuum=off max_prepared_transactions=1
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
PGOPTIONS+=' -c request.jwt.claims={"sub":"00000000-0000-4000-8000-000000000001"}'
without_flush="$PGOPTIONS -c synchronous_commit=off"
"$bin/createdb" bench
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
# Prints the milliseconds of the second statement, its commit included, on a connection that has run the first.
milliseconds() { sql -c "$1" -c '\timing on' -c "$2" | awk '/^Time/ { print $2 }'; }
# Prints the average milliseconds of a script that one client runs so many times.
latency() {
    PGOPTIONS=$without_flush "$bin/pgbench" -n -M prepared -t "$1" -f "$2" | awk '/^tps/ { print 1000 / $3 }'
}
# Prints the most private memory, in MB, that the backend has while it runs the statement.
megabytes() {
    sql -c 'SELECT pg_backend_pid()' -c "$1" | {
        read -r backend
        while grep -s RssAnon "/proc/$backend/status"; do sleep 0.02; done
    } | awk '$2 > most { most = $2 } END { print most / 1024 }'
}
sql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' -f benches/load/audit.sql

# Each client updates rows of its own.
for rival in plain chained laned; do
    printf '%s\n' "\\set id 1 + :client_id + 8 * random(0, $((few / 8 - 1)))" \
        "UPDATE $rival.accounts SET cents = cents + 1 WHERE id = :id" >"$cluster/write.$rival.sql"
done

for _ in $(seq "$rounds"); do
    sql -c "CALL make_rivals($few)" -c CHECKPOINT
    for rival in plain chained; do
        for _ in 1 2 3; do
            milliseconds SELECT "UPDATE $rival.accounts SET cents = cents + 1"
        done | median >>"$cluster/update.$rival"
    done
    sql -c "CALL make_rivals($few)"
    for rival in plain chained laned; do
        sql -c CHECKPOINT
        [ $rival = laned ] || SECONDS_EACH=${SECONDS_EACH:-2} steady_throughput 8 "$cluster/write.$rival.sql" >>"$cluster/eight.$rival"
        SECONDS_EACH=${SECONDS_EACH:-2} PGOPTIONS=$without_flush steady_throughput 1 "$cluster/write.$rival.sql" >>"$cluster/one.$rival"
        SECONDS_EACH=${SECONDS_EACH:-2} PGOPTIONS=$without_flush steady_throughput 1 "$cluster/write.$rival.sql" extended \
            >>"$cluster/unprepared.$rival"
    done
done
[ "$(sql -c 'SELECT count(*) FROM community_core.verify_audit()')" = 0 ]

# A prepared transaction keeps the dead rows, as the snapshot of a dump does.
sql -c "CALL make_table('chained', $few)"
latency "$((writes / 4))" "$cluster/write.chained.sql" >"$cluster/snapshot.without"
sql -c "BEGIN; SELECT FROM pg_current_xact_id(); PREPARE TRANSACTION 'dump'" >/dev/null
latency "$writes" "$cluster/write.chained.sql" >/dev/null
latency "$((writes / 4))" "$cluster/write.chained.sql" >"$cluster/snapshot.with"
sql -c "ROLLBACK PREPARED 'dump'"

sql -c "CALL make_rivals($rows)" -c "CALL make_table('uuids', $rows, 'md5(i::text)::uuid')"
milliseconds SELECT 'UPDATE plain.accounts SET cents = 1' >"$cluster/backfill.plain"
for schema in chained uuids; do
    key=$([ $schema = uuids ] && echo 80000000-0000-4000-8000-000000000000 || echo 0)
    echo "SELECT * FROM community_core.audit_history('$schema.accounts', '$key')" >"$cluster/untouched.sql"
    sql -c "INSERT INTO $schema.accounts VALUES ('$key', 'untouched', 0)"
    for _ in $(seq "$rounds"); do latency 3000 "$cluster/untouched.sql"; done >"$cluster/before.$schema"
    milliseconds SELECT "UPDATE $schema.accounts SET cents = 1 WHERE id <> '$key'" >"$cluster/backfill.$schema"
    sql -c "ANALYZE $schema.audit_log"
    for _ in $(seq "$rounds"); do latency 3000 "$cluster/untouched.sql"; done >"$cluster/after.$schema"
done

for size in "$few" "$rows"; do
    sql -c "CALL make_table('past', $size)"
    moment=$(sql -c 'SELECT now()')
    sql -c 'UPDATE past.accounts SET cents = 1 WHERE id % 4 = 0'
    megabytes "SELECT count(*) FROM community_core.audit_table_at('past.accounts', '$moment')" >"$cluster/past.$size"
    megabytes "SELECT count(*) FROM community_core.verify_recording('past.accounts')" >"$cluster/compare.$size"
done

for size in $((entries / 10)) "$entries"; do
    for erasable in false true; do
        sql -c "CALL make_table('updated', $size, erasable => $erasable)"
        megabytes 'UPDATE updated.accounts SET cents = 1' >"$cluster/erasable_$erasable.$size"
    done
done
sql -c 'DROP SCHEMA updated CASCADE'

sql -c "CALL make_log('small', $((entries / 10)))" -c "CALL make_log('large', $entries)" -c 'ANALYZE small, large, small_seal, large_seal'
for _ in $(seq "$((rounds * 3))"); do
    for log in small large; do
        since="SELECT count(*) FROM checkpoints c, community_core.verify_audit_since(checkpoint) WHERE c.log = '$log'"
        milliseconds "$since" "$since" >>"$cluster/since.$log"
    done
done

failed=0
# row WORK AGAINST UNIT OURS OTHER [MUST]
row() { report_rounds audit "$1" "$2" "$3" "$cluster/$4" "$cluster/$5" "${@:6}" || failed=1; }
plain='row trigger, no seals'
report_heading
row '8 clients, no lanes' "$plain" tps eight.chained eight.plain
row '1 client without flush, 16 lanes' "$plain" tps one.laned one.plain '>= 0.7'
row '1 client without flush, no lanes' "$plain" tps one.chained one.plain '>= 0.7'
row 'the same without prepared statements' "$plain" tps unprepared.chained unprepared.plain
row "UPDATE of $few rows" "$plain" ms update.chained update.plain '<= 1.5'
row "UPDATE of $rows rows" "$plain" ms backfill.chained backfill.plain '<= 1.5'
row "history after an UPDATE of $rows other rows" 'before it' ms after.chained before.chained '<= 2'
row 'the same with uuid keys' 'before it' ms after.uuids before.uuids '<= 2'
row "commit after $writes under a long snapshot" 'without one' ms snapshot.with snapshot.without '<= 2'
row "verify 1000 new entries behind $entries" "behind $((entries / 10))" ms since.large since.small '<= 1.5'
row "memory of audit_table_at, $rows rows" "$few rows" MB "past.$rows" "past.$few" '<= 2'
row "memory of verify_recording, $rows rows" "$few rows" MB "compare.$rows" "compare.$few" '<= 2'
row "memory of an UPDATE of $entries rows, bulk entries" "$((entries / 10)) rows" MB erasable_false.{"$entries",$((entries / 10))} '<= 2'
row "memory of an UPDATE of $entries rows, an erasable entry each" "$((entries / 10)) rows" MB \
    erasable_true.{"$entries",$((entries / 10))} '<= 2'
exit "$failed"
