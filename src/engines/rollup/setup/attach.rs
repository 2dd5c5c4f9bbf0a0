//! Creates and drops counters.

use super::advice;
use super::exact::ExactCalls;
use crate::attachment::locks::SetupLocks;
use crate::attachment::{check, store};
use crate::engines::rollup::registry::{self, rollups_of};
use crate::engines::rollup::repair::recount::{self, require_latest};
use crate::engines::rollup::resolve::{constant_default, find_table, groups};
use crate::engines::rollup::spec::{COUNTER_COMMENT, Children, Rollup, Rollups};
use crate::engines::rollup::write::child_triggers;
use crate::engines::rollup::write::levels;
use crate::error::{self, rollup as errors};
use crate::pg::catalog::{self, open, qualified_name, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::rollup_write::as_rollup_write;
use pgrx::pg_sys;
use pgrx::prelude::*;

/// PostgreSQL refuses to alter a table that is open, so tables are opened only while they are read.
pub fn name_of(table: pg_sys::Oid) -> String {
    qualified_name(&open(table))
}

/// Locks both tables for [`write_triggers`], and returns the child's new rollups. `new_rollups` runs
/// once to choose the lock modes, and again because another call may have committed during the wait.
fn lock(
    child: pg_sys::Oid,
    parent: pg_sys::Oid,
    mut new_rollups: impl FnMut() -> Rollups,
) -> Rollups {
    levels::flush(child);
    let spec = new_rollups();
    SetupLocks::default()
        .for_write(child, &spec)
        .for_write(parent, &children_of(parent, child, &spec))
        .acquire();
    new_rollups()
}

/// The function that a user called.
#[derive(Clone, Copy, PartialEq)]
pub enum CreateFunction {
    /// `create_counter`, `create_sum` or `create_average`.
    Counter,
    Rollup,
}

/// Attaches counters to a child, in the place of those of the same columns, and counts those that are not pending. The
/// counters have one parent, and the caller owns both tables.
pub fn create(
    child: pg_sys::Oid,
    parent: pg_sys::Oid,
    counters: Vec<Rollup>,
    call: CreateFunction,
) {
    let owner = catalog::owner(&open(child));
    let mut new = Rollups {
        counters,
        partition_of: None,
    };
    check::require_valid(child, &new);
    as_owner(owner, || {
        for rollup in &new.counters {
            require_zero_default(rollup, child, parent, call);
            advice::warn_of_writers(rollup, child, parent);
            advice::warn_of_constraints(rollup, parent);
            advice::warn_of_rounding(rollup, parent);
            if call == CreateFunction::Rollup {
                advice::warn_of_missing_index(rollup, child);
                advice::warn_of_whole_row_saves(rollup, child, parent);
            }
        }
    });
    let spec = lock(child, parent, || {
        with_added(child, parent, &mut new.counters, call)
    });
    let counters = &new.counters;
    write_triggers(child, parent, &spec);
    for rollup in counters {
        replace_comment(parent, &rollup.column, None, Some(COUNTER_COMMENT));
    }
    as_owner(owner, || {
        for rollup in counters {
            advice::warn_of_lock_order(rollup, child, parent);
        }
        count_existing_rows(child, &new);
        report_recounting(child, counters, spec);
    });
}

/// Returns the rollups of a child, with `counters` in place of those for the same columns.
fn with_added(
    child: pg_sys::Oid,
    parent: pg_sys::Oid,
    counters: &mut [Rollup],
    call: CreateFunction,
) -> Rollups {
    let mut spec = rollups_of(child);
    for new in counters.iter_mut() {
        refuse_second_counter(new, child, parent);
        // A parent that does not exist was renamed.
        let is_replaced = |old: &mut Rollup| {
            old.column == new.column
                && (old.parent == new.parent || find_table(&old.parent).is_none())
        };
        let replaced = spec.counters.extract_if(.., is_replaced).last();
        // The released calls have no argument for these choices.
        if let Some(old) = replaced
            && call == CreateFunction::Counter
            && !ExactCalls::are_on()
        {
            new.protect = old.protect;
            new.at_commit = old.at_commit;
        }
    }
    spec.counters.extend(counters.iter().cloned());
    // Attaching a counter again must not look like a change.
    spec.counters
        .sort_by(|a, b| (&a.parent, &a.column).cmp(&(&b.parent, &b.column)));
    spec
}

/// Corrects the figures of new counters, and says how many parents had others, if any.
fn count_existing_rows(child: pg_sys::Oid, new: &Rollups) {
    let titles = new
        .counters
        .iter()
        .map(Rollup::title)
        .collect::<Vec<_>>()
        .join(" and ");
    if let Some(pending) = new.counters.iter().find(|rollup| rollup.pending) {
        for group in groups(new, &open(child)) {
            // Two arrays or enums share an operator class, and may still have no `=`.
            query::values::<i32>(
                &format!("{} LIMIT 0", group.wrong(&group.all_parents())),
                &[],
            );
        }
        let parent = catalog::quote_literal(&pending.parent);
        return notice!(
            "the existing rows are not yet counted in {titles}; run CALL community_core.validate_rollups({parent})"
        );
    }
    let groups = groups(new, &open(child));
    let mut replaced = 0;
    for group in groups {
        child_triggers::before_recount(child);
        query::connect(|connection| {
            replaced += as_rollup_write(|| recount::correct(connection, &group, "true", None));
            require_latest(connection, &group, || group.wrong(&group.all_parents()));
        });
    }
    if replaced > 0 {
        let figures = if replaced == 1 { "figure" } else { "figures" };
        notice!("replaced {replaced} stored {figures} of {titles}");
    }
}

fn report_recounting(child: pg_sys::Oid, new: &[Rollup], mut all: Rollups) {
    // A counter that a migration has broken must not keep another one from being created.
    all.counters.retain(|one| {
        let is_beside = |new: &Rollup| {
            (&new.parent, &new.key, &new.filter) == (&one.parent, &one.key, &one.filter)
        };
        new.iter().any(is_beside) && check::is_resolved(child, &Rollups::of(one.clone()))
    });
    all.counters
        .iter_mut()
        .for_each(|rollup| rollup.pending = false);
    let groups = groups(&all, &open(child));
    new.iter()
        .for_each(|rollup| advice::report_recounting(rollup, &groups));
}

/// Takes away the counter of a column. `key` are the child's columns, if the caller names them.
pub fn drop(child: pg_sys::Oid, key: Option<&[String]>, parent: pg_sys::Oid, column: &str) {
    for table in [child, parent] {
        catalog::require_own_table(table);
    }
    let spec = lock(child, parent, || {
        let child_name = name_of(child);
        let parent_name = name_of(parent);
        let mut spec = rollups_of(child);
        let before = spec.counters.len();
        spec.counters.retain(|rollup| {
            rollup.parent != parent_name
                || rollup.column != column
                || key.is_some_and(|key| !rollup.key.iter().map(|(child, _)| child).eq(key))
        });
        if spec.counters.len() == before {
            error::raise(errors::no_such_counter(column, &parent_name, &child_name));
        }
        spec
    });
    write_triggers(child, parent, &spec);
    remove_comment(parent, column);
}

pub fn remove_comment(parent: pg_sys::Oid, column: &str) {
    replace_comment(parent, column, Some(COUNTER_COMMENT), None);
}

/// Changes the comment on a column from `old` to `new`. Another comment stays.
fn replace_comment(table: pg_sys::Oid, column: &str, old: Option<&str>, new: Option<&str>) {
    let change = "SELECT format('COMMENT ON COLUMN %s.%I IS %L', $1::regclass, $2, $4) WHERE $5 > 0 AND col_description($1, $5) IS NOT DISTINCT FROM $3";
    let number = catalog::lookup::column_number(table, column);
    let arguments = [
        table.into(),
        column.into(),
        old.into(),
        new.into(),
        number.into(),
    ];
    query::values::<String>(change, &arguments)
        .iter()
        .for_each(|change| query::execute_ddl(change));
}

/// Creates or drops the triggers of a child, its partitions and one of its parents.
fn write_triggers(child: pg_sys::Oid, parent: pg_sys::Oid, spec: &Rollups) {
    store::write(child, spec);
    store::write(parent, &children_of(parent, child, spec));
}

/// Returns the argument that the parent's triggers need once `child` has the rollups `spec`.
fn children_of(parent: pg_sys::Oid, child: pg_sys::Oid, spec: &Rollups) -> Children {
    let child_name = name_of(child);
    let parent_name = name_of(parent);
    let is_counted = spec.counters.iter().any(|one| one.parent == parent_name);

    let mut children = registry::named_children(parent);
    children.retain(|name| *name != child_name && find_table(name).is_some());

    let protects = |rollups: &Rollups| {
        rollups
            .counters
            .iter()
            .any(|one| one.parent == parent_name && one.protect)
    };
    let mut others = children.iter().filter_map(|name| find_table(name));
    let protect = protects(spec) || others.any(|other| protects(&rollups_of(other)));

    if is_counted {
        children.push(child_name);
        children.sort_by(Ord::cmp);
    }
    Children { children, protect }
}

/// Two counters of one column would undo each other.
fn refuse_second_counter(new: &Rollup, child: pg_sys::Oid, parent: pg_sys::Oid) {
    for (other, old) in registry::of_parent(parent) {
        if old.column == new.column && (other != child || old.key != new.key) {
            let key = old
                .key
                .iter()
                .map(|(child, _)| child.as_str())
                .collect::<Vec<_>>()
                .join(", ");
            error::raise(errors::counted_already(
                &new.column,
                &new.parent,
                &name_of(other),
                &key,
            ));
        }
    }
}

/// Refuses a new count or sum whose column does not start at 0. A running one corrects each new parent, so it works
/// with any default. `create_rollup` also accepts a column without one, as Django leaves it.
fn require_zero_default(
    rollup: &Rollup,
    child: pg_sys::Oid,
    parent: pg_sys::Oid,
    call: CreateFunction,
) {
    let is_same = |old: &Rollup| old.parent == rollup.parent && old.column == rollup.column;
    if !rollup.kind.starts_at_zero() || rollups_of(child).counters.iter().any(is_same) {
        return;
    }
    let name = &rollup.column;
    let is_zero = constant_default(&open(parent), name)
        .and_then(|default| query::value(&format!("SELECT ({default})::numeric = 0"), &[]));
    if !is_zero.unwrap_or(call == CreateFunction::Rollup) {
        error::raise(errors::counter_default(
            name,
            &rollup.parent,
            &quote_ident(name),
        ));
    }
}
