//! Writes the bounds of a partition for a note, so that a reader can tell later which rows lay in it.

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

/// A restore changes the OID by which a hash partition names its table.
const BOUNDS: &str = "
SELECT coalesce(replace(pg_get_partition_constraintdef($1), format('satisfies_hash_partition(%L::oid', $2),
                        'satisfies_hash_partition($2'), 'true')";

const IS_IN_DEFAULT: &str = "
SELECT true FROM pg_partition_ancestors($1) JOIN pg_partitioned_table ON partdefid = relid";

/// Returns the condition that the rows of a partition meet. In it, `$2` stands for the OID of the recorded table.
pub fn of(partition: Oid, table: Oid) -> String {
    let read = || {
        Snapshot::Latest.run(|| query::values::<String>(BOUNDS, &[partition.into(), table.into()]))
    };
    // The rollback releases the locks, which a DROP would otherwise have to upgrade.
    run_and_roll_back(|| with_settings(&ENTRY_SETTINGS, read)).concat()
}

/// Seals the bounds of a truncated table, if it is a default partition or lies in one.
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
