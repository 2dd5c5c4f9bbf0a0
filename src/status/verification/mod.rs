//! Verifies a large audit log, or the rollups of a large table, a slice at a time. Each run of
//! `maintain()` checks the new rows, and enough of the others to complete a *pass* over the table
//! in a day. This file sizes the slices and stores the position. [`chains`] (logs) and [`pages`]
//! (rollups) read the rows, through the trait in [`walk`].
//!
//! The first verification covers the whole table, in as many steps and runs as it needs. A slice
//! with a fault is checked again in each run. Once it is correct, a whole pass must succeed before
//! `status()` stops reporting the task.
//!
//! The new rows are the parents at the end of a table, or the log entries committed since the last
//! run. A parent that an UPDATE moves to an already verified page is verified in the next pass.
//! Once per pass, the whole log is searched for entries without a seal (hash record). If a column
//! with a volatile default was added to the log, the whole log is verified at that point.

pub mod chains;
pub mod pages;
pub mod walk;

use super::outcome::TaskOutcome;
use super::progress;
use crate::pg::query::Snapshot;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use walk::Walk;

/// The fewest rows that a run aims to check. Slices are used only if [`Walk::rows`] is larger.
pub const SLICE: i64 = 5_000;
const DAY_SECONDS: f64 = 86_400.0;

#[derive(Default, Serialize, Deserialize)]
struct VerificationCursor<Place> {
    place: Place,
    /// The rows that slices covered since the task last finished.
    done: i64,
    /// A whole pass has succeeded, and no fault was found since. Until then, the task must cover
    /// all rows to finish.
    has_passed: bool,
}

/// Checks at most about `limit` new rows and `limit` others, and stores the position. Returns
/// `None` if the log, or the largest of a parent table and its children, has up to about [`SLICE`]
/// rows. The caller must then verify it in one query.
pub fn step<W: Walk>(task: &str, walk: &W, limit: i64) -> Option<TaskOutcome> {
    // Use one snapshot for all queries of this step, so that a concurrent commit cannot add or
    // remove rows between finding a slice's end and verifying the slice.
    let _snapshot = Snapshot::Active.enter();
    let rows = walk.rows();
    if rows <= SLICE {
        progress::forget_slices(task);
        return None;
    }

    let stored = progress::slices(task);
    let mut marks = read(&stored.marks).unwrap_or_else(|| walk.end());
    let mut cursor: VerificationCursor<W::Place> = read(&stored.place).unwrap_or_default();
    let due = if cursor.has_passed {
        rows_per_run(rows, stored.seconds)
    } else {
        rows
    };

    let mut check = || {
        let has_more_new = walk.check_new(&mut marks, limit)?;
        if cursor.done < due {
            let limit = limit.min(due - cursor.done);
            cursor.done += walk.check_next(&mut cursor.place, limit)?.max(1);
        }
        Ok(has_more_new || cursor.done < due)
    };
    let result = check();

    let round = stored.seconds * rows as f64 / cursor.done.clamp(1, rows) as f64;
    let (outcome, round) = match result {
        Ok(true) => (TaskOutcome::HasMore, Some(round as i64)),
        Ok(false) => {
            cursor.done = 0;
            cursor.has_passed = true;
            (TaskOutcome::Done, Some(round as i64))
        }
        Err(walk::Faults(count)) => {
            cursor.done = 0;
            cursor.has_passed = false;
            (TaskOutcome::faults(count), None)
        }
    };

    let marks = Some(json!(marks)).filter(|marks| Some(marks) != stored.marks.as_ref());
    progress::save_slices(task, marks, json!(cursor), round);
    Some(outcome)
}

fn read<T: DeserializeOwned>(stored: &Option<Value>) -> Option<T> {
    T::deserialize(stored.as_ref()?).ok()
}

/// Returns how many rows each run must check to cover `rows` in a day, if runs are `seconds` apart.
/// The result is at least [`SLICE`].
fn rows_per_run(rows: i64, seconds: f64) -> i64 {
    let runs_a_day = (DAY_SECONDS / seconds).floor().max(1.0);
    ((rows as f64 / runs_a_day).ceil() as i64).max(SLICE)
}
