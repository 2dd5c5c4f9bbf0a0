#!/usr/bin/env bash
# Measures how long a tenant is paused while scripts/move-tenant moves it to another server and two
# clients write. The rows are copied before the pause, so ten times as many must not lengthen it much.
# usage: benches/move_tenant.sh        PG_CONFIG says which PostgreSQL; ROUNDS and ROWS scale it. Needs PgBouncer
set -euo pipefail
cd "$(dirname "$0")/.."
rounds=${ROUNDS:-3} rows=${ROWS:-10000} failed=0
bin=$("${PG_CONFIG:-pg_config}" --bindir)
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=pgrx-tests/drivers/two-servers.sh
. pgrx-tests/drivers/two-servers.sh
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
scripts/setup-packages 'the move of a tenant' pgbouncer
trap stop_servers EXIT
start_servers synchronous_commit=on

for round in $(seq "$rounds"); do
    for size in "$rows" $((10 * rows)); do
        tenant=tenant_${round}_$size
        create_tenant "$tenant" "$size"
        start_writers "$tenant"
        move "$tenant" | sed -n 's/.*the tenant waited \([0-9]*\) ms/\1/p' >>"$work/pause.$size"
        stop_writers
        if [ "$(sql 1 <<<"SELECT count(*) FROM $tenant.likes")" != $((size + $(wc -l <"$work/acknowledged"))) ]; then
            echo 'the moved tenant lacks acknowledged writes'
            failed=1
        fi
    done
done

report_heading
report_limit move_tenant "the pause of a tenant with $rows audited rows" ms "$(median <"$work/pause.$rows")" 2000 || failed=1
report_rounds move_tenant "the pause of a tenant with $((10 * rows)) audited rows" "$rows rows" ms \
    "$work/pause.$((10 * rows))" "$work/pause.$rows" '<= 3' || failed=1
exit "$failed"
