//! Does what a log's triggers do for new entries: gives them the time of their transaction, and has them sealed.

use super::{seal, stamps, unsealed};
use crate::attachment::trigger;
use crate::engines::audit::log::personal::ErasableColumns;
use crate::engines::audit::log::removal::erase;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::{Log, LogRow, UTF8_CLIENT};
use crate::pg::context::with_settings;
use crate::pg::direct::direct_insert::DirectInsert;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

/// Has the rows sealed before the transaction commits. `each_row` passes them on, and leaves them visible to later commands.
pub fn seal_rows(
    log: &Log,
    erasable: &ErasableColumns,
    each_row: impl FnOnce(&mut dyn FnMut(LogRow)),
) {
    // The transaction may write about a person whom it has erased already.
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

/// An INSERT of one entry, which needs neither SPI nor the log's triggers.
pub struct DirectEntry {
    log: Oid,
    insert: DirectInsert,
}

impl DirectEntry {
    /// Returns `None` for a log whose entries only SQL can read, or whose trigger for seals does not fire.
    pub fn new(log: &Log, sql: String, parameters: &[Oid]) -> Option<DirectEntry> {
        const TRIGGERS: &[&str] = &["audit_append", "audit_time"];
        let seals = |one: &trigger::Trigger| one.function == "audit_append" && one.is_enabled;
        (log.direct.is_some() && trigger::on(&[log.table]).iter().any(seals)).then(|| DirectEntry {
            log: log.table,
            insert: DirectInsert::new(log.table, TRIGGERS, sql, parameters),
        })
    }

    /// Writes the entry. Returns false if the statement must run as SQL.
    pub fn write(&self, erasable: &ErasableColumns, arguments: &[DatumWithOid]) -> bool {
        let Some(insert) = self.insert.ready() else {
            return false;
        };
        // The log is locked now, so this is its present shape.
        let log = Log::open(self.log);
        let Some(columns) = &log.direct else {
            return false;
        };
        seal_rows(&log, erasable, |add| {
            with_settings(&[UTF8_CLIENT], || {
                insert.run(arguments, stamps::values(&log), columns, |row| {
                    add(LogRow::of(&log, row))
                })
            })
        });
        true
    }
}
