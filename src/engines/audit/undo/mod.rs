//! Undoes what one transaction did to the tables of a log, or [`restore`]s one row. Each is an ordinary write of the
//! caller's, and any error takes all of it back.
//!
//! 1. [`entries`] reads the transaction's entries, and [`log_tables`] says which tables they are about.
//! 2. [`plan`] turns each row's [`net`] change into one write. From here on, the [`writer`] also serves `restore_row`.
//! 3. [`checks`] locks the rows, table by table and in the order of their keys. [`erased`] leaves some out, and a later
//!    change of another one refuses, unless it is [`bookkeeping`].
//! 4. [`constraints`] finds which write must wait for which, [`schedule`] orders them, and [`statements`] runs them.
//! 5. [`consent`] asks the engines who consents now. [`checks`] reads the rows back, since the application's triggers can
//!    change what was written.

mod bookkeeping;
mod checks;
mod column;
mod consent;
mod constraints;
mod entries;
mod erased;
mod guards;
mod keyless;
mod log_tables;
mod net;
mod packed_row;
mod plan;
#[cfg(test)]
mod properties;
mod repeat;
pub mod restore;
mod schedule;
mod statements;
mod target;
mod warnings;
mod write;
mod writer;

use super::log::table_name;
use super::recording::operation::Operation;
use crate::attachment::kind::{Derived, Engine};
use crate::error::{self, undo as errors};
use crate::ordering::set_of;
use crate::pg::catalog::{self, lookup::Name};
use crate::pg::transaction::advisory_lock::{self, Of};
use crate::pg::transaction::table_lock;
use entries::{Layout, TransactionName, UndoEntry};
use log_tables::RecordedTable;
use packed_row::PackedRow;
use pgrx::pg_sys::{self, Oid};
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, HashMap};
use std::hash::BuildHasher;
use target::UndoTarget;
use write::UndoWrite;
use writer::UndoWriter;

/// Returns the table, the key and the operation of each row that the undo has written, in the order of the writes.
pub fn undo(
    table: Oid,
    entry: &str,
    engines: &[&'static Engine],
) -> Vec<(String, Option<String>, &'static str)> {
    let (log, recording) = guards::open_log(table);
    let layout = Layout {
        log: &log,
        recording: &recording,
    };
    layout.require_columns();
    let Some((undo, entries)) = Undo::read(&layout, table, entry) else {
        return Vec::new();
    };
    let mut writer = UndoWriter::new(engines);
    let order = writer::in_context(&format!("undo of entry {entry}"), || {
        let erased = undo.plan(&mut writer, entries);
        writer.lock();
        erased::leave_out(&mut writer, &layout, &undo.tables, &erased);
        let order = writer.write();
        undo.warn(&writer);
        order
    });
    repeat::remember(log.table, undo.transaction);
    let row = |place: usize| {
        let write = &writer.writes[place];
        let target = &writer.targets[write.table];
        let key = (!target.key.is_empty()).then(|| target.key_text(write.row()));
        (target.name.clone(), key, write.operation.name())
    };
    order.into_iter().map(row).collect()
}

struct Undo<'a> {
    layout: &'a Layout<'a>,
    /// All tables of the log.
    tables: Vec<RecordedTable>,
    transaction: TransactionName,
}

/// The entries of a transaction, by the place of their table.
type GroupedEntries = BTreeMap<usize, Vec<UndoEntry>>;

impl<'a> Undo<'a> {
    /// Reads the entry's transaction and locks its tables, unless the running transaction has undone it.
    fn read(layout: &'a Layout, table: Oid, entry: &str) -> Option<(Undo<'a>, GroupedEntries)> {
        let log = layout.log;
        let named = layout.named(entry);
        let transaction = named.as_ref().and_then(|(origin, id)| {
            Some(TransactionName {
                id: id.clone()?,
                start: origin.start,
            })
        });
        let origin = named.map(|(origin, _)| origin);
        let is_undone = transaction
            .as_ref()
            .is_some_and(|name| repeat::is_undone(log.table, name));
        // A query can pass each of a million entries. Those that have the table's present name need no reading of the notes.
        if is_undone && origin.as_ref()?.table == Name::of(table).map(|name| name.relation) {
            return None;
        }
        let tables = log_tables::all(log);
        let own = tables.iter().position(|one| one.family.contains(&table));
        let origin = match (origin, own.and_then(|own| tables[own].cut())) {
            (Some(origin), _)
                if log_tables::find(&tables, &origin) == own || origin.table.is_none() =>
            {
                origin
            }
            (None, Some((_, reason))) => error::raise(errors::cut(entry, &reason)),
            _ => error::raise(errors::no_entry(&log.name(), entry, &table_name(table))),
        };
        if is_undone {
            return None;
        }
        let transaction =
            transaction.unwrap_or_else(|| error::raise(errors::no_transaction(&log.name(), entry)));
        // Another session's undo of the same transaction waits, and then finds the first one's rows.
        advisory_lock::take(
            Of::Row(log.table, FxBuildHasher.hash_one(&transaction.id) as u32),
            pg_sys::ExclusiveLock,
        );
        let entries = layout.of_transaction(entry);
        if layout.may_be_meant_as_key(entry, &origin, &entries) {
            errors::entry_or_key(entry, &table_name(table)).report(pgrx::PgLogLevel::WARNING);
        }
        let concerned = set_of(places(&tables, &entries)).into_iter();
        table_lock::lock_all(&Vec::from_iter(concerned.map(|place| {
            (
                tables[place].oid,
                pg_sys::RowExclusiveLock as pg_sys::LOCKMODE,
            )
        })));
        // A migration or a cut may have ended meanwhile.
        let tables = log_tables::all(log);
        for one in &tables {
            if !layout.fits(&one.recording) || tables.len() > 1 && origin.table.is_none() {
                error::raise(errors::other_mapping(&log.name(), &table_name(one.oid)));
            }
            if let Some((_, reason)) = one.cut().filter(|(before, _)| *before > origin.start) {
                error::raise(errors::cut(entry, &reason));
            }
        }
        let mut grouped = GroupedEntries::new();
        for (place, entry) in places(&tables, &entries).into_iter().zip(entries) {
            grouped.entry(place).or_default().push(entry);
        }
        Some((
            Undo {
                layout,
                tables,
                transaction,
            },
            grouped,
        ))
    }

