#!/usr/bin/env bash
# Compares a member's INSERT into a module's table with and without input validation, and with and
# without a quota. Commits do not wait for the disk.
# usage: benches/input.sh        PG_CONFIG says which PostgreSQL; SAMPLES and REQUESTS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. scripts/report.sh
. scripts/requests.sh
bin=$("${PG_CONFIG:?}" --bindir)
requests=${REQUESTS:-2000}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
"$bin/psql" -qX -o /dev/null -v ON_ERROR_STOP=1 <<'SQL'
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
SELECT community_core.install_module('forum', 'forum_' || side) FROM unnest('{ruled,plain,counted,uncounted}'::text[]) side;
SELECT community_core.install_module('tenancy', 'tenancy_' || side) FROM unnest('{ruled,plain}'::text[]) side;
SELECT community_core.drop_value_rules('forum_plain.community_posts'), community_core.drop_value_rules('tenancy_plain.customers');
DROP TRIGGER zz_count_quota ON forum_ruled.community_posts;
DROP TRIGGER zz_count_quota ON forum_uncounted.community_posts;
INSERT INTO auth.users (id) SELECT ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid FROM generate_series(1, 200) n;
SELECT set_config('request.jwt.claims', json_build_object('sub', id, 'role', 'authenticated')::text, true),
       tenancy_ruled.create_organization('Acme', id::text), tenancy_plain.create_organization('Acme', id::text)
FROM auth.users;
ANALYZE auth.users;
SQL
for side in ruled plain counted uncounted; do
    member_request 200 "INSERT INTO forum_$side.community_posts (title, category, content)
        VALUES ('Cold emails', 'sales', 'How do you write them, and how many do you send in a week?')" >"$cluster/post.$side.sql"
done
for side in ruled plain; do
    member_request 200 "INSERT INTO tenancy_$side.customers (name, email, company, status)
        VALUES ('José García', 'jose@example.org', 'The Mill', 'active')" >"$cluster/customer.$side.sql"
done

share_a_core
failed=0
report_heading
for row in post customer; do
    compare_requests input "a single INSERT of a $row" 'no value rules' $row.ruled $row.plain "$requests" '<= 1.05' || failed=1
done
compare_requests input 'a single INSERT under a quota' 'no quota' post.counted post.uncounted "$requests" ''
exit "$failed"
