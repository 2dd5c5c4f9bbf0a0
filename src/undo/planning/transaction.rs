//! Reads the audit entries of one transaction, and plans the writes that undo it.
//!
//! An *entry* is a row of the audit log. A *write* is the INSERT, UPDATE or DELETE that reverts one
//! row, and its *target* is that row's table. Times are in microseconds.

use super::arguments::UndoArguments;
use super::writes::{self, ErasedRow};
use crate::attachment::feature::DerivedData;
use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::{ListedTable, LogScope, require_visible, table_index_of_entry};
use crate::engines::audit::settings::SettingColumns;
use crate::engines::audit::{self, Operation, readers, table_name};
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::transaction::{key_lock, table_lock};
use crate::undo::guards;
use crate::undo::model::catalog::{CatalogCache, TimesByTable};
use crate::undo::model::findings::{Findings, Warnings};
use crate::undo::model::foreign_key::TargetForeignKey;
use crate::undo::model::keyless;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::request::{UndoRequest, UndoSelection};
use crate::undo::model::target::UndoTarget;
use crate::undo::model::write::UndoWrite;
use crate::undo::reading::entries::{self, LogPosition, LoggedTransaction, UndoEntry};
use crate::undo::reading::entry_cache::EntryCache;
use crate::undo::reading::later_entries::LaterEntries;
use crate::undo::reading::log_tables;
use pgrx::pg_sys;
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::hash::BuildHasher;
use std::rc::Rc;

pub struct Undo<'a> {
    pub layout: &'a EntryLayout,
    /// The tables that are currently audited in the log, also those that the transaction did not
    /// change.
    pub tables: Vec<Rc<ListedTable>>,
    pub transaction: LoggedTransaction,
    /// The entries of the tables that are no longer audited, each with that table.
    pub unaudited: Vec<(RelationName, UndoEntry)>,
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
    pub erased: Vec<ErasedRow>,
}

