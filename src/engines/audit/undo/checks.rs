//! Compares the live rows with the entries: before the undo writes, and afterwards.
//!
//! These queries run as the owner of each table, so that row security hides no row that the undo would harm.

use super::constraints::TargetLink;
use super::plan::UndoWrite;
use super::statements::{self, UndoCommand};
use super::target::{UndoTarget, equal, image_of};
use crate::attachment::table::Table;
use crate::engines::audit::history::image::{self, Image};
use crate::engines::audit::log::ENTRY_SETTINGS;
use crate::engines::audit::recording::operation::Operation;
use crate::error::{self, undo as errors};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{lookup, quote_ident};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::statement::each_row;
use crate::pg::transaction::subtransaction::{attempt_unless_locked, rehearse};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// Locks the rows that the undo changes, and reads them with the columns `constrained`. Refuses a row that has changed since.
pub fn lock(target: &UndoTarget, writes: &mut [UndoWrite], constrained: &[String]) {
    let mut columns = BTreeSet::from_iter(constrained.iter().chain(&target.key));
    columns.extend(writes.iter().flat_map(|write| write.expected.keys()));
    let columns = Vec::from_iter(columns.into_iter().cloned());
    // The stronger lock keeps new children away.
    for (operation, lock) in [
        (Operation::Update, "FOR NO KEY UPDATE"),
        (Operation::Delete, "FOR UPDATE"),
    ] {
        let own = Vec::from_iter(
            writes
                .iter_mut()
                .filter(|write| write.operation == operation),
        );
        let keys = Vec::from_iter(own.iter().map(|write| &write.expected));
        let rows = target.rows(&keys, &columns, lock);
        let mut is_visible = vec![false; keys.len()];
        target.select(&keys, "true", "", |place, _| is_visible[place] = true);
        for ((write, row), is_visible) in own.into_iter().zip(rows).zip(is_visible) {
            write.live = row.unwrap_or_else(|| {
                target.refuse(&write.expected, "it was deleted since, or has another key")
            });
            if !is_visible {
                error::raise(errors::hidden_row(
                    &target.name,
                    &target.key_text(&write.expected),
                ));
            }
            compare(target, write);
        }
    }
    require_free_keys(target, writes);
    probe_times(target, writes);
}

fn compare(target: &UndoTarget, write: &mut UndoWrite) {
    for (name, value) in &write.expected {
        let column = &target.columns[name];
        if column.is_computed() || write.live.get(name) == Some(value) {
            continue;
        }
        if !column.is_time() {
            refuse_later_change(target, write, name);
        }
        write.later_times.push(name.clone());
    }
}

fn refuse_later_change(target: &UndoTarget, write: &UndoWrite, column: &str) -> ! {
    target.refuse(
        &write.expected,
        &format!("column \"{column}\" has changed since"),
    )
}

fn require_free_keys(target: &UndoTarget, writes: &[UndoWrite]) {
    let moving = |except| {
        writes
            .iter()
            .filter(move |write| write.operation != except && write.changes(&target.key))
    };
    let freed = HashSet::<Image>::from_iter(
        moving(Operation::Insert).map(|write| target.key_of(&write.live)),
    );
    let keys = Vec::from_iter(moving(Operation::Delete).map(|write| &write.wanted));
    let mut holders = target.rows(&keys, &target.key, "").into_iter().flatten();
    if let Some(holder) = holders.find(|holder| !freed.contains(holder)) {
        target.refuse(&holder, "its key is taken");
    }
}

/// A DELETE does not show whether a trigger sets a time column. An UPDATE that is rolled back does.
fn probe_times(target: &UndoTarget, writes: &[UndoWrite]) {
    let mut by_column = BTreeMap::<&String, Vec<&UndoWrite>>::new();
    for write in writes
        .iter()
        .filter(|write| write.operation == Operation::Delete)
    {
        for name in &write.later_times {
            by_column.entry(name).or_default().push(write);
        }
    }
    for (name, writes) in by_column {
        let rows = Vec::from_iter(writes.iter().map(|write| &write.expected));
        let columns = vec![name.clone()];
        let encode =
            |columns: &[String]| Vec::from_iter(rows.iter().map(|row| target.encode(row, columns)));
        let probe = || {
            statements::run(vec![UndoCommand {
                target,
                operation: Operation::Update,
                keys: encode(&target.key),
                values: encode(&columns),
                columns: columns.clone(),
            }]);
            target.is_present(&rows, name)
        };
        let found = attempt_unless_locked(|| rehearse(probe)).unwrap_or_default();
        if let Some(place) = (0..writes.len()).find(|place| found.get(*place) != Some(&true)) {
            refuse_later_change(target, writes[place], name);
        }
    }
}

