//! Reads the audit entries of one transaction, and plans the writes that undo it.
//!
//! An *entry* is a row of the audit log. A *write* is the INSERT, UPDATE or DELETE that reverts one
//! row, and its *target* is that row's table. Times are in microseconds.

use super::arguments::{UndoArguments, UndoMode, UndoRequest, UndoSelection};
use super::checking::conflicts::Conflicts;
use super::checking::keyless;
use super::planning::plan::{self, ErasedRow};
use super::planning::target::UndoTarget;
use super::planning::write::{self, UndoWrite};
use super::reading::entries::{self, LogPosition, LoggedTransaction, UndoEntry};
use super::reading::entry_cache::EntryCache;
use super::reading::later_entries::LaterEntries;
use super::reading::packed_row::PackedRow;
use super::reading::{already_undone, log_tables};
use super::writing::writer::{TimesByTable, UndoWriter};
use super::{guards, warnings};
use crate::attachment::feature::DerivedData;
use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::{ListedTable, LogScope, table_index_of_entry};
use crate::engines::audit::{Operation, table_name};
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::transaction::{key_lock, table_lock};
use pgrx::pg_sys;
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::BuildHasher;
use std::rc::Rc;

pub struct Undo<'a> {
    pub layout: &'a EntryLayout,
    /// The tables that are currently audited in the log, also those that the transaction did not
    /// change.
    pub tables: Vec<Rc<ListedTable>>,
    pub transaction: LoggedTransaction,
    /// In a revert, the entries of the tables that are no longer audited, each with that table.
    pub unaudited: Vec<(RelationName, UndoEntry)>,
    /// The id of the entry that the caller passed, which must not be erased. `None` for an undo by
    /// context, and for a revert.
    named: Option<String>,
    /// The time of the transaction's earliest entry.
    pub time: Option<i64>,
    pub start: LogPosition,
}

/// The entries of a transaction, by the index of their table in `Undo::tables`.
pub type GroupedEntries = BTreeMap<usize, Vec<UndoEntry>>;

/// What the checks after planning need to know about the transaction's entries for one table.
pub struct PlannedTable {
    /// The table's index in `Undo::tables`.
    index: usize,
    /// The time of the transaction's first entry for the table.
    first: i64,
    pub erased: Vec<ErasedRow>,
}