impl<'a> Undo<'a> {
    /// Reads the entries of the transaction that wrote `entry`, and locks their tables.
    pub fn read(
        layout: &'a EntryLayout,
        request: &UndoRequest,
        arguments: &UndoArguments,
        cache: &EntryCache,
        entry: &str,
        warnings: &mut Warnings,
    ) -> (Undo<'a>, GroupedEntries) {
        let (log, table) = (&layout.log, request.target);
        let is_callers_entry = matches!(request.selection, UndoSelection::Entry(_));
        let scope = LogScope::of(log.table);
        let tables = log_tables::audited_in(&scope);
        let own = tables.iter().position(|one| one.includes(table));
        let Some(named) = cache.by_id(layout, entry) else {
            let any_table = tables.get(own.unwrap_or(0));
            error::raise(match any_table.and_then(|one| one.timeline().last_cut()) {
                Some(cut) => errors::cut(entry, &cut.reason()),
                None => errors::unknown_entry(&log.name(), entry),
            });
        };
        let Some(transaction) = LoggedTransaction::of(&named.origin) else {
            error::raise(errors::no_transaction(&log.name(), entry));
        };
        let is_own =
            named.origin.table.is_none() || table_index_of_entry(&tables, &named.origin) == own;

        // If two sessions undo the same transaction, the second waits here until the first has
        // ended, so that they cannot both restore its rows.
        key_lock::acquire(
            log.table,
            vec![FxBuildHasher.hash_one(&transaction.id) as i64],
        );
        let mut entries = cache.of_transaction(layout, &named);
        if is_callers_entry && is_own && entries::may_be_meant_as_key(layout, &named, &entries) {
            warnings.add(errors::entry_or_key(entry, &table_name(table)));
        }

        let unaudited = remove_skipped(&mut entries, &scope, &tables, arguments);
        let changed_tables = BTreeSet::from_iter(table_indexes(&tables, &entries));
        let former_tables = HashSet::<&RelationName>::from_iter(unaudited.iter().map(|one| &one.0));
        for one in changed_tables.iter().map(|index| &tables[*index]) {
            require_visible(log.table, one.oid, one.timeline());
        }
        readers::require_visible(
            log.table,
            former_tables.into_iter().filter_map(RelationName::find),
        );
        if let UndoSelection::Context(context) = request.selection {
            let mut contexts = entries
                .iter()
                .filter_map(|one| one.origin.context.as_deref());
            if let Some(other) = contexts.find(|other| *other != context) {
                error::raise(errors::shared_transaction(context, other, entry));
            }
        }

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
            time,
            start,
        };
        (undo, grouped)
    }

    pub fn changed_tables(&self, entries: &GroupedEntries) -> Vec<pg_sys::Oid> {
        entries
            .keys()
            .map(|index| self.tables[*index].oid)
            .collect()
    }

    /// Returns the plan without its constraints, and a list that is parallel to its targets.
    /// `assumed` has the references without a constraint, whose columns stay together.
    pub fn plan(
        &self,
        entries: GroupedEntries,
        arguments: &UndoArguments,
        cache: &mut CatalogCache,
        assumed: &[TargetForeignKey],
        findings: &mut Findings,
    ) -> (UndoPlan, Vec<PlannedTable>) {
        let changed_tables = self.changed_tables(&entries);
        let catalog = cache.for_tables(&changed_tables);
        let search = || self.latest_without_key(Operation::Truncate, None);
        let truncations = catalog.truncations.get_or_init(search);

        let mut plan = UndoPlan::new(catalog.clone());
        let mut planned_tables = Vec::new();
        for (index, mut entries) in entries {
            let table = &self.tables[index];
            if plan
                .catalog
                .derived
                .contains(&DerivedData::SideTable(table.oid))
            {
                continue;
            }
            guards::refuse_module(table.oid);
            let recording = table.recording.clone().unwrap_or_default();
            let mut target = UndoTarget::of(table.oid, &recording, &plan.catalog.derived);
            target.settings = SettingColumns::of(table.oid, &recording, self.layout.log.table);

            let moments = || entries.iter().map(|entry| entry.moment);
            let [first, last] = [moments().min(), moments().max()].map(Option::flatten);
            if truncations.get(&table.oid) >= Some(&first) {
                error::raise(errors::refused_table(
                    &target.name,
                    "a TRUNCATE removed its rows",
                ));
            }
            // Triggers that were disabled for a while only make the result inexact.
            let mut gaps = table.timeline().breaks_since(first);
            if let Some(gap) = gaps.find(|gap| !gap.is_trigger_switch()) {
                error::raise(errors::refused_table(&target.name, &gap.reason()));
            }
            if !audit::is_recorded(table.oid) {
                error::raise(errors::triggers_off(&target.name));
            }
            let first = table.timeline().date(&self.layout.log, first);
            if let Some(reason) = table.column_dropped_by(self.transaction.start, first) {
                error::raise(errors::refused_table(&target.name, &reason));
            }

            target.set_conversions(table.timeline().conversions_since(first));
            target.fills = table.fills_since(first).project(&target.audited());
            target.last_change = last;
            target.first_change = first;
            target.added = table.added_columns(&target);
            target.numbers = number_columns(&target, &catalog.keys);
            let own = assumed
                .iter()
                .filter(|key| key.constraint.table == table.oid);
            target.set_groups(own.map(|key| key.child_columns.clone()).collect());
            let erased = writes::take_erased(&target, &mut entries, &arguments.waiting);
            let planned = PlannedTable { index, erased };

            let keys = entries.iter().filter_map(|entry| entry.key.clone());
            let keys = (!target.conversions.is_empty()).then(|| keys.collect());
            let (mut writes, reinserted) =
                writes::writes(plan.targets.len(), &target, table, entries, findings);
            target.reinserted = reinserted;
            if let Some(keys) = keys {
                self.later_entries(&planned, &target)
                    .exempt_unchanged(&mut writes, keys);
            }

            // A trigger may fill this table, as two mutual likes in `swipes` add a row to `matches`.
            // Restore a deleted match only if the caller has the INSERT privilege and is not subject
            // to row-level security. Otherwise the trigger recreates it from the restored swipes.
            let is_filled = |source: &pg_sys::Oid| {
                let rows = DerivedData::Rows {
                    table: table.oid,
                    source: *source,
                };
                catalog.derived.contains(&rows)
            };
            if changed_tables.iter().any(is_filled) && !may_insert(&target) {
                writes.retain(|write| write.operation != Operation::Insert);
            }
            if target.key.is_empty() && !writes.is_empty() {
                self.refuse_duplicates(&target, &writes);
            }

            if plan.writes.is_empty() {
                plan.writes = writes;
            } else {
                plan.writes.extend(writes);
            }
            plan.targets.push(target);
            planned_tables.push(planned);
        }
        (plan, planned_tables)
    }

    /// Without a primary key, a second undo would insert duplicates. So this refuses if the table has
    /// had an INSERT since, and contains a row equal to a deleted one. Under REPEATABLE READ, only
    /// the latest snapshot shows the rows of a concurrent undo that we waited for.
    fn refuse_duplicates(&self, target: &UndoTarget, writes: &[UndoWrite]) {
        let has_equal_row = || keyless::has_equal_row(target, writes);
        let has_insert = || {
            let inserts = self.latest_without_key(Operation::Insert, self.time);
            inserts.get(&target.table.oid) > Some(&target.last_change)
        };
        // Look for an equal row first, because the other search reads all entries without a
        // key. That look can fail for a value, such as a pseudonym, that is never written.
        let is_restored =
            || attempt_unless_locked(has_equal_row) != Ok(false) && has_insert() && has_equal_row();
        if Snapshot::Latest.run(is_restored) {
            error::raise(errors::refused_table(
                &target.name,
                "it has no primary key, and has a row like a deleted one again",
            ));
        }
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
            first: target.first_change,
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
}

