//! Runs the tasks of `maintain`. Each task is a statement. `community_state.maintenance` records when it last ran and
//! what it found.

use super::recurring;
use crate::error::required;
use crate::pg::keeper::as_keeper;
use crate::pg::subtransaction::{attempt, message};
use pgrx::prelude::*;

/// Returns the tasks of `maintain` in their order: recurring work, retention, then checks of counters and audit logs,
/// of which those come first that ran longest ago. Stable.
///
/// ```sql
/// SELECT * FROM community_core.maintenance_tasks();
/// ```
#[pg_extern(stable)]
fn maintenance_tasks() -> SetOfIterator<'static, String> {
    SetOfIterator::new(as_keeper(recurring::tasks))
}

/// Runs one of `maintenance_tasks` as the role that the modules belong to, and records when it ended and what it found.
/// A failure is recorded, too, and is no error.
///
/// - `task`: the statement; NULL is an error (22004).
///
/// Returns whether all was well. Volatile. Errors: 42501 the caller lacks the privileges of that role.
///
/// ```sql
/// SELECT community_core.run_maintenance_task(task) FROM community_core.maintenance_tasks() AS task LIMIT 1;
/// ```
#[pg_extern]
fn run_maintenance_task(task: Option<&str>) -> bool {
    run(required(task, "task")).is_some()
}

/// Runs and records a task as `run_maintenance_task` does. A task that works in batches does one batch.
///
/// - `task`: the statement; NULL is an error (22004).
///
/// Returns whether to commit and call again. Volatile. Errors: 42501 the caller lacks the privileges of the modules' owner.
///
/// ```sql
/// SELECT community_core.run_maintenance_batch(task) FROM community_core.maintenance_tasks() AS task LIMIT 1;
/// ```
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

extension_sql!(
    r#"
COMMENT ON FUNCTION maintenance_tasks() IS
'Returns the tasks of maintain() in their order, as statements. Stable. Example: SELECT * FROM community_core.maintenance_tasks()';
COMMENT ON FUNCTION run_maintenance_task(text) IS
'Runs one of maintenance_tasks() and records when it ended and what it found, a failure included. For maintain(). Returns whether all was well. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_task(''SELECT * FROM community_core.verify_audit()'')';
COMMENT ON FUNCTION run_maintenance_batch(text) IS
'As run_maintenance_task, but returns whether the task works in batches and has more to do. For maintain(), which then commits and calls again. Volatile. Errors: 22004, 42501. Example: SELECT community_core.run_maintenance_batch(''SELECT * FROM community_core.verify_audit()'')';
"#,
    name = "maintenance_comments",
    requires = [
        maintenance_tasks,
        run_maintenance_task,
        run_maintenance_batch
    ]
);
