//! Moves the sequence of a log's key behind its entries. Logical replication copies rows, but no sequences.

use crate::engines::audit::log::Log;
use crate::pg::catalog;
use crate::pg::transaction::advisory_lock::{self, Of};
use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::{self, Oid};

/// Finds the ascending sequence that column $2 of table $1 owns, if the table has pages. $3 asks for an unused one.
/// OFFSET keeps the planner from asking about other sequences, which raises an error if the owner may not read them.
const SEQUENCE: &str = "
SELECT seqrelid FROM (
    SELECT s.seqrelid FROM pg_attribute a
    JOIN pg_depend d ON (d.classid, d.refclassid, d.refobjid, d.refobjsubid) = ('pg_class'::regclass, 'pg_class'::regclass, $1, a.attnum)
    JOIN pg_sequence s ON s.seqrelid = d.objid AND s.seqincrement > 0
    WHERE a.attrelid = $1 AND a.attname = $2 AND pg_relation_size($1) > 0 OFFSET 0) AS own
WHERE CASE WHEN $3 THEN pg_sequence_last_value(seqrelid) IS NULL ELSE true END";

const ADVANCE: &str = "
SELECT setval($1, last) FROM (SELECT max(<key>)::int8 FROM ONLY <log> l) AS keys (last), pg_sequence s
WHERE s.seqrelid = $1 AND last BETWEEN s.seqmin AND s.seqmax AND (last <= pg_sequence_last_value($1)) IS NOT TRUE";

/// Advances the sequence if the log has a later key.
pub fn advance(log: &Log) {
    advance_if(log, false)
}

/// As [`advance`], if the sequence was never used. Otherwise this reads no entry, so it takes no predicate lock.
pub fn advance_unused(log: &Log) {
    advance_if(log, true)
}

fn advance_if(log: &Log, is_unused: bool) {
    if log.key_type() != crate::engines::audit::log::KeyType::Integer {
        return;
    }
    let arguments = [
        log.table.into(),
        log.spec.key.as_str().into(),
        is_unused.into(),
    ];
    log.owner_switch().run(|| {
        for sequence in catalog::values::<Oid>(SEQUENCE, &arguments) {
            // Without the lock, a second session could set the sequence back after the first has used it.
            let turn = Of::Row(sequence, 0);
            advisory_lock::take(turn, pg_sys::ExclusiveLock);
            latest_snapshot::reading(|| {
                catalog::values::<i64>(&log.sql(ADVANCE), &[sequence.into()])
            });
            advisory_lock::release(turn, pg_sys::ExclusiveLock);
        }
    });
}
