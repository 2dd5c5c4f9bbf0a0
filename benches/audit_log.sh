#!/usr/bin/env bash
# Measures bulk operations on an audit log: inserting rows, verifying the log, erasing one entry,
# and loading a module's audited table with COPY.
# usage: benches/audit_log.sh        PG_CONFIG says which PostgreSQL; ROWS, ENTRIES, LOADED and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=${ROWS:-50000} entries=${ENTRIES:-1000000} loaded=${LOADED:-200000} rounds=${ROUNDS:-5}
trap stop_cluster EXIT
start_cluster "$bin" shared_buffers=512MB max_wal_size=8GB checkpoint_timeout=1h autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
PGOPTIONS+=' -c request.jwt.claims={"sub":"00000000-0000-4000-8000-000000000001"}'
"$bin/createdb" bench
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
# Prints the seconds that a statement takes, its commit included.
seconds() {
    sql -c CHECKPOINT -c 'SELECT extract(epoch FROM clock_timestamp()) AS began' -c "$1" \
        -c 'SELECT extract(epoch FROM clock_timestamp())' | awk 'NR == 1 { began = $1 } END { printf "%.4f\n", $1 - began }'
}
sql -c "SET community_core.modules = 'tenancy'" -c 'CREATE EXTENSION community_core' -v rows="$rows" -f benches/load/audit_log.sql

for _ in $(seq "$rounds"); do
    sql -c 'CALL make_tables()'
    for rival in bare plain chained; do
        seconds "INSERT INTO $rival.target SELECT * FROM source" >>"$cluster/insert.$rival"
    done
done

sql -c 'CALL make_tables()'
for _ in $(seq $((entries / 2 / rows))); do
    sql -c 'INSERT INTO chained.target SELECT gen_random_uuid(), organization_id, name, email, notes, amount, visits, active,
                created_at FROM source'
done
sql -c 'VACUUM (ANALYZE) chained.log' -c 'VACUUM (ANALYZE) chained.log_seal'
for _ in $(seq "$rounds"); do
    seconds "SELECT count(*) FROM community_core.verify_audit('chained.log')" >>"$cluster/verify"
    seconds 'SELECT count(sha256(log::text::bytea)) FROM chained.log' >>"$cluster/hash"
done
[ "$(sql -c "SELECT count(*) FROM community_core.verify_audit('chained.log')")" = 0 ]

sql -c "CALL make_people('small', $((entries / 10)))" -c "CALL make_people('large', $entries)" -c 'VACUUM ANALYZE'
# Each log has an owner of its own, so that an erasure is about one of them.
for log in small large; do
    sql -c "CREATE ROLE $log" -c "GRANT USAGE ON SCHEMA community_core TO $log" -c "GRANT CREATE ON SCHEMA public TO $log" \
        -c "GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO $log" \
        -c "ALTER TABLE $log OWNER TO $log" -c "SELECT FROM community_core.create_audit_log('$log')"
done
for round in $(seq "$((rounds * 4))"); do
    for log in small large; do
        PGOPTIONS="-c role=$log" sql -c 'SELECT count(*) FROM community_core.audit_logs()' -c '\timing on' \
            -c "SELECT entries FROM community_core.erase_audit_subject(md5('$round')::uuid)" |
            awk '/^Time/ { print $2 }' >>"$cluster/erase.$log"
    done
done

sql -c "INSERT INTO tenancy.organizations (id, name, slug) SELECT md5(i::text)::uuid, 'O', 'o' || i FROM generate_series(0, 7) i" \
    -c 'CREATE TABLE loaded (LIKE tenancy.revenue INCLUDING ALL, FOREIGN KEY (organization_id) REFERENCES tenancy.organizations,
            FOREIGN KEY (customer_id, organization_id) REFERENCES tenancy.customers (id, organization_id))' \
    -c "COPY (SELECT md5((i % 8)::text)::uuid, i / 100.0, date '2026-01-01' + i % 365 FROM generate_series(1, $loaded) i)
        TO '$cluster/data/revenue'"
for _ in $(seq "$rounds"); do
    for table in loaded tenancy.revenue; do
        seconds "COPY $table (organization_id, amount, date) FROM '$cluster/data/revenue'" >>"$cluster/copy.$table"
    done
done

# valgrind hides the processor's SHA instructions, so the count leaves out the code that stands in for them.
counted=$((rows / 25))
sql -c 'CALL make_tables()'
start_counting
for rival in plain chained; do
    echo "INSERT INTO $rival.target SELECT * FROM source OFFSET (1 + :counted_runs) * $counted LIMIT $counted;" >"$cluster/insert.sql"
    all=$(instructions_each "$cluster/insert.sql" 1 simple 1)
    callgrind_annotate --auto=no --threshold=100 "$cluster/profile" |
        awk '/sha256_block_data_order/ { gsub(",", "", $1); sum += $1 / 1000 } END { print sum + 0 }' >"$cluster/hashing.$rival"
    awk -v all="$all" '{ print all - $1 }' "$cluster/hashing.$rival" >"$cluster/counted.$rival"
done
[ "$(cat "$cluster/hashing.chained")" != 0 ] || { echo "audit_log: the profile has no function of SHA-256" >&2; exit 1; }
restart_cluster

failed=0
report_heading
report_rounds audit_log "$rows inserts" 'row trigger, no chain' s "$cluster/insert.chained" "$cluster/insert.plain" '<= 1.0' || failed=1
report_rounds audit_log "$rows inserts" "row trigger without actor or owner's rights" s "$cluster/insert.chained" "$cluster/insert.bare"
report_rounds audit_log "$counted inserts, without SHA-256's rounds" 'row trigger, no chain' 'k instructions' \
    "$cluster/counted.chained" "$cluster/counted.plain" '<= 1.0' || failed=1
report_rounds audit_log "verify $((entries / 2)) entries" 'hash of each' s "$cluster/verify" "$cluster/hash" '<= 1.5' || failed=1
report_rounds audit_log "erase one of $entries" "of $((entries / 10))" ms "$cluster/erase.large" "$cluster/erase.small" '<= 1.5' ||
    failed=1
report_rounds audit_log "COPY of $loaded revenue rows" 'a table without triggers' s "$cluster/copy.tenancy.revenue" "$cluster/copy.loaded" '<= 2.0' ||
    failed=1
exit "$failed"