/// Removes the entries of the tables that the caller skips. Also removes those of any other table
/// that is no longer `audited`, and returns them.
fn remove_skipped(
    entries: &mut Vec<UndoEntry>,
    scope: &LogScope,
    audited: &[Rc<ListedTable>],
    arguments: &UndoArguments,
) -> Vec<(RelationName, UndoEntry)> {
    let find_removed_table = |origin: &EntryOrigin| {
        let table = arguments.table_of(&scope.tables, origin)?;
        let is_audited = origin.table.is_none() || table_index_of_entry(audited, origin).is_some();
        (!is_audited || arguments.skip.contains(&table)).then_some(table)
    };

    let mut removed_tables = HashMap::new();
    let mut unaudited = Vec::new();
    entries.retain(|entry| {
        pgrx::check_for_interrupts();
        let known = removed_tables.entry(entry.origin.clone());
        let Some(table) = known.or_insert_with(|| find_removed_table(&entry.origin)) else {
            return true;
        };
        if !arguments.skip.contains(table) {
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
        pgrx::check_for_interrupts();
        *known.entry(origin).or_insert_with(|| {
            table_index_of_entry(tables, origin).unwrap_or_else(|| {
                let name = origin.table.as_deref().unwrap_or("without a name");
                error::raise(errors::refused_table(name, "the log no longer records it"))
            })
        })
    });
    table_indexes.collect()
}

fn number_columns(target: &UndoTarget, keys: &[TargetForeignKey]) -> Vec<String> {
    let own = keys
        .iter()
        .filter(|key| target.relatives.contains(&key.constraint.table));
    let references: Vec<_> = own.flat_map(|key| &key.child_columns).collect();
    let mut names = target.audited();
    names.retain(|name| {
        b"NT".contains(&target.columns[name].category)
            && target.may_keep(name)
            && !references.contains(&name)
    });
    names
}

fn may_insert(target: &UndoTarget) -> bool {
    let sql = "SELECT has_table_privilege($1, 'INSERT')";
    query::is_true(sql, &[target.table.oid.into()]) && !target.is_row_security_active()
}
