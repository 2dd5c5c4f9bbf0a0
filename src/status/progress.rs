//! Reads and writes the state that `maintain()` keeps between its calls (runs). All queries must
//! run as the owner of `community_state`.
//!
//! `community_state.maintenance` has the last result of each task. `maintenance_progress` has its
//! attempts since then, and the position of a task that verifies a large table a slice at a time.

use crate::pg::catalog::{self};
use crate::pg::query::{self, Uncached};
use pgrx::JsonB;
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use serde_json::Value;
use std::collections::HashMap;

#[derive(Clone, Copy, Default)]
pub struct Tries {
    /// The start of the last run that began the task.
    pub last: Option<i64>,
    /// The number of runs that began the task since it last finished.
    pub unfinished: i32,
    /// A step of the task has used up the time of the last run that began it, or that run was
    /// cancelled during such a step, as by `statement_timeout`.
    pub is_slow: bool,
}

/// The stored position of a verification. `marks` is where the table's new rows begin, and `place`
/// has the start of the next slice of older rows.
#[derive(Default)]
pub struct Slices {
    pub marks: Option<Value>,
    pub place: Option<Value>,
    /// The time since the task last finished or, if it never has, since it was first listed.
    pub seconds: f64,
}

/// Checks whether `maintenance_progress` exists. It can be missing before ALTER EXTENSION UPDATE,
/// and in a restored dump of an earlier release.
pub fn exists() -> bool {
    catalog::find_named(c"community_state", c"maintenance_progress").is_some()
}

/// Inserts a progress row for each new task, and returns the attempts of all stored tasks.
///
/// `is_complete` says that no error kept a task out of `tasks`. The rows of other tasks are then
/// deleted. A row that only `validate_rollups()` has used is kept until it is a day old, because
/// its table may belong to an owner whose tasks are not listed.
pub fn list(tasks: Vec<String>, is_complete: bool) -> HashMap<String, Tries> {
    crate::state::create_progress();
    crate::state::update_access();
    write(
        "WITH gone AS (DELETE FROM community_state.maintenance_progress WHERE $2 AND task <> ALL ($1)
                       -- Another owner's validation goes on at its place.
                       AND (tried_at IS NOT NULL OR place IS NULL OR listed_at < now() - interval '1 day') RETURNING task),
              results AS (DELETE FROM community_state.maintenance WHERE task IN (TABLE gone))
         INSERT INTO community_state.maintenance_progress (task) SELECT unnest($1) ON CONFLICT DO NOTHING",
        &[tasks.into(), is_complete.into()],
    );
    let all = "SELECT task, tried_at, unfinished, unfinished > 0 AND coalesce(obstacle = $1, true)
               FROM community_state.maintenance_progress";
    let time_limit = Obstacle::TimeLimit.stored();
    HashMap::from_iter(query::rows(all, &[time_limit.into()], |row| {
        let tries = Tries {
            last: row.get(2).map(TimestampWithTimeZone::into_inner),
            unfinished: row.required(3),
            is_slow: row.required(4),
        };
        (row.required(1), tries)
    }))
}

pub fn start(task: &str, run: TimestampWithTimeZone) {
    write(
        "UPDATE community_state.maintenance_progress SET tried_at = $2, unfinished = unfinished + 1, obstacle = NULL WHERE task = $1",
        &[task.into(), run.into()],
    );
}

/// A temporary reason why a task was interrupted. It is not recorded as a failure of the task, and
/// the next run tries again.
#[derive(Clone, Copy)]
pub enum Obstacle {
    TimeLimit,
    /// The task has more batches, and none of them was too slow.
    Backlog,
    Lock,
    Conflict,
}

impl Obstacle {
    /// Returns the value of the column `obstacle`.
    pub fn stored(self) -> &'static str {
        match self {
            Obstacle::TimeLimit => "the time limit was reached",
            Obstacle::Backlog => "the last one left work to the next",
            Obstacle::Lock => "another session held a lock",
            Obstacle::Conflict => "it conflicted with another transaction",
        }
    }
}

/// Stores why the task is unfinished, should the run end now. It is `None` during the task's steps.
pub fn set_obstacle(task: &str, obstacle: Option<Obstacle>) {
    write(
        "UPDATE community_state.maintenance_progress SET obstacle = $2 WHERE task = $1",
        &[task.into(), obstacle.map(Obstacle::stored).into()],
    );
}

pub fn finish(task: &str, problem: Option<&str>) {
    write(
        "INSERT INTO community_state.maintenance (task, finished_at, problem) VALUES ($1, clock_timestamp(), $2)
         ON CONFLICT (task) DO UPDATE SET finished_at = excluded.finished_at, problem = excluded.problem",
        &[task.into(), problem.into()],
    );
    if exists() {
        write(
            "UPDATE community_state.maintenance_progress SET unfinished = 0, obstacle = NULL WHERE task = $1",
            &[task.into()],
        );
    }
}

pub fn slices(task: &str) -> Slices {
    let read = "SELECT p.marks, p.place, extract(epoch FROM now() - coalesce(m.finished_at, p.listed_at))::float8
                FROM community_state.maintenance_progress p LEFT JOIN community_state.maintenance m USING (task) WHERE task = $1";
    let mut found = query::rows(read, &[task.into()], |row| Slices {
        marks: row.get::<JsonB>(1).map(|marks| marks.0),
        place: row.get::<JsonB>(2).map(|place| place.0),
        seconds: row.required::<f64>(3).max(0.0),
    });
    found.pop().unwrap_or_default()
}

/// Stores a verification's position, and the estimated duration of one pass over the table. `marks`
/// can be large, so pass `None` to keep the stored value.
pub fn save_slices(task: &str, marks: Option<Value>, place: Value, round_seconds: Option<i64>) {
    write(
        "UPDATE community_state.maintenance_progress SET marks = coalesce($2, marks), place = $3, round_seconds = $4 WHERE task = $1",
        &[
            task.into(),
            marks.map(JsonB).into(),
            JsonB(place).into(),
            round_seconds.into(),
        ],
    );
}

pub fn forget_slices(task: &str) {
    write(
        "UPDATE community_state.maintenance_progress SET marks = NULL, place = NULL, round_seconds = NULL
         WHERE task = $1 AND place IS NOT NULL",
        &[task.into()],
    );
}

fn write(sql: &str, arguments: &[DatumWithOid]) {
    query::execute(Uncached(sql), arguments);
}
