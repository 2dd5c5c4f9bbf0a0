#!/usr/bin/env bash
# Compares rollups with counters in PL/pgSQL, on tables of posts and likes with an indexed foreign
# key. The row trigger, the statement trigger and the deferred trigger only count inserts. The
# careful row trigger also follows deletes, moved rows and TRUNCATE, ignores values that a client
# supplies, and needs no privilege on the posts. The script tests these guarantees.
# One bulk UPDATE moves every like to another post. The other sets a column that no counter reads.
# usage: benches/counter.sh        PG_CONFIG says which PostgreSQL; ROUNDS, CHILDREN, ATTACHED, SIBLINGS and SECONDS_EACH scale it
# Each round measures one after the other, and gives a ratio.
set -euo pipefail
cd "$(dirname "$0")/.."
rounds=${ROUNDS:-3}
export PGOPTIONS='-c client_min_messages=warning'
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
trap stop_cluster EXIT
start_cluster "$bin" shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h max_connections=50 \
    autovacuum=off
psql() { "$bin/psql" -X -q -v ON_ERROR_STOP=1 -d postgres "$@"; }

psql -c "SET community_core.modules = 'none'; CREATE EXTENSION community_core" 2>/dev/null
for variant in engine per_row careful statement at_commit rollup deferred; do
    psql -c "CREATE SCHEMA $variant" -c "SET search_path = $variant" -f - <<'SQL'
CREATE TABLE posts (id int PRIMARY KEY, body text, likes int NOT NULL DEFAULT 0);
CREATE TABLE likes (id bigserial PRIMARY KEY, post_id int NOT NULL REFERENCES posts ON DELETE CASCADE, is_seen boolean);
CREATE INDEX ON likes (post_id);
INSERT INTO posts SELECT n, repeat('x', 100), 0 FROM generate_series(1, 10000) AS n;
SQL
done
psql -o /dev/null <<'SQL'
SELECT community_core.create_counter('engine.likes', 'post_id', 'engine.posts', 'likes');
SELECT community_core.create_rollup('rollup.posts', 'likes', 'count(*)', 'rollup.likes');
SELECT community_core.create_rollup('at_commit.posts', 'likes', 'count(*)', 'at_commit.likes', at_commit => true);
\i benches/load/counter_rivals.sql
CALL count_simply('per_row');
CALL count_carefully('careful');
CREATE FUNCTION deferred.count() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    UPDATE deferred.posts SET likes = likes + 1 WHERE id = NEW.post_id;
    RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER count AFTER INSERT ON deferred.likes DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW EXECUTE FUNCTION deferred.count();
CREATE FUNCTION statement.count() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    PERFORM 1 FROM statement.posts WHERE id IN (SELECT post_id FROM new_rows) ORDER BY id FOR NO KEY UPDATE;
    UPDATE statement.posts AS p SET likes = p.likes + d.n
    FROM (SELECT post_id, count(*) AS n FROM new_rows GROUP BY post_id) AS d WHERE p.id = d.post_id;
    RETURN NULL;
END $$;
CREATE TRIGGER count AFTER INSERT ON statement.likes REFERENCING NEW TABLE AS new_rows
FOR EACH STATEMENT EXECUTE FUNCTION statement.count();
SQL

# The same parents for each: what a measurement before has left of dead versions, and then of room in their pages,
# makes the next one faster.
fresh() {
    psql -c "SET session_replication_role = replica" -c "TRUNCATE $1.likes" -c "UPDATE $1.posts SET likes = 0 WHERE likes <> 0" \
        -c "VACUUM (FULL, ANALYZE) $1.posts"
    # So that nobody waits for the disk with what the one before wrote.
    psql -c CHECKPOINT
}

