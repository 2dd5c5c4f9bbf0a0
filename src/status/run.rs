//! One call of `maintain()`, a *run*: its lock, its deadline, and the order of its tasks.
//!
//! A task, such as applying one retention policy, is done in *steps* of one transaction each. A
//! task with more to do goes to the end of the queue, so its backlog delays no other task. The
//! start of a task is committed before its first step, so even a cancelled call is recorded.
//!
//! The size of a step starts at 5,000 rows, or fewer under a short time limit. It doubles while
//! steps finish quickly, for retention up to 10,000 rows.
//!
//! A task is *slow* if one of its own steps has used up a run's time, as a DELETE with a hanging
//! trigger does. In the next runs it starts with smaller batches, after the other tasks have
//! finished. If these leave it no time in one run, it starts in the middle of the next.

use super::outcome::TaskOutcome;
use super::progress::{self, Obstacle};
use super::task::{RunIdentity, Task};
use super::verification::SLICE;
use crate::error;
use crate::installer::adopted;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query::{self, Record, Unpinned};
use crate::pg::transaction::deadline::Deadline;
use crate::pg::transaction::maintenance_lock;
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use crate::state::restore;
use pgrx::datum::Interval;
use pgrx::pg_sys::panic::CaughtError;
use pgrx::prelude::*;
use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// A step's `lock_timeout`. It is reduced to a quarter of the run's remaining time if that is less,
/// but not below 20 ms. Backfills set their own timeout, in `run_unless_blocked`.
const LONGEST_WAIT: Duration = Duration::from_secs(2);
/// A task's batch size doubles only if its last step took less than a quarter of this time.
const LONGEST_STEP: Duration = Duration::from_secs(10);
const FEWEST_ROWS: i64 = 100;

pub struct MaintenanceRun {
    identity: RunIdentity,
    deadline: Deadline,
    /// A step that the time limit cancels makes its task slow only if it has run this long. A
    /// shorter one has merely begun too late.
    slow_step: Duration,
    queue: VecDeque<QueuedTask>,
}

struct QueuedTask {
    task: Task,
    /// The number of rows that the task's next step should process.
    rows: i64,
    is_started: bool,
    is_slow: bool,
    /// Other tasks go first as long as the run has more time left than this.
    turn: Duration,
}

impl QueuedTask {
    /// Returns the obstacle to record if the run ends without a timeout of the task's own.
    fn obstacle_at_end(&self) -> Obstacle {
        if self.is_slow {
            Obstacle::TimeLimit
        } else {
            Obstacle::Backlog
        }
    }

    fn record(&self, obstacle: Option<Obstacle>) {
        as_state_owner(|| progress::set_obstacle(&self.task.statement, obstacle));
    }
}

impl MaintenanceRun {
    /// Acquires the maintenance lock and lists the tasks. Returns `None` if another session is
    /// running `maintain()`.
    pub fn begin(time_limit: Option<Interval>) -> Option<MaintenanceRun> {
        let clock = "SELECT gen_random_uuid(), now, now + $1 FROM clock_timestamp() AS now";
        let read = |row: &Record| {
            let id = row.required(1);
            let start = row.required(2);
            (RunIdentity { id, start }, Deadline::at(row.get(3)))
        };
        let (identity, deadline) = query::rows(clock, &[time_limit.into()], read).pop()?;

        if !as_state_owner(maintenance_lock::try_acquire) {
            error::batch::already_running().report(PgLogLevel::NOTICE);
            return None;
        }
        limit_waits(deadline);
        as_state_owner(restore::refuse_if_running);
        as_state_owner(crate::state::take_over);
        as_state_owner(crate::state::settings::remember);

        let slow_step = deadline.time_left() / 4;
        let queue = plan(deadline);
        let mut run = MaintenanceRun {
            identity,
            deadline,
            slow_step,
            queue,
        };
        run.start_next();
        Some(run)
    }

    /// Executes the next step, and returns the run to continue after the commit. If no task or no
    /// time is left, releases the maintenance lock and returns `None`.
    pub fn step(mut self) -> Option<MaintenanceRun> {
        let Some(mut queued) = self.queue.pop_front() else {
            maintenance_lock::release();
            return None;
        };
        if self.deadline.time_left().is_zero() {
            if queued.is_started {
                queued.record(Some(queued.obstacle_at_end()));
            }
            error::batch::out_of_time(self.queue.len() + 1).report(PgLogLevel::NOTICE);
            maintenance_lock::release();
            return None;
        }

        limit_waits(self.deadline);
        as_state_owner(restore::refuse_if_running);
        let identity = self.identity;
        let clock = Instant::now();
        let result = self
            .deadline
            .attempt(|| queued.task.step(identity, queued.rows));

        let statement = queued.task.statement.as_str();
        match result {
            Ok(TaskOutcome::HasMore) => {
                if 4 * clock.elapsed() < self.deadline.time_left().min(LONGEST_STEP) {
                    queued.rows = (2 * queued.rows).min(1000 * SLICE);
                }
                queued.turn = Duration::MAX;
                queued.record(Some(queued.obstacle_at_end()));
                self.queue.push_back(queued);
            }
            Ok(outcome) => as_state_owner(|| progress::finish(statement, outcome.problem())),
            Err(failure) => match obstacle(&failure) {
                Some(obstacle) => {
                    queued.record(Some(match obstacle {
                        Obstacle::TimeLimit if clock.elapsed() < self.slow_step => {
                            queued.obstacle_at_end()
                        }
                        other => other,
                    }));
                    error::batch::unfinished_task(statement, obstacle.stored())
                        .report(PgLogLevel::NOTICE);
                }
                None => as_state_owner(|| queued.task.record_error(&message(&failure))),
            },
        }

        self.start_next();
        Some(self)
    }

