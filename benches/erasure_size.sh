#!/usr/bin/env bash
# Measures the commit that erases a person with many rows, each of which has one audit entry. It is
# compared with the preceding DELETE, and with a tenth of the rows. Then 8 workers delete unrelated
# people, whose rows have equal keys in different tables, and the script counts their deadlocks.
# Last, it measures by how much each row raises the peak memory of erase_person().
# usage: benches/erasure_size.sh        PG_CONFIG says which PostgreSQL; ROUNDS, ROWS and PEOPLE scale it
set -euo pipefail
cd "$(dirname "$0")/.."
rounds=${ROUNDS:-5} rows=${ROWS:-5000} people=$((${PEOPLE:-160} / 8 * 8)) failed=0
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off synchronous_commit=off client_min_messages=warning
export PGDATABASE=bench
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }

# create_site PEOPLE ORDERS REVIEWS
create_site() {
    psql -d postgres -c 'DROP DATABASE IF EXISTS bench' -c 'CREATE DATABASE bench'
    psql -o /dev/null -v people="$1" -v orders="$2" -v reviews="$3" <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE members (id bigint PRIMARY KEY);
CREATE TABLE orders (id bigint PRIMARY KEY, member_id bigint NOT NULL REFERENCES members ON DELETE CASCADE, body text);
CREATE TABLE reviews (id bigint PRIMARY KEY, member_id bigint NOT NULL REFERENCES members ON DELETE CASCADE, body text);
CREATE INDEX ON orders (member_id);
CREATE INDEX ON reviews (member_id);
SELECT community_core.audit_tables();
SELECT community_core.declare_people('members');
SELECT community_core.set_option('public_audit.audit_log', 'erase_after', '0');
INSERT INTO members SELECT generate_series(-1, :people - 1);
INSERT INTO orders SELECT n, n % :people, md5(n::text) FROM generate_series(1, :orders) n;
INSERT INTO reviews SELECT n, (n # 1) % :people, md5(n::text) FROM generate_series(1, :reviews) n;
ANALYZE;
SQL
}

check_log() {
    local left='SELECT count(*) FROM public_audit.audit_log WHERE coalesce(old_data, new_data) IS NOT NULL'
    if [ "$(psql -c "SELECT ($left) + count(*) FROM community_core.verify_audit()")" != 0 ]; then
        echo 'the log keeps values of erased people, or does not verify'
        failed=1
    fi
}

# Member -1 has no rows. Deleting it fills the caches of the connection, which would otherwise slow down the DELETE.
warm_up='DELETE FROM members WHERE id = -1'
for _ in $(seq "$rounds"); do
    for size in "$rows" $((10 * rows)); do
        create_site 1 "$size" 0
        psql -c "$warm_up" -c BEGIN -c '\timing on' -c 'DELETE FROM members' -c COMMIT | awk '/^Time/ { print $2 }' >"$cluster/times"
        head -1 "$cluster/times" >>"$cluster/delete.$size"
        tail -1 "$cluster/times" >>"$cluster/commit.$size"
        check_log
    done
done

create_site "$people" $((100 * people)) $((100 * people))
psql -c "$warm_up" -c 'CREATE SEQUENCE next_member MINVALUE 0'
deadlocks=$("$bin/pgbench" -n -c 8 -t $((people / 8)) --failures-detailed -f - \
    <<<"DELETE FROM members WHERE id = (SELECT nextval('next_member'))" | awk '/^number of deadlock failures/ { print $5 }')
check_log

report_heading
report_rounds erasure_size "the commit that erases $rows rows" 'the recorded DELETE' ms \
    "$cluster/commit.$rows" "$cluster/delete.$rows" '<= 15' || failed=1
report_rounds erasure_size "the commit that erases $((10 * rows)) rows" "$rows rows" ms \
    "$cluster/commit.$((10 * rows))" "$cluster/commit.$rows" '<= 16' || failed=1
report_row erasure_size '8 workers delete unrelated people: deadlocked' 'all deletions' transactions \
    "$deadlocks" "$people" '' '<= 0' || failed=1

# VmHWM also counts the shared buffers that a backend has touched, and the buffers that work_mem limits.
psql -c "ALTER SYSTEM SET shared_buffers = '2MB'" -c "ALTER SYSTEM SET work_mem = '256kB'"
# shellcheck disable=SC2119
restart_cluster
for size in $((2 * rows)) $((8 * rows)); do
    create_site 1 "$size" 0
    psql -o /dev/null -c "SELECT community_core.declare_rows('orders', 'member_id', 'own')"
    psql -o /dev/null -c "SELECT community_core.erase_person('members', '0'), community_core.erase_person('members', '-1')" \
        -c '\o' -c "SELECT substring(pg_read_file('/proc/self/status') FROM 'VmHWM:\s*(\d+)')" >>"$cluster/peaks"
    check_log
done
report_limit erasure_size 'peak memory of erase_person' 'kB a row' \
    "$(awk -v rows=$((6 * rows)) 'NR == 2 { print ($1 - small) / rows } { small = $1 }' "$cluster/peaks")" 1.5 || failed=1
exit "$failed"
