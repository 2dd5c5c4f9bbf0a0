#!/usr/bin/env bash
# Measures reads in spaces with 1,000,000 posts: front pages, search, and a space's newest 50 posts
# with and without row-level security. It also opens a question with 500 answers and 5,000 comments,
# and compares sorting them by their stored path with a recursive query.
# usage: benches/spaces.sh        PG_CONFIG says which PostgreSQL; POSTS, SPACES and SAMPLES scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
# shellcheck source=benches/support/requests.sh
. benches/support/requests.sh
bin=$("${PG_CONFIG:?}" --bindir)
posts=${POSTS:-1000000} spaces=${SPACES:-20} samples=${SAMPLES:-10}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off full_page_writes=off max_wal_size=8GB checkpoint_timeout=1h \
    shared_buffers=512MB autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
"$bin/createdb" bench
psql -c "SET community_core.modules = 'spaces'; CREATE EXTENSION community_core"
# The rows are there when the measurement starts, so nothing that fires on writing matters here.
psql -v posts="$posts" -v spaces="$spaces" <<'SQL'
SET session_replication_role = replica;
\i benches/load/drop_indexes.sql
INSERT INTO auth.users (id)
SELECT ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid FROM generate_series(1, 1000) n;
INSERT INTO spaces.profiles (id) SELECT id FROM auth.users;
INSERT INTO spaces.spaces (id, slug, name, visibility, language)
SELECT ('00000000-0000-4000-9000-' || lpad(n::text, 12, '0'))::uuid, 's' || n, 'A space', 'restricted', 'english'
FROM generate_series(1, :spaces) n;
INSERT INTO spaces.space_members (space_id, profile_id) SELECT s.id, p.id FROM spaces.spaces s, spaces.profiles p;
-- Spread, so that the posts of one space lie on as many pages.
INSERT INTO spaces.posts (id, space_id, author_id, title, body, score, created_at)
SELECT lpad(n::text, 32, '0')::uuid, ('00000000-0000-4000-9000-' || lpad((1 + n % :spaces)::text, 12, '0'))::uuid,
       ('00000000-0000-4000-8000-' || lpad((1 + n % 1000)::text, 12, '0'))::uuid, 'Post ' || n,
       'word' || n % 1000 || CASE WHEN n % 2 = 0 THEN ' template. ' ELSE '. ' END || repeat('What it says. ', 28), n % 97,
       timestamptz '2026-01-01' + n * interval '1 second'
FROM generate_series(1, :posts) n;
INSERT INTO spaces_private.search_words
SELECT id, 'post', space_id, created_at, to_tsvector('english', split_part(body, '.', 1)) FROM spaces.posts;
\i benches/load/create_indexes.sql
SET session_replication_role = origin;
INSERT INTO spaces.posts (id, space_id, post_type, title)
SELECT '00000000-0000-7000-8000-000000000001', id, 'question', 'Why?' FROM spaces.spaces WHERE slug = 's1';
INSERT INTO spaces.answers (question_id, space_id, body)
SELECT '00000000-0000-7000-8000-000000000001', id, repeat('Because. ', 50)
FROM spaces.spaces, generate_series(1, 500) WHERE slug = 's1';
-- Ten rounds of 500 comments: each answers one of the round before.
DO $$
BEGIN
    INSERT INTO spaces.comments (post_id, answer_id, body)
    SELECT question_id, id, 'Well said' FROM spaces.answers;
    FOR round IN 2..10 LOOP
        INSERT INTO spaces.comments (post_id, parent_id, body)
        SELECT post_id, id, 'Indeed' FROM spaces.comments ORDER BY random() LIMIT 500;
    END LOOP;
END $$;
VACUUM ANALYZE;
SQL

