//! Resolves the tables and columns in items of `confirm` such as `skip jobs` and
//! `set null pages.updated_by_id`.
//!
//! As in `audit_tables`, a name has no quotes and needs no schema. If an audit log has tables of
//! one name in several schemas, the name means the table in the target's schema, and `schema.table`
//! means any other.

use crate::attachment::table::Table;
use crate::engines::audit::entry::EntryOrigin;
use crate::engines::audit::layout::EntryLayout;
use crate::engines::audit::scope::{ListedTable, LogScope, table_index_of_entry};
use crate::engines::audit::{Log, notes};
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::query;
use crate::undo::model::request::{SET_NULL, SKIP, UndoRequest};
use crate::undo::reading::entries;
use crate::undo::reading::waiting_entries::WaitingEntries;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;
use std::rc::Rc;

pub struct UndoArguments {
    pub log: Oid,
    /// The entries of deleted people that count as erased for this request.
    pub waiting: WaitingEntries,
    /// The tables whose entries are ignored.
    pub skip: Vec<RelationName>,
    /// The columns to treat as ON DELETE SET NULL, each with its table.
    pub set_null: Vec<(Oid, String)>,
    target: Oid,
}

impl UndoArguments {
    /// Raises an error for an unknown table or column. `entry_ids` has the id of one audit entry of
    /// each transaction to undo.
    pub fn resolve(
        layout: &EntryLayout,
        request: &UndoRequest,
        entry_ids: &[String],
    ) -> UndoArguments {
        let mut arguments = UndoArguments {
            log: layout.log.table,
            waiting: WaitingEntries::read(layout, entry_ids),
            skip: Vec::new(),
            set_null: Vec::new(),
            target: request.target,
        };
        if request.items(SET_NULL).chain(request.items(SKIP)).count() == 0 {
            return arguments;
        }

        let names = arguments.table_names();
        for name in request.items(SET_NULL) {
            let Some((table, column)) = names.column(name) else {
                error::raise(errors::no_nullable_key(name));
            };
            arguments.set_null.push((table.oid, column));
        }
        for name in request.items(SKIP) {
            let in_entries = || arguments.find_in_entries(layout, entry_ids, name);
            let Some(table) = names
                .find(name)
                .or_else(in_entries)
                .or_else(|| find_qualified(name))
            else {
                error::raise(errors::unknown_skip(name));
            };
            arguments.skip.push(table);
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
            .find(|table| table.relation == item || is_qualified_name(table, item))
    }

    fn table_names(&self) -> LogTableNames {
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
struct LogTableNames {
    all: HashSet<RelationName>,
    /// The schema of the call's target.
    schema: String,
}

impl LogTableNames {
    /// Returns the name to write in an item: `jobs`, or `mail.jobs` if the table is
    /// outside the target's schema and the log has another `jobs`.
    fn spell(&self, table: &RelationName) -> String {
        let is_namesake = |other: &RelationName| other != table && other.relation == table.relation;
        if table.schema != self.schema && self.all.iter().any(is_namesake) {
            qualified(table)
        } else {
            table.relation.clone()
        }
    }

    fn find(&self, item: &str) -> Option<RelationName> {
        let is_meant = |one: &&RelationName| {
            one.relation == item && self.spell(one) == item || is_qualified_name(one, item)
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
    fn column(&self, item: &str) -> Option<(Table, String)> {
        for (dot, _) in item.match_indices('.') {
            pgrx::check_for_interrupts();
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

/// Finds a table of any schema, such as an unaudited one that a trigger updates.
fn find_qualified(item: &str) -> Option<RelationName> {
    let sql = "SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
               WHERE $1 IN (nspname || '.' || relname, format('%I.%I', nspname, relname)) AND relkind IN ('r', 'p') AND NOT relispartition";
    RelationName::of(query::values(sql, &[item.into()]).pop()?)
}

/// Also accepts the quoted form, in which errors and results show the name.
fn is_qualified_name(table: &RelationName, item: &str) -> bool {
    qualified(table) == item || table.to_string() == item
}

fn qualified(table: &RelationName) -> String {
    format!("{}.{}", table.schema, table.relation)
}