impl<'a> Undo<'a> {
    /// Reads the entries of the transaction that wrote `entry`, and locks their tables. Returns
    /// `None` if the current transaction has already undone it. A revert reads it again, because it
    /// may be able to finish a partial one.
    pub fn read(
        layout: &'a EntryLayout,
        request: &UndoRequest,
        arguments: &UndoArguments,
        cache: &EntryCache,
        entry: &str,
        conflicts: &mut Conflicts,
        sent: &warnings::SentWarnings,
    ) -> Option<(Undo<'a>, GroupedEntries)> {
        let (log, table) = (&layout.log, request.target);
        let is_callers_entry = matches!(request.selection, UndoSelection::Entry(_));
        let is_revert = request.mode == UndoMode::Revert;
        let named = cache.by_id(layout, entry);
        let origin = named.as_ref().map(|named| &*named.origin);
        let transaction = origin.and_then(LoggedTransaction::of);
        let is_undone = transaction
            .as_ref()
            .is_some_and(|name| !is_revert && already_undone::is_undone(log.table, name));

        // Return early if the transaction is already undone, since one query can pass each of its
        // million entries. An entry with another table name than the caller's needs the slower
        // check against that table's previous names.
        if is_undone && origin?.table == RelationName::of(table).map(|name| name.relation) {
            return None;
        }

        // Refuse an entry that does not exist, or that the caller passed with the wrong table. A
        // revert accepts any entry of the transaction, and its target can be the log.
        let scope = LogScope::of(log.table);
        let tables = log_tables::audited_in(&scope);
        let own = tables.iter().position(|one| one.includes(table));
        let is_own = origin
            .is_some_and(|one| one.table.is_none() || table_index_of_entry(&tables, one) == own);
        let any_table = tables.get(own.unwrap_or(0));
        let named = match (named, any_table.and_then(|one| one.timeline().last_cut())) {
            (Some(named), _) if is_own || !is_callers_entry || is_revert => named,
            (None, Some(cut)) => error::raise(errors::cut(entry, &cut.reason())),
            _ if is_revert => error::raise(errors::unknown_entry(&log.name(), entry)),
            _ => error::raise(errors::no_entry(&log.name(), entry, &table_name(table))),
        };
        if is_undone {
            return None;
        }
        let transaction =
            transaction.unwrap_or_else(|| error::raise(errors::no_transaction(&log.name(), entry)));

        // If two sessions undo the same transaction, the second waits here until the first has
        // ended, so that they cannot both restore its rows.
        key_lock::acquire(
            log.table,
            vec![FxBuildHasher.hash_one(&transaction.id) as i64],
        );
        let mut entries = cache.of_transaction(layout, &named);
        if is_callers_entry && is_own && entries::may_be_meant_as_key(layout, &named, &entries) {
            sent.warn_once(errors::entry_or_key(entry, &table_name(table)));
        }

        let unaudited = remove_skipped(&mut entries, &scope, &tables, arguments, conflicts);
        if let UndoSelection::Context(context) = request.selection {
            let mut contexts = entries
                .iter()
                .filter_map(|one| one.origin.context.as_deref());
            if let Some(other) = contexts.find(|other| *other != context) {
                error::raise(errors::shared_transaction(context, other, entry));
            }
        }

        let changed_tables = BTreeSet::from_iter(table_indexes(&tables, &entries));
        let mode = pg_sys::RowExclusiveLock as pg_sys::LOCKMODE;
        let locks: Vec<_> = changed_tables
            .into_iter()
            .map(|index| (tables[index].oid, mode))
            .collect();
        table_lock::lock_all(&locks);

        // List the tables again, because a migration or a pruning of the log may have committed
        // while we waited for the locks.
        let tables = log_tables::all(log);
        let times = entries.iter().map(|one| one.origin.time);
        let time = times.fold(named.origin.time, Ord::min);
        let positions = entries.iter().map(|one| LogPosition::of(layout, one));
        let start = positions.fold(LogPosition::of(layout, &named), LogPosition::earliest);
        for one in &tables {
            let fits = one
                .recording
                .iter()
                .all(|own| entries::has_same_columns(layout, own));
            if !fits || tables.len() > 1 && named.origin.table.is_none() {
                error::raise(errors::other_mapping(&log.name(), &one.name));
            }
        }

        // Refuse if pruning may have removed some of the transaction's entries. Pruning applies to
        // the whole log, so any table's timeline shows it.
        if let Some(cut) = tables.first().and_then(|any| any.timeline().last_cut())
            && Some(cut.at) > time
        {
            error::raise(errors::cut(entry, &cut.reason()));
        }

        let mut grouped = GroupedEntries::new();
        for (index, entry) in table_indexes(&tables, &entries).into_iter().zip(entries) {
            grouped.entry(index).or_default().push(entry);
        }
        let undo = Undo {
            layout,
            tables,
            transaction,
            unaudited,
            named: (is_callers_entry && !is_revert).then_some(named.id),
            time,
            start,
        };
        Some((undo, grouped))
    }

    pub fn changed_tables(&self, entries: &GroupedEntries) -> Vec<pg_sys::Oid> {
        entries
            .keys()
            .map(|index| self.tables[*index].oid)
            .collect()
    }

