#!/usr/bin/env bash
# Counts the instructions of the modules' most common requests, and of a connection's first audited
# write. Each is compared with a fixed limit, and with plain tables without search, quotas or
# moderation. Statements are prepared, each runs in its own transaction, and the library is not
# preloaded.
# usage: benches/everyday.sh        PG_CONFIG says which PostgreSQL
#   ONLY       a pattern for the rows to measure, such as 'forum|history'
#   RIVALS=no  leaves the rivals out
#   PROFILES   a folder that gets our profile of each row, for callgrind_annotate
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:?}" --bindir)
people=2000 failed=0

# Prints the rows: work | kind | our schema | limit | statement, with @ for the schema.
# The limits include the check that an id is not used again, and the work of keeping lastval().
# The caller is person :n. :post is another person's post of 300 bytes, and :long is one of 5 KB.
all_rows() {
    local answer='Late winter, and a third at most.'
    local question='Our apple trees are about forty years old and nobody has pruned them since we moved in. The neighbour says to'
    question+=' wait for a dry day in late winter, but a book recommends summer for vigorous trees. Which is right, and how much'
    question+=' of the crown can safely go in one year without a forest of shoots?'
    cat <<ROWS
forum: like|request|forum|700|INSERT INTO @.community_post_likes (post_id, user_id) VALUES (id(:post), id(:n))
forum: like of a 5 KB post|request|forum|850|INSERT INTO @.community_post_likes (post_id, user_id) VALUES (id(:long), id(:n))
forum: reply|request|forum|1050|INSERT INTO @.community_post_replies (post_id, author_id, content) VALUES (id(:post), id(:n), '$answer')
tenancy: revenue|request|tenancy|2200|INSERT INTO @.revenue (organization_id, customer_id, amount, date) VALUES (id(:n), id(:n), 12.50, current_date)
spaces: post|request|spaces|2850|INSERT INTO @.posts (space_id, author_id, title, body) VALUES (id(1), id(:n), 'When to prune?', '$question')
spaces: comment|request|spaces|3700|INSERT INTO @.comments (space_id, post_id, author_id, body) VALUES (id(1), id(:post), id(:n), '$answer')
spaces: vote|request|spaces|2400|INSERT INTO @.votes (space_id, post_id, profile_id, value) VALUES (id(1), id(:post), id(:n), 1)
a connection's first recorded update|first|ours|52000|UPDATE @.accounts SET cents = cents + 1 WHERE id = :n
ROWS
}

# load DATABASE OPTION ...
load() {
    "$bin/createdb" -T template0 --locale C.UTF-8 "$1"
    "$bin/psql" -qX -o /dev/null -v ON_ERROR_STOP=1 -v people=$people -d "$@"
}

# Writes a script for pgbench that chooses the keys and runs the arguments. No pair of a person and a post comes twice.
write_script() {
    local writers=$((people - 130))
    printf '%s\n' "\\set n 21 + (:turn * 7) % $writers" "\\set post 21 + (:turn * 7 + 1) % $writers" \
        "\\set long $people - :turn % 100" '\set turn :turn + 1' "$@" >"$cluster/row.sql"
}

# count KIND STATEMENT: prints thousands of instructions.
count() {
    local claims="json_build_object('sub', id(:n), 'role', 'authenticated')::text"
    case $1 in
        request)
            write_script 'BEGIN;' "SELECT set_config('role', 'authenticated', true), set_config('request.jwt.claims', $claims, true);" "$2;" 'COMMIT;'
            PGDATABASE=modules instructions_each "$cluster/row.sql" 40 prepared 15
            ;;
        first)
            write_script "$2;"
            # The first connection after a start also reads the catalogues from the disk, so it does not count.
            PGDATABASE=engines instructions_each "$cluster/row.sql" 1 prepared 1 >/dev/null
            PGDATABASE=engines instructions_each "$cluster/row.sql" 1 prepared 0
            ;;
    esac
}

rows=$(all_rows | awk -F '|' -v only="${ONLY:-.}" '$1 ~ only')
[ -n "$rows" ] || { echo "everyday: no row matches ONLY=$ONLY" >&2; exit 2; }
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off checkpoint_timeout=1h max_wal_size=8GB
export PGOPTIONS='-c client_min_messages=error -c request.jwt.claims={"sub":"00000000-0000-4000-8000-000000000001"}'
[[ $rows != *'|request|'* ]] || load modules -f benches/load/everyday_modules.sql -f benches/load/everyday_rivals.sql
[[ $rows != *'|ours|'* ]] || load engines -f benches/load/everyday_engines.sql
report_heading
start_counting
while IFS='|' read -r -u 3 work kind schema limit statement; do
    ours=$(count "$kind" "${statement//@/$schema}") || exit 2
    [ -z "${PROFILES:-}" ] || install -D -m 644 "$cluster/profile" "$PROFILES/${work//[^a-zA-Z0-9]/_}"
    report_limit everyday "$work" 'k instructions' "$ours" "$limit" || failed=1
    [ "${RIVALS:-}" != no ] || continue
    report_row everyday "$work" 'plain SQL' 'k instructions' "$ours" "$(count "$kind" "${statement//@/plain}")" '' || failed=1
done 3<<<"$rows"
exit "$failed"
