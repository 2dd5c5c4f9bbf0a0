#!/usr/bin/env bash
# Compares the daily search for audit entries of deleted people with verify_audit(). Each row was
# inserted and updated once, and a seventh of the rows were then deleted. One in twenty of their
# authors was deleted without an erasure.
# usage: benches/leftovers.sh        PG_CONFIG says which PostgreSQL; ROUNDS and PEOPLE scale it
set -euo pipefail
cd "$(dirname "$0")/.."
rounds=${ROUNDS:-5} people=${PEOPLE:-14000}
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=scripts/report.sh
. scripts/report.sh
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off synchronous_commit=off client_min_messages=warning
psql() { "$bin/psql" -X -q -v ON_ERROR_STOP=1 -d postgres "$@"; }
timed() { psql -c '\timing on' -c "$1" | awk '/^Time/ { print $2 }'; }

psql -o /dev/null -v people="$people" <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE users (id bigint PRIMARY KEY, body text);
CREATE TABLE posts (id bigint PRIMARY KEY, user_id bigint NOT NULL REFERENCES users ON DELETE CASCADE, body text);
CREATE TABLE photos (id bigint PRIMARY KEY, post_id bigint NOT NULL REFERENCES posts ON DELETE CASCADE, body text);
CREATE INDEX ON posts (user_id);
CREATE INDEX ON photos (post_id);
SELECT community_core.audit_tables();
INSERT INTO users SELECT n, md5(n::text) FROM generate_series(1, :people) n;
INSERT INTO posts SELECT n, 1 + n % :people, md5(n::text) FROM generate_series(1, 10 * :people) n;
INSERT INTO photos SELECT id, id, body FROM posts;
SELECT format('UPDATE %s SET body = md5(body)', name) FROM unnest('{users,posts,photos}'::text[]) name \gexec
DELETE FROM posts WHERE user_id % 7 = 0;
DELETE FROM users WHERE id % 140 = 0;
SELECT community_core.declare_people('users');
VACUUM ANALYZE;
SQL

for _ in $(seq "$rounds"); do
    timed "SELECT community_core.run_maintenance_task('find_leftovers public_audit.audit_log')" >>"$cluster/search"
    timed 'SELECT count(*) FROM community_core.verify_audit()' >>"$cluster/verify"
done

failed=0
departed=$((people / 140))
found=$(psql -At -c "SELECT sum(value) FROM community_core.status() WHERE check_name = 'personal_data_in_log'")
if [ "$found" != $((departed * 21 * 3)) ]; then
    echo "the search found $found entries, and not three for each of the 21 rows of $departed people"
    failed=1
fi
report_heading
report_rounds leftovers "search $((21 * people)) rows, a seventh gone" verify_audit ms "$cluster/search" "$cluster/verify" '<= 1' || failed=1
exit "$failed"
