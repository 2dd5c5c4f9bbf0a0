#!/usr/bin/env bash
# Compares audit_tables() with django-pghistory and PostgreSQL-Audit, in the versions that
# benches/peers/requirements.txt pins. Each tool creates its own triggers and default indexes.
# pghistory runs with row triggers, its default, and "by statement" with statement triggers.
#
# Our log stores the old and new values of the changed columns, the user, the request id and a hash
# chain. pghistory stores the whole new row in a typed event table, and the user and the request id
# in a context table. PostgreSQL-Audit stores the whole old row and the changed values as JSON, and
# the user in a transaction table, to which we add a column for the request id. Neither stores hashes.
#
# Every side sends prepared statements, and identifies the user and the request with one statement
# per transaction. Except in TPC-B, that statement shares a round trip with the write. COPY and the
# bulk UPDATE write 20,000 rows of 3 columns in a new session. The script fails unless every write
# was logged with its user and request.
#
# Speed is measured in interleaved rounds with the server's default settings. WAL and instructions
# are counted with one client, without autovacuum and full-page writes, so that they are repeatable.
# Instructions include hashing, without the processor's SHA instructions, and use a COPY of 5,000 rows.
# usage: benches/peers.sh        PG_CONFIG says which PostgreSQL; ROWS (at least 500), BRANCHES, ROUNDS and SECONDS_EACH scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
# shellcheck source=benches/peers/sides.sh
. benches/peers/sides.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-20000} branches=${BRANCHES:-10} rounds=${ROUNDS:-3} SECONDS_EACH=${SECONDS_EACH:-2}
[ "$rows" -ge 500 ] || { echo "peers: ROWS must be at least 500, but is $rows" >&2; exit 2; }
text_rows=$((rows / 25))
# Above 100,000 old and new rows in a statement, our log would combine rows into bulk entries, which the peers do not.
bulk_rows=$((rows < 40000 ? rows : 40000))

# Each side has a database of its name. Each work except tpcb writes the table of its name.
sides=(ours pghistory pghistory_statement postgresql_audit)
works=(narrow wide text tpcb copy bulk)
tables=(narrow wide text copy bulk pgbench_accounts pgbench_branches pgbench_tellers)
if [ -n "${README_ONLY:-}" ]; then
    sides=(ours pghistory pghistory_statement)
    works=(narrow text copy)
fi
declare -A labels=(
    [pghistory]=pghistory [pghistory_statement]='pghistory by statement' [postgresql_audit]=PostgreSQL-Audit
    [narrow]='3 columns' [wide]='40 columns' [text]='an unchanged text of 50 KB' [tpcb]=TPC-B [copy]=COPY [bulk]='bulk UPDATE'
)

trap stop_cluster EXIT
start_cluster "$bin"
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }

# is_measured WORK SIDE: README shows pghistory's statement triggers only for COPY.
is_measured() { [ -z "${README_ONLY:-}" ] || [ "$1" = copy ] || [ "$2" != pghistory_statement ]; }

# copy_statement ROWS: writes a file of that many rows, and prints the COPY that loads it.
copy_statement() {
    seq -f $'customer %.0f\t0' "$1" | install -m 644 /dev/stdin "$cluster/$1.tsv"
    echo "COPY copy (name, cents) FROM '$cluster/$1.tsv'"
}

# work_script WORK SIDE: prints the script for pgbench.
work_script() {
    local size=$rows line
    [ "$1" != text ] || size=$text_rows
    case $1 in
        narrow | wide | text)
            # Each of the 8 clients updates rows of its own.
            printf '%s\n' "\\set id 1 + :client_id + 8 * random(0, $((size / 8 - 1)))"
            transaction "$2" "UPDATE $1 SET cents = cents + 1 WHERE id = :id"
            ;;
        tpcb)
            # The delta is never 0, because the peers do not log an UPDATE that changes nothing.
            "$bin/pgbench" --show-script tpcb-like 2>&1 | sed "s/:scale/$branches/; s/random(-5000, 5000)/2 * random(-2500, 2499) + 1/" |
                while read -r line; do
                    printf '%s\n' "$line"
                    [ "$line" != 'BEGIN;' ] || identify "$2"
                done
            ;;
        copy) transaction "$2" "$(copy_statement "$bulk_rows")" ;;
        bulk) transaction "$2" 'UPDATE bulk SET cents = cents + 1' ;;
    esac
}

# run_transactions WORK SIDE COUNT: prints their average time in ms, with one client.
run_transactions() {
    "$bin/pgbench" -n -M prepared -t "$3" --random-seed=1 -f "$cluster/$1.$2.sql" "$2" 2>"$cluster/pgbench.log" |
        awk '/^latency average/ { print $4 }' || { cat "$cluster/pgbench.log" >&2; return 1; }
}

# count_wal WORK SIDE: prints the bytes of WAL per audited row, including the write itself.
count_wal() {
    local transactions=$((rows * 2 / 25)) rows_each=1 start
    case $1 in
        text) transactions=$text_rows ;;
        tpcb) rows_each=3 ;;
        copy | bulk) transactions=1 rows_each=$bulk_rows ;;
    esac
    start=$(sql -c 'SELECT pg_current_wal_insert_lsn()')
    PGOPTIONS+=' -c synchronous_commit=off' run_transactions "$1" "$2" "$transactions" >/dev/null
    sql -c "SELECT (pg_current_wal_insert_lsn() - '$start') / $((transactions * rows_each))"
}