/// Refuses to remove a row, or to reset its children, while a row refers to it that the undo does not move away.
pub fn require_no_new_children(key: &TargetLink, targets: &[UndoTarget], writes: &[UndoWrite]) {
    let (Some(place), Some(child)) = (key.parent_target, Table::of(key.constraint.table)) else {
        return;
    };
    let leaves = |write: &&UndoWrite| match write.operation {
        Operation::Update => {
            key.constraint.on_update == KeyAction::Reset && write.changes(&key.parent_columns)
        }
        other => other == Operation::Delete,
    };
    let (parent, parents) = (
        &targets[place],
        writes.iter().filter(|write| write.table == place),
    );
    let parents = Vec::from_iter(parents.filter(leaves));
    if parents.is_empty() {
        return;
    }
    let child_key = key
        .child_target
        .map_or(&[][..], |place| &targets[place].key);
    let moved = writes
        .iter()
        .filter(|write| Some(write.table) == key.child_target && write.changes(&key.child_columns));
    let moved =
        HashSet::<Image>::from_iter(moved.map(|write| targets[write.table].key_of(&write.live)));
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
                "c.{} {} k.{}",
                quote_ident(own),
                equal(own_type, referred_type),
                quote_ident(referred)
            )
        });
    let sql = format!(
        "SELECT u.place, {} FROM unnest($1) WITH ORDINALITY u (key, place), {}, {} {} c WHERE {} LIMIT {}",
        image_of("c", child_key),
        parent.record("u.key", "k", &key.parent_columns),
        if lookup::is_partitioned(child.oid) {
            ""
        } else {
            "ONLY"
        },
        child.name,
        Vec::from_iter(refers).join(" AND "),
        moved.len() + 1
    );
    let values = Vec::from_iter(
        parents
            .iter()
            .map(|write| parent.encode(&write.live, &key.parent_columns)),
    );
    let mut referred = None;
    RoleSwitch::restricted(child.owner)
        .under(&ENTRY_SETTINGS)
        .run(|| {
            each_row(&sql, &[values.into()], |row| {
                if !row
                    .text(2)
                    .as_deref()
                    .and_then(image::parse)
                    .is_some_and(|key| moved.contains(&key))
                {
                    referred = Some(parents[row.value::<i64>(1) as usize - 1]);
                }
            })
        });
    if let Some(write) = referred {
        parent.refuse(
            &write.expected,
            &format!("it has gained rows of {} that refer to it", child.name),
        );
    }
}

/// Refuses a row that is not as the undo wrote it. A time that a trigger has set to the present passes.
pub fn read_back(target: &UndoTarget, writes: &[UndoWrite]) {
    let mut columns = BTreeSet::from_iter(&target.key);
    columns.extend(writes.iter().flat_map(|write| &write.columns));
    let columns = Vec::from_iter(columns.into_iter().cloned());
    let rows = target.rows(
        &Vec::from_iter(writes.iter().map(UndoWrite::row)),
        &columns,
        "",
    );
    let taken =
        HashSet::<Image>::from_iter(writes.iter().map(|write| target.key_of(&write.wanted)));
    let refuse = |write: &UndoWrite, is_untouched: bool, reason: &str| -> ! {
        if is_untouched && write.operation != Operation::Insert && target.is_filtered() {
            error::raise(errors::hidden_row(
                &target.name,
                &target.key_text(&write.expected),
            ));
        }
        target.refuse(write.row(), reason)
    };
    let mut times = BTreeMap::<&String, Vec<(&UndoWrite, bool)>>::new();
    let other_value = |name: &str| format!("a trigger gave column \"{name}\" another value");
    for (write, row) in writes.iter().zip(&rows) {
        let row = match (write.operation, row) {
            (Operation::Delete, Some(row)) if !taken.contains(&target.key_of(row)) => {
                refuse(write, true, "a trigger kept it")
            }
            (Operation::Delete, _) => continue,
            (_, None) => refuse(
                write,
                write.changes(&target.key),
                "a trigger or a cascade removed it",
            ),
            (_, Some(row)) => row,
        };
        let is_untouched = write
            .columns
            .iter()
            .all(|name| row.get(name) == write.live.get(name));
        for name in write
            .columns
            .iter()
            .filter(|name| !target.columns[*name].is_derived)
        {
            let differs = row.get(name) != write.wanted.get(name);
            if differs && !target.columns[name].is_time() {
                refuse(write, is_untouched, &other_value(name));
            }
            if differs || write.later_times.contains(name) {
                times.entry(name).or_default().push((write, is_untouched));
            }
        }
    }
    for (name, writes) in times {
        let keys = Vec::from_iter(writes.iter().map(|(write, _)| &write.wanted));
        for ((write, is_untouched), is_present) in
            writes.into_iter().zip(target.is_present(&keys, name))
        {
            match is_present {
                true => (),
                false if write.later_times.contains(name) => {
                    refuse_later_change(target, write, name)
                }
                false => refuse(write, is_untouched, &other_value(name)),
            }
        }
    }
}
