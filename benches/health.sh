#!/usr/bin/env bash
# Counts the instructions of status() and doctor(), compared with the status() of 0.7.0. One database has all modules. The
# other has 40 audited tables with a counter each, and two open questions on personal data for each table.
# usage: benches/health.sh        PG_CONFIG says which PostgreSQL; FORMER is the pg_config of an installed 0.7.0
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. scripts/report.sh
. scripts/instructions.sh
bin=$("${PG_CONFIG:?}" --bindir)
trap stop_cluster EXIT
start_cluster "$bin"
former=${FORMER:-$(scripts/build-release 0.7.0 61ebde05 "$PG_CONFIG" "$cluster/former")}
psql() { PGOPTIONS='-c client_min_messages=error' "$bin/psql" -qX -o /dev/null -v ON_ERROR_STOP=1 "$@"; }

# measure NAME PG_CONFIG FUNCTION ...        writes each count to $cluster/NAME_DATABASE_FUNCTION
measure() {
    server_command[0]=$("$2" --bindir)/postgres
    restart_cluster env
    psql -d postgres -c "CREATE DATABASE $1_modules" -c "CREATE DATABASE $1_tables"
    psql -d "$1_modules" -c 'CREATE EXTENSION community_core' -c 'VACUUM ANALYZE'
    psql -d "$1_tables" <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
CREATE TABLE users (id int PRIMARY KEY);
SELECT format('CREATE TABLE t%s (id int PRIMARY KEY, parent_id int REFERENCES t%s, children int NOT NULL DEFAULT 0,
                                 user_id int REFERENCES users, user_name text)', n, greatest(n - 1, 0))
FROM generate_series(0, 40) AS n \gexec
SELECT community_core.create_rollup('t' || n - 1, 'children', 'count(*)', 't' || n) FROM generate_series(1, 40) AS n;
SELECT community_core.audit_tables();
SELECT community_core.declare_people('users');
VACUUM ANALYZE;
SQL
    start_counting
    local database function
    for database in "$1_modules" "$1_tables"; do
        for function in "${@:3}"; do
            echo "SELECT * FROM community_core.$function();" >"$cluster/call.sql"
            PGDATABASE=$database instructions_each "$cluster/call.sql" 1 simple 1 >"$cluster/${database}_$function"
        done
    done
}
measure former "$former" status
measure present "$PG_CONFIG" status doctor

report_heading
for database in modules tables; do
    for function in status doctor; do
        report_rounds health "$function(), $database" 'status() of 0.7.0' 'k instructions' \
            "$cluster/present_${database}_$function" "$cluster/former_${database}_status" '<= 1.25' || failed=1
    done
done
exit "${failed:-0}"
