#!/usr/bin/env bash
# Counts the instructions of status() and doctor(). One database has all modules. The other has 40
# audited tables, each with a counter and two open questions about personal data.
# usage: benches/health.sh        PG_CONFIG says which PostgreSQL
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. benches/support/report.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:?}" --bindir)
trap stop_cluster EXIT
start_cluster "$bin"
psql() { PGOPTIONS='-c client_min_messages=error' "$bin/psql" -qX -o /dev/null -v ON_ERROR_STOP=1 "$@"; }

psql -d postgres -c "CREATE DATABASE modules" -c "CREATE DATABASE tables"
psql -d modules -c 'CREATE EXTENSION community_core' -c 'VACUUM ANALYZE'
psql -d tables <<'SQL'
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

declare -A limits=([modules]=1660000 [tables]=1062000)
report_heading
start_counting
for database in modules tables; do
    for function in status doctor; do
        echo "SELECT * FROM community_core.$function();" >"$cluster/call.sql"
        count=$(PGDATABASE=$database instructions_each "$cluster/call.sql" 1 simple 1)
        report_limit health "$function(), $database" 'k instructions' "$count" "${limits[$database]}" || failed=1
    done
done
exit "${failed:-0}"
