//! Prints a partition's bounds as SQL, to be stored in a note (metadata in an audit log).
//!
//! Dropping or truncating the partition `orders_2024` removes rows without logging each one. With
//! its bounds, `verify_recording` can tell those rows from others that are missing from `orders`.

use super::gap;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log::ENTRY_SETTINGS;
use crate::engines::audit::log::note::NoteEvent;
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::lookup;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::run_and_roll_back;
use pgrx::pg_sys::Oid;

/// Prints the constraint of partition $1. That of a hash partition contains the OID of its table
/// ($2), which a restore changes, so the OID is replaced by the literal text `$2`.
const BOUNDS: &str = "
SELECT coalesce(replace(pg_get_partition_constraintdef($1), format('satisfies_hash_partition(%L::oid', $2),
                        'satisfies_hash_partition($2'), 'true')";

const IS_IN_DEFAULT: &str = "
SELECT true FROM pg_partition_ancestors($1) JOIN pg_partitioned_table ON partdefid = relid";

/// Returns the SQL condition that the rows of a partition meet. Whoever runs it must pass the OID
/// of the audited `table` as `$2`, which a hash partition's condition uses.
pub fn of(partition: Oid, table: Oid) -> String {
    let read = || {
        Snapshot::Latest.run(|| query::values::<String>(BOUNDS, &[partition.into(), table.into()]))
    };
    // Roll back to release the locks that printing the constraint acquires. A DROP of the partition
    // would otherwise have to upgrade them.
    run_and_roll_back(|| with_settings(&ENTRY_SETTINGS, read)).concat()
}

/// Writes a note with the bounds of a truncated table, if it is a default partition or a
/// subpartition of one. They cannot be read later, because each new partition narrows them.
pub fn note_truncation(partition: Oid) {
    if !Snapshot::Latest.run(|| query::is_true(IS_IN_DEFAULT, &[partition.into()])) {
        return;
    }

    let recorded = |table| Table::of(table).zip(store::read::<Recording>(table));
    if let Some((table, recording)) = lookup::ancestors(partition)
        .into_iter()
        .rev()
        .find_map(recorded)
    {
        let event = NoteEvent::DefaultTruncated {
            table: gap::identity(&table),
            bounds: of(partition, table.oid),
        };
        gap::write_note(
            &table,
            &recording,
            event,
            "a default partition was truncated",
        );
    }
}
