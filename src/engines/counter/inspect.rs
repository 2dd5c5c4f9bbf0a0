//! Compares stored figures with a recount, and reports what keeps a counter from working.

use super::group::Group;
use super::recount::{correct_all, require_latest};
use super::registry::{self, child_triggers, counters_of};
use super::resolve::{find_table, groups};
use super::spec::{Counter, Counters};
use crate::pg::catalog::{self, open, qualified_name};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role_restricted, with_settings};
use crate::pg::unpinned::{self, Write};
use crate::pg::upkeep::upkeep;
use pgrx::prelude::*;
use pgrx::{PgRelation, pg_sys};

/// The tables that have counters, partitions not included.
fn children() -> Vec<pg_sys::Oid> {
    catalog::values(
        "SELECT DISTINCT t.tgrelid FROM pg_trigger AS t JOIN pg_class AS c ON c.oid = t.tgrelid
         WHERE t.tgfoid = (SELECT to_regprocedure('community_core.maintain_counter()')) AND NOT c.relispartition
         ORDER BY 1",
        &[],
    )
}

/// Calls `work` as their owner for the counters of `parent`, or of each parent that the caller owns.
pub fn each(parent: Option<pg_sys::Oid>, mut work: impl FnMut(&Group)) {
    let of_parent = parent.map(|parent| {
        let parent = open(parent);
        catalog::require_owner(&parent);
        registry::children_of(&parent)
    });
    let caller = catalog::current_user();
    for child in of_parent.unwrap_or_else(children) {
        let child = open(child);
        let mut spec = counters_of(&child);
        spec.counters.retain(|counter| {
            find_table(&counter.parent).is_some_and(|table| {
                // A trigger that was created by hand gives no right to the parent.
                parent.is_none_or(|parent| parent == table)
                    && catalog::owner(&open(table)) == catalog::owner(&child)
            })
        });
        if !catalog::is_owner(&child, caller) || spec.partition_of.is_some() {
            continue;
        }
        as_role_restricted(catalog::owner(&child), || {
            with_settings(&[SAFE_SEARCH_PATH], || {
                groups(&spec, &child).iter().for_each(&mut work);
            });
        });
    }
}

/// Sets wrong figures right, and returns the number of parents.
pub fn recount(parent: Option<pg_sys::Oid>, at_most: Option<i64>) -> i64 {
    let mut corrected = 0;
    each(parent, |group| {
        let left = at_most.map(|at_most| (at_most - corrected).max(0));
        Spi::connect_mut(|client| {
            corrected += upkeep(|| correct_all(client, group, left));
            if at_most.is_none_or(|at_most| corrected < at_most) {
                require_latest(group, &group.all_parents(), &[]);
            }
        });
    });
    corrected
}

/// A counter as `counters()` shows it.
pub struct Attached {
    pub child: String,
    pub counter: Counter,
    pub problem: Option<String>,
}

pub fn attached(parent: Option<pg_sys::Oid>) -> Vec<Attached> {
    let parent_name = parent.map(|parent| qualified_name(&open(parent)));
    let children = parent.map_or_else(children, |parent| registry::children_of(&open(parent)));
    let mut all = Vec::new();
    for child in children {
        let child = open(child);
        let Counters {
            counters,
            partition_of: None,
        } = counters_of(&child)
        else {
            continue;
        };
        for counter in counters {
            if parent_name
                .as_ref()
                .is_none_or(|parent| *parent == counter.parent)
            {
                all.push(Attached {
                    child: qualified_name(&child),
                    problem: problem(&counter, &child),
                    counter,
                });
            }
        }
    }
    all
}

/// Finds the reason why a counter cannot work.
fn problem(counter: &Counter, child: &PgRelation) -> Option<String> {
    let parent_name = &counter.parent;
    let Some(parent) = find_table(parent_name) else {
        return Some(format!("table {parent_name} does not exist"));
    };
    let parent = open(parent);
    if catalog::owner(child) != catalog::owner(&parent) {
        return Some(format!("{parent_name} has another owner"));
    }
    let references = counter.key.iter().map(|(reference, _)| (child, reference));
    let keys = counter.key.iter().map(|(_, key)| (&parent, key));
    let value = counter.value.iter().map(|value| (child, value));
    let mut columns = references
        .chain(keys)
        .chain(value)
        .chain([(&parent, &counter.column)]);
    if let Some((table, column)) = columns.find(|(table, name)| !catalog::has_column(table, name)) {
        let table = qualified_name(table);
        return Some(format!("column \"{column}\" of {table} does not exist"));
    }
    let mut triggers = child_triggers(child);
    let is_complete = triggers.len() == 4;
    triggers.extend(registry::parent_trigger(&parent));
    if let Some(trigger) = triggers.iter().find(|trigger| !trigger.is_enabled) {
        return Some(format!("trigger {} is disabled", trigger.name));
    }
    if !is_complete || registry::parent_trigger(&parent).is_none() {
        return Some("a trigger is missing".to_owned());
    }
    let bare = catalog::values::<String>(
        "SELECT p.relid::regclass::text FROM pg_partition_tree($1) AS p
         WHERE p.relid <> $1 AND NOT EXISTS (SELECT FROM pg_trigger AS t WHERE t.tgrelid = p.relid
             AND t.tgfoid = (SELECT to_regprocedure('community_core.maintain_counter()')))",
        &[child.oid().into()],
    );
    match bare.first() {
        Some(partition) => Some(format!("partition {partition} has no triggers of its own")),
        None => unpinned::find(
            parent.oid(),
            Write::Update(std::slice::from_ref(&counter.column)),
        )
        .into_iter()
        .reduce(|all, one| format!("{all}; {one}")),
    }
}
