//! Finds the inserted rows that belong to a revert's *target*, the table that the request was about.

use crate::engines::audit::Operation;
use crate::undo::model::foreign_key::{TargetForeignKey, parent_of};
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::target::{ParentKey, UndoRowId};
use crate::undo::model::write::by_table;
use pgrx::pg_sys::Oid;
use std::collections::{HashMap, HashSet};

/// The rows that the request inserted into the target, and their inserted descendants.
#[derive(Default)]
pub struct TargetFamily {
    target: Option<Oid>,
    rows: HashSet<UndoRowId>,
    keys: HashSet<ParentKey>,
}

impl TargetFamily {
    /// Checks whether an inserted row must stay if its inserted `parent` does. An imported
    /// question's link to a tag stays with the question, but not with the tag, or one reused tag
    /// would keep the whole import. A row of the target stays with no parent, or a comment on one
    /// imported page would keep its ancestors, and with them all other pages.
    pub fn follows(&self, row: &UndoRowId, parent: &ParentKey) -> bool {
        Some(row.table) != self.target && (!self.rows.contains(row) || self.keys.contains(parent))
    }
}

/// All rows that the request inserted, each with the keys by which others can reference it.
#[derive(Default)]
pub struct InsertedRows {
    rows: Vec<(UndoRowId, Vec<ParentKey>)>,
    /// The indexes in `rows` of the rows that reference each key.
    children: HashMap<ParentKey, Vec<usize>>,
}

impl InsertedRows {
    pub fn add(&mut self, plan: &UndoPlan, assumed: &[TargetForeignKey]) {
        for (index, own) in by_table(&plan.writes) {
            let target = &plan.targets[index];
            let keys = plan.catalog.keys.iter().chain(assumed);
            let outgoing: Vec<_> = keys
                .clone()
                .filter(|key| target.relatives.contains(&key.constraint.table))
                .collect();
            let incoming: HashSet<_> = keys
                .filter(|key| target.relatives.contains(&key.constraint.referenced))
                .map(|key| (key.constraint.referenced, &key.parent_columns))
                .collect();

            for write in own.iter().filter(|one| one.operation == Operation::Delete) {
                pgrx::check_for_interrupts();
                let row = &write.expected;
                for key in &outgoing {
                    if let Some(values) = parent_of(key, |name| row.get(name)) {
                        let parent = (key.constraint.referenced, values);
                        self.children
                            .entry(parent)
                            .or_default()
                            .push(self.rows.len());
                    }
                }
                let own_keys = incoming
                    .iter()
                    .map(|(table, columns)| (*table, row.project(columns)));
                self.rows.push((target.id_of(row), own_keys.collect()));
            }
        }
    }

    pub fn family_of(mut self, target: Option<Oid>) -> TargetFamily {
        let mut family = TargetFamily {
            target,
            ..TargetFamily::default()
        };
        let mut pending: Vec<_> = (0..self.rows.len())
            .filter(|index| Some(self.rows[*index].0.table) == target)
            .collect();
        while let Some(index) = pending.pop() {
            pgrx::check_for_interrupts();
            let (row, keys) = &mut self.rows[index];
            family.rows.insert(row.clone());
            for key in keys.drain(..) {
                pending.extend(self.children.remove(&key).unwrap_or_default());
                family.keys.insert(key);
            }
        }
        family
    }
}