    /// Gives the writer its targets and writes. Returns the keys of each target's erased rows.
    fn plan(&self, writer: &mut UndoWriter, entries: GroupedEntries) -> Vec<Vec<PackedRow>> {
        let mut sources = Vec::new();
        for one in &writer.derived {
            if let Derived::Rows { table, source } = *one
                && entries
                    .keys()
                    .any(|place| self.tables[*place].oid == source)
            {
                writer.derived_tables.push(table);
                sources.push(source);
            }
        }
        let truncated = self.latest_without_key(Operation::Truncate);
        let mut erased = Vec::new();
        for (place, mut entries) in entries {
            let table = &self.tables[place];
            if writer.derived.contains(&Derived::SideTable(table.oid)) {
                continue;
            }
            guards::refuse_module(table.oid);
            let target = UndoTarget::of(table.oid, &table.recording, &writer.derived);
            let moments = || entries.iter().map(|entry| entry.moment);
            let [first, last] = [moments().min(), moments().max()]
                .map(|moment| moment.unwrap_or(self.transaction.start));
            if truncated.get(&place) >= Some(&first) {
                error::raise(errors::refused_table(
                    &target.name,
                    "a TRUNCATE removed its rows",
                ));
            }
            if let Some(reason) = table.gap_since(first) {
                error::raise(errors::gap(&target.name, &reason));
            }
            if let Some(reason) = table.drop_by(self.transaction.start) {
                error::raise(errors::refused_table(&target.name, &reason));
            }
            erased.push(plan::take_erased(&target, &mut entries));
            let mut writes = plan::writes(writer.targets.len(), &target, table, entries);
            if writer.derived_tables.contains(&table.oid) {
                // The engine never takes a row back. It would make a deleted one again, but with a new key and time.
                let may_write = may_insert(&target);
                writes.retain(|write| match write.operation {
                    Operation::Insert => may_write,
                    other => other == Operation::Update,
                });
            }
            refuse_erasure(&target, &writes);
            // Without a key, a second undo would insert the rows once more.
            if target.key.is_empty()
                && !writes.is_empty()
                && self.latest_without_key(Operation::Insert).get(&place) > Some(&last)
                && keyless::count(&target, &writes, |column| !column.is_stamp()) > 0
            {
                error::raise(errors::refused_table(
                    &target.name,
                    "it has no primary key, and has a row like a deleted one again",
                ));
            }
            writer
                .sources
                .extend(sources.contains(&table.oid).then_some(writer.targets.len()));
            writer.writes.extend(writes);
            writer.targets.push(target);
        }
        erased
    }

    /// Returns the time of each table's last entry of an operation that names no row, unless it precedes the transaction.
    fn latest_without_key(&self, operation: Operation) -> HashMap<usize, i64> {
        let mut latest = HashMap::new();
        self.layout
            .each_without_key(operation, self.transaction.start, &mut |origin, moment| {
                if let Some(place) = log_tables::find(&self.tables, &origin) {
                    let known = latest.entry(place).or_insert(moment);
                    *known = moment.max(*known);
                }
            });
        latest
    }

    fn warn(&self, writer: &UndoWriter) {
        for (place, own) in write::by_table(&writer.writes) {
            warnings::of_fills(&writer.targets[place], own, &PackedRow::default());
        }
        let log = self.layout.log.table;
        warnings::of_cascades(&writer.keys, &writer.targets, &writer.writes, |child| {
            let is_whole = |table: &RecordedTable| {
                let is_target = || {
                    writer
                        .targets
                        .iter()
                        .any(|target| target.table.oid == table.oid)
                };
                table.family.contains(&child)
                    && (is_target() || table.gap_since(self.transaction.start).is_none())
            };
            child == log
                || writer.derived_tables.contains(&child)
                || writer.derived.contains(&Derived::SideTable(child))
                || self.tables.iter().any(is_whole)
        });
        warnings::of_other_logs(&writer.attachments, log, &self.transaction);
    }
}

/// Returns the place of each entry's table.
fn places(tables: &[RecordedTable], entries: &[UndoEntry]) -> Vec<usize> {
    let mut known = HashMap::new();
    let places = entries.iter().map(|UndoEntry { origin, .. }| {
        *known.entry(origin).or_insert_with(|| {
            log_tables::find(tables, origin).unwrap_or_else(|| {
                let name = origin.table.as_deref().unwrap_or("without a name");
                error::raise(errors::refused_table(name, "the log no longer records it"))
            })
        })
    });
    places.collect()
}

fn may_insert(target: &UndoTarget) -> bool {
    let sql = "SELECT has_table_privilege($1, 'INSERT')";
    catalog::values::<bool>(sql, &[target.table.oid.into()]) == [true] && !target.is_filtered()
}

/// Refuses to delete a person: that starts an erasure, which nothing can undo.
fn refuse_erasure(target: &UndoTarget, writes: &[UndoWrite]) {
    if let Some(write) = writes
        .iter()
        .find(|write| write.operation == Operation::Delete)
        && guards::has_people(target.table.oid)
    {
        error::raise(errors::person(&target.name, &target.key_text(write.row())));
    }
}
