#!/usr/bin/env bash
# Measures a log that stores only the changed columns: the size of an entry, and the instructions of
# an UPDATE. Also measures the time and memory that it takes to undo a large DELETE.
# usage: benches/audit_changes.sh        PG_CONFIG says which PostgreSQL; ROWS, ROUNDS and SECONDS_EACH scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-20000} rounds=${ROUNDS:-3}
trap stop_cluster EXIT
start_cluster "$bin" shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
PGOPTIONS+=' -c request.jwt.claims={"sub":"00000000-0000-4000-8000-000000000001"}'
"$bin/createdb" bench
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' -f benches/load/audit.sql

for _ in $(seq "$rounds"); do
    sql -c "CALL make_shaped_rivals($rows, 'wide')" -c 'CALL make_default_table()'
    for schema in laned defaults; do
        # Each client updates rows of its own.
        printf '%s\n' "\\set id 1 + :client_id + 8 * random(0, $((rows / 8 - 1)))" \
            "UPDATE $schema.accounts SET cents = cents + 1 WHERE id = :id" >"$cluster/write.sql"
        SECONDS_EACH=${SECONDS_EACH:-2} steady_throughput 8 "$cluster/write.sql" >/dev/null
    done
    sql -c "SELECT bytes_of_log('laned') / count(*) FROM laned.audit_log" >>"$cluster/bytes.wide"
    sql -c "SELECT bytes_of_log('defaults_audit') / count(*) FROM defaults_audit.audit_log" >>"$cluster/erasable.wide"
    [ "$(sql -c 'SELECT count(*) FROM community_core.verify_audit()')" = 0 ]
done

deleted=$((rows * 5 + 1))
sql -c "CALL make_table('undone', $deleted)"
sql -c '\timing on' -c 'DELETE FROM undone.accounts' \
    -c "SELECT count(*) FROM community_core.undo_transaction('undone.accounts', '1')" | awk '/^Time/ { print $2 }' >"$cluster/undo"
[ "$(sql -c 'SELECT count(*) FROM undone.accounts')" = "$deleted" ]

# The peak of a new session's own memory, without the shared buffers and program files that it has touched.
peak="SELECT sum(line[2]::bigint * CASE line[1] WHEN 'VmHWM' THEN 1024 ELSE -1024 END)
      FROM regexp_matches(pg_read_file('/proc/self/status'), '(VmHWM|RssFile|RssShmem):\s*(\d+)', 'g') line"
sql -c "CREATE SCHEMA wide; CREATE TABLE wide.contacts (id int PRIMARY KEY $(printf ", field_%d text DEFAULT 'some short text'" {0..24}))" \
    -c "INSERT INTO wide.contacts SELECT generate_series(1, $((rows * 5)))" -c "SELECT FROM community_core.audit_changes('wide.contacts', erasable => false)" \
    -c 'DELETE FROM wide.contacts'
mapfile -t memory < <(sql -c "$peak" -c "SELECT count(*) FROM community_core.undo_transaction('wide.contacts', '1')" -c "$peak")
[ "${memory[1]}" = $((rows * 5)) ]

sql -c 'CALL make_mapped_rivals(1000)'
start_counting
for rival in plain laned; do
    printf '%s\n' '\set id random(1, 1000)' "UPDATE $rival.accounts SET cents = cents + 1 WHERE id = :id;" >"$cluster/write.sql"
    instructions_each "$cluster/write.sql" 200 >"$cluster/mapped.$rival"
done
restart_cluster
[ "$(sql -c "SELECT bool_and(new_data - 'cents' = '{}' AND actor_id IS NOT NULL) FROM laned.audit_log")" = t ]

failed=0
report_heading
report_limit audit_changes 'entry of 40 columns on disk' bytes "$(median <"$cluster/bytes.wide")" 750 || failed=1
report_limit audit_changes 'audit_tables(), entry of 40 columns on disk' bytes "$(median <"$cluster/erasable.wide")" 1000 || failed=1
report_rounds audit_changes 'old.changed and new.changed, 40 columns' 'row trigger, no seals' 'k instructions' \
    "$cluster/mapped.laned" "$cluster/mapped.plain" '<= 1' || failed=1
report_row audit_changes "undo of $deleted deleted rows" 'their DELETE' ms "$(tail -n 1 "$cluster/undo")" "$(head -n 1 "$cluster/undo")" '' ||
    failed=1
report_limit audit_changes 'memory of an undo, per row of 26 columns' bytes $(((memory[2] - memory[0]) / memory[1])) 4096 || failed=1
exit "$failed"
