#!/usr/bin/env bash
# Inserts many parents of a rollup in one statement. Under a deferred foreign key, or none, they must be recounted.
# usage: benches/new_parents.sh        PG_CONFIG says which PostgreSQL; ROUNDS and PARENTS scale it
set -euo pipefail
cd "$(dirname "$0")/.."
parents=${PARENTS:-20000}
export PGOPTIONS='-c client_min_messages=warning'
bin=$("${PG_CONFIG:-pg_config}" --bindir)
. scripts/cluster.sh
. scripts/report.sh
trap stop_cluster EXIT
start_cluster "$bin"
psql() { "$bin/psql" -X -q -v ON_ERROR_STOP=1 -d postgres "$@"; }
psql -c "SET community_core.modules = 'none'; CREATE EXTENSION community_core"

declare -A keys=([immediate]='REFERENCES topics' [deferred]='REFERENCES topics DEFERRABLE INITIALLY DEFERRED' [no]='')
for _ in $(seq "${ROUNDS:-7}"); do
    for kind in "${!keys[@]}"; do
        psql -o /dev/null <<SQL | sed -n 's/^Time: \([0-9.]*\) ms.*/\1/p' >>"$cluster/$kind"
DROP TABLE IF EXISTS replies, topics;
CREATE TABLE topics (id int PRIMARY KEY, replies int NOT NULL DEFAULT 0);
CREATE TABLE replies (topic_id int ${keys[$kind]});
CREATE INDEX ON replies (topic_id);
SELECT community_core.create_rollup('topics', 'replies', 'count(*)', 'replies', '{topic_id}');
\\timing on
INSERT INTO topics SELECT generate_series(1, $parents);
SQL
    done
done

failed=0
report_heading
for kind in deferred no; do
    report_rounds new_parents "$parents new parents, $kind foreign key" 'an immediate key' ms \
        "$cluster/$kind" "$cluster/immediate" '<= 2.5' || failed=1
done
exit "$failed"
