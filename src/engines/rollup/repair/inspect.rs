//! Finds and locks the rollups on which `verify_counters`, `recount_counters` and `status()` work,
//! and lists rollups with their problems. A parent table such as `posts` stores the values, and a
//! child table such as `likes` has the triggers that define them. A [`Group`] is the rollups that
//! one statement recounts.

use crate::attachment::check;
use crate::attachment::feature::FeatureSpec;
use crate::attachment::store::{self, Attachment};
use crate::attachment::table::Table;
use crate::engines::rollup::queries::group::Group;
use crate::engines::rollup::registry::{self, rollups_of};
use crate::engines::rollup::resolve::{find_table, groups};
use crate::engines::rollup::spec::{Rollup, Rollups, recount_step};
use crate::engines::rollup::write::child_triggers;
use crate::engines::rollup::write::levels;
use crate::engines::rollup::write::recount::{self, require_latest};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, open};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::rollup_write::as_rollup_write;
use crate::pg::transaction::rewrite;
use crate::pg::transaction::table_lock::lock_all;
use pgrx::prelude::*;

/// Returns the child tables of all rollups, without their partitions.
fn children() -> Vec<pg_sys::Oid> {
    let all = store::all::<Rollups>().into_iter();
    all.map(|one| one.table.oid).collect()
}

/// Returns each child table with its rollups for `parent`, or for any parent if that is `None`.
/// Includes only tables whose owner's privileges the current user has. Acquires no lock.
pub fn of_caller(parent: Option<pg_sys::Oid>) -> Vec<(Table, Rollups)> {
    let of_parent = parent.map(|parent| {
        catalog::require_own_table(parent);
        registry::children_of(parent)
    });

    let mut all = Vec::new();
    for child in of_parent
        .unwrap_or_else(children)
        .into_iter()
        .filter_map(Table::of)
    {
        let mut spec = rollups_of(child.oid);
        spec.counters.retain(|rollup| {
            // Require both tables to have one owner. Otherwise a trigger that was created by hand
            // could make us access another role's table as its parent.
            Table::parse(&rollup.parent).is_some_and(|table| {
                parent.is_none_or(|parent| parent == table.oid) && table.owner == child.owner
            })
        });

        let is_callers = catalog::has_privileges_of(catalog::current_user(), child.owner);
        if is_callers && spec.partition_of.is_none() && !spec.counters.is_empty() {
            all.push((child, spec));
        }
    }
    all
}

/// Returns the parent tables whose owner's privileges the current user has. Acquires no lock.
pub fn parents_of_caller() -> Vec<pg_sys::Oid> {
    let counters = of_caller(None)
        .into_iter()
        .flat_map(|(_, spec)| spec.counters);
    let mut parents: Vec<_> = counters
        .filter_map(|rollup| find_table(&rollup.parent))
        .collect();
    parents.sort_by_key(|parent| parent.to_u32());
    parents.dedup();
    parents
}

/// Acquires ACCESS SHARE locks on `child` and the parent tables in `spec`. Returns false if another
/// session has dropped one of them.
pub fn lock(child: &Table, spec: &Rollups) -> bool {
    let parents = spec
        .counters
        .iter()
        .map(|rollup| find_table(&rollup.parent));
    let Some(tables) = [Some(child.oid)]
        .into_iter()
        .chain(parents)
        .collect::<Option<Vec<_>>>()
    else {
        return false;
    };

    let mode = pg_sys::AccessShareLock as pg_sys::LOCKMODE;
    lock_all(
        &tables
            .iter()
            .map(|table| (*table, mode))
            .collect::<Vec<_>>(),
    );
    tables.into_iter().all(lookup::is_table)
}

/// Calls `work`, as the tables' owner, for each group of the rollups that `is_wanted` accepts. The
/// tables are locked before either callback runs, and buffered changes are applied before `work`.
pub fn each(
    children: Vec<(Table, Rollups)>,
    mut is_wanted: impl FnMut(&Table, &Rollup) -> bool,
    mut work: impl FnMut(&Group),
) {
    for (child, mut spec) in children {
        if !lock(&child, &spec) {
            continue;
        }
        spec.counters.retain(|rollup| is_wanted(&child, rollup));
        if !spec.counters.is_empty() {
            levels::flush(child.oid);
            as_owner(child.owner, || {
                groups(&spec, &open(child.oid)).iter().for_each(&mut work)
            });
        }
    }
}

