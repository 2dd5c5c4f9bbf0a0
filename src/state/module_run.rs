//! Records the installations, migrations and catch-ups of a module in `community_state.module_run`,
//! with their start, end and row count, and any error that `migrate_modules()` or `maintain()` has
//! caught. A catch-up is the backfill that follows an upgrade, in batches of one transaction each.
//! All functions must run as the owner of `community_state`.

use crate::pg::catalog;
use crate::pg::query::{self, Uncached};
use pgrx::datum::{TimestampWithTimeZone, clock_timestamp};

#[derive(Clone, Copy)]
pub enum RunKind {
    Installation,
    Migration,
    CatchUp,
}

pub enum RunOutcome<'a> {
    /// The catch-up has more batches. `finished_at` stays NULL, and the next batch updates the same
    /// row.
    Paused,
    Finished,
    Failed(&'a str),
}

/// Sums this backend's pending counts of rows written in schema $1 and its private schema. They can
/// include earlier transactions, so subtract two readings within one transaction. The difference
/// can be too low if a table was dropped in between.
const WRITTEN_ROWS: &str = "
SELECT sum(pg_stat_get_xact_tuples_inserted(d.objid) + pg_stat_get_xact_tuples_updated(d.objid) + pg_stat_get_xact_tuples_deleted(d.objid))::bigint
FROM pg_namespace n JOIN pg_depend d ON (d.refclassid, d.refobjid, d.classid) = ('pg_namespace'::regclass, n.oid, 'pg_class'::regclass)
WHERE n.nspname IN ($1, $1 || '_private')";

/// Updates the unfinished row for schema $1 and kind $2, such as `catch_up`, or inserts a new one.
/// Deletes all but the latest 99 finished rows of that schema and kind, so at most 100 remain.
const RECORD: &str = "
WITH earlier AS (SELECT started_at, finished_at FROM community_state.module_run WHERE (schema, kind) = ($1, $2)),
     outdated AS (DELETE FROM community_state.module_run WHERE (schema, kind) = ($1, $2)
                  AND started_at IN (SELECT started_at FROM earlier WHERE finished_at IS NOT NULL ORDER BY 1 DESC OFFSET 99))
INSERT INTO community_state.module_run AS r (schema, kind, version, started_at, finished_at, rows, error)
SELECT $1, $2, $3, coalesce(max(started_at), $4), $5, $6, $7 FROM earlier WHERE finished_at IS NULL
ON CONFLICT (schema, kind, started_at) DO UPDATE SET finished_at = $5, rows = r.rows + $6, error = $7
RETURNING true";

/// Measures an installation, a migration or one catch-up batch. It must start and end in the same
/// transaction.
pub struct ModuleRun {
    schema: String,
    kind: RunKind,
    started_at: TimestampWithTimeZone,
    rows_before: i64,
}

impl ModuleRun {
    pub fn start(schema: &str, kind: RunKind) -> ModuleRun {
        ModuleRun {
            schema: schema.to_owned(),
            kind,
            started_at: clock_timestamp(),
            rows_before: written_rows(schema),
        }
    }

    /// Records the outcome. Does nothing if `community_state.module_run` is missing, as it can be
    /// before ALTER EXTENSION UPDATE.
    pub fn end(self, ending: RunOutcome) {
        if catalog::find_named(c"community_state", c"module_run").is_none() {
            return;
        }

        let kind = match self.kind {
            RunKind::Installation => "installation",
            RunKind::Migration => "migration",
            RunKind::CatchUp => "catch_up",
        };
        let (rows, error) = match ending {
            RunOutcome::Failed(error) => (0, Some(error)),
            // Dropping a table removes its counts from the sum, which could make the difference
            // negative.
            _ => ((written_rows(&self.schema) - self.rows_before).max(0), None),
        };
        let finished_at = (!matches!(ending, RunOutcome::Paused)).then(clock_timestamp);

        let arguments = [
            self.schema.into(),
            kind.into(),
            env!("CARGO_PKG_VERSION").into(),
            self.started_at.into(),
            finished_at.into(),
            rows.into(),
            error.into(),
        ];
        query::execute(Uncached(RECORD), &arguments);
    }
}

fn written_rows(schema: &str) -> i64 {
    query::value(WRITTEN_ROWS, &[schema.into()]).unwrap_or_default()
}

pub fn has_migration_failed(schema: &str) -> bool {
    let latest = "SELECT error IS NOT NULL FROM community_state.module_run WHERE (schema, kind) = ($1, 'migration') ORDER BY started_at DESC LIMIT 1";
    query::is_true(latest, &[schema.into()])
}

/// Records the error of a catch-up batch. Batches work on the first schema, by name, that has an
/// installed module and rows in `community_state.catch_up`, so the error is attributed to it.
pub fn fail_catch_up(error: &str) {
    let first = "SELECT min(schema) FROM community_state.catch_up JOIN community_state.module USING (schema) WHERE removed_at IS NULL";
    for schema in query::values::<String>(first, &[]) {
        ModuleRun::start(&schema, RunKind::CatchUp).end(RunOutcome::Failed(error));
    }
}
