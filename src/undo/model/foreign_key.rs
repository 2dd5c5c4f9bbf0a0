//! Describes a foreign key, and finds the row that a write will reference through it.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row.

use super::assumed_key::AssumedKey;
use super::packed_row::PackedRow;
use super::write::UndoWrite;
use crate::engines::audit::has_pseudonym;
use crate::pg::catalog::constraints::{self, ForeignKey};
use crate::pg::{catalog, query};
use pgrx::pg_sys::Oid;
use std::collections::HashMap;
use std::rc::Rc;

#[derive(Clone)]
pub struct TargetForeignKey {
    pub constraint: Rc<ForeignKey>,
    /// The index of the referencing table in `UndoPlan::targets`, if the undo writes that table.
    pub child_target: Option<usize>,
    /// The index of the referenced table in `UndoPlan::targets`, if the undo writes that table.
    pub parent_target: Option<usize>,
    pub child_columns: Vec<String>,
    pub parent_columns: Vec<String>,
    /// The child's columns that ON DELETE SET NULL clears. Empty for any other action.
    pub nulled_columns: Vec<String>,
    /// Is set if the reference has no constraint. `child_columns` then has the id, and the type of
    /// a polymorphic key.
    pub assumed: Option<AssumedKey>,
}

const NULLED_COLUMNS: &str = "
SELECT oid, coalesce(confdelsetcols, conkey) FROM pg_constraint WHERE confdeltype = 'n'";

/// Returns all foreign keys of the database, with `child_target` and `parent_target` still unset.
pub fn all() -> Vec<TargetForeignKey> {
    let nulled = query::rows(NULLED_COLUMNS, &[], |row| {
        (row.required(1), row.required(2))
    });
    let nulled: HashMap<Oid, Vec<i16>> = nulled.into_iter().collect();
    let keys = constraints::declared_foreign_keys(None).into_iter();
    keys.map(|key| TargetForeignKey {
        child_target: None,
        parent_target: None,
        child_columns: key.column_names(),
        parent_columns: key.referenced_names(),
        nulled_columns: nulled.get(&key.oid).map_or_else(Vec::new, |numbers| {
            catalog::lookup::column_names(key.table, numbers)
        }),
        assumed: None,
        constraint: Rc::new(key),
    })
    .collect()
}

impl TargetForeignKey {
    /// Treats those of the `columns` that belong to this key as if it had ON DELETE SET NULL.
    pub fn add_nulled_columns(&mut self, columns: &[(Oid, String)]) {
        for (table, name) in columns {
            if *table == self.constraint.table && self.child_columns.contains(name) {
                self.nulled_columns.push(name.clone());
            }
        }
    }
}

/// Returns the key that a child row references, such as `{id: 7}` for `post_id` = 7. `value` reads
/// the child's columns. Returns `None` if one is unknown, NULL or a pseudonym.
pub fn parent_of<'a>(
    key: &TargetForeignKey,
    value: impl Fn(&str) -> Option<&'a str>,
) -> Option<PackedRow> {
    if let Some(assumed) = &key.assumed {
        return assumed.parent_of(value);
    }
    let known = |name: &str| value(name).filter(|value| *value != "null" && !has_pseudonym(value));
    let pairs = key.parent_columns.iter().zip(&key.child_columns);
    pairs
        .map(|(parent, child)| Some((parent, known(child)?)))
        .collect()
}

/// Returns the key that the row will reference through the foreign `key` after the write. Returns
/// `None` if the write does not set that foreign key, or sets it to NULL or a pseudonym.
pub fn new_parent(key: &TargetForeignKey, write: &UndoWrite) -> Option<PackedRow> {
    if Some(write.table) != key.child_target || !write.changes(&key.child_columns) {
        return None;
    }
    parent_of(key, |name| write.after(name))
}
