#!/usr/bin/env bash
# Measures whole requests of signed-in members, on a site with 10,000 people, spaces, posts and events. A request is a
# transaction that sets the role and the claims and runs one prepared statement. load/plain.sql defines the rivals.
# fsync is off, so that waiting for the disk does not hide the differences.
# usage: benches/requests.sh        PG_CONFIG says which PostgreSQL; SITE (at least 1,000) and SAMPLES scale it
# shellcheck disable=SC2317  # in_turns calls functions by name.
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
size=${SITE:-10000} samples=${SAMPLES:-10} failed=0
# Each write of a comparison is by another person.
writes=$((size / 4 / samples))
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off
export PGDATABASE=small PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
"$bin/createdb" small
psql -c 'CREATE EXTENSION community_core' -f pgrx-tests/support/assertions.sql -v size=$((size / 10)) -f pgrx-tests/requests/site/all.sql
"$bin/createdb" -T small large
PGDATABASE=large
psql -v size="$size" -f pgrx-tests/requests/site/all.sql -f benches/load/crowds.sql -f benches/load/plain.sql -c 'VACUUM ANALYZE'

# request FILE STATEMENT [ROLE [SETTING]]: the caller is person :n, the next one each time.
request() {
    local claims="json_build_object('sub', test.id(:n), 'role', 'authenticated')::text"
    [ "${3:-}" != anon ] || claims="'{}'"
    printf '%s\n' '\set turn :turn + 1' "\\set n 21 + :turn % $((size - 30))" 'BEGIN;' \
        "SELECT set_config('role', '${3:-authenticated}', true), set_config('request.jwt.claims', $claims, true)${4:+, $4};" \
        "$2;" 'COMMIT;' >"$cluster/$1.sql"
}
# compare WORK AGAINST OURS OTHER REQUESTS MUST
compare() {
    request ours "$3"
    request other "$4"
    compare_requests requests "$1" "$2" ours other "${@:5}" || failed=1
}
# beside_plain WORK MODULE INSERT
beside_plain() { compare "$1" plain "INSERT INTO $2.$3" "INSERT INTO plain.$3" "$writes" '<= 2.5'; }
# without_jit WORK STATEMENT ROLE
without_jit() {
    request ours "$2" "$3"
    request other "$2" "$3" "set_config('jit', 'off', true)"
    compare_requests requests "$1" 'jit = off' ours other 6 '<= 1.5' || failed=1
}
# in_turns WORK AGAINST UNIT MUST COMMAND OURS OTHER [ROUNDS]: COMMAND prints one figure for its argument.
in_turns() {
    rm -f "$cluster"/*.turns
    for _ in $(seq "${8:-$samples}"); do
        "$5" "$6" >>"$cluster/ours.turns"
        "$5" "$7" >>"$cluster/other.turns"
    done
    report_rounds requests "$1" "$2" "$3" "$cluster/ours.turns" "$cluster/other.turns" "$4" || failed=1
}
share_a_core
report_heading

without_jit "$((size / 2)) comments of a post" 'SELECT body FROM spaces.comments WHERE post_id = test.id(2) ORDER BY path' authenticated
without_jit 'a guest lists 1,000 profiles' 'SELECT * FROM spaces.profiles ORDER BY id LIMIT 1000' anon
page_time() { PGDATABASE=$1 request_time page authenticated 100; }
# beside_small_site WORK STATEMENT
beside_small_site() {
    member_request $((size / 10)) "$2" >"$cluster/page.sql"
    in_turns "$1 at $size spaces" "at $((size / 10))" us '<= 1.5' page_time large small
}
beside_small_site '20 spaces by name' 'SELECT * FROM spaces.spaces ORDER BY name LIMIT 20'
beside_small_site 'the next 20 events' 'SELECT * FROM spaces.events WHERE start_at > now() ORDER BY start_at LIMIT 20'
beside_small_site 'front_page()' 'SELECT * FROM spaces.front_page()'
vote_reads() {
    psql -d "$1" -c 'BEGIN; SELECT test.be(5); INSERT INTO spaces.votes (post_id, value) VALUES (test.id(1000030), 1)' \
        -c 'SELECT sum(seq_tup_read + idx_tup_fetch) FROM pg_stat_xact_user_tables' | tail -n 1
}
in_turns "rows read for one vote at $size spaces" "at $((size / 10))" rows '<= 1' vote_reads large small 1
request authors 'SELECT * FROM forum.feed() p LEFT JOIN forum.author(p) ON true'
request feed 'SELECT * FROM forum.feed()'
compare_requests requests "the forum's feed with authors" 'without them' authors feed 100 || failed=1

post="INSERT INTO spaces.posts (title, space_id) SELECT 'Frost tonight',"
compare "a post to $((2 * size)) followers" 'a post to nobody' "$post test.id(3)" "$post test.id(4)" $((writes / 4)) '<= 2'
other_post='test.id(:n + 1000001)'
comment="INSERT INTO spaces.comments (post_id, body) VALUES ($other_post, 'Thank you.')"
compare 'a comment in spaces' plain "$comment" "INSERT INTO plain.comments (id, thread_root_id, path, space_id, post_id, body)
    SELECT id, id, replace(id::text, '-', ''), test.id(1), $other_post, 'Thank you.' FROM gen_random_uuid() AS id" "$writes" '<= 5'
vote="votes (space_id, post_id, value) VALUES (test.id(1), $other_post, 1)"
compare 'a vote in spaces' plain "INSERT INTO spaces.$vote" "INSERT INTO plain.$vote" "$writes" '<= 5'
compare 'a ticket in spaces' plain 'SELECT * FROM spaces.book_ticket(test.id(:n + 1))' "INSERT INTO plain.event_tickets
    (event_id, profile_id, price, event_end_at) VALUES (test.id(:n + 1), auth.uid(), 0, now()) RETURNING *" "$writes" '<= 5'
compare accept_invite plain 'SELECT linkup.accept_invite(test.id(:n))' \
    "UPDATE plain.linkup_invites SET state = 'accepted', responded_at = now() WHERE id = test.id(:n)" "$writes" '<= 6'
like='community_post_likes (post_id) VALUES (test.id(:n + 1))'
reply="community_post_replies (post_id, content) VALUES (test.id(:n + 1), 'Briefly.')"
beside_plain 'a like' forum "$like"
beside_plain 'a reply' forum "$reply"
beside_plain 'a reaction' founders 'social_feed_reactions (post_id) VALUES (test.id(:n + 1))'
beside_plain 'a message' founders "founder_messages (recipient_id, content) VALUES (test.id(:n + 1), 'Hello')"

# A pooler sends its reset as one message, and its clients do not prepare statements.
reset=$(sed -n 's/^server_reset_query = //p' examples/clients/pgbouncer.ini)
pooled() { request_time "$1" authenticated 100 simple; }
for write in "a comment in spaces:$comment" "a reply:INSERT INTO forum.$reply"; do
    request kept "${write#*:}"
    cat "$cluster/kept.sql" - >"$cluster/reset.sql" <<<"${reset//;/\\;};"
    in_turns "${write%%:*}, with the pooler's reset" 'without a reset' us '<= 1.4' pooled reset kept
done

# Each post gets 200 reactions.
reactions() {
    psql -c "VACUUM $1.social_feed_reactions, $1.social_feed_posts" -c BEGIN -c '\timing on' \
        -c "INSERT INTO $1.social_feed_reactions (post_id, user_id, reaction_type) SELECT test.id(post), test.id(person), 'celebrate'
            FROM generate_series(1, $size / 20) AS post, generate_series(1, 200) AS person" | awk '/^Time/ { print $2 }'
}
in_turns "$((10 * size)) reactions in one statement" 'PL/pgSQL row trigger' ms '<= 0.4' reactions founders plain 2

start_counting
compare_instructions requests "the forum's feed with authors" 'without them' authors feed 50 '<= 3' || failed=1
exit "$failed"
