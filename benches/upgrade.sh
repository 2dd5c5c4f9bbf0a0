#!/usr/bin/env bash
# Measures the longest wait of a request during the update from each release since 0.3.0, with 100,000 rows in each table
# and with 10,000. The wait must not grow with the rows.
# Also counts the deadlocks of each update under the load of pgrx-tests/requests/mixed_load.sql.
# usage: benches/upgrade.sh        PG_CONFIG says which PostgreSQL; ROWS and ROUNDS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
. scripts/cluster.sh
. benches/support/report.sh
bin=$("${PG_CONFIG:?}" --bindir)
rows=${ROWS:-100000} rounds=${ROUNDS:-3}
trap stop_cluster EXIT
start_cluster "$bin" fsync=off full_page_writes=off max_wal_size=8GB shared_buffers=512MB autovacuum=off
export PGOPTIONS='-c client_min_messages=warning'
psql() { "$bin/psql" -qX -o /dev/null -v ON_ERROR_STOP=1 "$@"; }
stored() { tar -xzOf "pgrx-tests/releases/$1.tar.gz" "./$2"; }
version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml | head -n 1)
mapfile -t releases < <(basename -s .tar.gz pgrx-tests/releases/*.tar.gz | grep -vxF -e 0.2.0 -e "$version" | sort -V)

# Loads the database of release $1 as `site`.
load_site() {
    stored "$1" install.sql >"$("$PG_CONFIG" --sharedir)/extension/community_core--$1.sql"
    psql -d postgres -c 'DROP DATABASE IF EXISTS site' -c 'DROP DATABASE IF EXISTS tenth' -c 'CREATE DATABASE site'
    stored "$1" database.sql | psql -d site
    # The site's rows take the place of the stored ones. The engines' own tables and the logs stay.
    psql -d site -f pgrx-tests/support/assertions.sql -f - <<'SQL'
SET session_replication_role = replica;
SELECT format('DELETE FROM %I.%I', schemaname, tablename) FROM pg_tables
WHERE replace(schemaname, '_private', '') IN (SELECT schema FROM community_core.modules())
  AND tablename !~ '^irs_by_group|_(head|seal|mutual)$' AND to_regclass(format('%I.%I', schemaname, tablename || '_seal')) IS NULL \gexec
SQL
}

# The requests must use a table that the update locks, or they never wait.
cat >"$cluster/requests.sql" <<'SQL'
\set person random(1, 20)
UPDATE auth.users SET updated_at = now() WHERE id = test.id(:person);
SELECT count(*) FROM spaces.post_tags JOIN spaces.posts p ON p.id = post_id WHERE p.id = test.id(:person);
SELECT FROM spaces.spaces, linkup.linkups LIMIT 1;
INSERT INTO forum.community_posts (author_id, content) VALUES (test.id(:person), 'Hello');
UPDATE tenancy.customers SET company = md5(random()::text) WHERE id = test.id(:person) RETURNING id \gset
SELECT FROM spaces.payment_methods, spaces.payout_accounts LIMIT 1;
\sleep 10 ms
SQL

# Prints the milliseconds of the slowest request while a copy of database $1 is updated.
longest_wait() {
    psql -d postgres -c 'DROP DATABASE IF EXISTS bench WITH (FORCE)' -c "CREATE DATABASE bench TEMPLATE $1 STRATEGY FILE_COPY"
    # Otherwise the kernel writes the copy to disk during the update.
    sync --file-system "$cluster"
    rm -f "$cluster"/waits.*
    "$bin/pgbench" -n -c 2 -T 3600 -f "$cluster/requests.sql" -l --log-prefix "$cluster/waits" bench >"$cluster/pgbench" 2>&1 &
    local requests=$!
    psql -d bench -c 'SELECT pg_sleep(1)' -c 'ALTER EXTENSION community_core UPDATE' -c 'CALL community_core.catch_up()' -c 'SELECT pg_sleep(1)'
    # This signal ends pgbench as if its time were over. A failed request makes it exit with an error.
    kill -ALRM "$requests"
    wait "$requests" || { cat "$cluster/pgbench" >&2; return 1; }
    awk '$3 > longest { longest = $3 } END { print longest / 1000 }' "$cluster"/waits.*
}

# Prints the deadlocks of the update of a copy of `site`, and of the requests beside it.
deadlocks() {
    psql -d postgres -c 'DROP DATABASE IF EXISTS bench WITH (FORCE)' -c 'CREATE DATABASE bench TEMPLATE site'
    psql -d bench -f pgrx-tests/requests/mixed_load.sql
    local module scripts=()
    for module in founders forum linkup spaces tenancy; do
        echo "CALL test.act('$module')" >"$cluster/$module.sql"
        scripts+=(-f "$cluster/$module.sql")
    done
    "$bin/pgbench" -n -c 8 -T 3600 "${scripts[@]}" bench >"$cluster/pgbench" 2>&1 &
    local requests=$!
    psql -d bench -c 'SELECT pg_sleep(1)' -c 'ALTER EXTENSION community_core UPDATE' -c 'SELECT pg_sleep(1)'
    kill -ALRM "$requests"
    wait "$requests" || { cat "$cluster/pgbench" >&2; return 1; }
    "$bin/psql" -XAt -d bench -c 'SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()'
}

PGDATABASE=postgres report_heading
failed=0
for release in "${releases[@]}"; do
    load_site "$release"
    count=$(deadlocks)
    report_row upgrade "update from $release under the mixed load: deadlocked" 'the update itself' transactions "$count" 1 '' '<= 0' || failed=1
    psql -d site -v size=$((rows / 10)) -f pgrx-tests/requests/site/all.sql
    psql -d postgres -c 'CREATE DATABASE tenth TEMPLATE site STRATEGY FILE_COPY'
    psql -d site -v size="$rows" -f pgrx-tests/requests/site/all.sql
    for _ in $(seq "$rounds"); do
        for database in tenth site; do longest_wait "$database" >>"$cluster/$database-$release"; done
    done
    work="longest wait of a request, update from $release"
    report_rounds upgrade "$work" 'a tenth of the rows' ms "$cluster/site-$release" "$cluster/tenth-$release" '<= 1.5' || failed=1
done
exit "$failed"
