//! Reads and writes what `maintain` remembers. `community_state.maintenance` has the last result of each task, and
//! `community_state.maintenance_progress` its tries since. The caller acts as the state's owner.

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
    pub unfinished: i32,
}

/// The stored state of a verification in slices.
#[derive(Default)]
pub struct Slices {
    pub marks: Option<Value>,
    pub place: Option<Value>,
    /// The time since the task last finished.
    pub seconds: f64,
}

/// The table is missing before ALTER EXTENSION UPDATE, and in a restored dump of an earlier release.
pub fn exists() -> bool {
    catalog::find_named(c"community_state", c"maintenance_progress").is_some()
}

/// Adds the new tasks, and returns the tries of the known ones. If `is_complete`, it forgets all other tasks.
pub fn list(tasks: Vec<String>, is_complete: bool) -> HashMap<String, Tries> {
    crate::state::create_progress();
    crate::state::follow_modules();
    write(
        "WITH gone AS (DELETE FROM community_state.maintenance_progress WHERE $2 AND task <> ALL ($1)
                       -- Another owner's validation goes on at its place.
                       AND (tried_at IS NOT NULL OR place IS NULL OR listed_at < now() - interval '1 day') RETURNING task),
              results AS (DELETE FROM community_state.maintenance WHERE task IN (TABLE gone))
         INSERT INTO community_state.maintenance_progress (task) SELECT unnest($1) ON CONFLICT DO NOTHING",
        &[tasks.into(), is_complete.into()],
    );
    let all = "SELECT task, tried_at, unfinished FROM community_state.maintenance_progress";
    HashMap::from_iter(query::rows(all, &[], |row| {
        let last = row.get(2).map(TimestampWithTimeZone::into_inner);
        let unfinished = row.required(3);
        (row.required(1), Tries { last, unfinished })
    }))
}

pub fn start(task: &str, run: TimestampWithTimeZone) {
    write(
        "UPDATE community_state.maintenance_progress SET tried_at = $2, unfinished = unfinished + 1, obstacle = NULL WHERE task = $1",
        &[task.into(), run.into()],
    );
}

/// The reason for an error that says nothing against the task itself.
#[derive(Clone, Copy)]
pub enum Obstacle {
    TimeLimit,
    Lock,
    Conflict,
}

impl Obstacle {
    /// Returns the value of the column `obstacle`.
    pub fn stored(self) -> &'static str {
        match self {
            Obstacle::TimeLimit => "the time limit was reached",
            Obstacle::Lock => "another session held a lock",
            Obstacle::Conflict => "it conflicted with another transaction",
        }
    }
}

pub fn give_up(task: &str, obstacle: Obstacle) {
    write(
        "UPDATE community_state.maintenance_progress SET obstacle = $2 WHERE task = $1",
        &[task.into(), obstacle.stored().into()],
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

/// `marks` can be large, so `None` keeps the stored ones.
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
