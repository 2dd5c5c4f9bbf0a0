#!/usr/bin/env bash
# Counts the bytes and instructions of the four main features. Unlike times, these are repeatable on
# a busy machine. One client runs prepared statements. callgrind hides the processor's SHA
# instructions, so hashing costs less on most servers than it does here. The alternatives are those
# of audit_tables.sh, counter.sh and pair.sh.
# usage: benches/costs.sh        PG_CONFIG says which PostgreSQL; PROFILES names a folder that gets callgrind's profiles
set -euo pipefail
cd "$(dirname "$0")/.."
# shellcheck source=benches/support/report.sh
. benches/support/report.sh
# shellcheck source=scripts/cluster.sh
. scripts/cluster.sh
# shellcheck source=benches/support/instructions.sh
. benches/support/instructions.sh
bin=$("${PG_CONFIG:-pg_config}" --bindir)
rows=20000 people=2000 failed=0
trap stop_cluster EXIT
start_cluster "$bin" fsync=off autovacuum=off checkpoint_timeout=1h max_wal_size=8GB
export PGDATABASE=postgres PGOPTIONS='-c client_min_messages=warning'
PGOPTIONS+=' -c request.jwt.claims={"sub":"00000000-0000-4000-8000-000000000001"}'
sql() { "$bin/psql" -XAtq -v ON_ERROR_STOP=1 "$@"; }
# in_schema SCHEMA COMMAND ...
in_schema() { PGOPTIONS="$PGOPTIONS -c search_path=$1" "${@:2}"; }

for side in plain ours; do
    sql -c "CREATE SCHEMA ${side}_tpcb"
    in_schema "${side}_tpcb" "$bin/pgbench" -i -q 2>/dev/null
done
sql -o /dev/null -v rows=$rows -v people=$people -f benches/load/costs.sql

set_context="SELECT set_config('community_core.audit_context', gen_random_uuid()::text, true)"
update="\\set id random(1, $rows)
UPDATE accounts SET cents = cents + 1 WHERE id = :id AND ($set_context) IS NOT NULL;"

# store SIDE LOG_SCHEMA: measures the disk space of an entry, and the WAL of its transaction.
# The updates come from 1,000 users, because an index on the actors compresses the entries of a single one.
store() {
    local start set_user="set_config('request.jwt.claims', json_build_object('sub', md5(:user::text)::uuid)::text, true)"
    local script="\\set user random(1, 1000)"$'\n'"${update%;} AND (SELECT $set_user) IS NOT NULL"
    start=$(sql -c 'SELECT pg_current_wal_insert_lsn()')
    in_schema "$1_narrow" "$bin/pgbench" -n -M prepared -t $rows --random-seed=1 -f - <<<"$script" >/dev/null 2>&1
    sql -c "SELECT (pg_current_wal_insert_lsn() - '$start') / $rows" >"$cluster/wal.$1"
    sql -c "SELECT bytes_of_log('$2') / count(*) FROM $2.audit_log" >"$cluster/disk.$1"
}
# count_runs RUNS PROTOCOL UNCOUNTED WORK SIDE LINE ...: counts the instructions of a script for pgbench, in the schema SIDE_WORK.
count_runs() {
    printf '%s\n' '\set turn :turn + 1' "${@:6}" >"$cluster/script.sql"
    in_schema "$5_$4" instructions_each "$cluster/script.sql" "$1" "$2" "$3" >"$cluster/$4.$5"
    [ -z "${PROFILES:-}" ] || install -D -m 644 "$cluster/profile" "$PROFILES/$4.$5"
}
# count WORK SIDE LINE ...
count() {
    # The audit logs get more runs, so that the page splits of their indexes average out.
    local runs=200
    [[ $1 != narrow && $1 != tpcb ]] || runs=800
    count_runs $runs prepared 200 "$@"
}
# row WORK RIVAL UNIT FILE MUST
row() { report_rounds costs "$1" "$2" "$3" "$cluster/$4.ours" "$cluster/$4.plain" "<= $5" || failed=1; }

report_heading
store plain plain_narrow
store ours ours_narrow_audit
row 'entry of 3 columns on disk' 'plain log' bytes disk 2.15
row 'WAL of an update of 3 columns' 'plain log' bytes wal 2.0
[ -z "${README_ONLY:-}" ] || exit "$failed"

start_counting
for side in plain ours; do
    count narrow $side "$update"
    count tpcb $side "$("$bin/pgbench" --show-script tpcb-like 2>&1 | sed "s/:scale/1/; s/^BEGIN;/&\n$set_context;/")"
done
row 'update of 3 columns' 'plain log' 'k instructions' narrow 1.30
row 'TPC-B' 'plain log' 'k instructions' tpcb 1.23

# The first file fills the caches. The second is so large that nearly all hashes spill to a temporary file.
copied=5200
seq -f "%.0f	new customer	0" 1 10 >"$cluster/rows1"
seq -f "%.0f	new customer	0" 11 $((10 + copied)) >"$cluster/rows2"
for side in plain ours; do
    count_runs 1 simple 1 copy $side 'BEGIN;' "$set_context;" "COPY accounts FROM '$cluster/rows:turn';" 'COMMIT;'
    awk -v rows=$copied '{ print $1 / rows }' "$cluster/copy.$side" >"$cluster/copied_row.$side"
