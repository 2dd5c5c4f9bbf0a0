//! The arguments of an undo, and the tables and columns that `keep_later` and `skip` specify.
//!
//! In `undo_changes('topics', …, keep_later => '{boards.topic_count}', skip => '{jobs}')`, the
//! *target* is `topics`. A later change of `topic_count` is retained, and `jobs` is not reverted.
//!
//! As in `audit_tables`, a name has no quotes and needs no schema. If an audit log has tables of
//! one name in several schemas, the name means the table in the target's schema, and `schema.table`
//! means any other.

use super::reading::entries;
use super::reading::waiting_entries::WaitingEntries;
use crate::attachment::table::Table;
use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::{ListedTable, LogScope, table_index_of_entry};
use crate::engines::audit::{Log, notes};
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;
use std::rc::Rc;

/// Begins an item of `confirm` such as `set null pages.updated_by_id`.
pub const SET_NULL: &str = "set null ";

#[derive(Clone, Copy)]
pub enum UndoSelection<'a> {
    Entry(&'a str),
    /// An array of entries as text, such as `{7,8,12}`. Only a revert accepts it.
    Entries(&'a str),
    Context(&'a str),
}

impl<'a> UndoSelection<'a> {
    /// Raises 22023 unless `function` got exactly one of the two arguments.
    pub fn of(function: &str, entry: Option<&'a str>, context: Option<&'a str>) -> Self {
        match (entry, context) {
            (Some(entry), None) => UndoSelection::Entry(entry),
            (None, Some(context)) if !context.is_empty() => UndoSelection::Context(context),
            _ => error::raise(errors::entry_or_context(function)),
        }
    }

    /// Reads an entry that begins with a brace as a list of entries.
    pub fn allowing_list(self) -> Self {
        match self {
            UndoSelection::Entry(list) if list.starts_with('{') => UndoSelection::Entries(list),
            other => other,
        }
    }
}

/// The SQL function that was called.
#[derive(Clone, Copy, PartialEq)]
pub enum UndoMode {
    /// `undo_transaction` writes a reference to a deleted row, and lets the foreign key raise its
    /// own error, which may be deferred.
    Transaction,
    /// `undo_changes` reports a conflict if `keep_later` can avoid the reference to a deleted row.
    /// Otherwise the foreign key raises its own error, to which the undo adds the suggestion to
    /// pass `table.*` in `keep_later`. It does the same for the error of a unique index.
    Changes,
    /// `revert_changes` leaves each conflicting value or row as it is, and reports it.
    Revert,
}

pub struct UndoRequest<'a> {
    pub target: Oid,
    pub selection: UndoSelection<'a>,
    pub keep_later: &'a [String],
    pub skip: &'a [String],
    /// The argument `confirm` of a revert.
    pub confirm: &'a [String],
    pub mode: UndoMode,
}

/// The arguments `keep_later`, `skip` and `confirm`, resolved to schema-qualified tables.
pub struct UndoArguments {
    pub log: Oid,
    /// The entries of deleted people that count as erased for this request.
    pub waiting: WaitingEntries,
    pub mode: UndoMode,
    pub keep_later: Vec<(RelationName, String)>,
    /// The tables that `keep_later` specifies without a column. Rows that were deleted from them
    /// after the undone transaction stay deleted.
    pub keep_deleted: Vec<RelationName>,
    /// The tables that `keep_later` specifies as `table.*`. Their conflicting rows are not undone.
    pub keep_rows: Vec<RelationName>,
    pub skip: Vec<RelationName>,
    /// The items of `skip` that are no tables, such as `check of 11 consents`.
    pub confirmations: Vec<String>,
    /// The tables and columns of the items `set null table.column` in `confirm`.
    pub set_null: Vec<(Oid, String)>,
    target: Oid,
}

impl UndoArguments {
    /// Raises an error for an unknown table or column, and for a primary key column in
    /// `keep_later`. `entry_ids` has the id of one audit entry of each transaction to undo.
    pub fn resolve(
        layout: &EntryLayout,
        request: &UndoRequest,
        entry_ids: &[String],
    ) -> UndoArguments {
        let UndoRequest {
            target,
            keep_later,
            skip,
            ..
        } = *request;
        let mut arguments = UndoArguments {
            log: layout.log.table,
            waiting: WaitingEntries::read(layout, entry_ids),
            mode: request.mode,
            keep_later: Vec::new(),
            keep_deleted: Vec::new(),
            keep_rows: Vec::new(),
            skip: Vec::new(),
            confirmations: Vec::new(),
            set_null: Vec::new(),
            target,
        };

        let confirmed = request.confirm.iter();
        for name in confirmed.filter_map(|item| item.strip_prefix(SET_NULL)) {
            let Some((table, column)) = arguments.table_names().column(name) else {
                error::raise(errors::no_nullable_key(name));
            };
            arguments.set_null.push((table.oid, column));
        }

        if !keep_later.is_empty() || !skip.is_empty() {
            let names = arguments.table_names();
            for item in skip {
                if let Some(table) = names.find(item) {
                    arguments.skip.push(table);
                } else if item.strip_prefix("check of ").is_some_and(is_confirmation) {
                    arguments.confirmations.push(item.clone());
                } else if let Some(table) = arguments.find_in_entries(layout, entry_ids, item) {
                    arguments.skip.push(table);
                } else {
                    error::raise(errors::unknown_skip(item));
                }
            }

            for item in keep_later {
                if let Some((table, column)) = names.column(item) {
                    if table.primary_key().contains(&column) {
                        error::raise(errors::kept_key(item));
                    }
                    arguments.keep_later.push((table.name, column));
                } else if let Some(table) = names.find(item) {
                    arguments.keep_deleted.push(table);
                } else if let Some(table) =
                    item.strip_suffix(".*").and_then(|name| names.find(name))
                {
                    arguments.keep_rows.push(table);
                } else {
                    error::raise(errors::unknown_kept_column(item));
                }
            }
        }
        arguments
    }

    /// Searches the audit entries of the transactions to undo for a table called `item`. This finds
    /// tables that the log's metadata lacks, such as a partition that was dropped with its parent.
    fn find_in_entries(
        &self,
        layout: &EntryLayout,
        entry_ids: &[String],
        item: &str,
    ) -> Option<RelationName> {
        let scope = LogScope::of(self.log);
        let ids = entry_ids.iter().filter(|id| layout.is_entry_id(id));
        ids.flat_map(|id| entries::of_transaction(layout, id))
            .filter(|entry| table_index_of_entry(&scope.tables, &entry.origin).is_none())
            .filter_map(|entry| self.table_of(&scope.tables, &entry.origin))
            .find(|table| table.relation == item || qualified(table) == item)
    }

    pub fn table_names(&self) -> LogTableNames {
        let scope = LogScope::of(self.log);
        let tables = &scope.tables;
        let mut all: HashSet<_> = tables
            .iter()
            .filter_map(|one| RelationName::of(one.oid))
            .collect();

        // Add the dropped tables, whose names remain in the log's metadata (its notes). Ignore the
        // previous names of tables that still exist.
        for note in notes::of(&Log::open(self.log)).iter() {
            for table in note.event.tables() {
                let mut aliases = tables.iter().flat_map(|one| &one.aliases);
                if !aliases.any(|alias| alias.identity.has_name_of(table) && note.at <= alias.until)
                {
                    all.insert(RelationName::new(&table.schema, &table.name));
                }
            }
        }

        LogTableNames {
            all,
            schema: Table::existing(self.target).name.schema,
        }
    }

    /// Returns the current name of an audit entry's table, or the logged name of a dropped one.
    pub fn table_of(
        &self,
        tables: &[Rc<ListedTable>],
        origin: &EntryOrigin,
    ) -> Option<RelationName> {
        if let Some(index) = table_index_of_entry(tables, origin) {
            return RelationName::of(tables[index].oid);
        }
        let schema = origin
            .schema
            .clone()
            .or_else(|| Some(RelationName::of(self.target)?.schema))?;
        Some(RelationName::new(&schema, origin.table.as_ref()?))
    }
}

/// The tables that are or were audited in one log.
pub struct LogTableNames {
    all: HashSet<RelationName>,
    /// The schema of the call's target.
    schema: String,
}

impl LogTableNames {
    /// Returns the name to write in `skip` or `keep_later`: `jobs`, or `mail.jobs` if the table is
    /// outside the target's schema and the log has another `jobs`.
    pub fn spell(&self, table: &RelationName) -> String {
        let is_namesake = |other: &RelationName| other != table && other.relation == table.relation;
        if table.schema != self.schema && self.all.iter().any(is_namesake) {
            qualified(table)
        } else {
            table.relation.clone()
        }
    }

    /// Returns `table.*`, or `None` if `keep_later` would read that as a real column or table.
    pub fn spell_rows(&self, table: &RelationName) -> Option<String> {
        let mut items = [self.spell(table), qualified(table)]
            .into_iter()
            .map(|name| name + ".*");
        items.find(|item| self.column(item).is_none() && self.find(item).is_none())
    }

    fn find(&self, item: &str) -> Option<RelationName> {
        let is_meant = |one: &&RelationName| {
            one.relation == item && self.spell(one) == item || qualified(one) == item
        };
        self.all.iter().find(is_meant).cloned().or_else(|| {
            // Also accept a table that was never audited, because an application may pass the same
            // `skip` list as to `audit_tables`.
            let mut others = self
                .all
                .iter()
                .map(|one| RelationName::new(&one.schema, item));
            others.find(|one| {
                !self.all.contains(one)
                    && one
                        .find_table()
                        .is_some_and(|oid| !lookup::is_partition(oid))
            })
        })
    }

    /// Resolves `table.column`. Both names can contain dots, so each dot is tried as the separator.
    pub fn column(&self, item: &str) -> Option<(Table, String)> {
        for (dot, _) in item.match_indices('.') {
            pgrx::check_for_interrupts!();
            let column = item[dot + 1..].to_owned();
            if let Some(table) = self.find(&item[..dot]).as_ref().and_then(Table::named)
                && table.column(&column).is_some()
            {
                return Some((table, column));
            }
        }
        None
    }
}

/// Checks whether an item has the form `11 consents` or `tree public.pages`.
pub fn is_confirmation(item: &str) -> bool {
    match item.split_once(' ') {
        Some(("tree", _)) => true,
        Some((count, "consent" | "consents")) => count.parse::<u64>().is_ok(),
        _ => false,
    }
}

fn qualified(table: &RelationName) -> String {
    format!("{}.{}", table.schema, table.relation)
}
