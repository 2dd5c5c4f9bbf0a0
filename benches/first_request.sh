#!/usr/bin/env bash
# Counts the instructions of a new connection that sends one request, as PHP and Django do by default. The count covers the
# backend's start, the request and the disconnection. The request adds a counted like and makes two more writes, in a schema
# of 104 audited tables. The other side has the same tables, and neither the extension nor its library.
# The first connection after a restart also reads the catalogues from disk and rebuilds the relation cache's file. Both sides
# do that work, so its ratio is lower than that of the later connections, which are what an application sees.
# usage: benches/first_request.sh        PG_CONFIG says which PostgreSQL; PROFILES names a folder that gets callgrind's profiles
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off client_min_messages=warning
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }

sql -d postgres -c 'CREATE DATABASE plain'
sql -d plain <<'SQL'
CREATE TABLE users (id bigint PRIMARY KEY, name text, last_seen timestamptz);
CREATE TABLE posts (id bigint PRIMARY KEY, user_id bigint NOT NULL REFERENCES users, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (id bigserial PRIMARY KEY, post_id bigint NOT NULL REFERENCES posts, user_id bigint NOT NULL REFERENCES users);
CREATE INDEX ON likes (post_id);
CREATE TABLE notes (id bigserial PRIMARY KEY, user_id bigint NOT NULL REFERENCES users, body text);
SELECT format('CREATE TABLE other_%s (id bigint PRIMARY KEY, name text, amount int)', n) FROM generate_series(1, 100) AS n \gexec
INSERT INTO users VALUES (1, 'Ada');
INSERT INTO posts VALUES (1, 1);
SQL
sql -d postgres -c 'CREATE DATABASE ours TEMPLATE plain'
sql -d ours -o /dev/null <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT community_core.create_rollup('posts', 'likes', 'count(*)', 'likes');
SELECT community_core.audit_tables();
SELECT community_core.declare_people('users');
SQL

request="BEGIN;
SET LOCAL request.jwt.claims = '{\"sub\": \"1\"}';
INSERT INTO likes (post_id, user_id) VALUES (1, 1);
INSERT INTO notes (user_id, body) VALUES (1, 'Hello');
UPDATE users SET last_seen = now() WHERE id = 1;
COMMIT"

# count DATABASE NAME: writes the thousands of instructions of the database's first two connections to NAME.first and NAME.
count() {
    connection_instructions "$1" "$request" >"$cluster/$2.first"
    connection_instructions "$1" "$request" >"$cluster/$2"
    [ -z "${PROFILES:-}" ] || install -D -m 644 "$cluster/profile" "$PROFILES/$2"
}

report_heading
start_counting
count plain plain
count ours on_demand
sql -d postgres -c 'ALTER SYSTEM SET shared_preload_libraries = community_core'
start_counting
count ours preloaded

restart_cluster
is_correct="SELECT (SELECT likes FROM posts) = 4 AND (SELECT count(*) FROM public_audit.audit_log WHERE table_name = 'notes') = 4"
[ "$(sql -d ours -c "$is_correct")" = t ] || { echo 'first_request: the four requests were not all counted and audited' >&2; exit 2; }

failed=0
# row WORK OURS OTHER [MUST]
row() { report_rounds first_request "$1" 'no extension' 'k instructions' "$cluster/$2" "$cluster/$3" "${@:4}" || failed=1; }
row 'a new connection, preloaded' preloaded plain
row 'a new connection, not preloaded' on_demand plain
row 'the first connection after a restart, preloaded' preloaded.first plain.first '<= 1.5'
exit "$failed"
