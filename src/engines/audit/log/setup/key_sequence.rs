//! Advances the sequence of an audit log's primary key past the existing rows. Logical replication
//! copies rows but not sequences, so a promoted replica would otherwise generate duplicate keys.

use crate::engines::audit::log::Log;
use crate::pg::catalog::{estimate, lookup, scan};
use crate::pg::last_value;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use pgrx::pg_sys::{self, Oid};

const ADVANCE: &str = "
SELECT setval($1, last) FROM (SELECT max(<key>)::int8 FROM ONLY <log> l) AS keys (last), pg_sequence s
WHERE s.seqrelid = $1 AND s.seqincrement > 0 AND last BETWEEN s.seqmin AND s.seqmax AND (last <= pg_sequence_last_value($1)) IS NOT TRUE";

/// Sets the sequence to the log's greatest key, if it is behind that key.
pub fn advance(log: &Log) {
    advance_if(log, false)
}

/// Sets the sequence to the log's greatest key, but only if it has never been used. Otherwise no
/// log row is read, so a SERIALIZABLE writer acquires no predicate lock on the log.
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
        estimate::has_pages(log.table) && !(is_unused && last_value::was_used(*sequence))
    };

    log.owner_switch().run(|| {
        for sequence in sequences.filter(may_lag) {
            // Without the lock, two sessions could both decide to set the sequence to 100. The
            // slower one would set it back after the other has already generated key 101.
            let turn = LockTarget::Row(sequence, 0);
            advisory_lock::acquire(turn, pg_sys::ExclusiveLock);
            Snapshot::Latest.run(|| query::values::<i64>(&log.sql(ADVANCE), &[sequence.into()]));
            advisory_lock::release(turn, pg_sys::ExclusiveLock);
        }
    });
}