done
row 'row of a COPY' 'plain log' 'k instructions' copied_row 1.41

# callgrind counts one process, so no parallel worker may help.
serial='SET max_parallel_workers_per_gather = 0;'
count_runs 1 simple 1 actors ours "$serial" "SELECT count(*) FROM community_core.verify_audit('ours_actors_audit.audit_log');"
count_runs 1 simple 1 actors plain "$serial" "SELECT count(sha256(convert_to(l::text, 'UTF8'))) FROM audit_log l;"
row 'verification of 1,000 entries' 'hashing the plain log' 'k instructions' actors 4.22

count_runs 40 prepared 10 actors ours "SELECT community_core.erase_audit_actor(:turn::text, 'ours_actors_audit.audit_log');"
count_runs 40 prepared 10 actors plain 'UPDATE audit_log SET actor_id = NULL, context = NULL WHERE actor_id = :turn::text;'
row 'erasure of an actor from 20 entries' 'an UPDATE of the plain log' 'k instructions' actors 4.54

# The audit guide's recipe for an IP address or a reason, applied to the same log.
mv "$cluster/narrow.ours" "$cluster/without_details"
sql -o /dev/null -f benches/load/audit_details.sql
PGOPTIONS+=' -c request.audit_details={"ip":"192.0.2.1","reason":"Refund"}' PROFILES=${PROFILES:+$PROFILES/details} \
    count narrow ours "$update"
report_rounds costs 'update with request details' 'the audited update' 'k instructions' "$cluster"/{narrow.ours,without_details}

two="(ARRAY['00000000-0000-4000-8000-00000000000a', '00000000-0000-4000-8000-00000000000b']::uuid[])"
turns=('\set event :turn / 2' '\set side :turn % 2')
choose="INSERT INTO choices VALUES (:event, ${two}[1 + :side], ${two}[2 - :side], true)"
count pair ours "${turns[@]}" "$choose;"
count pair plain "${turns[@]}" "WITH choice AS ($choose RETURNING *), told AS (
    INSERT INTO state AS s SELECT event, LEAST(chooser, target), GREATEST(chooser, target), chooser < target, chooser > target FROM choice
    ON CONFLICT (event, low, high) DO UPDATE SET low_yes = s.low_yes OR excluded.low_yes, high_yes = s.high_yes OR excluded.high_yes
    RETURNING s.*)
    INSERT INTO matches SELECT event, low, high FROM told WHERE low_yes AND high_yes ON CONFLICT DO NOTHING;"
row 'mutual choice' 'one upsert by hand' 'k instructions' pair 1.0

count history ours "SELECT * FROM community_core.audit_history('ours_history.accounts', :turn::text);"
count history plain "SELECT id, created_at, actor_id, operation, old_data, new_data, transaction_id, context FROM audit_log
                     WHERE table_name = 'accounts' AND record_id = :turn::text ORDER BY id;"
row 'history of 3 entries' 'plain log' 'k instructions' history 2.05

withdraw="UPDATE public.consent_preferences SET enabled = false WHERE user_id = md5(:n::text)::uuid AND category = 'benchmarks';"
count withdrawal ours '\set n 2 * :turn' "$withdraw"
sql -c 'ALTER TABLE consent_preferences DISABLE TRIGGER benchmark_irs_by_stage_update'
count withdrawal plain '\set n 2 * :turn + 1' "$withdraw"
row 'withdrawal of a consent' 'the UPDATE without a benchmark' 'k instructions' withdrawal 1.45

for side in plain careful ours; do
    count counter $side 'INSERT INTO likes (post_id) VALUES (:turn);'
done
report_rounds costs 'counted insert' 'row trigger' 'k instructions' "$cluster"/counter.{ours,plain}
report_rounds costs 'counted insert' 'careful row trigger' 'k instructions' "$cluster"/counter.{ours,careful} '<= 1.05' || failed=1
for side in careful ours; do
    count counter $side 'DELETE FROM likes WHERE id = :turn;'
done
report_rounds costs 'counted delete' 'careful row trigger' 'k instructions' "$cluster"/counter.{ours,careful} '<= 1.05' || failed=1

restart_cluster
for side in careful ours; do
    broken=$(sql -c "SELECT broken_guarantees('${side}_counter')")
    [ -z "$broken" ] || { echo "costs: the counter in ${side}_counter is wrong after: $broken" >&2; exit 2; }
done
# The simple trigger shows that the test can fail. It passes only the first of the eight situations.
[ "$(sql -c "SELECT count(*) FROM broken_guarantees('plain_counter')")" = 7 ] ||
    { echo 'costs: broken_guarantees() misjudges the simple row trigger' >&2; exit 2; }
is_correct="SELECT (SELECT count(*) FROM ours_pair.matches) = (SELECT count(*) FROM plain_pair.matches)
                   AND EXISTS (SELECT FROM ours_narrow_audit.audit_log WHERE details ~ 'Refund')
                   AND (SELECT count(*) FROM ours_copy_audit.audit_log) = 10 + $copied
                   AND NOT EXISTS (SELECT FROM ours_actors_audit.audit_log WHERE actor_id IS NOT NULL)
                   AND NOT EXISTS (SELECT FROM community_core.verify_audit())"
[ "$(sql -c "$is_correct")" = t ] || { echo 'costs: matches, details, entries or erasures are missing, or a log does not verify' >&2; exit 2; }
exit "$failed"
