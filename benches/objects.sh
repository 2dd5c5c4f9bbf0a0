#!/usr/bin/env bash
# Measures databases with many objects. DDL on a table with 1,000 partitions is compared with the
# same DDL without our triggers. status() and an idle maintain() are measured with 200 tenant
# schemas and with 20. The server's lock table has its default size.
# usage: benches/objects.sh        PG_CONFIG says which PostgreSQL; PARTITIONS, TENANTS and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
partitions=${PARTITIONS:-1000} tenants=${TENANTS:-200} rounds=${ROUNDS:-5} failed=0
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off synchronous_commit=off client_min_messages=warning
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
for database in plain engines few many; do
    "$bin/createdb" "$database"
    psql -d "$database" -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' -f benches/load/objects.sql
done
psql -d plain -c "CALL make_readings('site', $partitions, false)" -c ANALYZE
psql -d engines -c "CALL make_readings('site', $partitions, true)" -c ANALYZE
psql -d few -c "CALL make_tenants(1, $((tenants / 10)))" -c 'CALL community_core.maintain()' -c ANALYZE
psql -d many -c "CALL make_tenants(1, $tenants)" -c 'CALL community_core.maintain()' -c ANALYZE

# Prints the milliseconds of statement $2 in a new session of database $1.
milliseconds() { psql -d "$1" -o /dev/null -c '\timing on' -c "$2" | awk '/^Time/ { print $2 }'; }

# Prints the rows of other partitions that detaching a partition of two rows reads.
rows_read() {
    psql -d engines -c 'CREATE TABLE site.small PARTITION OF site.readings FOR VALUES IN (0)' -c 'INSERT INTO site.readings VALUES (1, 0), (2, 0)'
    psql -d engines -c BEGIN -c 'ALTER TABLE site.readings DETACH PARTITION site.small' \
        -c "SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables WHERE relname ~ '^readings_'" -c COMMIT
}

for round in $(seq "$rounds"); do
    for database in plain engines; do
        milliseconds "$database" "CREATE TABLE site.next_$round PARTITION OF site.readings FOR VALUES IN (-$round)" >>"$cluster/partition_$database"
        milliseconds "$database" "ALTER TABLE site.readings ADD note_$round text" >>"$cluster/column_$database"
    done
    for database in few many; do
        milliseconds "$database" 'SELECT * FROM community_core.status()' >>"$cluster/status_$database"
        milliseconds "$database" 'CALL community_core.maintain()' >>"$cluster/maintain_$database"
    done
done

report_heading
report_rounds objects "add a partition to $partitions" 'no engines' ms "$cluster"/partition_{engines,plain} '<= 10' || failed=1
report_rounds objects "ADD COLUMN on $partitions partitions" 'no engines' ms "$cluster"/column_{engines,plain} '<= 5' || failed=1
report_row objects 'detach a partition of two rows: other rows read' 'all rows' rows "$(rows_read)" $((100 * partitions)) '' '<= 0.01' || failed=1
report_rounds objects "status() with $tenants tenants" "$((tenants / 10)) tenants" ms "$cluster"/status_{many,few} '<= 12' || failed=1
report_rounds objects "idle maintain() with $tenants tenants" "$((tenants / 10)) tenants" ms "$cluster"/maintain_{many,few} '<= 12' || failed=1
locks=$(psql -d many -c BEGIN -c "SELECT FROM community_core.status() WHERE level = ''" \
    -c 'SELECT count(*) FROM pg_locks WHERE pid = pg_backend_pid()' -c COMMIT)
report_limit objects "locks that status() keeps with $tenants tenants" locks "$locks" 64 || failed=1
exit "$failed"
