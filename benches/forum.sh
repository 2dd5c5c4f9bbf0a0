#!/usr/bin/env bash
# Measures reads in a forum with 1,000,000 posts by 100,000 members: the feed, unread posts, and
# searches for a rare and a frequent word.
# usage: benches/forum.sh        PG_CONFIG says which PostgreSQL; POSTS, MEMBERS and SAMPLES scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=benches/support/requests.sh
. benches/support/requests.sh
bin=$("${PG_CONFIG:?}" --bindir)
posts=${POSTS:-1000000} members=${MEMBERS:-100000} samples=${SAMPLES:-5}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off full_page_writes=off max_wal_size=8GB checkpoint_timeout=1h \
    shared_buffers=512MB autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
"$bin/createdb" bench
psql -c "SET community_core.modules = 'forum'; CREATE EXTENSION community_core"
# Each post has words of its own, one of a thousand words, and "template", which half of them have.
psql -v posts="$posts" -v members="$members" <<'SQL'
SET session_replication_role = replica;
\i benches/load/drop_indexes.sql
INSERT INTO auth.users (id)
SELECT ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid FROM generate_series(1, :members) n;
INSERT INTO forum.community_posts (author_id, title, content, created_at)
SELECT ('00000000-0000-4000-8000-' || lpad((1 + n % :members)::text, 12, '0'))::uuid, 'Question ' || n,
       'How do people use word' || n % 1000 || CASE WHEN n % 2 = 0 THEN ' in a template' ELSE ' at work' END,
       now() - (:posts - n) * interval '10 seconds'
FROM generate_series(1, :posts) n;
INSERT INTO forum.last_visits (user_id, visited_at) SELECT id, now() - interval '1 day' FROM auth.users;
\i benches/load/create_indexes.sql
SELECT FROM forum_private.repair_words('post');
VACUUM ANALYZE;
SQL

request() { member_request "$members" "$@"; }
request 'SELECT * FROM forum.feed()' >"$cluster/feed.sql"
request 'SELECT * FROM forum.community_posts ORDER BY created_at DESC LIMIT 50' authenticated >"$cluster/newest.sql"
request 'SELECT * FROM forum.community_posts WHERE deleted_at IS NULL ORDER BY created_at DESC LIMIT 50' postgres >"$cluster/plain.sql"
request 'SELECT * FROM forum.unread_posts()' >"$cluster/unread.sql"
request "SELECT * FROM forum.search_forum('word' || :n % 1000)" >"$cluster/rare.sql"
request "SELECT * FROM forum.search_forum('template')" >"$cluster/frequent.sql"

share_a_core
failed=0
report_heading
within() { report_request forum "$1" "$2" 20 "$3" || failed=1; }
within 'the first page of the feed' feed 5000
compare_requests forum 'the newest 50 posts' 'the same without policies' newest plain 1000 '<= 1.2' || failed=1
within 'what is unread since yesterday' unread 50000
within 'a search for a word in 1 of 1,000 posts' rare 50000
within 'a search for a word in half of the posts' frequent 50000
exit "$failed"