# Draws a member and a space.
n='lpad(:n::text, 12, $$0$$)' s='lpad(:s::text, 12, $$0$$)'
drawn() {
    echo "\\set n random(1, 1000)"
    echo "\\set s random(1, $spaces)"
}
claims="json_build_object('sub', '00000000-0000-4000-8000-' || $n, 'role', 'authenticated')::text"
# On a connection that is held: set the claims, then read. Both sides do.
request() {
    drawn
    echo "SELECT set_config('request.jwt.claims', $claims, false)${2:+, set_config(\$\$role\$\$, \$\$$2\$\$, false)};"
    echo "$1"
}
newest() {
    echo "SELECT id, author_id, title, body, score, comment_count, created_at FROM spaces.posts
WHERE space_id = ('00000000-0000-4000-9000-' || $s)::uuid $1 ORDER BY created_at DESC, id DESC LIMIT 50"
}
request "$(newest '');" authenticated >"$cluster/with.sql"
request "$(newest "AND state = 'published'");" postgres >"$cluster/without.sql"
# The same as PostgREST asks it: in a transaction, with the settings that it makes, and the rows as one JSON text.
served() {
    drawn
    echo "BEGIN READ ONLY;
SELECT set_config('search_path', 'spaces', true), set_config('role', '$1', true), set_config('request.jwt.claims', $claims, true),
    set_config('request.method', 'GET', true), set_config('request.path', '/posts', true),
    set_config('request.headers', '{\"accept\":\"application/json\",\"host\":\"localhost\"}', true), set_config('request.cookies', '{}', true);
WITH pgrst_source AS ($(newest "$2"))
SELECT NULL::bigint AS total_result_set, pg_catalog.count(_postgrest_t) AS page_total,
    coalesce(json_agg(_postgrest_t), '[]') AS body,
    nullif(current_setting('response.headers', true), '') AS response_headers,
    nullif(current_setting('response.status', true), '') AS response_status, '' AS response_inserted
FROM (SELECT * FROM pgrst_source) _postgrest_t;
COMMIT;"
}
served authenticated '' >"$cluster/served.sql"
served postgres "AND state = 'published'" >"$cluster/served.owner.sql"
question="'00000000-0000-7000-8000-000000000001'"
answers="SELECT id, author_id, body, score, is_accepted, created_at FROM spaces.answers
WHERE question_id = $question ORDER BY is_accepted DESC, score DESC, id;"
request "$answers
SELECT id, answer_id, parent_id, author_id, body, created_at FROM spaces.comments
WHERE post_id = $question ORDER BY path;" >"$cluster/path.sql"
request "$answers
WITH RECURSIVE thread AS (
    SELECT c.*, ARRAY[c.id] AS place FROM spaces.comments c WHERE c.post_id = $question AND c.parent_id IS NULL
    UNION ALL
    SELECT c.*, t.place || c.id FROM thread t
    JOIN spaces.comments c ON c.parent_id = t.id AND c.post_id = t.post_id)
SELECT id, answer_id, parent_id, author_id, body, created_at FROM thread ORDER BY place;" >"$cluster/walk.sql"

share_a_core
for _ in $(seq "$samples"); do
    request_time path authenticated 20 >>"$cluster/path"
    request_time path postgres 20 >>"$cluster/path.owner"
    request_time walk authenticated 20 >>"$cluster/walk"
done
compare() { report_rounds spaces "$1" "$2" us "$cluster/$3" "$cluster/$4" "${5:-}"; }
report_heading
question='a question with 5,000 comments, by path'
compare "$question" 'without policies' path path.owner
compare "$question" 'walking the threads' path walk
compare_requests spaces 'the newest 50 posts of a space, as PostgREST asks' 'without policies' served served.owner 1000 || failed=1
compare_requests spaces 'the newest 50 posts of a space, the query alone' 'without policies' with without 1000 || failed=1
within() {
    request "SELECT * FROM spaces.$2;" >"$cluster/call.sql"
    report_request spaces "$1" call 10 "$3" || failed=1
}
for sort in newest top hot; do
    within "the $sort posts of a space" "front_page('$sort', ('00000000-0000-4000-9000-' || $s)::uuid)" 5000
    within "the $sort posts of all spaces" "front_page('$sort')" 5000
done
within 'a search for a word in 1 of 1,000 posts' "search('word' || :n % 1000)" 50000
within 'a search for a word in half of the posts' "search('template')" 50000
start_counting
compare_instructions spaces 'the newest 50 posts of a space, as PostgREST asks' 'without policies' served served.owner 200 '<= 1.2' || failed=1
compare_instructions spaces 'the newest 50 posts of a space, the query alone' 'without policies' with without 200 '<= 1.4' || failed=1
exit "${failed:-0}"
