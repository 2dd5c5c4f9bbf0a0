#!/usr/bin/env bash
# Checks that three calls are linear in their input. It measures the backend's CPU time of audit_tables() and status() with
# ten times the tables, and of an export whose foreign key has no index with integer and with bigint keys.
# usage: benches/many_tables.sh        PG_CONFIG says which PostgreSQL; TABLES, ITEMS and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. benches/support/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
tables=${TABLES:-1000} items=${ITEMS:-500000} rounds=${ROUNDS:-3}
trap stop_cluster EXIT
start_cluster "$bin" max_locks_per_transaction=1024 max_parallel_workers_per_gather=0
sql() { PGOPTIONS='-c client_min_messages=error' "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }

# cpu_time DATABASE STATEMENT
# Prints the milliseconds of CPU time that the statement takes on a new connection.
cpu_time() {
    local used="SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)"
    sql -d "$1" -c "$used" -c "SELECT count(*) FROM $2" -c "$used" | awk 'NR == 1 { start = $1 } END { print ($1 - start) / 1e6 }'
}

# Half of the tables reference the people, and each other one is the child of one of those.
for count in $((tables / 10)) "$tables"; do
    sql -d postgres -c "CREATE DATABASE tables_$count"
    sql -d "tables_$count" -v count="$count" -o /dev/null <<'SQL'
CREATE TABLE users (id int PRIMARY KEY);
SELECT format('CREATE TABLE orders_%s (id int PRIMARY KEY, user_id int REFERENCES users, note text);
               CREATE TABLE items_%1$s (id int PRIMARY KEY, order_id int REFERENCES orders_%1$s, title text)', n)
FROM generate_series(1, :count / 2) AS n \gexec
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
ANALYZE;
SQL
    cpu_time "tables_$count" 'community_core.audit_tables()' >"$cluster/audit.$count"
    sql -d "tables_$count" -o /dev/null -c "SELECT community_core.declare_people('users')" \
        -c "SELECT community_core.declare_rows('items_' || n, 'order_id', 'own') FROM generate_series(1, $count / 2) AS n" -c ANALYZE
    for _ in $(seq "$rounds"); do cpu_time "tables_$count" 'community_core.status()'; done >"$cluster/status.$count"
done

for type in integer bigint; do
    sql -d postgres -c "CREATE DATABASE keys_$type"
    sql -d "keys_$type" -v type="$type" -v items="$items" -o /dev/null <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE users (id :type PRIMARY KEY);
CREATE TABLE orders (id :type PRIMARY KEY, user_id :type NOT NULL REFERENCES users);
CREATE TABLE items (id :type PRIMARY KEY, order_id :type NOT NULL REFERENCES orders);
INSERT INTO users VALUES (1), (2);
INSERT INTO orders SELECT n, CASE WHEN n <= 2000 THEN 1 ELSE 2 END FROM generate_series(1, :items / 5) AS n;
INSERT INTO items SELECT n, 1 + n % (:items / 5) FROM generate_series(1, :items) AS n;
SELECT community_core.declare_people('users');
SELECT community_core.declare_rows('items', 'order_id', 'own');
VACUUM ANALYZE;
SQL
done
# An export is short, so it gets more rounds. The two types take turns, because the machine's speed drifts.
for _ in $(seq $((3 * rounds))); do
    for type in integer bigint; do
        cpu_time "keys_$type" "community_core.export_person_of('users', '1')" >>"$cluster/export.$type"
    done
done

report_heading
for call in audit status; do
    title='status()'
    [ "$call" = status ] || title='audit_tables()'
    report_rounds many_tables "$title with $tables tables" 'a tenth of the tables' 'ms of CPU' \
        "$cluster/$call.$tables" "$cluster/$call.$((tables / 10))" '<= 12' || failed=1
done
report_rounds many_tables 'export of 2,000 orders with integer keys' 'bigint keys' 'ms of CPU' \
    "$cluster/export.integer" "$cluster/export.bigint" '<= 1.5' || failed=1
exit "${failed:-0}"
