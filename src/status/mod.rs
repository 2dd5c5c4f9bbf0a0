//! Health checks and recurring maintenance.
//!
//! [`checks`] lists every health check, and [`check`] runs that list: each check as the roles that
//! it declares, and with only a brief wait for locks. A check returns *findings*, each about one
//! object, and [`remedy`] gives the findings about one problem the same fixes. `status()` returns
//! them as rows, `metrics()` as Prometheus text, and `doctor()` as a readable [`report`].
//!
//! `maintain()` calls the functions in [`maintenance`]. They drive a [`run`], which executes each
//! [`task`] in one or more transactions and stores its [`progress`]. The tasks include the
//! [`validation`] that backfills new rollups, and the [`verification`] of rollups and audit logs.

mod check;
mod checks;
mod faults;
mod maintenance;
mod modules;
mod outcome;
mod personal_data;
pub mod progress;
mod recurring;
mod remedy;
mod report;
mod run;
mod samples;
mod side_tables;
mod sql_check;
mod task;
mod validation;
mod verification;

use crate::attachment::fix;
use crate::engines::person::map::with_shared_links;
use crate::pg::query::Snapshot;
use crate::state::restore;
use check::StatusRow;
use pgrx::AnyNumeric;
use pgrx::prelude::*;

fn inspect() -> Vec<StatusRow> {
    let mut rows = with_shared_links(|| check::run_all(checks::CHECKS));
    remedy::unify(&mut rows);
    // A table of `community_state` without its primary key indicates an unfinished restore. Replace
    // all fixes then, because one could create a trigger that the dump also contains, which would
    // make the restore fail.
    if let Some(table) = restore::table_without_key() {
        for row in rows.iter_mut().filter(|row| !row.finding.fixes.is_empty()) {
            row.finding.fixes = remedy::during_restore(table);
        }
    }
    rows
}

#[pg_extern(stable)]
fn status() -> TableIterator<
    'static,
    (
        name!(check_name, String),
        name!(object, Option<String>),
        name!(level, String),
        name!(value, Option<AnyNumeric>),
        name!(unit, Option<String>),
        name!(detail, Option<String>),
        name!(hint, Option<String>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    TableIterator::new(inspect().into_iter().map(|row| {
        let finding = row.finding;
        (
            row.check.name.to_owned(),
            Some(finding.object),
            finding.level.name().to_owned(),
            finding.value,
            (!finding.is_unchecked).then(|| row.unit.to_owned()),
            Some(finding.detail),
            fix::hint(&finding.fixes),
        )
    }))
}

#[pg_extern(stable)]
fn doctor() -> SetOfIterator<'static, String> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    SetOfIterator::new(match restore::table_without_key() {
        Some(table) => report::during_restore(table),
        None => report::lines(&inspect()),
    })
}

#[pg_extern(stable, parallel_safe)]
fn library_version() -> &'static str {
    env!("CARGO_PKG_VERSION")
}

extension_sql_file!(
    "../../sql/extension/status.sql",
    name = "metrics",
    requires = [
        status,
        doctor,
        library_version,
        maintenance::begin_maintenance,
        maintenance::continue_maintenance,
        maintenance::maintenance_tasks,
        maintenance::run_maintenance_task,
        side_tables::side_tables,
        side_tables::protect_side_tables
    ]
);
