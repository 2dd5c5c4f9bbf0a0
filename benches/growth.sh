#!/usr/bin/env bash
# Measures the features on tables that are 10 and 100 times as large, and on a table that is
# partitioned by month. The time of a write should depend only on the written rows, while a
# verification reads the whole table.
# usage: benches/growth.sh        PG_CONFIG says which PostgreSQL; SMALLEST (at least 1,000) and ROUNDS (at most 9) scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
rows=${SMALLEST:-2000} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h
"$bin/createdb" growth
export PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 -d growth "$@"; }
fail() { echo "growth: $*" >&2; exit 1; }
# median_of SCHEMA STATEMENT: the median of the rounds in ms, each a transaction of its own, its commit included.
# The first, which loads the library and the catalogue, is not counted.
median_of() {
    { echo "$2;"; printf '%s\n' '\timing on'; for _ in $(seq "$rounds"); do echo "$2;"; done; } |
        PGOPTIONS="$PGOPTIONS -c search_path=$1" psql -f - | sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p' | median
}
psql -c "SET community_core.modules = 'none'; CREATE EXTENSION community_core"

# One community of each size: posts and their likes, changes of posts in a log, notes that expire.
sizes=("$rows" $((rows * 10)) $((rows * 100)))
for size in "${sizes[@]}"; do
    psql -v size="$size" -v name="n$size" -o /dev/null <<'SQL'
CREATE SCHEMA :name;
SET search_path = :name;
CREATE TABLE posts (id int PRIMARY KEY, title text, likes int NOT NULL DEFAULT 0) WITH (fillfactor = 80);
CREATE TABLE likes (id bigserial PRIMARY KEY, post_id int NOT NULL REFERENCES posts ON DELETE CASCADE);
CREATE INDEX ON likes (post_id);
CREATE TABLE log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, action text, record_id text, old_data jsonb, new_data jsonb);
CREATE TABLE notes (id bigserial PRIMARY KEY, at timestamptz NOT NULL, body text);
INSERT INTO posts SELECT n, 'A title' FROM generate_series(1, :size / 10) n;
INSERT INTO likes (post_id) SELECT 1 + n % (:size / 10) FROM generate_series(1, :size) n;
INSERT INTO notes (at, body) SELECT now() - interval '31 days', 'old' FROM generate_series(1, 10000);
INSERT INTO notes (at, body) SELECT now(), 'new' FROM generate_series(1, :size);
CREATE INDEX ON notes (at);
SELECT community_core.create_counter(:'name' || '.likes', 'post_id', :'name' || '.posts', 'likes');
SELECT community_core.create_audit_log(:'name' || '.log');
SELECT community_core.audit_changes(:'name' || '.posts', :'name' || '.log',
    '{"action": "operation", "record_id": "row.id", "old_data": "old", "new_data": "new"}');
SELECT community_core.create_retention_policy(:'name' || '.notes', 'at', '30 days', 'delete');
INSERT INTO posts SELECT n, 'Logged' FROM generate_series(:size / 10 + 1, :size / 10 + :size) n;
VACUUM ANALYZE posts, likes, log, notes;
SQL
done
# row WORK STATEMENT: each larger size beside the smallest.
row() {
    local size smallest
    smallest=$(median_of "n$rows" "$2")
    for size in "${sizes[@]:1}"; do
        report_row growth "$1, among $size rows" "among $rows" ms "$(median_of "n$size" "$2")" "$smallest" ''
    done
}
report_heading
row 'counter: a like' 'INSERT INTO likes (post_id) VALUES (7)'
row 'counter: 1,000 likes in one statement' 'INSERT INTO likes (post_id) SELECT 1 + n % 900 FROM generate_series(1, 1000) n'
row 'counter: verify_counters' "SELECT * FROM community_core.verify_counters('posts')"
row 'audit: a change, logged and sealed' "UPDATE posts SET title = title || '.' WHERE id = 7"
row 'audit: 1,000 changes in one statement' "UPDATE posts SET title = title || '.' WHERE id <= 1000"
row 'audit: verify_audit' "SELECT * FROM community_core.verify_audit('log')"
row 'retention: a batch of 1,000 rows' "SELECT treated FROM community_core.apply_retention_batch('notes', 'delete_at', 1000, now(), gen_random_uuid())"

