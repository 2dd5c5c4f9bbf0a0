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
mod converted;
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
use super::reading::layout::EntryLayout;
use super::reading::scope::{ListedTable, bearer};
use super::recording::operation::Operation;
use crate::attachment::kind::{Derived, Engine};
use crate::error::{self, undo as errors};
use crate::pg::catalog::{self, lookup::Name};
use crate::pg::transaction::advisory_lock::{self, Of};
use crate::pg::transaction::table_lock;
use converted::ConvertedTable;
use entries::{TransactionName, UndoEntry};
use packed_row::PackedRow;
use pgrx::pg_sys::{self, Oid};
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::BuildHasher;
use std::rc::Rc;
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
    let layout = entries::layout(log, &recording);
    entries::require_columns(&layout);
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
    repeat::remember(layout.log.table, undo.transaction);
    let row = |place: usize| {
        let write = &writer.writes[place];
        let target = &writer.targets[write.table];
        let key = (!target.key.is_empty()).then(|| target.key_text(write.row()));
        (target.name.clone(), key, write.operation.name())
    };
    order.into_iter().map(row).collect()
}

struct Undo<'a> {
    layout: &'a EntryLayout,
    /// All tables of the log.
    tables: Vec<Rc<ListedTable>>,
    transaction: TransactionName,
    /// The id of the entry that the caller has named.
    named: String,
    /// The time of the transaction's earliest entry.
    time: Option<i64>,
}

/// The entries of a transaction, by the place of their table.
type GroupedEntries = BTreeMap<usize, Vec<UndoEntry>>;

