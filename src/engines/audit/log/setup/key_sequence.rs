//! Moves the sequence of a log's key behind its entries. Logical replication copies rows, but no sequences.

use crate::engines::audit::log::Log;
use crate::pg::catalog::{lookup, scan};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use pgrx::pg_sys::{self, Oid};

/// Checks whether log $1 has pages. $3 also asks that its sequence $2 was never used.
const MAY_LAG: &str =
    "SELECT pg_relation_size($1) > 0 AND (NOT $3 OR pg_sequence_last_value($2) IS NULL)";

const ADVANCE: &str = "
SELECT setval($1, last) FROM (SELECT max(<key>)::int8 FROM ONLY <log> l) AS keys (last), pg_sequence s
WHERE s.seqrelid = $1 AND s.seqincrement > 0 AND last BETWEEN s.seqmin AND s.seqmax AND (last <= pg_sequence_last_value($1)) IS NOT TRUE";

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
    let key = lookup::column_number(log.table, &log.spec.key);
    let sequences = key
        .into_iter()
        .flat_map(|key| scan::owned_sequences(log.table, key));
    let may_lag = |sequence: &Oid| {
        query::is_true(
            MAY_LAG,
            &[log.table.into(), (*sequence).into(), is_unused.into()],
        )
    };
    log.owner_switch().run(|| {
        for sequence in sequences.filter(may_lag) {
            // Without the lock, a second session could set the sequence back after the first has used it.
            let turn = LockTarget::Row(sequence, 0);
            advisory_lock::acquire(turn, pg_sys::ExclusiveLock);
            Snapshot::Latest.run(|| query::values::<i64>(&log.sql(ADVANCE), &[sequence.into()]));
            advisory_lock::release(turn, pg_sys::ExclusiveLock);
        }
    });
}
