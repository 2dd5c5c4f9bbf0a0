//! Lets a revert treat a reference without a constraint like a foreign key.
//!
//! An import inserts `posts`, and a reader comments on one through `comments.target_type` and
//! `target_id`. PostgreSQL would let the revert delete that post. So the revert *assumes* a key:
//!
//! 1. [`ReferenceFinder`] recognizes such columns by their names, or by a declaration.
//! 2. While the revert reads the request, [`AssumedKeys`] adds a key for each table that the
//!    request's rows reference. The usual checks then decide `parent missing` and
//!    `stays with parent`, as for a real key.
//! 3. A name proves nothing: an old `wordpress_post_id` can equal the id of a new post. So
//!    [`evidence`] searches the audit log for the references that were written since the request
//!    began, and for the parents that were deleted. Nothing else blocks a write.
//!
//! A wrong guess can only make a row or a value stay as it is, and a warning then reports it.

pub mod evidence;

use super::model::assumed_key::{AssumedKey, DeletedParents};
use super::model::assumed_reference::{AssumedReference, ReferenceFinder};
use super::model::catalog::Catalog;
use super::model::findings::Warnings;
use super::model::foreign_key::TargetForeignKey;
use super::model::outcome::UndoneRow;
use super::model::plan::UndoPlan;
use super::model::target::ParentKey;
use super::model::write::{UndoWrite, by_table};
use super::planning::transaction::Undo;
use super::reading::entries::LogPosition;
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::{IGNORE_REFERENCES, Operation, name_list, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::constraints::ForeignKey;
use crate::pg::catalog::quote_ident;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::rc::Rc;

/// What a revert knows about assumed keys. It is the same in all attempts of a call.
pub struct AssumedKeys {
    finder: ReferenceFinder,
    /// The tables that the log audits.
    tables: Vec<Rc<ListedTable>>,
    /// The keys through which the request's rows reference others.
    keys: Vec<AssumedKey>,
    /// The parent tables of the references that the revert would write.
    needed_parents: HashSet<Oid>,
    /// The tables into which the request inserted, and whether a reference can lead to each.
    inserted_tables: HashMap<Oid, bool>,
    /// The references of all tables that can lead to one of the `inserted_tables`.
    incoming: Vec<Rc<AssumedReference>>,
    /// The rows that the request inserted into the tables to which a reference can lead.
    inserted: HashSet<ParentKey>,
    start: Option<LogPosition>,
    deleted: DeletedParents,
}

impl AssumedKeys {
    pub fn new(log: Oid, tables: Vec<Rc<ListedTable>>) -> AssumedKeys {
        AssumedKeys {
            finder: ReferenceFinder::new(log, &tables),
            tables,
            keys: Vec::new(),
            needed_parents: HashSet::new(),
            inserted_tables: HashMap::new(),
            incoming: Vec::new(),
            inserted: HashSet::new(),
            start: None,
            deleted: Rc::default(),
        }
    }

    /// Adds the planned writes of one of the request's transactions.
    pub fn add(&mut self, undo: &Undo, plan: &UndoPlan) {
        self.start = Some(
            self.start
                .map_or(undo.start, |known| known.earliest(undo.start)),
        );

        for (index, writes) in by_table(&plan.writes) {
            let target = &plan.targets[index];
            for reference in self.references_of(target.table.oid, &plan.catalog) {
                self.add_keys(&reference, writes);
            }

            let mut deletes = writes
                .iter()
                .filter(|one| one.operation == Operation::Delete)
                .peekable();
            if deletes.peek().is_some() && self.add_inserted_table(target.table.oid, &plan.catalog)
            {
                let rows = deletes.map(|write| (target.table.oid, target.key_of(write.row())));
                self.inserted.extend(rows);
            }
        }
    }

    pub fn references_of(&mut self, table: Oid, catalog: &Catalog) -> Vec<Rc<AssumedReference>> {
        let Some(listed) = self.tables.iter().find(|one| one.oid == table) else {
            return Vec::new();
        };
        let constrained_to = |name: &String| {
            let mut keys = catalog.keys.iter();
            keys.find(|key| {
                key.child_columns.contains(name) && listed.includes(key.constraint.table)
            })
            .map(|key| key.constraint.referenced)
        };
        self.finder.of(listed, &constrained_to, &catalog.derived)
    }

    /// Adds a key for each table that `reference` has as its parent before or after the `writes`.
    fn add_keys(&mut self, reference: &Rc<AssumedReference>, writes: &[UndoWrite]) {
        let type_column = reference.columns.get(1);
        let mut type_values = HashSet::new();
        for write in writes
            .iter()
            .filter(|write| write.changes(&reference.columns))
        {
            let is_restored = write.operation != Operation::Delete;
            type_values.insert((
                type_column.and_then(|name| write.row().get(name)),
                is_restored,
            ));
        }

        for (type_value, is_restored) in type_values {
            // An UPDATE that changed only the id does not show the type.
            let parents = match type_value {
                None => reference.parent_tables(),
                Some(_) => reference.parent_table(type_value).into_iter().collect(),
            };
            for parent in parents {
                if is_restored {
                    self.needed_parents.insert(parent.oid);
                }
                let is_same = |key: &AssumedKey| {
                    Rc::ptr_eq(&key.reference, reference) && key.parent.oid == parent.oid
                };
                if !self.keys.iter().any(is_same) {
                    self.keys.push(AssumedKey {
                        reference: reference.clone(),
                        parent,
                        deleted: self.deleted.clone(),
                    });
                }
            }
        }
    }

    /// Adds the references that can lead to `table`. Returns whether there is any.
    fn add_inserted_table(&mut self, table: Oid, catalog: &Catalog) -> bool {
        if let Some(is_referenced) = self.inserted_tables.get(&table) {
            return *is_referenced;
        }

        let mut is_referenced = false;
        for child in self.tables.clone() {
            for reference in self.references_of(child.oid, catalog) {
                if reference.parent_tables().iter().all(|one| one.oid != table) {
                    continue;
                }
                is_referenced = true;
                if !self.incoming.iter().any(|one| Rc::ptr_eq(one, &reference)) {
                    self.incoming.push(reference);
                }
            }
        }
        self.inserted_tables.insert(table, is_referenced);
        is_referenced
    }

    /// `set_null` has the columns to treat as ON DELETE SET NULL.
    pub fn foreign_keys(&self, set_null: &[(Oid, String)]) -> Vec<TargetForeignKey> {
        let to_foreign_key = |assumed: &AssumedKey| {
            let mut key = TargetForeignKey {
                constraint: Rc::new(ForeignKey::assumed(
                    assumed.reference.table,
                    assumed.parent.oid,
                )),
                child_target: None,
                parent_target: None,
                child_columns: assumed.reference.columns.clone(),
                parent_columns: vec![assumed.parent.key.clone()],
                nulled_columns: Vec::new(),
                assumed: Some(assumed.clone()),
            };
            key.add_nulled_columns(set_null);
            key
        };
        self.keys.iter().map(to_foreign_key).collect()
    }
}

/// Warns once about the undeclared references because of which something of the `rows` stays.
pub fn warn(log: Oid, rows: &[UndoneRow], warnings: &mut Warnings) {
    let stays = rows.iter().flat_map(|row| &row.stays);
    let columns: BTreeSet<_> = stays
        .flat_map(|stay| &stay.assumed)
        .filter(|reference| !reference.is_declared)
        .map(|reference| (reference.table.to_u32(), &reference.columns[0]))
        .collect();
    let mut names: Vec<_> = columns
        .into_iter()
        .map(|(table, column)| format!("{}.{}", table_name(table.into()), quote_ident(column)))
        .collect();
    names.sort();

    // The hint ignores only one column, because most of them are real references.
    if let Some(first) = names.first() {
        let call = name_list::call_to_add(log, IGNORE_REFERENCES.name, first);
        warnings.add(errors::assumed_references(&names.join(", "), &call));
    }
}