    /// Fills `writer.targets` and `writer.writes`. The result is parallel to `writer.targets`.
    pub fn plan(
        &self,
        writer: &mut UndoWriter,
        entries: GroupedEntries,
        arguments: &UndoArguments,
    ) -> Vec<PlannedTable> {
        let mut sources = Vec::new();
        for one in &writer.derived {
            if let DerivedData::Rows { table, source } = *one
                && entries
                    .keys()
                    .any(|index| self.tables[*index].oid == source)
            {
                writer.derived_tables.push(table);
                sources.push(source);
            }
        }

        let search = || self.latest_without_key(Operation::Truncate, None);
        let truncations = writer.truncations.get_or_insert_with(search).clone();
        let mut planned_tables = Vec::new();
        for (index, mut entries) in entries {
            let table = &self.tables[index];
            if writer.derived.contains(&DerivedData::SideTable(table.oid)) {
                continue;
            }
            guards::refuse_module(table.oid);
            let recording = table.recording.clone().unwrap_or_default();
            let mut target = UndoTarget::of(table.oid, &recording, &writer.derived);

            let moments = || entries.iter().map(|entry| entry.moment);
            let [first, last] = [moments().min(), moments().max()].map(Option::flatten);
            if truncations.get(&table.oid) >= Some(&first) {
                error::raise(errors::refused_table(
                    &target.name,
                    "a TRUNCATE removed its rows",
                ));
            }
            if let Some(reason) = table.gap_since(first) {
                error::raise(errors::gap(&target.name, &reason));
            }
            let first = table.timeline().date(&self.layout.log, first);
            if let Some(reason) = table.column_dropped_by(self.transaction.start, first) {
                error::raise(errors::refused_table(&target.name, &reason));
            }

            target.set_conversions(table.timeline().conversions_since(first));
            target.fills = table.fills_since(first).project(&target.audited());
            target.last_change = last;
            target.set_keep_later(&arguments.keep_later);
            target.keeps_rows = arguments.keep_rows.contains(&target.table.name);
            target.keeps_deletions =
                !target.keeps_rows && arguments.keep_deleted.contains(&target.table.name);
            if arguments.mode == UndoMode::Revert {
                let keys = writer.assumed_keys.iter();
                let own = keys.filter(|key| key.constraint.table == table.oid);
                target.set_reverted(own.map(|key| key.child_columns.clone()).collect());
            }
            let erased = plan::take_erased(
                &target,
                &mut entries,
                self.named.as_deref(),
                &arguments.waiting,
            );
            let planned = PlannedTable {
                index,
                first,
                erased,
            };

            let keys = entries.iter().filter_map(|entry| entry.key.clone());
            let keys = (!target.conversions.is_empty()).then(|| keys.collect());
            let mut writes = plan::writes(
                writer.targets.len(),
                &target,
                table,
                entries,
                first,
                &writer.sent,
            );
            if let Some(keys) = keys {
                self.later_entries(&planned, &target)
                    .exempt_unchanged(&mut writes, keys);
            }

            if writer.derived_tables.contains(&table.oid) {
                // A trigger fills this table, as two mutual likes in `swipes` add a row to
                // `matches`. Matches are never retracted, so drop the DELETEs, unless a revert
                // must first list them. Restore a deleted match if the caller has the INSERT
                // privilege and is not subject to row-level security. Otherwise the trigger
                // recreates it from the restored swipes, but with a new key and time.
                let may_write = may_insert(&target);
                warnings::of_kept_matches(&writer.sent, &target, &writes);
                writes.retain(|write| match write.operation {
                    Operation::Insert => may_write,
                    other => other == Operation::Update || target.is_reverted(),
                });
            }
            if !target.is_reverted() {
                refuse_erasure(writer, &target, &writes);
            }

            // Without a primary key, a second undo would insert duplicates. So refuse if the table
            // has had an INSERT since, and contains a row equal to a deleted one. Under REPEATABLE
            // READ, only the latest snapshot shows the rows of a concurrent undo that we waited
            // for.
            let has_equal_row = || {
                keyless::count(&target, &writes, |_, column| {
                    !column.is_bookkeeping_by_name()
                }) > 0
            };
            let has_insert = || {
                let inserts = self.latest_without_key(Operation::Insert, self.time);
                inserts.get(&table.oid) > Some(&last)
            };
            // Look for an equal row first, because the other search reads all entries without a
            // key. That look can fail for a value, such as a pseudonym, that is never written.
            let is_restored = || {
                attempt_unless_locked(has_equal_row) != Ok(false) && has_insert() && has_equal_row()
            };
            if target.key.is_empty() && !writes.is_empty() && Snapshot::Latest.run(is_restored) {
                error::raise(errors::refused_table(
                    &target.name,
                    "it has no primary key, and has a row like a deleted one again",
                ));
            }

            if sources.contains(&table.oid) {
                writer.sources.push(writer.targets.len());
            }
            writer.writes.extend(writes);
            writer.targets.push(target);
            planned_tables.push(planned);
        }
        planned_tables
    }

