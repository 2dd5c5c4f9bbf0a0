//! Hashes the new rows (entries) of an audit log, and buffers the hashes until they are sealed,
//! that is, appended to their hash chains at the commit. The log's trigger `audit_append` does this
//! after an INSERT, and [`DirectEntry`] is a faster path for the entries of audited tables.

use super::{seal, stamps, unsealed};
use crate::attachment::trigger;
use crate::engines::audit::log::personal::ErasableColumns;
use crate::engines::audit::log::removal::erase;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::{Log, LogRow, UTF8_CLIENT};
use crate::pg::context::with_settings;
use crate::pg::direct::direct_insert::DirectInsert;
use crate::pg::limited::{MB, require_free_memory};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// Hashes new entries and schedules their sealing. `each_row` must call its argument for each
/// entry, and leave the entries visible to later commands, because an erasure may update them here.
pub fn seal_rows(
    log: &Log,
    erasable: &ErasableColumns,
    each_row: impl FnOnce(&mut dyn FnMut(LogRow)),
) {
    // The transaction may have erased a person, and now write another entry about them, as when a
    // deletion cascades. Collect those people, to erase them from the new entries too.
    let erased = unsealed::erased(log.table);
    let mut named = BTreeSet::new();

    let mut items = Vec::new();
    each_row(&mut |row| {
        let item = seal::item(log, row, erasable);
        named.extend(
            item.secrets
                .iter()
                .filter_map(|secret| erased.get(secret.person.as_ref()?)),
        );
        items.push(item);

        // A failed allocation in Rust ends the session. Raise 53200 unless there is room to hash a
        // whole batch, but spare a single entry the cost of that check.
        if items.len() == 2 {
            require_free_memory(8 * MB);
        }
        if items.len() == unsealed::BATCH_SIZE {
            seal::at_commit(log, items.drain(..));
        }
    });
    seal::at_commit(log, items);

    for person in named {
        seal::with_changes_allowed(log, || {
            erase::erase_unsealed(log, &ErasureSubjects::Everywhere(person))
        });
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
        let seals = |one: &trigger::Trigger| one.function == "audit_append" && one.is_enabled;
        (log.direct.is_some() && trigger::on(&[log.table]).iter().any(seals)).then(|| DirectEntry {
            log: log.table,
            insert: DirectInsert::new(log.table, TRIGGERS, sql, parameters),
        })
    }

    /// Inserts and hashes an entry for each list of the INSERT's arguments that `each_entry` passes
    /// on. Returns false, without calling `each_entry`, if the caller must run an ordinary INSERT.
    pub fn write(
        &self,
        erasable: &ErasableColumns,
        each_entry: impl FnOnce(&mut dyn FnMut(&[DatumWithOid])),
    ) -> bool {
        let Some(insert) = self.insert.ready() else {
            return false;
        };

        // Read the log's definition only after `ready()` has locked the table, so that no
        // concurrent migration can change its columns.
        let log = Log::open(self.log);
        let Some(columns) = &log.direct else {
            insert.close();
            return false;
        };
        seal_rows(&log, erasable, |add| {
            with_settings(&[UTF8_CLIENT], || {
                each_entry(&mut |arguments| {
                    insert.run(arguments, stamps::values(&log), columns, |row| {
                        add(LogRow::of(&log, row))
                    })
                })
            });
            insert.close();
        });
        true
    }
}
