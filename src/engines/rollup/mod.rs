//! Rollups: columns of a parent table that store an aggregate of child rows, such as a count, sum
//! or maximum. Triggers keep the stored value equal to a recount, which is the aggregate computed
//! from scratch.
//!
//! The JSON argument of the child table's triggers defines its rollups ([`spec`]). [`rollups`] has
//! the SQL functions that create and drop them, and this file has the trigger functions and those
//! that verify them. [`setup`] creates and drops the triggers, and [`repair`] verifies and corrects
//! stored values.
//!
//! # The phases of one write
//!
//! Take `INSERT INTO likes`, where `posts` counts its likes and `people` sums the likes of its
//! posts.
//!
//! 1. **Start.** A BEFORE STATEMENT trigger records that a statement on `likes` is open, which it
//!    remains until its AFTER STATEMENT trigger. An upsert, a cascade or a trigger can open
//!    several.
//! 2. **Plan.** [`write::plan`] caches the child table's rollups in each backend. [`resolve`] sorts
//!    them into groups with the same parent table, key and `at_commit` option. It also chooses how
//!    to update each value: add the difference, divide a sum by a count, look up distinct values,
//!    or reread the child rows.
//! 3. **Collect.** The AFTER STATEMENT trigger passes the transition tables to
//!    [`write::child_triggers`], which normally ignores an UPDATE that changes no column that a
//!    rollup reads. It buffers other rows until the query's last statement ends, or with
//!    `at_commit` until the commit.
//! 4. **Order.** [`write::levels`] updates the parent tables in a fixed order: `posts`, then
//!    `people`.
//! 5. **Apply.** [`write::target`] locks the affected parent rows, then runs one UPDATE for each
//!    group, as the tables' owner. [`queries`] generates that SQL. [`write::single`] has cheaper
//!    statements for one inserted or deleted row, and [`queries::extreme`] often avoids rereading
//!    child rows.
//! 6. **Propagate.** That UPDATE writes to `posts`, which is itself a child table of `people`. Its
//!    rows are buffered until `people` is updated.
//!
//! The parent table's row triggers are in [`write::new_parent`]. One discards the application's
//! writes to rollup columns with the option `protect`. The other requests a recount of a parent row
//! that is new or has a new key, if its values may be wrong. [`order`] and [`intended`] keep the
//! application's own triggers from seeing or storing a wrong value.
//!
//! # Copies
//!
//! A rollup is a *copy* if its key is unique in the child table instead of the parent table. For
//! example, each row of `taggings`, a "link", stores `max(deleted_at IS NULL)` of the one row of
//! `threads` that it references. The thread is then the child, and has many parents. A new link is
//! recounted by its primary key.
//!
//! # States
//!
//! - Changed rows are **buffered** until they are applied. Rolling back a subtransaction discards
//!   its rows. A deferred trigger applies the remaining rows at the commit. DDL, a verification and
//!   a recount apply them early.
//! - A child table is **marked as recounted** if a recount may have seen changes that are not
//!   applied yet. Adding those would count them twice, so its triggers temporarily recount the
//!   affected parents instead ([`write::recount`]).
//! - A rollup is **pending** until [`repair::validate`] has counted its existing rows. Meanwhile
//!   each write recounts the affected parents.
//!
//! # Locks
//!
//! - Parent rows are locked `FOR NO KEY UPDATE`, in key order. `FOR UPDATE` would deadlock with the
//!   child's foreign key. Child rows are read only after that lock.
//! - For counts and sums, a single-row INSERT under READ COMMITTED may first wait for an advisory
//!   lock on its parent ([`write::queue`]), unless its transaction has already locked that row.
//! - Without a foreign key, a child row can be inserted before its parent. So [`write::orphans`]
//!   locks the keys of missing and new parents.
//! - A copy locks the key of each changed thread and each new link, before any parent row.
//! - Under REPEATABLE READ, a value that was recomputed from the child table is checked against the
//!   latest snapshot, and a difference raises 40001. Adding to a count or sum needs no such check.
//!   An old snapshot can also have two parents with one key ([`write::recount`]).
//! - Creating or dropping a rollup locks both tables against writers ([`setup::attach`]).

mod collations;
mod feature;
mod intended;
pub mod order;
pub mod queries;
mod registry;
pub mod repair;
mod resolve;
mod rollups;
pub mod setup;
pub mod spec;
pub mod write;