# count_instructions WORK SIDE: prints the thousands of instructions per audited row.
count_instructions() {
    if [ "$1" = copy ]; then
        # callgrind is too slow for the whole file. A quarter still exceeds the 4,096 entries that our log buffers in
        # the default work_mem, so writing them to disk is counted. The uncounted run copies one row to fill the session's caches.
        local size=$((bulk_rows / 4))
        printf '%s\n' '\if :counted_runs < 0' "$(transaction "$2" "$(copy_statement 1)")" \
            '\else' "$(transaction "$2" "$(copy_statement $size)")" '\endif' >"$cluster/short_copy.sql"
        PGDATABASE=$2 instructions_each "$cluster/short_copy.sql" 1 prepared 1 | awk -v size=$size '{ print $1 / size }'
        return
    fi

    # The peers need millions of instructions for the large text.
    local runs=$((rows / 100))
    [ "$1" != text ] || runs=$((rows / 500))
    PGDATABASE=$2 instructions_each "$cluster/$1.$2.sql" $runs
}

# measure_speed WORK SIDE: prints the ms of a bulk statement, or the tps of 8 clients.
measure_speed() {
    sql -c CHECKPOINT
    case $1 in
        copy | bulk) run_transactions "$1" "$2" 1 ;;
        *) PGDATABASE=$2 steady_throughput 8 "$cluster/$1.$2.sql" prepared 1 ;;
    esac
}

# entries_query SIDE TABLE: prints a query that counts the table's log entries that have a user and a request id.
entries_query() {
    case $1 in
        ours) echo "SELECT count(*) FROM public_audit.audit_log WHERE table_name = '$2' AND (actor_id, context) IS NOT NULL" ;;
        pghistory*) echo "SELECT count(*) FROM $2_event e JOIN pghistory_context c ON c.id = e.pgh_context_id WHERE c.metadata ? 'user'" ;;
        postgresql_audit)
            echo "SELECT count(*) FROM activity a JOIN transaction t ON t.id = a.transaction_id
                  WHERE a.table_name = '$2' AND (t.actor_id, t.request_id) IS NOT NULL"
            ;;
    esac
}

# require_complete_log SIDE
require_complete_log() {
    local table written logged
    for table in "${tables[@]}"; do
        written=$(sql -d "$1" -c "SELECT row_count FROM writes WHERE table_name = '$table'")
        logged=$(sql -d "$1" -c "$(entries_query "$1" "$table")")
        if [ "$logged" != "$written" ]; then
            echo "peers: $1 logged $logged of the $written writes to $table with a user and a request id" >&2
            exit 2
        fi
    done
}

sql -c 'CREATE DATABASE unaudited'
"$bin/pgbench" -i -q -s "$branches" unaudited 2>/dev/null
sql -d unaudited -v rows="$rows" -v text_rows=$text_rows -v bulk_rows=$bulk_rows -f benches/load/peers.sql
for side in "${sides[@]}"; do
    sql -c "CREATE DATABASE $side TEMPLATE unaudited STRATEGY file_copy"
    install_audit "$side"
    for work in "${works[@]}"; do work_script "$work" "$side" >"$cluster/$work.$side.sql"; done
done

# Counting comes before the timed rounds, which leave logs whose sizes depend on the machine's speed.
if [ -z "${README_ONLY:-}" ]; then
    sql -c 'ALTER SYSTEM SET autovacuum = off' -c 'ALTER SYSTEM SET full_page_writes = off'
    restart_cluster
    for work in "${works[@]}"; do
        for side in "${sides[@]}"; do count_wal "$work" "$side" >"$cluster/wal.$work.$side"; done
    done

    start_counting
    for work in narrow text copy; do
        for side in "${sides[@]}"; do count_instructions $work "$side" >"$cluster/instructions.$work.$side"; done
    done

    sql -c 'ALTER SYSTEM RESET ALL'
    restart_cluster
    # Otherwise autovacuum would catch up during the first timed round.
    for side in "${sides[@]}"; do sql -d "$side" -c 'VACUUM ANALYZE'; done
fi

# Each round begins with another side, because a side may be slowed by the autovacuum that the previous one caused.
for work in "${works[@]}"; do
    for round in $(seq 0 $((rounds - 1))); do
        first=$((round % ${#sides[@]}))
        for side in "${sides[@]:first}" "${sides[@]:0:first}"; do
            if is_measured "$work" "$side"; then measure_speed "$work" "$side" >>"$cluster/speed.$work.$side"; fi
        done
    done
done

for side in "${sides[@]}"; do require_complete_log "$side"; done
[ "$(sql -d ours -c 'SELECT count(*) FROM community_core.verify_audit()')" = 0 ] || { echo 'peers: our log does not verify' >&2; exit 2; }

# compare WORK UNIT FILE: reports our side against each peer.
compare() {
    local peer
    for peer in "${sides[@]:1}"; do
        if is_measured "${3#*.}" "$peer"; then report_rounds peers "$1" "${labels[$peer]}" "$2" "$cluster/$3.ours" "$cluster/$3.$peer"; fi
    done
}
report_heading
for work in "${works[@]}"; do
    case $work in
        copy | bulk) compare "${labels[$work]}" ms "speed.$work" ;;
        *) compare "8 clients, ${labels[$work]}" tps "speed.$work" ;;
    esac
done
[ -z "${README_ONLY:-}" ] || exit 0
for work in "${works[@]}"; do compare "WAL per row, ${labels[$work]}" bytes "wal.$work"; done
for work in narrow text copy; do compare "instructions per row, ${labels[$work]}" 'k instructions' "instructions.$work"; done
