#!/usr/bin/env bash
# Measures reading the directory of founders among 100,000 members: a page by stage and industry, one member, a search.
# usage: benches/founders.sh        PG_CONFIG says which PostgreSQL; MEMBERS and SAMPLES scale it
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=benches/support/requests.sh
. benches/support/requests.sh
bin=$("${PG_CONFIG:?}" --bindir)
members=${MEMBERS:-100000} samples=${SAMPLES:-5}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off full_page_writes=off max_wal_size=8GB checkpoint_timeout=1h \
    shared_buffers=512MB autovacuum=off
export PGDATABASE=bench PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qXAt -v ON_ERROR_STOP=1 "$@"; }
"$bin/createdb" bench
psql -c "SET community_core.modules = 'founders'; CREATE EXTENSION community_core"
# The rows are there when the measurement starts. So the triggers that keep the directory need not run.
psql -v members="$members" <<'SQL'
SET session_replication_role = replica;
INSERT INTO auth.users (id)
SELECT ('00000000-0000-4000-8000-' || lpad(n::text, 12, '0'))::uuid FROM generate_series(1, :members) n;
INSERT INTO founders.community_profiles (user_id, display_name, stage, industry, bio)
SELECT id, md5(id::text), (ARRAY['idea', 'mvp', 'seed', 'growth'])[1 + n % 4],
       (ARRAY['health', 'energy', 'education', 'finance', 'food'])[1 + n % 5], 'Building thing ' || n % 1000
FROM (SELECT id, row_number() OVER (ORDER BY id) AS n FROM auth.users) AS u;
INSERT INTO founders.directory_entries (user_id, display_name, stage, industry, bio, is_listed, hides_nothing)
SELECT user_id, display_name, stage, industry, bio, true, true FROM founders.community_profiles;
VACUUM ANALYZE;
SQL

request() { member_request "$members" "$@"; }
member="('00000000-0000-4000-8000-' || lpad(:n::text, 12, '0'))::uuid"
request "SELECT * FROM founders.community_directory WHERE stage = 'seed' AND industry = 'health' ORDER BY display_name LIMIT 20" authenticated >"$cluster/page.sql"
request "SELECT * FROM founders.directory_entries WHERE stage = 'seed' AND industry = 'health' AND is_listed ORDER BY display_name LIMIT 20" postgres >"$cluster/plain.sql"
request "SELECT * FROM founders.community_directory WHERE user_id = $member" >"$cluster/member.sql"
request "SELECT * FROM founders.community_profiles WHERE user_id = $member" >"$cluster/profile.sql"
request "SELECT * FROM founders.search_members('thing ' || :n % 1000)" >"$cluster/search.sql"

share_a_core
failed=0
report_heading
within() { report_request founders "$1" "$2" 100 "$3" || failed=1; }
within 'the first 20 of a stage and an industry, by name' page 20000
compare_requests founders 'the first 20 of a stage and an industry' 'the same without policies' page plain 1000 '<= 1.2' || failed=1
within 'one member of the directory' member 2000
within 'one whole profile' profile 2000
within 'a search for words' search 50000
exit "$failed"
