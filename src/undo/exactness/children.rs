//! Finds the unaudited tables in which a restored row may have had children.
//!
//! A project is deleted, and its memberships cascade. If their table has no primary key, it is not
//! audited, and the project would return without its members. A foreign key with NO ACTION or
//! RESTRICT counts too, because Django and Rails delete the children themselves.

use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{self, IGNORE_REFERENCES, Log, Operation, name_list, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::lookup;
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::text::generic_key;
use crate::text::table_name::spells_table;
use crate::undo::model::catalog::Catalog;
use crate::undo::model::findings::Findings;
use crate::undo::model::plan::UndoPlan;
use crate::undo::reading::activity::LogActivity;
use crate::undo::reading::log_tables;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap};
use std::rc::Rc;

/// Returns the columns that may be ids in the other tables of $1's schema, except in the tables $2.
const ID_COLUMNS: &str = "
SELECT c.oid, a.attname::text FROM pg_class own JOIN pg_class c USING (relnamespace) JOIN pg_attribute a ON a.attrelid = c.oid
WHERE own.oid = $1 AND c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.oid <> ALL ($2)
  AND a.attnum > 0 AND NOT a.attisdropped AND lower(a.attname) LIKE '%id'";

/// The keys of the rows whose deletion a call has undone, by table.
#[derive(Default)]
pub struct RestoredRows(HashMap<Oid, Vec<Option<String>>>);

impl RestoredRows {
    pub fn add(&mut self, plan: &UndoPlan) {
        let inserts = plan
            .writes
            .iter()
            .filter(|write| write.operation == Operation::Insert);
        let restored = inserts.map(|write| (&plan.targets[write.table], write.row()));
        let reinserted = plan
            .targets
            .iter()
            .flat_map(|target| target.reinserted.iter().map(move |key| (target, key)));
        for (target, row) in restored.chain(reinserted) {
            let keys = self.0.entry(target.table.oid).or_default();
            keys.push(target.result_key(row));
        }
    }

    pub fn review(&self, catalog: &Catalog, log: &LogActivity, findings: &mut Findings) {
        if self.0.is_empty() {
            return;
        }
        let search = ChildSearch {
            catalog,
            log,
            audited: log_tables::all(&log.layout.log),
        };
        for (table, keys) in &self.0 {
            for child in search.unaudited_below(*table) {
                let report = errors::unaudited_children(&table_name(*table), &child);
                findings
                    .inexact(*table, report)
                    .add_keys(keys.iter().cloned());
            }
        }
    }
}

struct ChildSearch<'a> {
    catalog: &'a Catalog,
    log: &'a LogActivity<'a>,
    audited: Vec<Rc<ListedTable>>,
}

impl ChildSearch<'_> {
    /// Returns the tables' names. An audited child's own children are searched only if the call
    /// restores one of its rows.
    fn unaudited_below(&self, table: Oid) -> BTreeSet<String> {
        let mut found = BTreeSet::new();
        let mut parents = [
            vec![table],
            lookup::partitions(table),
            lookup::ancestors(table),
        ]
        .concat();
        let mut next = 0;
        while let Some(&parent) = parents.get(next) {
            pgrx::check_for_interrupts();
            next += 1;
            let keys = self.catalog.keys.iter().map(|key| &key.constraint);
            let mut children: Vec<_> = keys
                .filter(|key| key.referenced == parent)
                .map(|key| (key.table, key.on_delete))
                .collect();
            if parent == table {
                let named = self.children_by_name(table).into_iter();
                children.extend(named.map(|child| (child, KeyAction::Refuse)));
            }

            for (child, on_delete) in children {
                if self.is_audited(child) || self.catalog.is_filled_by_extension(child) {
                    continue;
                }
                if !self.catalog.is_skipped(child) {
                    found.insert(table_name(child));
                }
                if on_delete != KeyAction::Reset && !parents.contains(&child) {
                    parents.push(child);
                }
            }
        }
        found
    }

    /// Returns the unaudited tables with a column like `project_id` that has no foreign key, as in a
    /// join table of Rails. Only a schema that is audited as a whole is searched.
    fn children_by_name(&self, parent: Oid) -> Vec<Oid> {
        let covers_schema = store::read::<Recording>(parent).is_some_and(|one| one.covers_schema);
        let Some(table) = Table::of(parent).filter(|_| covers_schema) else {
            return Vec::new();
        };
        let audited: Vec<_> = self.audited.iter().map(|one| one.oid).collect();
        let mut columns: Vec<(Oid, String)> =
            query::rows(ID_COLUMNS, &[parent.into(), audited.into()], |row| {
                (row.required(1), row.required(2))
            });

        let ignored = name_list::columns(self.log.layout.log.table, IGNORE_REFERENCES.name);
        columns.retain(|column| {
            let (child, name) = column;
            let mut keys = self.catalog.keys.iter();
            generic_key::stem(name)
                .is_some_and(|stem| spells_table(&stem.concat(), &table.name.relation))
                && !ignored.contains(column)
                && !keys
                    .any(|key| key.constraint.table == *child && key.child_columns.contains(name))
        });
        columns.into_iter().map(|(child, _)| child).collect()
    }

    /// Checks whether a log has had all changes of the table since the request began. If that is
    /// another log, `other_entries.rs` finds the deleted children there.
    fn is_audited(&self, table: Oid) -> bool {
        let is_complete = |tables: &[Rc<ListedTable>]| {
            let own = tables.iter().find(|one| one.includes(table));
            own.is_some_and(|one| one.gap_since(self.log.since).is_none())
        };
        let in_other_log = || {
            let log = audit::current_log(table).filter(|log| *log != self.log.layout.log.table);
            log.is_some_and(|log| is_complete(&log_tables::all(&Log::open(log))))
        };
        is_complete(&self.audited) || attempt_unless_locked(in_other_log) == Ok(true)
    }
}
