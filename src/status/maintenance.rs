//! The SQL functions behind `maintain`. The procedure only commits; [`MaintenanceRun`] decides what
//! happens between its commits.

use super::outcome::TaskOutcome;
use super::progress;
use super::run::MaintenanceRun;
use super::task::Task;
use crate::error::required;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query::Snapshot;
use crate::pg::transaction::subtransaction::{attempt, message};
use pgrx::datum::Interval;
use pgrx::prelude::*;
use std::cell::Cell;

backend_state! {
    /// Holds the state of this session's `maintain()` call between its transactions.
    static RUN: Cell<Option<MaintenanceRun>> = const { Cell::new(None) };
}

#[pg_extern]
fn begin_maintenance(time_limit: Option<Interval>) {
    let _snapshot = Snapshot::PerQuery.enter();
    RUN.take();
    RUN.set(MaintenanceRun::begin(time_limit));
}

#[pg_extern]
fn continue_maintenance() -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    let run = RUN.take().and_then(MaintenanceRun::step);
    let goes_on = run.is_some();
    RUN.set(run);
    goes_on
}

#[pg_extern(stable)]
fn maintenance_tasks() -> SetOfIterator<'static, String> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let tasks = as_state_owner(|| Task::all(|failure| failure.rethrow()));
    SetOfIterator::new(tasks.into_iter().map(|task| task.statement))
}

/// Executes one task's statement outside `maintain()`, and records its result or error in
/// `community_state.maintenance`.
#[pg_extern]
fn run_maintenance_task(task: Option<&str>) -> bool {
    let _snapshot = Snapshot::PerQuery.enter();
    let statement = required(task, "task");
    as_state_owner(|| {
        crate::state::restore::refuse_if_running();
        crate::state::take_over();
        let outcome = attempt(|| Task::named(statement).run_statement());
        let outcome = outcome.unwrap_or_else(|failure| TaskOutcome::Problem(message(&failure)));
        progress::finish(statement, outcome.problem());
        outcome.problem().is_none()
    })
}