/// Calls `work` for each group of `parent`, or of all the current user's tables. Skips rollups that
/// are not expected to be correct yet, because `validate_rollups` or an upgrade has still to count
/// them.
pub fn each_counted(parent: Option<pg_sys::Oid>, work: impl FnMut(&Group)) {
    each_counted_if(of_caller(parent), |_, _| true, work);
}

/// Calls `work` for each group of the rollups that `is_wanted` accepts. Rollups that
/// `validate_rollups` or an upgrade has still to count are passed to `is_wanted`, but never to
/// `work`.
pub fn each_counted_if(
    children: Vec<(Table, Rollups)>,
    mut is_wanted: impl FnMut(&Table, &Rollup) -> bool,
    mut work: impl FnMut(&Group),
) {
    // `each` applies this transaction's buffered changes to the parent tables, so `work` needs a
    // snapshot that shows those writes.
    let _snapshot = Snapshot::showing_own_writes().enter();
    each(
        children,
        |child, rollup| is_wanted(child, rollup) && !rollup.pending,
        |group| {
            if !awaits_recount(&group.parent) {
                let tables = [Some(group.child_oid), find_table(&group.parent)];
                rewrite::lock_and_read(&tables.into_iter().flatten().collect::<Vec<_>>(), || {
                    work(group)
                });
            }
        },
    );
}

/// Returns true if a module upgrade has queued a recount of `parent` in `community_state.catch_up`,
/// so that wrong values are expected. Returns false if that table is missing, as before 0.4.0, or
/// if the current user lacks its owner's privileges.
fn awaits_recount(parent: &str) -> bool {
    let is_readable = |table| {
        lookup::owner(table)
            .is_some_and(|owner| catalog::has_privileges_of(catalog::current_user(), owner))
    };
    let step =
        "SELECT true FROM community_state.catch_up JOIN community_state.module USING (schema)
                WHERE step = $1 AND removed_at IS NULL";
    catalog::find_named(c"community_state", c"catch_up").is_some_and(is_readable)
        && query::is_true(step, &[recount_step(parent).into()])
}

/// Corrects at most `at_most` parent rows with wrong values, and returns their number. A row counts
/// once for each group in which it was wrong.
pub fn recount(parent: Option<pg_sys::Oid>, at_most: Option<i64>) -> i64 {
    let mut corrected = 0;
    each(
        of_caller(parent),
        |_, _| true,
        |group| {
            let left = at_most.map(|at_most| (at_most - corrected).max(0));

            child_triggers::before_recount(group.child_oid);
            query::connect(|connection| {
                corrected += as_rollup_write(|| recount::correct(connection, group, None, left));
                if at_most.is_none_or(|at_most| corrected < at_most) {
                    require_latest(connection, group, || group.wrong());
                }
            });
        },
    );
    corrected
}

/// One row of `rollups()` or `counters()`.
pub struct ListedRollup {
    pub child: String,
    pub rollup: Rollup,
    pub problem: Option<String>,
}

pub fn attached(parent: Option<pg_sys::Oid>) -> Vec<ListedRollup> {
    let parent_name = parent.map(|parent| RelationName::of(parent).unwrap_or_default().to_string());
    let children = parent.map_or_else(children, registry::children_of);
    let all = store::on(&[Rollups::engine()], &children);

    let describe = |part: Attachment| {
        let rollup = part.typed::<Rollups>()?.counters.first()?.clone();
        let is_wanted = parent_name
            .as_ref()
            .is_none_or(|parent| *parent == rollup.parent);
        is_wanted.then(|| ListedRollup {
            child: part.table.name.to_string(),
            problem: check::describe_problems(&part),
            rollup,
        })
    };

    all.iter()
        .flat_map(Attachment::detachable_parts)
        .filter_map(describe)
        .collect()
}