    /// Moves the next task to the front, and records its start in the current transaction, which
    /// commits before that task's step.
    fn start_next(&mut self) {
        let time_left = self.deadline.time_left();
        if time_left.is_zero() {
            return;
        }
        let next = self.queue.iter().position(|one| time_left <= one.turn);
        let Some(mut queued) = self.queue.remove(next.unwrap_or(0)) else {
            return;
        };

        if queued.is_started {
            queued.record(None);
        } else {
            as_state_owner(|| progress::start(&queued.task.statement, self.identity.start));
            queued.is_started = true;
        }
        self.queue.push_front(queued);
    }
}

/// Orders the tasks by when they were last started, so those that the last run did not reach come
/// first. Among those of one run, an unfinished task comes first, because it may have begun too
/// late. A slow task waits for its turn nonetheless, and its initial batch size is halved for each
/// unfinished attempt, down to [`FEWEST_ROWS`].
fn plan(deadline: Deadline) -> VecDeque<QueuedTask> {
    let mut is_complete = true;
    let tasks = as_state_owner(|| {
        Task::all(|failure| {
            error::batch::unlisted_tasks(&message(&failure)).report(PgLogLevel::WARNING);
            is_complete = false;
        })
    });
    as_state_owner(warn_of_skipped_jobs);
    let mut tasks: Vec<_> = tasks.into_iter().flat_map(Task::split_by_policy).collect();

    let statements: Vec<_> = tasks.iter().map(|task| task.statement.clone()).collect();
    let known = as_state_owner(|| progress::list(statements, is_complete));
    let of = |task: &Task| known.get(&task.statement).copied().unwrap_or_default();
    tasks.sort_by_cached_key(|task| (of(task).last, of(task).unfinished == 0));
    let last_run = tasks.last().and_then(|task| of(task).last);

    // Make the first batch fit into the time limit, assuming five rows per millisecond, which even
    // a slow server achieves.
    let rows = (5 * deadline.time_left().as_millis()).min(SLICE as u128) as i64;
    let queued = |task: Task| {
        let tries = of(&task);
        let halvings = if tries.is_slow {
            tries.unfinished.clamp(0, 8)
        } else {
            0
        };
        let turn = if !tries.is_slow {
            Duration::MAX
        } else if tries.last < last_run {
            deadline.time_left() / 2
        } else {
            Duration::ZERO
        };
        QueuedTask {
            task,
            rows: (rows >> halvings).max(FEWEST_ROWS),
            is_started: false,
            is_slow: tries.is_slow,
            turn,
        }
    };
    tasks.into_iter().map(queued).collect()
}

fn warn_of_skipped_jobs() {
    // If `community_state` is locked, listing the tasks has failed too, and has reported that.
    for module in attempt(adopted::unconfirmed_modules).unwrap_or_default() {
        error::module::skipped_jobs(&module.schema, &module.tables.join(", "))
            .report(PgLogLevel::WARNING);
    }
}

/// Sets `lock_timeout` and a safe search path for the transaction, its commit included.
fn limit_waits(deadline: Deadline) {
    let wait = (deadline.time_left() / 4).min(LONGEST_WAIT).as_millis();
    let set = "SELECT pg_catalog.set_config('lock_timeout', $1, true),
                      pg_catalog.set_config('search_path', 'pg_catalog, pg_temp', true)";
    query::execute(Unpinned(set), &[wait.max(20).to_string().into()]);
}

fn obstacle(failure: &CaughtError) -> Option<Obstacle> {
    use PgSqlErrorCode::*;
    match sql_error_code(failure) {
        ERRCODE_QUERY_CANCELED => Some(Obstacle::TimeLimit),
        ERRCODE_LOCK_NOT_AVAILABLE => Some(Obstacle::Lock),
        ERRCODE_T_R_DEADLOCK_DETECTED | ERRCODE_T_R_SERIALIZATION_FAILURE => {
            Some(Obstacle::Conflict)
        }
        _ => None,
    }
}