impl<'a> Undo<'a> {
    /// Reads the entry's transaction and locks its tables, unless the running transaction has undone it.
    fn read(
        layout: &'a EntryLayout,
        table: Oid,
        entry: &str,
    ) -> Option<(Undo<'a>, GroupedEntries)> {
        let log = &layout.log;
        let named = entries::named(layout, entry);
        let origin = named.as_ref().map(|named| &*named.origin);
        let transaction = origin.and_then(TransactionName::of);
        let is_undone = transaction
            .as_ref()
            .is_some_and(|name| repeat::is_undone(log.table, name));
        // A query can pass each of a million entries. Those that have the table's present name need no reading of the notes.
        if is_undone && origin?.table == Name::of(table).map(|name| name.relation) {
            return None;
        }
        let tables = log_tables::all(log);
        let own = tables.iter().position(|one| one.includes(table));
        let is_own = origin.is_some_and(|one| one.table.is_none() || bearer(&tables, one) == own);
        let named = match (named, own.and_then(|own| tables[own].timeline().last_cut())) {
            (Some(named), _) if is_own => named,
            (None, Some(cut)) => error::raise(errors::cut(entry, &cut.reason())),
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
        let entries = entries::of_transaction(layout, entry);
        if entries::may_be_meant_as_key(layout, &named, &entries) {
            errors::entry_or_key(entry, &table_name(table)).report(pgrx::PgLogLevel::WARNING);
        }
        let concerned = BTreeSet::from_iter(places(&tables, &entries)).into_iter();
        table_lock::lock_all(
            &concerned
                .map(|place| {
                    (
                        tables[place].oid,
                        pg_sys::RowExclusiveLock as pg_sys::LOCKMODE,
                    )
                })
                .collect::<Vec<_>>(),
        );
        // A migration or a cut may have ended meanwhile.
        let tables = log_tables::all(log);
        let times = entries.iter().map(|one| one.origin.time);
        let time = times.fold(named.origin.time, Ord::min);
        for one in &tables {
            let fits = one.recording.iter().all(|own| entries::fits(layout, own));
            if !fits || tables.len() > 1 && named.origin.table.is_none() {
                error::raise(errors::other_mapping(&log.name(), &one.name));
            }
        }
        // Each timeline has all cuts of the log.
        if let Some(cut) = tables.first().and_then(|any| any.timeline().last_cut())
            && Some(cut.at) > time
        {
            error::raise(errors::cut(entry, &cut.reason()));
        }
        let mut grouped = GroupedEntries::new();
        for (place, entry) in places(&tables, &entries).into_iter().zip(entries) {
            grouped.entry(place).or_default().push(entry);
        }
        let undo = Undo {
            layout,
            tables,
            transaction,
            named: named.id,
            time,
        };
        Some((undo, grouped))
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
            let recording = table.recording.clone().unwrap_or_default();
            let mut target = UndoTarget::of(table.oid, &recording, &writer.derived);
            let moments = || entries.iter().map(|entry| entry.moment);
            let [first, last] = [moments().min(), moments().max()].map(Option::flatten);
            if truncated.get(&place) >= Some(&first) {
                error::raise(errors::refused_table(
                    &target.name,
                    "a TRUNCATE removed its rows",
                ));
            }
            if let Some(reason) = table.gap_since(first) {
                error::raise(errors::gap(&target.name, &reason));
            }
            let first = table.timeline().date(&self.layout.log, first);
            if let Some(reason) = table.drop_by(self.transaction.start, first) {
                error::raise(errors::refused_table(&target.name, &reason));
            }
            target.set_conversions(table.timeline().conversions_since(first));
            erased.push(plan::take_erased(&target, &mut entries, &self.named));
            let keys = entries.iter().filter_map(|entry| entry.key.clone());
            let keys = (!target.conversions.is_empty()).then(|| keys.collect());
            let mut writes = plan::writes(writer.targets.len(), &target, table, entries, first);
            if let Some(keys) = keys {
                let converted = ConvertedTable {
                    layout: self.layout,
                    table,
                    target: &target,
                    transaction: &self.transaction,
                    first,
                };
                converted.exempt_unchanged(&mut writes, keys);
            }
            if writer.derived_tables.contains(&table.oid) {
                // The engine never takes a row back. It would make a deleted one again, but with a new key and time.
                let may_write = may_insert(&target);
                writes.retain(|write| match write.operation {
                    Operation::Insert => may_write,
                    other => other == Operation::Update,
                });
            }
            refuse_erasure(writer, &target, &writes);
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
    fn latest_without_key(&self, operation: Operation) -> HashMap<usize, Option<i64>> {
        let mut latest = HashMap::new();
        entries::each_without_key(self.layout, operation, self.time, &mut |entry| {
            if let Some(place) = bearer(&self.tables, &entry.origin) {
                let known = latest.entry(place).or_default();
                *known = entry.moment.max(*known);
            }
        });
        latest
    }

    fn warn(&self, writer: &UndoWriter) {
        for (place, own) in write::by_table(&writer.writes) {
            warnings::of_fills(&writer.targets[place], own, &PackedRow::default());
            if own.iter().any(|write| write.operation == Operation::Update) {
                warnings::of_secrets(&writer.targets[place], &PackedRow::default());
            }
        }
        let log = self.layout.log.table;
        warnings::of_cascades(&writer.keys, &writer.targets, &writer.writes, |child| {
            let is_whole = |table: &Rc<ListedTable>| {
                let is_target = || {
                    writer
                        .targets
                        .iter()
                        .any(|target| target.table.oid == table.oid)
                };
                table.includes(child) && (is_target() || table.gap_since(self.time).is_none())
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
fn places(tables: &[Rc<ListedTable>], entries: &[UndoEntry]) -> Vec<usize> {
    let mut known = HashMap::new();
    let places = entries.iter().map(|UndoEntry { origin, .. }| {
        *known.entry(origin).or_insert_with(|| {
            bearer(tables, origin).unwrap_or_else(|| {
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
fn refuse_erasure(writer: &UndoWriter, target: &UndoTarget, writes: &[UndoWrite]) {
    if let Some(write) = writes
        .iter()
        .find(|write| write.operation == Operation::Delete)
        && guards::has_people(&writer.attachments, target.table.oid)
    {
        error::raise(errors::person(&target.name, &target.key_text(write.row())));
    }
}