milliseconds() { psql -c '\timing on' -c "$1" | sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p'; }

# Milliseconds of one statement that inserts `$2`.
insert() { milliseconds "INSERT INTO $1.likes (post_id) $2"; }

# Milliseconds of one statement that makes the assignment `$3` in all the likes `$2`.
update() {
    # The likes bypass the triggers, so that both sides start with tables that have no dead rows.
    psql -c 'SET session_replication_role = replica' -c "INSERT INTO $1.likes (post_id) $2" \
        -c "UPDATE $1.posts p SET likes = (SELECT count(*) FROM $1.likes WHERE post_id = p.id)" \
        -c "VACUUM FULL $1.posts" -c "VACUUM ANALYZE $1.posts, $1.likes" -c CHECKPOINT
    milliseconds "UPDATE $1.likes SET $3"
    [ "$(psql -At -c "SELECT bool_and(likes = (SELECT count(*) FROM $1.likes WHERE post_id = p.id)) FROM $1.posts p")" = t ] ||
        { echo "counter: $1 has miscounted an UPDATE" >&2; exit 2; }
}

# Transactions a second of `$2` clients that each insert a like of `$3`, beside `${4:-0}` processes that only use the processor.
throughput() {
    local load=() pid
    for _ in $(seq "${4:-0}"); do
        (while :; do :; done) &
        load+=($!)
    done
    printf '%s\n' "\\set post $3" "INSERT INTO $1.likes (post_id) VALUES (:post)" >"$cluster/like.sql"
    PGDATABASE=postgres steady_throughput "$2" "$cluster/like.sql"
    for pid in ${load[@]+"${load[@]}"}; do
        kill "$pid"
        wait "$pid" 2>/dev/null || true
    done
}

# Thousands of instructions for each like of 16 clients on one post.
hot_instructions() {
    echo "INSERT INTO $1.likes (post_id) VALUES (1);" >"$cluster/like.sql"
    PGDATABASE=postgres instructions_each "$cluster/like.sql" 30 prepared 10 16
}

# Transactions a second of 16 clients that like one post and then stay open for 5 ms.
open_throughput() {
    printf '%s\n' BEGIN\; "INSERT INTO $1.likes (post_id) VALUES (1);" '\sleep 5 ms' COMMIT\; >"$cluster/open.sql"
    PGDATABASE=postgres steady_throughput 16 "$cluster/open.sql"
}

# The number of deadlocks in 800 transactions that each like two of five posts.
deadlocks() {
    local like="INSERT INTO $1.likes (post_id) VALUES (1 + floor(random() * 5));"
    printf '%s\n' BEGIN\; "$like" "$like" COMMIT\; >"$cluster/two.sql"
    "$bin/pgbench" -n -c 8 -t 100 -f "$cluster/two.sql" postgres | sed -n 's/^number of failed transactions: \([0-9]*\).*/\1/p'
}

# Milliseconds of a writer's slowest INSERT while the statements in the arguments attach a counter.
longest_wait() {
    psql -c "UPDATE live.posts SET likes = 0" -c "VACUUM ANALYZE live.posts" -c "TRUNCATE live.done" -c CHECKPOINT
    PGAPPNAME=writer psql -At -c "CALL live.write()" &
    until [ "$(psql -At -c "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'writer' AND query ~ '^CALL'")" = 1 ]; do sleep 0.05; done
    psql -o /dev/null "$@" -c "INSERT INTO live.done VALUES (true)"
    wait $!
    psql -o /dev/null -c "SELECT community_core.drop_rollup('live.posts', 'likes')"
}

# Microseconds of one INSERT under topic `$1`. Each is rolled back, so that the topic keeps its size.
one_insert() {
    printf '%s\n' BEGIN\; "INSERT INTO sized.replies (topic_id, x) VALUES ($1, floor(random() * 1000000));" ROLLBACK\; >"$cluster/one.sql"
    psql -c "VACUUM sized.topics, sized.replies"
    "$bin/pgbench" -n -M prepared -t 500 -f "$cluster/one.sql" postgres | awk '/^tps/ { print 1000000 / $3 }'
}

measure() {
    local name=$1 rounds=$2 variants=$3 variant
    shift 3
    for _ in $(seq "$rounds"); do
        for variant in $variants; do
            fresh "$variant"
            "$1" "$variant" "${@:2}" >>"$cluster/$name.$variant"
        done
    done
}

failed=0
# The figures of `$2` under measurement `$1`, beside those of `$3`.
compare() {
    report_rounds counter "$4" "$5" "$6" "$cluster/$1.$2" "$cluster/$1.$3" "${@:7}" || failed=1
}

finish() {
    differences=$(psql -At -c "SELECT count(*) FROM community_core.verify_counters()")
    [ -z "$(psql -At -c "SELECT broken_guarantees('careful')")" ] || { echo 'counter: the careful row trigger has miscounted' >&2; exit 2; }
    echo "differences between the counters and a recount: $differences"
    [ "$differences" = 0 ] || exit 2
    exit "$failed"
}

count=${CHILDREN:-200000}
children="SELECT 1 + n % 10000 FROM generate_series(1, $count) AS n"
bulk_variants='rollup statement per_row' single_variants='rollup per_row careful'
[ -z "${README_ONLY:-}" ] || bulk_variants='rollup per_row' single_variants='rollup per_row'
measure load "$rounds" "$bulk_variants" insert "$children"
measure single "$rounds" "$single_variants" throughput 4 'random(1, 10000)'
# Half of the posts lose all their likes. If every post passed its likes to the next, no counter would change.
measure move "$rounds" 'rollup careful' update "$children" 'post_id = 1 + post_id % 5000'
measure edit "$rounds" 'rollup careful' update "$children" 'is_seen = true'
report_heading
compare load rollup per_row "create_rollup, $count children" 'row trigger' ms '<= 0.4'
compare single rollup per_row 'create_rollup, one child each, 4 clients' 'row trigger' tps
compare move rollup careful "UPDATE of the parent of $count children" 'careful row trigger' ms
compare edit rollup careful "UPDATE of another column of $count children" 'careful row trigger' ms
[ -z "${README_ONLY:-}" ] || finish

measure late "$rounds" 'at_commit deferred' open_throughput
compare load rollup statement "create_rollup, $count children" 'statement trigger' ms '<= 1.05'
compare single rollup careful 'create_rollup, one child each, 4 clients' 'careful row trigger' tps
compare late at_commit deferred '16 clients, one parent, open 5 ms, at_commit' 'deferred trigger' tps

measure hot "$rounds" 'engine per_row' throughput 16 1
measure busy "$rounds" 'engine per_row' throughput 16 1 "$(($(nproc) / 2))"
measure open "$rounds" 'at_commit per_row' open_throughput
deadlocked=$(deadlocks at_commit)

attached=${ATTACHED:-2000000} siblings=${SIBLINGS:-100000}
psql -v attached="$attached" -v siblings="$siblings" <<'SQL'
CREATE SCHEMA live;
CREATE TABLE live.posts AS SELECT n AS id, 0 AS likes FROM generate_series(1, :attached / 10) AS n;
CREATE TABLE live.likes AS SELECT 1 + n % (:attached / 10) AS post_id FROM generate_series(1, :attached) AS n;
ALTER TABLE live.posts ADD PRIMARY KEY (id), ALTER likes SET DEFAULT 0;
ALTER TABLE live.likes ADD FOREIGN KEY (post_id) REFERENCES live.posts;
CREATE INDEX ON live.likes (post_id);
CREATE TABLE live.done (done boolean);
CREATE PROCEDURE live.write(INOUT longest numeric DEFAULT 0) LANGUAGE plpgsql AS $$
DECLARE
    posts CONSTANT int := (SELECT max(id) FROM live.posts);
    start timestamptz;
BEGIN
    WHILE NOT EXISTS (SELECT FROM live.done) LOOP
        start := clock_timestamp();
        INSERT INTO live.likes VALUES (1 + floor(random() * posts));
        longest := greatest(longest, 1000 * extract(epoch FROM clock_timestamp() - start));
        COMMIT;
        PERFORM pg_sleep(0.001);
    END LOOP;
END $$;
CREATE SCHEMA sized;
CREATE TABLE sized.topics (id int PRIMARY KEY, figure numeric DEFAULT 0, total bigint DEFAULT 0, number int DEFAULT 0);
CREATE TABLE sized.replies (id serial PRIMARY KEY, topic_id int NOT NULL REFERENCES sized.topics, x int);
INSERT INTO sized.topics VALUES (1), (2);
INSERT INTO sized.replies (topic_id, x) SELECT CASE WHEN n <= 100 THEN 2 ELSE 1 END, n FROM generate_series(1, :siblings + 100) AS n;
CREATE INDEX ON sized.replies (topic_id, x);
VACUUM ANALYZE live.likes, sized.topics, sized.replies;
SQL
longest_wait -c "SELECT community_core.create_counter('live.likes', 'post_id', 'live.posts', 'likes')" >"$cluster/attach.locked"
longest_wait -c "SELECT community_core.create_rollup('live.posts', 'likes', 'count(*)', 'live.likes', validate => false)" \
    -c "CALL community_core.validate_rollups('live.posts')" >"$cluster/attach.online"

# The average comes last, because it gets a sum and a count beside it.
aggregates=('count(*)' 'count(x)' 'count(DISTINCT x)' 'sum(x)' 'min(x)' 'max(x)' 'first(id ORDER BY x)' 'last(id ORDER BY x)' 'avg(x)')
rollup() { psql -o /dev/null -c "SELECT community_core.create_rollup('sized.topics', '$1', '$2', 'sized.replies')"; }
for aggregate in "${aggregates[@]}"; do
    if [ "$aggregate" = 'avg(x)' ]; then
        rollup total 'sum(x)'
        rollup number 'count(x)'
    fi
    rollup figure "$aggregate"
    for _ in $(seq "$rounds"); do
        one_insert 1 >>"$cluster/$aggregate.many"
        one_insert 2 >>"$cluster/$aggregate.few"
    done
done

# The scheduler decides the throughput beside busy cores, so that limit applies to instructions.
start_counting
measure work 1 'engine per_row' hot_instructions
restart_cluster

compare hot engine per_row '16 clients, one parent' 'PL/pgSQL row trigger' tps
compare busy engine per_row '16 clients, one parent, half of the cores busy' 'PL/pgSQL row trigger' tps
compare work engine per_row '16 clients, one parent, instructions' 'PL/pgSQL row trigger' thousands '<= 0.5'
compare open at_commit per_row '16 clients, one parent, open 5 ms, at_commit' 'PL/pgSQL row trigger' tps
report_row counter 'two likes on 5 parents, at_commit: deadlocked' 'all of the load' transactions "$deadlocked" 800 '' '<= 0' || failed=1
compare attach online locked "longest wait while attaching to $attached rows" create_counter ms '<= 0.02'
for aggregate in "${aggregates[@]}"; do
    compare "$aggregate" many few "one insert under $aggregate, $siblings siblings" '100 siblings' us '<= 1.5'
done
finish
