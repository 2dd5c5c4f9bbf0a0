//! Finds the rows that an undo cannot delete, because other rows have come to reference them.
//!
//! A *write* is the INSERT, UPDATE or DELETE that reverts one row. The referencing rows are read as
//! their table's owner, so that row-level security hides none that a cascade would delete.

use super::conflicts::Conflicts;
use crate::attachment::feature::DerivedData;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::images::ImageColumn;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{Operation, in_entry_format};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{lookup, operators, quote_ident};
use crate::pg::query::{self, Repeated};
use crate::undo::model::foreign_key::TargetForeignKey;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{StayCause, StayReason};
use crate::undo::model::target::{UndoTarget, numbered_elements};
use crate::undo::model::write::UndoWrite;
use std::collections::HashSet;

pub fn find(plan: &UndoPlan, conflicts: &mut Conflicts) {
    for key in plan.keys.iter().filter(|key| key.parent_target.is_some()) {
        // A foreign key that a rollup maintains, such as `topics.last_post_id` = `max(id)`, does
        // not block deleting the post, because the rollup selects another. With ON DELETE CASCADE
        // it still blocks, since the topic would be deleted too.
        let is_rollup_column = |name: &String| {
            let column = DerivedData::Column(key.constraint.table, name.clone());
            plan.catalog.derived.contains(&column)
        };
        let is_rollup = key.constraint.on_delete != KeyAction::Cascade
            && key.child_columns.iter().all(is_rollup_column);
        if !is_rollup {
            find_for_key(key, &plan.targets, &plan.writes, conflicts);
        }
    }
}

/// Adds a conflict if the undo would delete a row that is still referenced through `key`, such as a
/// post that has since got a comment. Reverting a referenced key counts too, under ON UPDATE SET
/// NULL or SET DEFAULT. Ignores children that the undo itself deletes or moves to another parent.
fn find_for_key(
    key: &TargetForeignKey,
    targets: &[UndoTarget],
    writes: &[UndoWrite],
    conflicts: &mut Conflicts,
) {
    let (Some(index), Some(child)) = (key.parent_target, Table::of(key.constraint.table)) else {
        return;
    };

    let leaves = |write: &&UndoWrite| match write.operation {
        Operation::Update => {
            key.constraint.on_update == KeyAction::Reset && write.changes(&key.parent_columns)
        }
        other => other == Operation::Delete,
    };
    let parent = &targets[index];
    let parents = writes.iter().filter(|write| write.table == index);
    let parents: Vec<_> = parents.filter(leaves).collect();
    if parents.is_empty() {
        return;
    }

    // A revert reports the entry that added the child, so it needs the key even of a child table
    // that it does not write.
    let described;
    let child_target = match key.child_target {
        Some(index) => Some(&targets[index]),
        None if store::has::<Recording>(child.oid) => {
            described = UndoTarget::of(child.oid, &Recording::default(), &[]);
            Some(&described)
        }
        None => None,
    };
    let child_key = child_target.map_or("NULL".to_owned(), |target| {
        target.image(&target.key, ImageColumn::logged)
    });
    let moved = writes
        .iter()
        .filter(|write| Some(write.table) == key.child_target && write.changes(&key.child_columns));
    let moved: HashSet<_> = moved
        .map(|write| targets[write.table].key_of(&write.live))
        .collect();

    let refers = key
        .child_columns
        .iter()
        .zip(&key.parent_columns)
        .map(|(own, referred)| {
            let referred_type = parent.columns[referred].base_type;
            let own_type = child
                .column(own)
                .map_or(referred_type, |column| column.base_type);
            format!(
                "r.{} {} k.{}",
                quote_ident(own),
                operators::qualified_equal(own_type, referred_type),
                quote_ident(referred)
            )
        });
    let sql = format!(
        "SELECT u.place, {} FROM {} u (key, place), {}, {} {} r WHERE {}",
        child_key,
        numbered_elements(parents.len()),
        parent.record("u.key", "k", &key.parent_columns),
        if lookup::is_partitioned(child.oid) {
            ""
        } else {
            "ONLY"
        },
        child.name,
        refers.collect::<Vec<_>>().join(" AND "),
    );

    let values: Vec<_> = parents
        .iter()
        .map(|write| parent.encode(&write.live, &key.parent_columns))
        .collect();
    let query = Repeated::new(&sql, values.len());
    in_entry_format(child.owner, || {
        query::for_each(query, &[values.into()], |row| {
            let child_key = row.text(2).as_deref().and_then(PackedRow::parse);
            if child_key.as_ref().is_some_and(|key| moved.contains(key)) {
                return;
            }

            let write = parents[row.value::<i64>(1) as usize - 1];
            let cause = StayCause {
                table: child_target.map_or(child.oid, |target| target.table.oid),
                row: child_key.unwrap_or_default(),
                columns: key.child_columns.clone(),
            };
            conflicts.add(parent, &write.expected, StayReason::Referenced, Some(cause));
        })
    });
}
