//! Runs an upgrade's backfills, recounts and validations after its commit, in batches. Each is a
//! *step* in the queue `community_state.catch_up`.
//!
//! A module's steps are the files of `sql/<module>/catch_up/<release>/`. An upgrade from an earlier
//! release queues them. The first line is a comment that `status()` shows. A line
//! `-- Table: <name>` skips the step if that table is missing. The remainder is one query that does
//! one batch. It gets a position, such as the last processed id, as the text `$1`, which is NULL at
//! first. It returns the next position as text, and NULL or no row at the end. A statement without
//! `$1` runs once.
//!
//! Each batch commits together with its position. Other sessions write meanwhile, so a batch must
//! lock the rows that it corrects.

use crate::engines::rollup::repair::validate::recount_batch;
use crate::engines::rollup::spec::recount_step;
use crate::installer::placeholders::in_schema;
use crate::installer::registry::run;
use crate::pg::query::{self, Uncached, Unpinned};
use crate::pg::transaction::batch::run_unless_blocked;
use crate::state::module_run::{ModuleRun, RunKind, RunOutcome};

/// Marks a step that recounts a table's rollups in Rust instead of running SQL, as in
/// `RECOUNT forum.community_posts`. Each further line of the step is a column to recount.
const RECOUNT: &str = "RECOUNT ";

/// Selects the first queued step and locks its row, so that two sessions never run the same batch.
const NEXT: &str = "
SELECT c.schema, c.ordinal, c.statement, c.position
FROM community_state.catch_up c JOIN community_state.module m ON m.schema = c.schema AND m.removed_at IS NULL
ORDER BY c.schema, c.ordinal LIMIT 1 FOR UPDATE OF c";

/// Adds a step after the others of `schema`.
pub fn queue(schema: &str, step: &str, statement: &str) {
    run(
        "INSERT INTO community_state.catch_up (schema, ordinal, step, statement)
         SELECT $1, coalesce(max(ordinal), 0) + 1, $2, $3 FROM community_state.catch_up WHERE schema = $1",
        &[schema.into(), step.into(), statement.into()],
    );
}

/// Adds a step that recounts these rollup columns of the table `parent`, in batches.
pub fn queue_recount(schema: &str, parent: &str, columns: impl IntoIterator<Item = String>) {
    let mut lines = vec![format!("{RECOUNT}{parent}")];
    lines.extend(columns);
    queue(schema, &recount_step(parent), &lines.join("\n"));
}

/// Returns the names of the unfinished steps of `schema`.
pub fn pending(schema: &str) -> Vec<String> {
    if !crate::state::has_table("catch_up") {
        return Vec::new();
    }
    let steps = "SELECT step FROM community_state.catch_up WHERE schema = $1";
    query::values(steps, &[schema.into()])
}

/// Runs one batch of the first step. Returns false if the queue is empty. A batch that was rolled
/// back because it waited too long for a lock returns true, so that the caller tries again. That
/// timeout is an error if the caller cannot commit, or after a minute of retries.
pub fn run_batch() -> bool {
    run_unless_blocked("catch_up", first_batch).unwrap_or(true)
}

fn first_batch() -> bool {
    if !crate::state::has_table("catch_up") {
        return false;
    }
    let Some((schema, ordinal, statement, position)) = next() else {
        return false;
    };

    let module_run = ModuleRun::start(&schema, RunKind::CatchUp);
    let position = in_schema(&schema, || batch(&statement, position));

    let record = match position {
        Some(_) => {
            "UPDATE community_state.catch_up SET position = $3 WHERE (schema, ordinal) = ($1, $2)"
        }
        None => "DELETE FROM community_state.catch_up WHERE (schema, ordinal) = ($1, $2)",
    };
    run(
        record,
        &[schema.as_str().into(), ordinal.into(), position.into()],
    );

    module_run.end(if pending(&schema).is_empty() {
        RunOutcome::Finished
    } else {
        RunOutcome::Paused
    });
    true
}

fn next() -> Option<(String, i32, String, Option<String>)> {
    query::rows(Uncached(NEXT), &[], |row| {
        (
            row.required(1),
            row.required(2),
            row.required(3),
            row.get(4),
        )
    })
    .pop()
}

/// Runs a step's statement, and returns the next position.
fn batch(statement: &str, position: Option<String>) -> Option<String> {
    if let Some(names) = statement.strip_prefix(RECOUNT) {
        let names: Vec<_> = names.lines().collect();
        let (parent, columns) = names.split_first()?;
        return recount_batch(parent, columns, position.as_deref());
    }
    if !statement.contains("$1") {
        run(statement, &[]);
        return None;
    }
    query::value(Unpinned(statement), &[position.into()])
}
