#!/usr/bin/env bash
# Measures nested rollups, the aggregates max and last, copied values, and updates that affect no
# rollup. The alternative is a PL/pgSQL row trigger, which for a copy has a cascading foreign key.
# Autovacuum is on, and commits do not wait for the disk.
# usage: benches/counter_schemas.sh        PG_CONFIG says which PostgreSQL; ROUNDS, WRITES and SIBLINGS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. benches/support/report.sh
rounds=${ROUNDS:-5} writes=${WRITES:-5000} siblings=${SIBLINGS:-100000}
bin=$("${PG_CONFIG:-pg_config}" --bindir)
trap stop_cluster EXIT
start_cluster "$bin" fsync=off shared_buffers=256MB
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }

psql -c "SET community_core.modules = 'none'; CREATE EXTENSION community_core"
for variant in engine per_row; do
    psql -c "CREATE SCHEMA $variant" -c "SET search_path = $variant" -f - <<'SQL'
CREATE TABLE posts (id int PRIMARY KEY, body text, comments int NOT NULL DEFAULT 0);
CREATE TABLE comments (id serial PRIMARY KEY, post_id int NOT NULL REFERENCES posts, body text);
CREATE INDEX ON comments (post_id);
CREATE TABLE topics (id int PRIMARY KEY, title text, last_at timestamptz, last_author int);
CREATE TABLE replies (id serial PRIMARY KEY, topic_id int NOT NULL REFERENCES topics, author int, at timestamptz NOT NULL DEFAULT now());
CREATE INDEX ON replies (topic_id, at);
INSERT INTO posts SELECT n, repeat('x', 100), 10 FROM generate_series(1, 1000) AS n;
INSERT INTO comments (post_id, body) SELECT 1 + n % 1000, repeat('x', 100) FROM generate_series(1, 10000) AS n;
INSERT INTO topics SELECT n, repeat('x', 100) FROM generate_series(1, 1000) AS n;
INSERT INTO replies (topic_id, author, at) SELECT 1 + n % 1000, n, now() - n * interval '1 minute' FROM generate_series(1, 10000) AS n;
SQL
done
# Each tag counts its links to live threads. Of the 2,000 threads, the first half has five links each, and the second gets new ones.
for variant in copied cascaded; do
    psql -c "CREATE SCHEMA $variant" -c "SET search_path = $variant" -o /dev/null -f - <<'SQL'
CREATE TABLE threads (id int PRIMARY KEY, title text, is_live boolean NOT NULL DEFAULT true);
CREATE TABLE tags (id int PRIMARY KEY, used int NOT NULL DEFAULT 0);
CREATE TABLE taggings (id serial PRIMARY KEY, thread_id int NOT NULL REFERENCES threads, tag_id int NOT NULL REFERENCES tags, is_live boolean);
CREATE INDEX ON taggings (thread_id);
CREATE INDEX ON taggings (tag_id);
INSERT INTO threads SELECT n, repeat('x', 100) FROM generate_series(1, 2000) AS n;
INSERT INTO tags SELECT generate_series(1, 1000);
INSERT INTO taggings (thread_id, tag_id, is_live) SELECT 1 + n / 5, 1 + n % 1000, true FROM generate_series(0, 4999) AS n;
SELECT community_core.create_rollup('tags', 'used', 'count(*) FILTER (WHERE is_live)', 'taggings');
SQL
done
psql -o /dev/null -v siblings="$siblings" <<'SQL'
SELECT community_core.create_rollup('copied.taggings', 'is_live', 'max(is_live)', 'copied.threads', '{id}', '{thread_id}');
ALTER TABLE cascaded.threads ADD UNIQUE (id, is_live);
ALTER TABLE cascaded.taggings ADD FOREIGN KEY (thread_id, is_live) REFERENCES cascaded.threads (id, is_live) ON UPDATE CASCADE ON DELETE CASCADE;
CREATE FUNCTION cascaded.copy() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = cascaded, pg_temp AS $$ BEGIN
    SELECT is_live INTO NEW.is_live FROM threads WHERE id = NEW.thread_id FOR KEY SHARE;
    RETURN NEW;
END $$;
CREATE TRIGGER copy BEFORE INSERT OR UPDATE OF thread_id, is_live ON cascaded.taggings FOR EACH ROW EXECUTE FUNCTION cascaded.copy();