use crate::error::{self, required, rollup as errors};
use crate::pg::arguments::Regclass;
use crate::pg::context::with_settings;
use crate::pg::query::{self, Snapshot};
use crate::pg::rows::moved_rows;
use pgrx::prelude::*;
use repair::{inspect, sample};
use write::{child_triggers, new_parent};

type TriggerResult<'a> = Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgTriggerError>;

#[pg_trigger]
fn maintain_counter<'a>(trigger: &'a PgTrigger<'a>) -> TriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    if !moved_rows::watch(trigger) {
        child_triggers::child_changed(trigger);
    }
    Ok(None)
}

#[pg_trigger]
fn maintain_new_parent<'a>(trigger: &'a PgTrigger<'a>) -> TriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    Ok(new_parent::parent_changed(trigger))
}

#[pg_extern(stable, parallel_unsafe)]
#[allow(clippy::type_complexity)]
fn counters(
    parent: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(child, String),
        name!(child_key, String),
        name!(parent, String),
        name!(parent_key, String),
        name!(counter, String),
        name!(kind, String),
        name!(value, Option<String>),
        name!(filter, Option<String>),
        name!(problem, Option<String>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let attached = inspect::attached(parent.map(Regclass::oid)).into_iter();
    TableIterator::new(attached.map(|one| {
        let (child_key, parent_key): (Vec<_>, Vec<_>) = one.rollup.key.into_iter().unzip();
        (
            one.child,
            child_key.join(", "),
            one.rollup.parent,
            parent_key.join(", "),
            one.rollup.column,
            one.rollup.kind.name().to_owned(),
            one.rollup.value.or(one.rollup.expression),
            one.rollup.filter,
            one.problem,
        )
    }))
}

#[pg_extern(stable, parallel_unsafe)]
#[allow(clippy::type_complexity)]
fn verify_counters(
    parent: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(parent, String),
        name!(key, String),
        name!(counter, String),
        name!(stored, Option<AnyNumeric>),
        name!(actual, Option<AnyNumeric>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();

    let mut all = Vec::new();
    inspect::each_counted(parent.map(Regclass::oid), |group| {
        let differences = group.differences();
        all.extend(with_settings(&group.recount_settings(None), || {
            query::rows(&differences, &[], |row| {
                let key = row.value::<String>(1);
                let counter = row.value::<String>(2);
                (group.parent.clone(), key, counter, row.get(3), row.get(4))
            })
        }));
    });
    TableIterator::new(all)
}

/// Counts the wrong rollup values in the rows of `parent` that satisfy `range`, a condition on the
/// alias `p`. `maintain()` uses it to verify a table one range of pages at a time. Skips rollups
/// that `validate_rollups` or an upgrade has still to count, and those that may hold imported values.
pub fn count_differences(parent: pg_sys::Oid, range: Option<&str>) -> usize {
    let mut count = 0;
    let is_exact = |_: &_, rollup: &_| !registry::may_hold_imports(rollup);
    inspect::each_counted_if(inspect::of_caller(Some(parent)), is_exact, |group| {
        let wrong = || query::value::<i64>(&group.count_wrong(range), &[]);
        count += with_settings(&group.recount_settings(range), wrong).unwrap_or(0) as usize;
    });
    count
}

#[pg_extern(stable, parallel_unsafe)]
#[allow(clippy::type_complexity)]
fn counter_drift(
    parents: default!(Option<i32>, "100"),
) -> TableIterator<
    'static,
    (
        name!(parent, String),
        name!(counter, String),
        name!(looked_at, i64),
        name!(wrong, i64),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let parents = required(parents, "parents");
    if parents < 1 {
        error::raise(errors::bad_sample(parents));
    }
    TableIterator::new(sample::all(parents))
}

#[pg_extern(volatile, parallel_unsafe)]
fn recount_counters(
    parent: default!(Option<Regclass>, "NULL"),
    at_most: default!(Option<i64>, "NULL"),
) -> i64 {
    let _snapshot = Snapshot::PerQuery.enter();
    inspect::recount(parent.map(Regclass::oid), at_most)
}

// Defines the shorthands, such as `create_counter`, and the comments that `\df+` shows.
extension_sql_file!(
    "../../../sql/extension/counters.sql",
    name = "counters",
    requires = [
        maintain_counter,
        maintain_new_parent,
        rollups::create_rollup,
        rollups::drop_rollup,
        counters,
        verify_counters,
        counter_drift,
        recount_counters
    ]
);
