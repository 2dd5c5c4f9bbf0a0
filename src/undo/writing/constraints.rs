//! Derives the order of an undo's writes from foreign keys and unique indexes.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. An [`Edge`] says that one write
//! must not run after another, as when a product is restored before its reviews.

use super::schedule::{Edge, EdgeKind};
use crate::engines::audit::{Operation, in_entry_format};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::limited::in_scratch_memory;
use crate::pg::query;
use crate::undo::model::foreign_key::TargetForeignKey;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::target::UndoTarget;
use crate::undo::model::unique_index::UniqueIndex;
use crate::undo::model::write::UndoWrite;
use std::collections::HashMap;

/// Returns the values of `columns` before and after a write. A side is `None` if the row does not
/// exist then, or if a value is NULL or unknown. Both are `None` if the write changes none of them.
fn values<'a>(write: &'a UndoWrite, columns: &[String]) -> [Option<Vec<&'a str>>; 2] {
    let known =
        |value: Option<&'a str>| value.filter(|value| *value != "null" && write.changes(columns));
    [
        columns
            .iter()
            .map(|name| known(write.live.get(name)))
            .collect(),
        columns
            .iter()
            .map(|name| known(write.after(name)))
            .collect(),
    ]
}

impl TargetForeignKey {
    /// Adds edges so that a parent key is written before the rows that will reference it, and
    /// removed after those that referenced it. If ON UPDATE CASCADE will revert a child's columns,
    /// adds them to the child's `cascaded`.
    pub fn order(&self, writes: &mut [UndoWrite], edges: &mut Vec<Edge>) {
        let of = |table| {
            writes
                .iter()
                .enumerate()
                .filter(move |(_, write)| Some(write.table) == table)
        };

        let mut leaving = HashMap::new();
        let mut arriving = HashMap::new();
        let mut cascaded = Vec::new();
        for (parent, write) in of(self.parent_target) {
            let [before, after] = values(write, &self.parent_columns);
            if let Some(values) = before {
                leaving.insert(values, parent);
            }
            if let Some(values) = after {
                arriving.insert(values, parent);
            }
        }

        for (child, write) in of(self.child_target) {
            let [before, after] = values(write, &self.child_columns);
            let left = before.and_then(|values| leaving.get(&values).copied());
            let joined = after.and_then(|values| arriving.get(&values).copied());
            let follows = self.constraint.on_update == KeyAction::Cascade && left == joined;
            let mut add = |first, then, kind| {
                if first != then {
                    edges.push(Edge { first, then, kind });
                }
            };
            match joined {
                Some(parent) if follows && parent != child => {
                    add(parent, child, EdgeKind::Cascade);
                    cascaded.push(child);
                }
                _ => {
                    if let Some(parent) = joined {
                        add(parent, child, EdgeKind::AfterStatement);
                    }
                    if let Some(parent) = left {
                        add(child, parent, EdgeKind::AfterStatement);
                    }
                }
            }
        }

        for child in cascaded {
            writes[child].cascaded.extend(self.child_columns.clone());
        }
    }
}

impl UniqueIndex {
    /// Adds an edge from each write that frees a unique value, such as an email address, to the
    /// write that gives this value to another row.
    pub fn order(&self, target: &UndoTarget, writes: &[UndoWrite], edges: &mut Vec<Edge>) {
        let all_but = |operation| {
            let is_concerned = |write: &UndoWrite| {
                let is_cascade = write.operation == Operation::Update && write.written().is_empty();
                write.table == self.table
                    && write.operation != operation
                    && write.changes(&self.columns)
                    && !is_cascade
            };
            (0..writes.len())
                .filter(|position| is_concerned(&writes[*position]))
                .collect::<Vec<_>>()
        };
        let freeing = all_but(Operation::Insert);
        let taking = all_but(Operation::Delete);
        if freeing.is_empty() || taking.is_empty() || self.columns.is_empty() {
            return;
        }

        let before = freeing
            .iter()
            .map(|position| target.encode(&writes[*position].live, &self.columns));
        let after = taking.iter().map(|position| {
            let pair = |name: &String| Some((name.clone(), writes[*position].after(name)?));
            target.encode(
                &PackedRow::from_iter(self.columns.iter().filter_map(pair)),
                &self.columns,
            )
        });

        let [a, b] = [1, 2].map(|number| {
            format!(
                r#"(SELECT u."audit place" AS place, {} FROM unnest(${number}) WITH ORDINALITY u ("audit image", "audit place"), {}
                    WHERE {})"#,
                self.values,
                target.record(r#"u."audit image""#, "k", &self.columns),
                self.predicate
            )
        });
        let sql = format!(
            "WITH a AS MATERIALIZED {a}, b AS MATERIALIZED {b} SELECT a.place, b.place FROM a JOIN b ON {}",
            self.conflict
        );

        let kind = if self.is_deferrable {
            EdgeKind::AfterStatement
        } else {
            EdgeKind::Unique
        };
        let find = || {
            let arguments = [
                before.collect::<Vec<_>>().into(),
                after.collect::<Vec<_>>().into(),
            ];
            query::for_each(&sql, &arguments, |row| {
                let [first, then] = [(&freeing, 1), (&taking, 2)]
                    .map(|(all, column)| all[row.value::<i64>(column) as usize - 1]);
                if first != then {
                    edges.push(Edge { first, then, kind });
                }
            })
        };
        in_scratch_memory(|| in_entry_format(target.table.owner, find));
    }
}