SELECT community_core.create_rollup('engine.posts', 'comments', 'count(*)', 'engine.comments');
SELECT community_core.create_rollup('engine.topics', 'last_at', 'max(at)', 'engine.replies');
SELECT community_core.create_rollup('engine.topics', 'last_author', 'last(author ORDER BY at)', 'engine.replies');
CREATE FUNCTION per_row.count() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    IF TG_OP <> 'INSERT' THEN UPDATE per_row.posts SET comments = comments - 1 WHERE id = OLD.post_id; END IF;
    IF TG_OP <> 'DELETE' THEN UPDATE per_row.posts SET comments = comments + 1 WHERE id = NEW.post_id; END IF;
    RETURN NULL;
END $$;
CREATE TRIGGER count AFTER INSERT OR DELETE OR UPDATE OF post_id ON per_row.comments FOR EACH ROW EXECUTE FUNCTION per_row.count();
CREATE FUNCTION per_row.last() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    UPDATE per_row.topics SET last_at = NEW.at, last_author = NEW.author WHERE id = NEW.topic_id AND (last_at <= NEW.at) IS NOT FALSE;
    RETURN NULL;
END $$;
CREATE TRIGGER last AFTER INSERT ON per_row.replies FOR EACH ROW EXECUTE FUNCTION per_row.last();

CREATE SCHEMA levels;
SET search_path = levels;
CREATE TABLE people (id int PRIMARY KEY, given int NOT NULL DEFAULT 0, received bigint NOT NULL DEFAULT 0);
CREATE TABLE posts (id int PRIMARY KEY, author_id int NOT NULL REFERENCES people, likes bigint NOT NULL DEFAULT 0);
CREATE TABLE comments (id int PRIMARY KEY, post_id int NOT NULL REFERENCES posts, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (person_id int NOT NULL REFERENCES people, comment_id int NOT NULL REFERENCES comments);
CREATE INDEX ON posts (author_id);
CREATE INDEX ON comments (post_id);
CREATE INDEX ON likes (person_id);
CREATE INDEX ON likes (comment_id);
INSERT INTO people SELECT generate_series(1, 10);
INSERT INTO posts SELECT n, 1 + n % 10 FROM generate_series(1, 20) AS n;
INSERT INTO comments SELECT n, 1 + n % 20 FROM generate_series(1, 100) AS n;
SELECT community_core.create_rollup('people', 'given', 'count(*)', 'likes');
SELECT community_core.create_rollup('comments', 'likes', 'count(*)', 'likes');
SELECT community_core.create_rollup('posts', 'likes', 'sum(likes)', 'comments');
SELECT community_core.create_rollup('people', 'received', 'sum(likes)', 'posts');

-- Board 1 has the many topics, and those with the lowest scores. Each of the other four has 100.
CREATE SCHEMA few;
SET search_path = few;
CREATE TABLE boards (id int PRIMARY KEY, best int);
CREATE TABLE topics (id serial PRIMARY KEY, board_id int NOT NULL REFERENCES boards, score int);
INSERT INTO boards SELECT generate_series(1, 5);
INSERT INTO topics (board_id, score) SELECT CASE WHEN n > :siblings THEN 2 + n % 4 ELSE 1 END, n FROM generate_series(1, :siblings + 400) AS n;
CREATE INDEX ON topics (board_id);
CREATE INDEX ON topics (score);
CREATE INDEX ON topics (board_id, score);
SELECT community_core.create_rollup('boards', 'best', 'max(score)', 'topics');
VACUUM ANALYZE;
SQL

# Prints the server's processor time, in microseconds, for each of `$2` runs of statement `$3` in a new session, after `$1` runs
# that do not count. The backend reads its own time from the kernel, because PostgreSQL has no function for it.
processor_time() {
    local clock="SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1);"
    awk -v warm="$1" -v runs="$2" -v statement="$3" -v clock="$clock" 'BEGIN {
        print "PREPARE one AS " statement ";"
        for (i = 0; i < warm; i++) print "EXECUTE one;"
        # A sleep makes the kernel bring the time up to date. A DO block would load PL/pgSQL before the first write.
        print "SELECT FROM pg_sleep(0.001);" clock
        for (i = 0; i < runs; i++) print "EXECUTE one;"
        print "SELECT FROM pg_sleep(0.001);" clock }' | psql |
        awk -v runs="$2" 'NR == 1 { start = $1 } END { print ($1 - start) / 1000 / runs }'
}

