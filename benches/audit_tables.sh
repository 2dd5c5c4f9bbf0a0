#!/usr/bin/env bash
# Compares audit_tables() with a PL/pgSQL row trigger, the "plain log". Our log stores the changed
# columns and a hash chain. The plain log stores the whole old and new row, without hashes, and has
# three indexes. Clients update one column, or run pgbench's TPC-B. Each transaction has an actor
# and a random context, and commits to disk.
# usage: benches/audit_tables.sh        PG_CONFIG says which PostgreSQL; ROWS, BRANCHES, ROUNDS and SECONDS_EACH scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-20000} branches=${BRANCHES:-10} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
start_cluster "$bin" shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
PGOPTIONS+=' -c request.jwt.claims={"sub":"00000000-0000-4000-8000-000000000001"}'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core' -f benches/load/audit.sql -f benches/load/audit_tables.sql
set_context="SELECT set_config('community_core.audit_context', gen_random_uuid()::text, true)"

# in_schema SCHEMA COMMAND ...
in_schema() { PGOPTIONS="$PGOPTIONS -c search_path=$1" "${@:2}"; }

# Runs the script of a work with 8 clients. The two sides take turns.
measure_writes() {
    local work=$1 side log
    for _ in $(seq "$rounds"); do
        for side in plain ours; do
            sql -c CHECKPOINT
            in_schema "${side}_$work" steady_throughput 8 "$cluster/$work.sql" >>"$cluster/$work.$side"
        done
    done
    for log in "plain_$work" "ours_${work}_audit"; do
        [ "$(sql -c "SELECT bool_and((actor_id, context) IS NOT NULL) FROM $log.audit_log")" = t ]
    done
}

# measure_updates WORK ROWS
measure_updates() {
    sql -c "CALL make_accounts('$1', $2)"
    # Each client updates rows of its own. The UPDATE sets the context itself, so that no round trip dilutes the difference.
    printf '%s\n' "\\set id 1 + :client_id + 8 * random(0, $(($2 / 8 - 1)))" \
        "UPDATE accounts SET cents = cents + 1 WHERE id = :id AND ($set_context) IS NOT NULL" >"$cluster/$1.sql"
    measure_writes "$1"
}

failed=0
# row WORK UNIT FILE [MUST]
row() { report_rounds audit_tables "$1" 'plain log' "$2" "$cluster/$3.ours" "$cluster/$3.plain" "${@:4}" || failed=1; }
finish() {
    [ "$(sql -c 'SELECT count(*) FROM community_core.verify_audit()')" = 0 ] || { echo 'audit_tables: a log does not verify' >&2; exit 2; }
    exit "$failed"
}

report_heading
measure_updates narrow "$rows"
row '8 clients, 3 columns' tps narrow '>= 0.7'
[ -z "${README_ONLY:-}" ] || finish

sql -c "CALL make_accounts('history', $((rows / 4)))"
for side in plain ours; do
    for _ in 1 2 3; do sql -c "UPDATE ${side}_history.accounts SET cents = cents + 1"; done
    echo "\\set id random(1, $((rows / 4)))" >"$cluster/history.$side.sql"
done
echo "SELECT * FROM community_core.audit_history('ours_history.accounts', :id::text)" >>"$cluster/history.ours.sql"
echo "SELECT id, created_at, actor_id, operation, old_data, new_data, transaction_id, context FROM plain_history.audit_log
      WHERE table_name = 'accounts' AND record_id = :id::text ORDER BY id" >>"$cluster/history.plain.sql"
sql -c 'ANALYZE plain_history.audit_log, ours_history_audit.audit_log'
for _ in $(seq "$rounds"); do
    for side in plain ours; do
        "$bin/pgbench" -n -M prepared -t $((rows / 4)) -f "$cluster/history.$side.sql" | awk '/^tps/ { print $3 }' >>"$cluster/history.$side"
    done
done

for side in plain ours; do
    sql -c "CREATE SCHEMA ${side}_tpcb"
    in_schema "${side}_tpcb" "$bin/pgbench" -i -q -s "$branches" 2>/dev/null
done
sql -c "CALL record_both('tpcb')"
"$bin/pgbench" --show-script tpcb-like 2>&1 | sed "s/:scale/$branches/; s/^BEGIN;/&\n$set_context;/" >"$cluster/tpcb.sql"
measure_writes tpcb

measure_updates wide "$rows"
measure_updates text $((rows / 25))

row '8 clients, TPC-B' tps tpcb '>= 0.7'
row '8 clients, 40 columns' tps wide
row '8 clients, an unchanged text of 50 KB' tps text '>= 10'
row 'history of 3 entries' tps history
finish