    pub fn later_entries<'b>(
        &'b self,
        planned: &PlannedTable,
        target: &'b UndoTarget,
    ) -> LaterEntries<'b> {
        LaterEntries {
            layout: self.layout,
            table: &self.tables[planned.index],
            target,
            transaction: &self.transaction,
            first: planned.first,
        }
    }

    /// Returns for each table the time of the last `operation` from `since` on that was logged
    /// without a row's key, such as a TRUNCATE.
    fn latest_without_key(&self, operation: Operation, since: Option<i64>) -> TimesByTable {
        let mut latest = TimesByTable::new();
        entries::each_without_key(self.layout, operation, since, &mut |entry| {
            if let Some(index) = table_index_of_entry(&self.tables, &entry.origin) {
                let known = latest.entry(self.tables[index].oid).or_default();
                *known = entry.moment.max(*known);
            }
        });
        latest
    }

    pub fn warn(&self, writer: &UndoWriter) {
        let sent = &writer.sent;
        for (index, own) in write::by_table(&writer.writes) {
            warnings::of_cleared_keys(sent, &writer.targets[index], own);
            warnings::of_fills(sent, &writer.targets[index], own, &PackedRow::default());
            if own.iter().any(|write| write.operation == Operation::Update) {
                warnings::of_secrets(sent, &writer.targets[index], &PackedRow::default());
            }
        }

        let log = self.layout.log.table;
        warnings::of_cascades(
            sent,
            &writer.keys,
            &writer.targets,
            &writer.writes,
            |child| {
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
                    || writer.derived.contains(&DerivedData::SideTable(child))
                    || self.tables.iter().any(is_whole)
            },
        );

        warnings::of_other_logs(sent, &writer.attachments, log, &self.transaction);
    }
}

/// Removes the entries of the tables in the argument `skip`. Also removes those of any other table
/// that is no longer `audited`. A revert gets these as the result, and an undo as a conflict.
fn remove_skipped(
    entries: &mut Vec<UndoEntry>,
    scope: &LogScope,
    audited: &[Rc<ListedTable>],
    arguments: &UndoArguments,
    conflicts: &mut Conflicts,
) -> Vec<(RelationName, UndoEntry)> {
    let mut find_removed_table = |origin: &EntryOrigin| {
        let table = arguments.table_of(&scope.tables, origin)?;
        if arguments.skip.contains(&table) {
            return Some(table);
        }
        let logged = origin.table.as_ref()?;
        if table_index_of_entry(audited, origin).is_some() {
            return None;
        }
        if arguments.mode != UndoMode::Revert {
            conflicts.add_unaudited_table(&table, logged);
        }
        Some(table)
    };

    let mut removed_tables = HashMap::new();
    let mut unaudited = Vec::new();
    entries.retain(|entry| {
        let known = removed_tables.entry(entry.origin.clone());
        let Some(table) = known.or_insert_with(|| find_removed_table(&entry.origin)) else {
            return true;
        };
        if arguments.mode == UndoMode::Revert {
            unaudited.push((table.clone(), entry.clone()));
        }
        false
    });
    unaudited
}

/// Returns the index in `tables` of each entry's table. Raises an error if one is not among them.
fn table_indexes(tables: &[Rc<ListedTable>], entries: &[UndoEntry]) -> Vec<usize> {
    let mut known = HashMap::new();
    let table_indexes = entries.iter().map(|UndoEntry { origin, .. }| {
        *known.entry(origin).or_insert_with(|| {
            table_index_of_entry(tables, origin).unwrap_or_else(|| {
                let name = origin.table.as_deref().unwrap_or("without a name");
                error::raise(errors::refused_table(name, errors::UNRECORDED))
            })
        })
    });
    table_indexes.collect()
}

fn may_insert(target: &UndoTarget) -> bool {
    let sql = "SELECT has_table_privilege($1, 'INSERT')";
    query::is_true(sql, &[target.table.oid.into()]) && !target.is_row_security_active()
}

/// Refuses to delete a row of a table of people, such as `auth.users`. That would erase the
/// person's data, which cannot be undone.
fn refuse_erasure(writer: &UndoWriter, target: &UndoTarget, writes: &[UndoWrite]) {
    if let Some(write) = writes
        .iter()
        .find(|write| write.operation == Operation::Delete)
        && guards::has_people(&writer.attachments, target.table.oid)
    {
        error::raise(errors::person(&target.name, &target.key_text(write.row())));
    }
}
