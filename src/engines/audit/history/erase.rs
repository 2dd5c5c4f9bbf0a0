//! Erases the values of one row from its entries.

use super::record::Record;
use crate::engines::audit::log::erase::{erase_sealed, erase_unsealed};
use crate::engines::audit::log::{personal, seal};
use std::collections::BTreeSet;

/// Erases the values of a record. Returns the number of entries that lost them, and of those that keep them.
pub fn erase_record(record: &Record) -> (i64, i64) {
    let log = &record.log;
    seal::changing(log, || {
        // Rows of other tables can have the same key.
        let own = BTreeSet::from_iter(record.changes().into_iter().map(|change| change.entry));
        let erased = record
            .ids()
            .map(|id| personal::record(id))
            .map(|owner| {
                erase_sealed(log, &owner, Some(&own)) + erase_unsealed(log, &owner, Some(&own))
            })
            .sum();
        let kept = record
            .changes()
            .into_iter()
            .filter(|change| change.old.is_some() || change.new.is_some());
        (
            erased,
            BTreeSet::from_iter(kept.map(|change| change.entry)).len() as i64,
        )
    })
}
