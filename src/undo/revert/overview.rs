//! Reads all transactions of a request before a revert begins with the newest, because some
//! decisions about a newer transaction depend on the older ones.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row for one transaction. The *target*
//! is the table that the request was about. A row's *original* is the row before the request: if
//! two transactions changed a price from 10 to 20 and then to 30, a current price of 10 means that
//! both are already reverted.

use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::{Operation, table_name};
use crate::error::{self, undo as errors};
use crate::pg::catalog::{columns, lookup};
use crate::undo::assumed::AssumedKeys;
use crate::undo::checking::family::{InsertedRows, TargetFamily};
use crate::undo::model::catalog::{Catalog, CatalogCache};
use crate::undo::model::findings::Findings;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::request::UndoRequest;
use crate::undo::model::target::{UndoRowId, UndoTarget};
use crate::undo::model::write::UndoWrite;
use crate::undo::planning::arguments::UndoArguments;
use crate::undo::planning::transaction::Undo;
use crate::undo::reading::entries::LoggedTransaction;
use crate::undo::reading::entry_cache::EntryCache;
use crate::undo::reading::log_tables;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::rc::Rc;

pub struct RequestOverview {
    /// `None` if the caller has passed the audit log.
    pub target: Option<Oid>,
    pub family: Rc<TargetFamily>,
    pub assumed: AssumedKeys,
    originals: Originals,
    /// The number of newer transactions for each transaction of the request.
    positions: HashMap<LoggedTransaction, usize>,
}

impl RequestOverview {
    /// Raises 22023 if the transactions of `entry_ids` did not change the target.
    pub fn read(
        layout: &EntryLayout,
        request: &UndoRequest,
        arguments: &UndoArguments,
        cache: &EntryCache,
        entry_ids: &[String],
    ) -> RequestOverview {
        let has_target = request.target != layout.log.table;
        let with_ancestors = [vec![request.target], lookup::ancestors(request.target)].concat();
        let mut changed = HashSet::new();
        let mut inserted = InsertedRows::default();
        let mut originals = Originals::default();
        let mut positions = HashMap::new();
        let mut assumed = AssumedKeys::new(layout.log.table, log_tables::all(&layout.log));

        // The revert itself plans each transaction again, and collects the findings then.
        let mut findings = Findings::default();
        let mut catalog = CatalogCache::default();
        for (position, entry) in entry_ids.iter().enumerate() {
            let (undo, entries) = Undo::read(
                layout,
                request,
                arguments,
                cache,
                entry,
                &mut findings.warnings,
            );
            positions.insert(undo.transaction.clone(), position);
            changed.extend(undo.changed_tables(&entries));
            let (plan, _) = undo.plan(entries, arguments, &mut catalog, &[], &mut findings);

            assumed.add(&undo, &plan);
            if has_target {
                inserted.add(&plan, &assumed.foreign_keys(&[]));
            }
            if entry_ids.len() > 1 {
                originals.add(&plan, position);
            }
        }

        let target = with_ancestors
            .into_iter()
            .find(|table| changed.contains(table));
        if has_target && target.is_none() {
            let names: BTreeSet<_> = changed.into_iter().map(table_name).collect();
            let names: Vec<_> = names.into_iter().collect();
            error::raise(errors::unchanged_target(
                &table_name(request.target),
                &names,
            ));
        }
        require_nullable_keys(&catalog.for_tables(&[]), &mut assumed, arguments);
        originals.forget_single_writes();
        RequestOverview {
            target,
            family: Rc::new(inserted.family_of(target)),
            assumed,
            originals,
            positions,
        }
    }

    /// Returns the number of newer transactions in the request, if an entry belongs to it.
    pub fn position_of(&self, origin: &EntryOrigin) -> Option<usize> {
        self.positions.get(&LoggedTransaction::of(origin)?).copied()
    }

