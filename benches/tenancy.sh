#!/usr/bin/env bash
# Measures the cost of row-level security. A member reads their organization's newest 50 rows, among
# 5,000,000 rows of 10,000 organizations. For comparison, the tables' owner runs the same query with
# an explicit filter.
# usage: benches/tenancy.sh        PG_CONFIG says which PostgreSQL; ROWS, ORGANIZATIONS and SAMPLES scale it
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
rows=${ROWS:-5000000} organizations=${ORGANIZATIONS:-10000} samples=${SAMPLES:-20}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off full_page_writes=off max_wal_size=8GB checkpoint_timeout=1h \
    shared_buffers=512MB autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
"$bin/createdb" bench
psql -c "SET community_core.modules = 'tenancy'; CREATE EXTENSION community_core"
# The rows are there when the measurement starts, so nothing that fires on writing matters here.
psql -v rows="$rows" -v organizations="$organizations" <<'SQL'
SET session_replication_role = replica;
\i benches/load/drop_indexes.sql
INSERT INTO auth.users (id, email)
SELECT ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid, n || '@x.test'
FROM generate_series(1, :organizations) n;
INSERT INTO tenancy.organizations (id, name, slug, admin_count)
SELECT ('00000000-0000-4000-9000-' || lpad(n::text, 12, '0'))::uuid, 'O', 'o' || n, 1
FROM generate_series(1, :organizations) n;
INSERT INTO tenancy.profiles (id, email, organization_id, role)
SELECT u.id, u.email, replace(u.id::text, '-8000-', '-9000-')::uuid, 'admin' FROM auth.users u;
-- Spread, so that the rows of one organization lie on as many pages.
INSERT INTO tenancy.customers (organization_id, name, status, created_at)
SELECT ('00000000-0000-4000-9000-' || lpad((1 + n % :organizations)::text, 12, '0'))::uuid,
       'Customer ' || n, 'active', timestamptz '2026-01-01' + n * interval '1 second'
FROM generate_series(1, :rows) n;
\i benches/load/create_indexes.sql
VACUUM ANALYZE;
SQL

# Both sides set the claims. Each organization has one member.
request() {
    member_request "$organizations" "SELECT id, name, email, company, status, total_revenue, created_at
FROM tenancy.customers $1 ORDER BY created_at DESC LIMIT 50"
}
request '' >"$cluster/with.sql"
request "WHERE organization_id = ('00000000-0000-4000-9000-' || lpad(:n::text, 12, '0'))::uuid AND (deleted_at IS NULL OR deleted_at > now())" \
    >"$cluster/without.sql"

share_a_core
failed=0
report_heading
for mode in prepared simple; do
    for _ in $(seq "$samples"); do
        request_time with authenticated 500 "$mode" >>"$cluster/$mode.with"
        request_time without postgres 500 "$mode" >>"$cluster/$mode.without"
    done
    report_rounds tenancy "a request for the newest 50 rows, $mode statements" 'the same without policies' us \
        "$cluster/$mode.with" "$cluster/$mode.without" || failed=1
done
start_counting
for mode in prepared simple; do
    report_row tenancy "a request for the newest 50 rows, $mode statements" 'the same without policies' 'k instructions' \
        "$(request_instructions with authenticated 200 "$mode")" "$(request_instructions without postgres 200 "$mode")" '' '<= 1.2' || failed=1
done
exit "$failed"
