//! Creates and drops counters.

use super::group::is_zero;
use super::recount::{correct_all, require_latest};
use super::registry::{self, children_of, counters_of};
use super::resolve::{default_of, find_table, groups};
use super::spec::{COUNTER_COMMENT, Children, Counter, CounterKind, Counters};
use crate::attachment::{check, store};
use crate::error::{self, counter as errors};
use crate::pg::catalog::{self, open, qualified_name, quote_ident, run};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role_restricted, with_settings};
use crate::pg::expression::Expression;
use crate::pg::upkeep::upkeep;
use pgrx::prelude::*;
use pgrx::{PgRelation, pg_sys};

/// PostgreSQL refuses to alter a table that is open, so tables are opened only while they are read.
pub fn name_of(table: pg_sys::Oid) -> String {
    qualified_name(&open(table))
}

/// Keeps other sessions from writing until the transaction ends. They lock a child before its parent, too.
fn lock(child: pg_sys::Oid, parent: pg_sys::Oid) {
    run(&format!(
        "LOCK TABLE {}, {} IN SHARE ROW EXCLUSIVE MODE",
        name_of(child),
        name_of(parent)
    ));
}

/// Attaches counters to a child, in the place of those of the same columns, and counts them. The counters have one parent.
pub fn create(child: pg_sys::Oid, parent: pg_sys::Oid, mut counters: Vec<Counter>) {
    for table in [child, parent] {
        catalog::require_owner(&open(table));
    }
    for filter in counters.iter_mut().filter_map(|one| one.filter.as_mut()) {
        *filter = Expression::resolve(filter, &open(child)).sql;
    }
    let new = Counters {
        counters,
        partition_of: None,
    };
    check::require(child, &new);
    let counters = &new.counters;
    for counter in counters {
        require_zero_default(counter, child, &open(parent));
    }
    lock(child, parent);
    let mut spec = counters_of(child);
    for new in counters {
        refuse_second_counter(new, child, parent);
        // A parent that does not exist was renamed.
        spec.counters.retain(|old| {
            old.column != new.column
                || (old.parent != new.parent && find_table(&old.parent).is_some())
        });
    }
    spec.counters.extend(counters.iter().cloned());
    // Attaching a counter again must not look like a change.
    spec.counters
        .sort_by(|a, b| (&a.parent, &a.column).cmp(&(&b.parent, &b.column)));
    write_triggers(child, parent, spec);
    for counter in counters {
        replace_comment(parent, &counter.column, None, Some(COUNTER_COMMENT));
    }
    let owner = catalog::owner(&open(child));
    as_role_restricted(owner, || {
        with_settings(&[SAFE_SEARCH_PATH], || {
            let groups = groups(&new, &open(child));
            Spi::connect_mut(|client| {
                for group in groups {
                    upkeep(|| correct_all(client, &group, None));
                    require_latest(&group, &group.all_parents(), &[]);
                }
            });
        });
    });
}

/// Takes away the counter of a column.
pub fn drop(child: pg_sys::Oid, key: &[String], parent: pg_sys::Oid, column: &str) {
    for table in [child, parent] {
        catalog::require_owner(&open(table));
    }
    lock(child, parent);
    let (child_name, parent_name) = (name_of(child), name_of(parent));
    let mut spec = counters_of(child);
    let before = spec.counters.len();
    spec.counters.retain(|counter| {
        counter.parent != parent_name
            || counter.column != column
            || !counter.key.iter().map(|(child, _)| child).eq(key)
    });
    if spec.counters.len() == before {
        error::raise(errors::no_such_counter(column, &parent_name, &child_name));
    }
    write_triggers(child, parent, spec);
    remove_comment(parent, column);
}

pub fn remove_comment(parent: pg_sys::Oid, column: &str) {
    replace_comment(parent, column, Some(COUNTER_COMMENT), None);
}

/// Changes the comment on a column from `old` to `new`. Another comment stays.
fn replace_comment(table: pg_sys::Oid, column: &str, old: Option<&str>, new: Option<&str>) {
    let change = "SELECT format('COMMENT ON COLUMN %s.%I IS %L', attrelid::regclass, attname, $4) FROM pg_attribute
                  WHERE attrelid = $1 AND attname = $2 AND col_description(attrelid, attnum) IS NOT DISTINCT FROM $3";
    let arguments = [table.into(), column.into(), old.into(), new.into()];
    catalog::values::<String>(change, &arguments)
        .iter()
        .for_each(|change| run(change));
}

/// Creates or drops the triggers of a child, its partitions and one of its parents.
fn write_triggers(child: pg_sys::Oid, parent: pg_sys::Oid, spec: Counters) {
    let (child_name, parent_name) = (name_of(child), name_of(parent));
    let is_counted = spec.counters.iter().any(|one| one.parent == parent_name);
    store::write(child, &spec);
    let mut children = registry::named_children(parent);
    children.retain(|name| *name != child_name && find_table(name).is_some());
    if is_counted {
        children.push(child_name);
        children.sort_unstable();
    }
    store::write(parent, &Children { children });
}

/// Two counters of one column would undo each other.
fn refuse_second_counter(new: &Counter, child: pg_sys::Oid, parent: pg_sys::Oid) {
    for other in children_of(parent) {
        let other_name = name_of(other);
        for old in counters_of(other).counters {
            let is_same = other == child && old.key == new.key;
            if !is_same && old.parent == new.parent && old.column == new.column {
                let key: Vec<_> = old.key.iter().map(|(child, _)| child.as_str()).collect();
                error::raise(errors::counted_already(
                    &new.column,
                    &new.parent,
                    &other_name,
                    &key.join(", "),
                ));
            }
        }
    }
}

/// Refuses a new count or sum whose column does not start at 0. A running one corrects each new parent, so it works
/// with any default, and without one, as Django leaves it.
fn require_zero_default(counter: &Counter, child: pg_sys::Oid, parent: &PgRelation) {
    let name = &counter.column;
    let default = default_of(parent, &catalog::column(parent, name));
    let is_same = |old: &Counter| old.parent == counter.parent && old.column == *name;
    if counter.kind != CounterKind::Average
        && !default.as_deref().is_some_and(is_zero)
        && !counters_of(child).counters.iter().any(is_same)
    {
        error::raise(errors::counter_default(
            name,
            &counter.parent,
            &quote_ident(name),
        ));
    }
}