any() { echo "(SELECT 1 + floor(random() * $1)::int)"; }

first_write() {
    for _ in 1 2 3 4 5; do
        processor_time 0 1 "INSERT INTO $1.comments (post_id) VALUES ($(any 1000))"
    done | median
}

for _ in $(seq "$rounds"); do
    for variant in engine per_row; do
        processor_time 100 "$writes" "UPDATE $variant.comments SET body = random() WHERE id = $(any 10000)" >>"$cluster/edit.$variant"
        processor_time 100 "$writes" "INSERT INTO $variant.replies (topic_id, author) VALUES ($(any 1000), $(any 1000))" >>"$cluster/last.$variant"
        first_write "$variant" >>"$cluster/first.$variant"
    done
    for variant in copied cascaded; do
        processor_time 100 "$writes" "INSERT INTO $variant.taggings (thread_id, tag_id) VALUES (1000 + $(any 1000), $(any 1000))" >>"$cluster/link.$variant"
        processor_time 100 "$writes" "UPDATE $variant.threads SET is_live = NOT is_live WHERE id = $(any 1000)" >>"$cluster/value.$variant"
    done
    # Few writes, which are deleted again, so that the small board stays small.
    for board in 1 2; do
        processor_time 10 50 "INSERT INTO few.topics (board_id, score) VALUES ($board, -1)" >>"$cluster/siblings.$board"
        psql -c "DELETE FROM few.topics WHERE score = -1" -c "VACUUM few.topics"
    done
done

each=$(((writes + 5) / 6))
printf '%s\n' '\set person random(1, 10)' '\set comment random(1, 100)' 'INSERT INTO levels.likes VALUES (:person, :comment)' >"$cluster/like.sql"
deadlocked=$("$bin/pgbench" -n -c 6 -t "$each" -f "$cluster/like.sql" | sed -n 's/^number of failed transactions: \([0-9]*\).*/\1/p')
differences=$(psql -c "SELECT count(*) FROM community_core.verify_counters()")

# Without max beside it, last has to look at the children. PostgreSQL 15 sorts all settings for each one that a library defines,
# which a preloaded library spares each connection.
psql -o /dev/null -c "SELECT community_core.drop_rollup('engine.topics', 'last_at')" \
    -c "ALTER SYSTEM SET shared_preload_libraries = community_core, plpgsql"
# shellcheck disable=SC2119
restart_cluster
for _ in $(seq "$rounds"); do
    for variant in engine per_row; do
        processor_time 100 "$writes" "INSERT INTO $variant.replies (topic_id, author) VALUES ($(any 1000), $(any 1000))" >>"$cluster/alone.$variant"
        first_write "$variant" >>"$cluster/preloaded.$variant"
    done
done

failed=0
compare() { report_rounds counter_schemas "$1" "$2" us "$cluster/$3" "$cluster/$4" "${5:-}" || failed=1; }
report_heading
report_row counter_schemas 'single inserts over three levels, 6 clients: deadlocked' 'all of the load' transactions "$deadlocked" $((6 * each)) '' '<= 0' || failed=1
compare "an edit of a child's unrelated column, CPU" 'row trigger, UPDATE OF' edit.engine edit.per_row '<= 1.4'
compare 'one insert under max and last, CPU' 'PL/pgSQL row trigger' last.engine last.per_row '<= 1.5'
compare "one insert under max, 5 parents, $siblings siblings" '100 siblings' siblings.1 siblings.2 '<= 1.5'
compare 'one new link with a copied value, CPU' 'trigger and cascade' link.copied link.cascaded
compare 'a change of a value that 5 links copy, CPU' 'trigger and cascade' value.copied value.cascaded '<= 2'
compare "a connection's first write, CPU" 'PL/pgSQL row trigger' first.engine first.per_row
compare "a connection's first write, both preloaded, CPU" 'PL/pgSQL row trigger' preloaded.engine preloaded.per_row
compare 'one insert under last alone, CPU' 'PL/pgSQL row trigger' alone.engine alone.per_row
echo "differences between the rollups and a recount: $differences"
[ "$differences" = 0 ] && [ "$failed" = 0 ]
