//! Backfills, in batches, the rollups that were created with `validate => false`.
//!
//! `validate_rollups()`, `catch_up()` and `maintain()` all use this. Each batch stores its position
//! in `community_state.maintenance_progress.place`, so any of them continues where another stopped.

use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::engines::rollup::repair::inspect;
use crate::engines::rollup::repair::validate::{PendingRollups, ValidationStep};
use crate::engines::rollup::spec::Rollup;
use crate::error::{self, batch as errors, required};
use crate::pg::arguments::{Regclass, Texts};
use crate::pg::catalog::{self, lookup, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot, Uncached};
use crate::pg::transaction::batch;
use pgrx::JsonB;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde_json::json;

const PLACE: &str = "SELECT place FROM community_state.maintenance_progress WHERE task = $1";

const SAVE: &str = "
INSERT INTO community_state.maintenance_progress (task, place) VALUES ($1, $2)
ON CONFLICT (task) DO UPDATE SET place = excluded.place RETURNING true";

/// Deletes the progress row of a finished backfill, unless `maintain()` has started the task
/// (`tried_at`). `maintain()` deletes such a row itself, once the task is no longer listed.
const FORGET: &str = "DELETE FROM community_state.maintenance_progress WHERE task = $1 AND tried_at IS NULL RETURNING true";

/// Returns the statement that identifies the backfill of `parent` in `maintenance_progress.task`.
pub fn task(parent: &str) -> String {
    let parent = quote_literal(parent);
    format!("CALL community_core.validate_rollups({parent})")
}

/// Returns a warning for each rollup of the current user that has not been backfilled.
pub fn findings() -> Vec<Finding> {
    let rollups = inspect::of_caller(None).into_iter();
    let pending = rollups
        .flat_map(|(_, spec)| spec.counters)
        .filter(|rollup| rollup.pending);
    let finding = |rollup: Rollup| {
        let detail = "the rows from before the rollup have not been counted";
        Finding::warning(rollup.title(), detail)
            .with_value(1)
            .with_fix(Fix::repair("to count them", task(&rollup.parent)))
    };
    let mut findings: Vec<_> = pending.map(finding).collect();
    findings.sort_by(|one, other| one.object.cmp(&other.object));
    findings
}

/// Runs the next batch for `parent`, or for any of the current user's parent tables if it is
/// `None`. `after` is the `next` that the previous step returned, or empty to continue from the
/// stored position. Returns `None` if no rollup needs a backfill.
pub fn step(parent: Option<Oid>, after: &[String]) -> Option<ValidationStep> {
    let pending = PendingRollups::next(parent)?;
    let task = task(pending.parent());
    let stored = || {
        let place = as_progress_owner(|| query::value::<JsonB>(PLACE, &[task.as_str().into()]));
        serde_json::from_value::<Vec<String>>(place??.0).ok()
    };
    let step = match after {
        [] => pending.step(&stored().unwrap_or_default()),
        after => pending.step(after),
    };

    as_progress_owner(|| {
        let place = JsonB(json!(step.next));
        query::execute(Uncached(SAVE), &[task.as_str().into(), place.into()]);
        if step.next.is_none() {
            query::execute(Uncached(FORGET), &[task.as_str().into()]);
        }
    });
    Some(step)
}

/// Runs `work` as the owner of `community_state.maintenance_progress`, so that the caller needs no
/// privilege on it. Does nothing if an older database lacks that table.
fn as_progress_owner<T>(work: impl FnOnce() -> T) -> Option<T> {
    let table = catalog::find_named(c"community_state", c"maintenance_progress")?;
    Some(as_owner(lookup::owner(table)?, work))
}

#[pg_extern(volatile, parallel_unsafe)]
#[allow(clippy::type_complexity)]
fn validate_rollups_step(
    parent: Option<Regclass>,
    after: Option<Texts>,
) -> TableIterator<
    'static,
    (
        name!(rollups, String),
        name!(checked, i64),
        name!(corrected, i64),
        name!(next, Option<Vec<String>>),
    ),
> {
    let _snapshot = Snapshot::PerQuery.enter();
    let after = after.map(|Texts(after)| after).unwrap_or_default();
    let next = || step(parent.map(Regclass::oid), &after);
    TableIterator::new(match batch::run_unless_blocked("validate_rollups", next) {
        Some(step) => step.map(|step| (step.title, step.checked, step.corrected, step.next)),
        None => Some((String::new(), 0, 0, Some(after))),
    })
}

#[pg_extern(volatile, parallel_unsafe)]
fn require_commits(procedure: Option<String>) {
    let _snapshot = Snapshot::PerQuery.enter();
    let procedure = required(procedure, "procedure");
    if !batch::can_commit() {
        error::raise(errors::cannot_commit(&procedure));
    }
}