# The same children in one table and in a partition for each month, without engines and with them.
for shape in plain months; do
    for engines in without with; do
        psql -v name="${shape}_$engines" -v shape=$shape -v engines=$engines -v size="$rows" -o /dev/null <<'SQL'
CREATE SCHEMA :name;
SET search_path = :name;
CREATE TABLE posts (id int PRIMARY KEY, likes int NOT NULL DEFAULT 0);
CREATE TABLE log (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, action text, table_name text, record_id text, new_data jsonb);
INSERT INTO posts SELECT generate_series(1, :size / 10);
SELECT :'shape' = 'months' AS partitioned, :'engines' = 'with' AS attached \gset
\if :partitioned
CREATE TABLE likes (id bigint GENERATED ALWAYS AS IDENTITY, at date NOT NULL, post_id int NOT NULL REFERENCES posts ON DELETE CASCADE,
    PRIMARY KEY (id, at)) PARTITION BY RANGE (at);
SELECT format('CREATE TABLE likes_%s PARTITION OF likes FOR VALUES FROM (%L) TO (%L)', n, date '2026-01-01' + (n - 1) * interval '1 month',
    date '2026-01-01' + n * interval '1 month') FROM generate_series(1, 12) n \gexec
\else
CREATE TABLE likes (id bigint GENERATED ALWAYS AS IDENTITY, at date NOT NULL, post_id int NOT NULL REFERENCES posts ON DELETE CASCADE,
    PRIMARY KEY (id, at));
\endif
CREATE INDEX ON likes (post_id);
INSERT INTO likes (at, post_id) SELECT date '2026-01-01' + n % 365, 1 + n % (:size / 10) FROM generate_series(1, :size * 10) n;
\if :attached
SELECT community_core.create_counter(:'name' || '.likes', 'post_id', :'name' || '.posts', 'likes');
SELECT community_core.create_audit_log(:'name' || '.log');
SELECT community_core.audit_changes(tree.relid, :'name' || '.log',
    '{"action": "operation", "table_name": "table", "record_id": "row.id", "new_data": "new"}')
FROM pg_partition_tree((:'name' || '.likes')::regclass) tree UNION ALL
SELECT community_core.audit_changes(:'name' || '.likes', :'name' || '.log',
    '{"action": "operation", "table_name": "table", "record_id": "row.id", "new_data": "new"}') WHERE NOT :'partitioned';
\endif
VACUUM ANALYZE posts, likes;
SQL
    done
done
partitioned() {
    for engines in without with; do
        report_row growth "$1 in 12 partitions, $engines counter and log" 'one table' ms \
            "$(median_of "months_$engines" "$2")" "$(median_of "plain_$engines" "$2")" ''
    done
}
partitioned 'a row' "INSERT INTO likes (at, post_id) VALUES ('2026-05-05', 7)"
partitioned '1,000 rows' "INSERT INTO likes (at, post_id) SELECT date '2026-01-01' + n % 365, 1 + n % 90 FROM generate_series(1, 1000) n"

# A month that leaves: the partition is detached, and the counter attached again counts without it.
before=$(psql -c 'SELECT sum(likes) FROM months_with.posts') gone=$(psql -c 'SELECT count(*) FROM months_with.likes_1')
psql -c '\timing on' -c "BEGIN; ALTER TABLE months_with.likes DETACH PARTITION months_with.likes_1;
    SELECT community_core.create_counter('months_with.likes', 'post_id', 'months_with.posts', 'likes'); COMMIT" |
    sed -n 's/^Time: \([0-9.]*\) ms.*/\nms, to detach a month and count again: \1/p'
[ "$(psql -c 'SELECT sum(likes) FROM months_with.posts')" = "$((before - gone))" ] || fail "the month is still counted"
found=$(psql -c "SELECT * FROM community_core.verify_counters()" -c "SELECT * FROM community_core.verify_audit()")
[ -z "$found" ] || fail "the verifiers find $found"
