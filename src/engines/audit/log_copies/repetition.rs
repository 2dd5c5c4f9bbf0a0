//! Stores the calls of `erase_person` and `erase_audit_record`, to repeat them at the commit.
//!
//! An application blanks `users.name` and calls `erase_person`, but its ORM sends the UPDATE only
//! at the commit. That UPDATE's entry (its row in the audit log) contains the name again. A row
//! trigger that erases `OLD` has the same problem, because a statement's entries are written last.
//!
//! A *position* is an index into the transaction's buffer of entries in [`unsealed`]. It shows
//! whether an entry was written before or after a call, whatever key and timestamps the log has.

use super::entries;
use super::logged_table::LoggedTable;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::history::reader::HistoryReader;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::removal::queue::postponed;
use crate::engines::audit::log::sealing::unsealed;
use crate::engines::audit::log::{Log, personal};
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::spec::{Recording, key_columns};
use crate::pg::catalog::{self, lookup};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction;
use crate::pg::transaction::deferred::{self, Stage};
use crate::pg::transaction::savepoint_list::SavepointList;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet, HashSet};

const BYTES_PER_CALL: usize = 512;

static ERASED_ROWS: ErasureCalls = ErasureCalls::empty();

/// Makes the commit erase, as the current user, the entries that the transaction writes from now on
/// about the rows with these primary keys.
pub fn erase_rows_at_commit(table: Oid, keys: impl IntoIterator<Item = String>) {
    let target = ErasureTarget::of(table);
    for key in keys {
        ERASED_ROWS.add(target.clone(), key);
    }
    deferred::at_commit(Stage::RepeatedRecords, || {
        ERASED_ROWS.repeat(erase_later_entries)
    });
}

/// Erases the entries that the transaction has written about the rows since their erasure.
fn erase_later_entries(rows: &ErasedRows) {
    let mut chosen = BTreeMap::new();
    rows.each_with_later_entries(|key, later| {
        // Stop where an INSERT, or an UPDATE of the primary key, gives the key to another row.
        let own = later.into_iter().take_while(|entry| entry.existed);
        let ids: BTreeSet<_> = own.map(|entry| entry.id).collect();
        if !ids.is_empty() {
            chosen.insert(key.clone(), ids);
        }
    });

    if !chosen.is_empty()
        && let Some(logged) = rows.target.logged()
    {
        if logged.postpones_erasure() {
            postponed::refuse(&logged.layout.log);
        }
        entries::erase(&logged, chosen);
    }
}

/// What calls must have in common to be repeated together.
#[derive(Clone, PartialEq)]
pub struct ErasureTarget {
    pub table: Oid,
    /// The table's log at the time of the call. `None` unless the table was audited as erasable.
    log: Option<Oid>,
    role: Oid,
    /// The attribute numbers of the primary key, which survive a rename.
    key_numbers: Vec<i16>,
    /// How often migrations had replaced or recomputed the primary key, according to the log.
    former_keys: Option<usize>,
}

impl ErasureTarget {
    pub fn of(table: Oid) -> ErasureTarget {
        let log = match store::read::<Recording>(table) {
            Some(spec) if spec.erasable => audited_tables::log_of(&catalog::open(table), &spec),
            _ => None,
        };
        let mut target = ErasureTarget {
            table,
            log,
            role: catalog::current_user(),
            key_numbers: key_numbers(table),
            former_keys: None,
        };
        target.former_keys = target.count_former_keys();
        target
    }

    /// Describes the table's entries in `log`, unless the transaction has dropped that log.
    pub fn logged(&self) -> Option<LoggedTable> {
        Log::look_up(self.log?).ok()?;
        Some(LoggedTable::of(HistoryReader::of(self.table, self.log)))
    }

    fn count_former_keys(&self) -> Option<usize> {
        Some(self.logged()?.timeline().former_keys.len())
    }

    /// Checks that the table and its log still exist, and that the primary key is the same. After a
    /// migration has replaced it, key 7 may identify another person's row.
    fn has_same_key(&self) -> bool {
        Table::of(self.table).is_some()
            && key_numbers(self.table) == self.key_numbers
            && self.count_former_keys() == self.former_keys
    }
}

fn key_numbers(table: Oid) -> Vec<i16> {
    let names = key_columns(table).into_iter();
    names
        .filter_map(|name| lookup::column_number(table, &name))
        .collect()
}

struct ErasureCall {
    target: ErasureTarget,
    key: String,
    position: usize,
}

/// The calls of one SQL function in one transaction, oldest first.
pub struct ErasureCalls(SavepointList<ErasureCall>);

impl ErasureCalls {
    pub const fn empty() -> ErasureCalls {
        ErasureCalls(SavepointList::empty())
    }

    pub fn add(&'static self, target: ErasureTarget, key: String) {
        // On a standby, this raises 25006 even if the call has found nothing to erase.
        transaction::current_subtransaction();

        let bytes = BYTES_PER_CALL + key.len();
        let call = ErasureCall {
            target,
            key,
            position: unsealed::end_of_entries(),
        };
        self.0.push_sized(call, bytes);
    }

    /// Runs `erase` once for each table and calling role, as that role. Empties the list. Omits the
    /// calls after which the transaction has written no entry.
    pub fn repeat(&self, erase: impl Fn(&ErasedRows)) {
        let mut groups = Vec::<ErasedRows>::new();
        let mut seen = HashSet::new();
        // Only the last call for a key counts, because it has erased all entries before it.
        for call in self.0.take().rev() {
            if !seen.insert((call.target.table, call.key.clone()))
                || call.position == unsealed::end_of_entries()
            {
                continue;
            }
            if let Some(group) = groups.iter_mut().find(|group| group.target == call.target) {
                group.positions.insert(call.key, call.position);
            } else {
                groups.push(ErasedRows {
                    target: call.target,
                    positions: BTreeMap::from([(call.key, call.position)]),
                });
            }
        }

        for group in groups {
            as_owner(group.target.role, || {
                if group.target.has_same_key() {
                    erase(&group);
                }
            });
        }
    }
}

/// The rows of one table whose erasure must be repeated.
pub struct ErasedRows {
    pub target: ErasureTarget,
    /// The position of the last call for each primary key.
    positions: BTreeMap<String, usize>,
}

impl ErasedRows {
    pub fn keys(&self) -> Vec<String> {
        self.positions.keys().cloned().collect()
    }

    /// Passes each key to `visit`, with the erasable entries that this transaction has written
    /// about it since its call, oldest first. Keys without such entries may be omitted.
    pub fn each_with_later_entries(&self, mut visit: impl FnMut(&String, Vec<LogEntry>)) {
        let Some(mut logged) = self.target.logged() else {
            return;
        };
        // The caller of `erase_person` needs no privilege on the log.
        logged.role = logged.layout.log.owner;

        let keys = self.keys();
        let subjects: Vec<_> = keys.iter().map(|key| personal::record(key)).collect();
        let written = unsealed::positions(logged.layout.log.table, &subjects);
        if written.is_empty() {
            return;
        }

        for batch in keys.chunks(unsealed::BATCH_SIZE) {
            let mut by_key = entries::read(&logged, batch);
            for key in batch {
                let mut later = by_key.remove(key).unwrap_or_default();
                later.retain(|entry| written.get(&entry.id) >= Some(&self.positions[key]));
                later.sort_by_key(|entry| written[&entry.id]);
                // If a trigger updates a new row, that UPDATE is logged before the row's INSERT.
                entries::link(&logged, key, &mut later);
                visit(key, later);
            }
        }
    }
}
