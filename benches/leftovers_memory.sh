#!/usr/bin/env bash
# Checks that the search for audit entries of deleted people needs little more memory for ten times
# as many entries. The people and their rows were removed with TRUNCATE, so all their entries
# remain.
# usage: benches/leftovers_memory.sh        PG_CONFIG says which PostgreSQL; LEFTOVERS is the smaller number
set -euo pipefail
cd "$(dirname "$0")/.."
few=${LEFTOVERS:-100000}
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
trap stop_cluster EXIT
start_cluster "$bin" autovacuum=off synchronous_commit=off client_min_messages=warning
psql() { "$bin/psql" -XqAt -v ON_ERROR_STOP=1 -d postgres "$@"; }

psql -o /dev/null <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE riders (id bigint PRIMARY KEY, name text);
CREATE TABLE rides (id bigint PRIMARY KEY, rider_id bigint NOT NULL REFERENCES riders ON DELETE CASCADE, place text);
SELECT community_core.audit_tables();
SELECT community_core.declare_people('riders');
SQL

# measure FIRST LAST: adds the leftovers with these numbers, and writes the megabytes of a search to the file named LAST.
measure() {
    psql -v first="$1" -v last="$2" <<'SQL'
INSERT INTO riders SELECT n, md5(n::text) FROM generate_series(:first, :last, 100) n;
INSERT INTO rides SELECT n, n - (n - 1) % 100, md5(n::text) FROM generate_series(:first, :last) n WHERE n % 100 <> 1;
TRUNCATE riders, rides;
VACUUM ANALYZE;
SQL
    psql >"$cluster/$2" <<'SQL'
SELECT community_core.run_maintenance_task('find_leftovers public_audit.audit_log') \g /dev/null
SELECT sum(line[2]::bigint * CASE line[1] WHEN 'VmHWM' THEN 1 ELSE -1 END) / 1024
FROM regexp_matches(pg_read_file('/proc/self/status'), '(VmHWM|RssFile|RssShmem):\s*(\d+)', 'g') line;
SQL
    found=$(psql -c "SELECT sum(value) FROM community_core.status() WHERE check_name = 'personal_data_in_log'")
    if [ "$found" != "$2" ]; then
        echo "the search found $found entries, and not $2"
        exit 1
    fi
}

many=$((10 * few))
measure 1 "$few"
measure $((few + 1)) "$many"
report_heading
report_rounds leftovers_memory "count $many leftovers" "$few leftovers" MB "$cluster/$many" "$cluster/$few" '<= 2'
