#!/usr/bin/env bash
# Measures the time to erase a person who has 100 rows, in a database with many other audited tables
# and logs, and in one without them. One connection erases several people.
# usage: benches/erasure.sh        PG_CONFIG says which PostgreSQL; ROUNDS, TABLES and LOGS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
rounds=${ROUNDS:-5} tables=${TABLES:-300} logs=${LOGS:-100} people=3
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=scripts/report.sh
. scripts/report.sh
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off synchronous_commit=off client_min_messages=warning
psql() { "$bin/psql" -X -q -v ON_ERROR_STOP=1 "$@"; }

for database in alone crowded; do
    psql -d postgres -c "CREATE DATABASE $database"
    psql -d "$database" -o /dev/null -v people=$((rounds * people)) <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE members (id bigint PRIMARY KEY, name text);
CREATE TABLE notes (id bigint PRIMARY KEY, member_id bigint NOT NULL REFERENCES members ON DELETE CASCADE, body text);
CREATE INDEX ON notes (member_id);
SELECT community_core.audit_changes('members', erasable => true), community_core.audit_changes('notes', erasable => true);
SELECT count(*) FROM community_core.declare_people('members');
INSERT INTO members SELECT n, 'Member ' || n FROM generate_series(1, :people) n;
INSERT INTO notes SELECT n, 1 + n % :people, md5(n::text) FROM generate_series(1, 100 * :people) n;
SQL
done
psql -d crowded -o /dev/null -v tables="$tables" -v logs="$logs" <<'SQL'
SELECT format('CREATE SCHEMA other_%s', n) FROM generate_series(0, :logs - 1) n \gexec
SELECT format('CREATE TABLE %s (id int PRIMARY KEY, body text)', name),
       format('SELECT community_core.audit_changes(%L, erasable => true)', name),
       format('INSERT INTO %s VALUES (1, ''other'')', name)
FROM generate_series(1, :tables) n, format('other_%s.table_%s', n % :logs, n) AS name \gexec
SQL
for database in alone crowded; do
    psql -d "$database" -c 'VACUUM ANALYZE'
done

for round in $(seq "$rounds"); do
    for database in alone crowded; do
        seq -f 'DELETE FROM members WHERE id = %g;' $(((round - 1) * people + 1)) $((round * people)) |
            psql -d "$database" -c '\timing on' -f - | awk '/^Time/ { print $2 }' >"$cluster/times"
        head -1 "$cluster/times" >>"$cluster/first.$database"
        median <"$cluster/times" >>"$cluster/$database"
    done
done

failed=0
if [ "$(psql -d crowded -At -c 'SELECT count(*) FROM audit_log WHERE coalesce(old_data, new_data) IS NOT NULL')" != 0 ]; then
    echo 'the log keeps values of erased people'
    failed=1
fi
report_heading
report_rounds erasure "erase 100 rows beside $tables tables and $logs logs" alone ms "$cluster/crowded" "$cluster/alone" '<= 1.5' ||
    failed=1
report_rounds erasure 'the same, first in its connection' alone ms "$cluster/first.crowded" "$cluster/first.alone"
exit "$failed"
