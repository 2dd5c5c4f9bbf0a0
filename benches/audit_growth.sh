#!/usr/bin/env bash
# Checks that auditing scales. Each row compares the extension with itself: on a new connection,
# with a tenth of the rows, or with a tenth of the log.
# usage: benches/audit_growth.sh        PG_CONFIG says which PostgreSQL; ROWS, UPDATED and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-1000000} updated=${UPDATED:-2000} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
start_cluster "$bin" shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
"$bin/createdb" bench
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
sql -c "SET community_core.modules = 'none'" -c 'CREATE EXTENSION community_core'

# make_table SCHEMA ROWS ERASABLE
make_table() {
    sql -c "CREATE SCHEMA $1" \
        -c "CREATE TABLE $1.customers AS SELECT id, 'customer ' || id AS name, 0 AS visits FROM generate_series(1, $2) id" \
        -c "ALTER TABLE $1.customers ADD PRIMARY KEY (id)" \
        -c "SELECT community_core.audit_changes('$1.customers', erasable => $3)" >/dev/null
}
# Prints the milliseconds of the second statement, on a connection that has run the first.
milliseconds() { sql -c "$1" -c '\timing on' -c "$2" | awk '/^Time/ { print $2 }'; }
# Prints the most private memory, in MB, that the backend has while it runs and commits the statement.
megabytes() {
    sql -c 'SELECT pg_backend_pid()' -c "$1" | {
        read -r backend
        while grep -s RssAnon "/proc/$backend/status"; do sleep 0.02; done
    } | awk '$2 > most { most = $2 } END { print most / 1024 }'
}

make_table plans "$updated" false
update='UPDATE plans.customers SET visits = visits + 1'
for _ in $(seq "$rounds"); do
    milliseconds 'SELECT' "$update" >>"$cluster/new"
    milliseconds "$update WHERE id <= 2; $update WHERE id <= 2" "$update" >>"$cluster/used"
done

for size in $((rows / 10)) "$rows"; do
    make_table "bulk$size" "$size" false
    make_table "single$size" "$size" true
    for schema in "bulk$size" "single$size"; do
        megabytes "UPDATE $schema.customers SET visits = 1" >"$cluster/$schema"
    done
    sql -c "ANALYZE single$size.audit_log"
done

for _ in $(seq "$rounds"); do
    for size in $((rows / 10)) "$rows"; do
        history="SELECT count(*) FROM generate_series(1, 100) id, community_core.audit_history('single$size.customers', id::text)"
        row="SELECT count(community_core.audit_row_at('single$size.customers', id::text, now())) FROM generate_series(1, 100) id"
        milliseconds "$history" "$history" >>"$cluster/history$size"
        milliseconds "$row" "$row" >>"$cluster/row$size"
    done
done

# The table is small, and a tenth of it changes after the time that is asked for.
for size in $((rows / 10)) "$rows"; do
    make_table "past$size" 10000 true
    for _ in $(seq "$(((size + 9999) / 10000))"); do
        sql -c "UPDATE past$size.customers SET visits = visits + 1"
    done
    moment=$(sql -c 'SELECT now()')
    sql -c "UPDATE past$size.customers SET visits = 0 WHERE id % 10 = 0" \
        -c "CREATE INDEX ON past$size.audit_log (happened_at)" -c "ANALYZE past$size.audit_log"
    past="SELECT count(*) FROM community_core.audit_table_at('past$size.customers', '$moment')"
    for _ in $(seq "$((rounds * 3))"); do milliseconds "$past" "$past"; done >"$cluster/past$size"
    # In the smaller log, a row has ten entries, which just fill its page.
    pages="SELECT count(*) FROM generate_series(1, 20) n, community_core.audit_feed"
    feed="$pages('past$size.audit_log', before => (n * $size / 20)::text)"
    row="$pages('past$size.customers', n::text, page_size => 10)"
    for _ in $(seq "$rounds"); do
        milliseconds "$feed" "$feed" >>"$cluster/feed$size"
        milliseconds "$row" "$row" >>"$cluster/rowfeed$size"
    done
done

failed=0
# report_growth WORK UNIT FILE TARGET
report_growth() { report_rounds audit_growth "$1" "$((rows / 10))" "$2" "$cluster/$3$rows" "$cluster/$3$((rows / 10))" "$4" || failed=1; }
report_heading
report_rounds audit_growth "UPDATE of $updated rows on a used connection" 'a new connection' ms "$cluster/used" "$cluster/new" '<= 1.5' ||
    failed=1
report_growth "memory of an UPDATE of $rows rows, bulk entries" MB bulk '<= 2.0'
report_growth "memory of an UPDATE of $rows rows, an erasable entry each" MB single '<= 2.0'
report_growth "100 histories in a log of $rows entries" ms history '<= 1.5'
report_growth "100 rows at a time in a log of $rows entries" ms row '<= 1.5'
report_growth "a table at a time behind $rows older entries" ms past '<= 1.5'
report_growth "20 pages of the feed of a log of $rows entries" ms feed '<= 1.5'
report_growth "20 pages of a row's feed in a log of $rows entries" ms rowfeed '<= 1.5'
exit "$failed"
