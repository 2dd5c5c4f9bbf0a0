//! Hashes the new rows (entries) of an audit log, and buffers the hashes until they are sealed,
//! that is, appended to their hash chains at the commit. The log's trigger `audit_append` does this
//! after an INSERT, and [`DirectEntry`] is a faster path for the entries of audited tables.

use super::unsealed::{self, Item};
use super::{seal, stamps};
use crate::attachment::trigger;
use crate::engines::audit::log::personal::ErasableColumns;
use crate::engines::audit::log::removal::erase;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::{Log, LogRow, OpenLog, UTF8_CLIENT};
use crate::pg::context::with_settings;
use crate::pg::direct::direct_insert::{DirectInsert, Ready};
use crate::pg::limited::{MB, require_free_memory, with_outer_memory};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Hashes new entries and schedules their sealing. `each_row` must call its argument for each
/// entry, and leave the entries visible to later commands, because an erasure may update them here.
pub fn seal_rows(
    log: &Log,
    erasable: &ErasableColumns,
    each_row: impl FnOnce(&mut dyn FnMut(LogRow)),
) {
    let mut entries = NewEntries::of(log);
    each_row(&mut |row| entries.add(log, row, erasable));
    entries.finish(log);
}

/// The hashes of one statement's entries that are not scheduled for sealing yet.
struct NewEntries {
    /// The people whom the transaction has erased from the log. It may now write another entry
    /// about one, as when a deletion cascades.
    erased: BTreeSet<String>,
    /// Those of `erased` whom the new entries name, and who must be erased from them too.
    named: BTreeSet<String>,
    items: Vec<Item>,
}

impl NewEntries {
    fn of(log: &Log) -> NewEntries {
        NewEntries {
            erased: unsealed::erased(log.table),
            named: BTreeSet::new(),
            items: Vec::new(),
        }
    }

    fn add(&mut self, log: &Log, row: LogRow, erasable: &ErasableColumns) {
        let item = seal::item(log, row, erasable);
        let people = item
            .secrets
            .iter()
            .filter_map(|secret| self.erased.get(secret.person.as_ref()?));
        self.named.extend(people.cloned());
        self.items.push(item);

        // A failed allocation in Rust ends the session. Raise 53200 unless there is room to hash a
        // whole batch, but spare a single entry the cost of that check.
        if self.items.len() == 2 {
            require_free_memory(8 * MB);
        }
        if self.items.len() == unsealed::BATCH_SIZE {
            seal::at_commit(log, self.items.drain(..));
        }
    }

    fn finish(self, log: &Log) {
        seal::at_commit(log, self.items);
        for person in &self.named {
            seal::with_changes_allowed(log, || {
                erase::erase_unsealed(log, &ErasureSubjects::Everywhere(person))
            });
        }
    }
}

/// Inserts entries without SPI. It bypasses the log's triggers and does their work itself: it sets
/// each entry's times and hashes it.
pub struct DirectEntry {
    log: Oid,
    insert: DirectInsert,
}

impl DirectEntry {
    /// Returns `None` if hashing the log's columns requires a query, or if its trigger
    /// `audit_append` is missing or disabled. The caller must then use an ordinary INSERT.
    pub fn new(log: &Log, sql: String, parameters: &[Oid]) -> Option<DirectEntry> {
        const TRIGGERS: &[&str] = &["audit_append", "audit_time"];
        let sealing = trigger::calling(log.table, &["audit_append"]);
        (log.direct.is_some() && sealing.iter().any(|one| one.is_enabled)).then(|| DirectEntry {
            log: log.table,
            insert: DirectInsert::new(log.table, TRIGGERS, sql, parameters),
        })
    }

    /// Inserts and hashes an entry for each list of the INSERT's arguments that `each_entry` passes
    /// on. The log is opened at the first entry, because a statement that writes none must not lock
    /// it. If the log then turns out to need an ordinary INSERT, `each_entry` is told to stop,
    /// nothing is written, and the result is false.
    pub fn write(
        &self,
        erasable: &ErasableColumns,
        each_entry: impl FnOnce(&mut dyn FnMut(&[DatumWithOid]) -> ControlFlow<()>),
    ) -> bool {
        let mut opened = None;
        with_settings(&[UTF8_CLIENT], || {
            // `each_entry` frees the memory of each row, but the log stays open for all of them.
            with_outer_memory(|outer| {
                each_entry(&mut |arguments| {
                    let open = || outer.run(|| self.open());
                    let Some((insert, log, entries)) = opened.get_or_insert_with(open) else {
                        return ControlFlow::Break(());
                    };
                    let columns = log.direct.as_deref().unwrap_or_default();
                    insert.run(arguments, stamps::values(log), columns, |row| {
                        entries.add(log, LogRow::of(log, row), erasable)
                    });
                    ControlFlow::Continue(())
                })
            })
        });

        match opened {
            Some(Some((insert, log, entries))) => {
                insert.close();
                entries.finish(&log);
                true
            }
            Some(None) => false,
            None => true,
        }
    }

    fn open(&self) -> Option<(Ready<'_>, OpenLog, NewEntries)> {
        let insert = self.insert.ready()?;

        // Read the log's definition only after `ready()` has locked the table, so that no
        // concurrent migration can change its columns.
        let log = Log::open(self.log);
        if log.direct.is_none() {
            insert.close();
            return None;
        }
        let entries = NewEntries::of(&log);
        Some((insert, log, entries))
    }
}
