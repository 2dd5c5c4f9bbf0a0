//! Runs the tasks of `maintain`. Each task is a statement. `community_state.maintenance` records when it last ran and
//! what it found.

use super::recurring;
use crate::error::required;
use crate::pg::keeper::as_keeper;
use crate::pg::subtransaction::{attempt, message};
use pgrx::prelude::*;

#[pg_extern(stable)]
fn maintenance_tasks() -> SetOfIterator<'static, String> {
    SetOfIterator::new(as_keeper(recurring::tasks))
}

#[pg_extern]
fn run_maintenance_task(task: Option<&str>) -> bool {
    run(required(task, "task")).is_some()
}

#[pg_extern]
fn run_maintenance_batch(task: Option<&str>) -> bool {
    let task = required(task, "task");
    run(task).is_some_and(|rows| rows > 0 && task.ends_with(" WHERE has_more"))
}

/// Runs and records a task. Returns the number of its rows if all was well.
fn run(task: &str) -> Option<usize> {
    as_keeper(|| {
        let rows = attempt(|| {
            Spi::connect_mut(|client| client.update(task, None, &[]).map(|rows| rows.len()))
                .unwrap_or_else(|failure| crate::error::spi(failure))
        });
        let count = rows.as_ref().ok().copied();
        let problem = match rows {
            // A verifier returns one row for each fault.
            Ok(rows) if task.starts_with("SELECT * FROM community_core.verify_") && rows > 0 => {
                Some(format!("{rows} faults"))
            }
            Ok(_) => None,
            Err(failure) => Some(message(&failure)),
        };
        let is_well = problem.is_none();
        let record = "INSERT INTO community_state.maintenance AS m (task, finished_at, problem) VALUES ($1, clock_timestamp(), $2)
                      ON CONFLICT (task) DO UPDATE SET finished_at = excluded.finished_at, problem = excluded.problem";
        Spi::connect_mut(|client| {
            client
                .update(record, None, &[task.into(), problem.into()])
                .map(|_| ())
        })
        .unwrap_or_else(|failure| crate::error::spi(failure));
        count.filter(|_| is_well)
    })
}
