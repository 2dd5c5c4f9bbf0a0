#!/usr/bin/env bash
# Measures the time that the event triggers add to DDL on an unrelated table, with all modules
# installed. Also checks that an audited write is not slowed down when another session creates a
# temporary table.
# usage: benches/ddl.sh        PG_CONFIG says which PostgreSQL; ROUNDS and TIMES scale it
set -euo pipefail
cd "$(dirname "$0")/.."
rounds=${ROUNDS:-5} times=${TIMES:-200}
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off synchronous_commit=off client_min_messages=warning
psql() { "$bin/psql" -X -q -v ON_ERROR_STOP=1 -d postgres "$@"; }
psql -c 'CREATE EXTENSION community_core'

works=('CREATE TABLE' 'ADD COLUMN' 'ALTER COLUMN TYPE' 'RENAME COLUMN' 'DROP COLUMN' 'RENAME TABLE' 'DROP TABLE')
cat >"$cluster/ddl.sql" <<'SQL'
CREATE TABLE invoices (id int);
ALTER TABLE invoices ADD note varchar(10);
ALTER TABLE invoices ALTER note TYPE varchar(20);
ALTER TABLE invoices RENAME note TO remark;
ALTER TABLE invoices DROP remark;
ALTER TABLE invoices RENAME TO receipts;
DROP TABLE receipts;
SQL

# Prints the milliseconds of each statement, with the event triggers in this state.
latencies() {
    psql -c "ALTER EVENT TRIGGER community_core_before_ddl $1" -c "ALTER EVENT TRIGGER community_core_after_ddl $1" \
        -c 'VACUUM ANALYZE pg_class, pg_attribute, pg_type, pg_depend'
    "$bin/pgbench" -n -r -t "$times" -f "$cluster/ddl.sql" postgres | awk '/ TABLE / { print $1 }'
}
for _ in $(seq "$rounds"); do
    latencies DISABLE >"$cluster/without"
    latencies 'ENABLE ALWAYS' | paste - "$cluster/without" | awk -v to="$cluster/added" '{ print $1 - $2 >>(to (NR - 1)) }'
done

report_heading
failed=0
for i in "${!works[@]}"; do
    added=$(median <"$cluster/added$i")
    report_limit ddl "added to ${works[i]}, no engine" ms "$added" 1 || failed=1
done

psql -o /dev/null -c 'CREATE EXTENSION dblink' -c 'CREATE TABLE recorded (id serial PRIMARY KEY)' \
    -c "SELECT community_core.audit_changes('recorded')"
# Prints the milliseconds of an INSERT into table `$1`, after another session ran statement `$2` in database `$3`.
write_after() {
    cat >"$cluster/neighbour.sql" <<SQL
SELECT dblink_connect('other', 'host=$cluster user=postgres dbname=${3:-postgres}') WHERE dblink_get_connections() IS NULL;
SELECT dblink_exec('other', '$2');
INSERT INTO $1 DEFAULT VALUES;
SQL
    "$bin/pgbench" -n -r -t $((times * 5)) -f "$cluster/neighbour.sql" postgres | awk '/INSERT INTO/ { print $1 }'
}
temporary='CREATE TEMP TABLE scratch (id int) ON COMMIT DROP'
for _ in $(seq "$rounds"); do
    write_after recorded "$temporary" >>"$cluster/temporary"
    # The same work on the same processors, whose invalidation messages this database ignores.
    write_after recorded "$temporary" template1 >>"$cluster/elsewhere"
done
report_rounds ddl "a recorded write after another session's temporary table" 'one in another database' ms "$cluster/temporary" \
    "$cluster/elsewhere" '<= 1.2' || failed=1
exit "$failed"
