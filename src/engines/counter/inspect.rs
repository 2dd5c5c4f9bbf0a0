//! Compares stored figures with a recount, and reports what keeps a counter from working.

use super::group::Group;
use super::recount::{correct_all, require_latest};
use super::registry::{self, counters_of};
use super::resolve::{find_table, groups};
use super::spec::{Counter, Counters};
use crate::attachment::check;
use crate::attachment::kind::Kind;
use crate::attachment::store::{self, Attachment};
use crate::pg::catalog::{self, open, qualified_name};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role_restricted, with_settings};
use crate::pg::upkeep::upkeep;
use pgrx::prelude::*;

/// The tables that have counters, partitions not included.
fn children() -> Vec<pg_sys::Oid> {
    let all = store::all::<Counters>().into_iter();
    all.map(|one| one.table.oid).collect()
}

/// Calls `work` as their owner for the counters of `parent`, or of each parent that the caller owns.
pub fn each(parent: Option<pg_sys::Oid>, mut work: impl FnMut(&Group)) {
    let of_parent = parent.map(|parent| {
        catalog::require_owner(&open(parent));
        registry::children_of(parent)
    });
    let caller = catalog::current_user();
    for child in of_parent.unwrap_or_else(children) {
        if counters_of(child).counters.is_empty() {
            continue;
        }
        let lock = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
        let Some(child) = catalog::try_open(child, lock) else {
            continue;
        };
        let mut spec = counters_of(child.oid());
        spec.counters.retain(|counter| {
            find_table(&counter.parent).is_some_and(|table| {
                // A trigger that was created by hand gives no right to the parent.
                parent.is_none_or(|parent| parent == table)
                    && catalog::try_open(table, lock)
                        .is_some_and(|table| catalog::owner(&table) == catalog::owner(&child))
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
    let children = parent.map_or_else(children, registry::children_of);
    let all = store::on(&[Counters::engine()], &children);
    let describe = |part: Attachment| {
        let counter = part.typed::<Counters>()?.counters.first()?.clone();
        let is_wanted = parent_name
            .as_ref()
            .is_none_or(|parent| *parent == counter.parent);
        is_wanted.then(|| Attached {
            child: part.table.name.to_string(),
            problem: check::report(&part),
            counter,
        })
    };
    all.iter()
        .flat_map(Attachment::parts)
        .filter_map(describe)
        .collect()
}