    /// Returns the original of the write's row, or `None` if the request inserted the row. Unless
    /// the request deleted it, the original has only the primary key and the changed columns.
    /// `position` is the number of transactions that are newer than that of the write.
    pub fn original<'a>(
        &'a self,
        position: usize,
        target: &UndoTarget,
        write: &'a UndoWrite,
    ) -> Option<&'a PackedRow> {
        match self.row_number(position, target, write) {
            Some(number) => self.originals.rows[number].values.as_ref(),
            None => (write.operation != Operation::Delete).then_some(&write.wanted),
        }
    }

    /// Returns a number that all writes of a row share, even if its primary key changed. Returns
    /// `None` if only one transaction changed the row.
    pub fn row_number(
        &self,
        position: usize,
        target: &UndoTarget,
        write: &UndoWrite,
    ) -> Option<usize> {
        let by_write = &self.originals.by_write;
        if by_write.is_empty() {
            return None;
        }
        by_write.get(&WriteId::of(position, target, write)).copied()
    }
}

/// Raises 22023 if an item `set null` of the argument `confirm` is no nullable key.
fn require_nullable_keys(catalog: &Catalog, assumed: &mut AssumedKeys, arguments: &UndoArguments) {
    for (table, name) in &arguments.set_null {
        let mut keys = catalog.keys.iter();
        let is_key = keys
            .any(|key| key.constraint.table == *table && key.child_columns.contains(name))
            || assumed
                .references_of(*table, catalog)
                .iter()
                .any(|one| one.columns.contains(name));
        if !is_key || columns::named(*table, name).is_none_or(|column| column.refuses_null()) {
            let column = format!("{}.{name}", table_name(*table));
            error::raise(errors::no_nullable_key(&column));
        }
    }
}

/// A transaction can have two writes with one key, if it changed a row's key and inserted another
/// row under the former one.
#[derive(PartialEq, Eq, Hash)]
struct WriteId {
    position: usize,
    row: UndoRowId,
    is_delete: bool,
}

impl WriteId {
    fn of(position: usize, target: &UndoTarget, write: &UndoWrite) -> WriteId {
        WriteId {
            position,
            row: target.id_of(write.row()),
            is_delete: write.operation == Operation::Delete,
        }
    }
}

#[derive(Default)]
struct OriginalRow {
    values: Option<PackedRow>,
    writes: usize,
}

#[derive(Default)]
struct Originals {
    rows: Vec<OriginalRow>,
    /// The index in `rows` of each write's row.
    by_write: HashMap<WriteId, usize>,
    /// The same, by the key under which the next older transaction left each row.
    by_key: HashMap<UndoRowId, usize>,
}

impl Originals {
    /// Adds the writes of a transaction that is older than all added before.
    fn add(&mut self, plan: &UndoPlan, position: usize) {
        let mut earlier_keys = Vec::new();
        for write in &plan.writes {
            let target = &plan.targets[write.table];
            if target.key.is_empty() {
                continue;
            }
            let later_key = match write.operation {
                Operation::Insert => target.id_of(&write.wanted),
                _ => target.id_of(&write.expected),
            };
            let index = self.by_key.remove(&later_key).unwrap_or(self.rows.len());
            if index == self.rows.len() {
                self.rows.push(OriginalRow::default());
            }

            let row = &mut self.rows[index];
            row.writes += 1;
            row.values = match write.operation {
                Operation::Insert => Some(write.wanted.clone()),
                Operation::Update => {
                    Some(row.values.take().unwrap_or_default().with(&write.wanted))
                }
                Operation::Delete | Operation::Truncate => None,
            };
            self.by_write
                .insert(WriteId::of(position, target, write), index);
            earlier_keys.push((target.id_of(write.row()), index));
        }
        // If two rows swapped keys, adding these earlier would confuse one row with the other.
        self.by_key.extend(earlier_keys);
    }

    /// Frees the memory of the rows that only one transaction changed, whose write has the original.
    fn forget_single_writes(&mut self) {
        self.by_key = HashMap::new();
        self.by_write
            .retain(|_, index| self.rows[*index].writes > 1);
        for row in self.rows.iter_mut().filter(|row| row.writes == 1) {
            row.values = None;
        }
    }
}
