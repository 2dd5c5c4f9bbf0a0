//! Checks for administrators, as rows (`status`) and as Prometheus text (`metrics`), and the recurring work
//! (`maintain`). Each check is a query. It runs as the owner of the objects that it reads, and waits only briefly for a lock.

mod faults;
mod lapses;
mod maintenance;
mod outcome;
mod personal_data;
pub mod progress;
mod recurring;
mod remedy;
mod row;
mod run;
mod samples;
mod side_tables;
mod task;
mod validation;
mod verification;

use crate::pg::catalog;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::owner_rights::{as_owner, as_state_owner, engine_owners, is_state_owner};
use crate::pg::transaction::subtransaction;
use crate::pg::trees::parser;
use pgrx::AnyNumeric;
use pgrx::prelude::*;
use row::{Row, Severity};
use std::cell::Cell;
use std::collections::HashSet;

/// A check gives up after waiting this long for a lock, and its row says so. Autovacuum locks a table or a catalog to
/// truncate it, and looks for waiting sessions only every 20 ms.
const FIRST_WAIT: &str = "250ms";
/// A lock that outlasted one check would probably hold up many of the following ones too.
const LATER_WAIT: &str = "5ms";

backend_state! {
    static LOCK_TIMEOUT: Cell<&'static str> = const { Cell::new(FIRST_WAIT) };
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
    let mut rows = Vec::new();
    LOCK_TIMEOUT.set(FIRST_WAIT);
    with_settings(&[(c"jit", "off")], || {
        // These read PostgreSQL's catalog alone.
        rows.extend(run_all(include_str!("database.sql")));
        if catalog::values::<bool>(MAY_LIST, &[]) == [true] {
            rows.extend(guarded("attachment", || {
                with_settings(&[SAFE_SEARCH_PATH], faults::attachments)
            }));
        }
        if crate::state::has("module_object") && is_state_owner() {
            as_state_owner(|| {
                rows.extend(run_all(include_str!("modules.sql")));
                rows.extend(run_all(include_str!("maintenance.sql")));
                if progress::exists() {
                    rows.extend(guarded("maintenance", late_tasks));
                    rows.extend(run_all(include_str!("verification_pace.sql")));
                }
                rows.extend(run_all(include_str!("grants.sql")));
                rows.extend(run_all(include_str!("audit_coverage.sql")));
                if crate::state::has("catch_up") {
                    rows.extend(run_all(include_str!("catch_up.sql")));
                }
                if crate::state::has("module_run") {
                    rows.extend(run_all(include_str!("module_runs.sql")));
                    rows.extend(guarded("module_access", adopted_tables));
                }
                rows.extend(run_declared("queue", recurring::queue_checks));
                rows.extend(run_declared("module", recurring::module_checks));
            });
        }
        rows.extend(guarded("personal_data", personal_data::gaps));
        rows.extend(guarded("audit_erasable", || {
            lapses::rows(
                "audit_erasable",
                crate::engines::person::questions::unerasable::all(),
            )
        }));
        for (name, unit, check) in lapses::COUNTED {
            rows.extend(guarded(name, || lapses::counted_rows(name, unit, check())));
        }
        let mut recordings = Vec::new();
        rows.extend(guarded("audit_key", || {
            recordings = crate::engines::audit::recording::of_caller();
            Vec::new()
        }));
        for (name, check) in lapses::OF_RECORDINGS {
            rows.extend(guarded(name, || lapses::rows(name, check(&recordings))));
        }
        rows.extend(guarded("erasure_index", personal_data::indexes));
        for owner in engine_owners() {
            rows.extend(as_owner(owner, || {
                guarded("audit_protection", faults::logs)
            }));
            rows.extend(as_owner(owner, || run_all(include_str!("engines.sql"))));
            rows.extend(as_owner(owner, || {
                guarded("retention_due", samples::retention)
            }));
            rows.extend(as_owner(owner, || {
                guarded("counter_drift", samples::counters)
            }));
            rows.extend(as_owner(owner, || {
                guarded("benchmark_source", benchmark_warnings)
            }));
            rows.extend(as_owner(owner, || run_all(include_str!("copies.sql"))));
            rows.extend(as_owner(owner, || {
                guarded("retention_copies", personal_data::expired_copies)
            }));
            for (name, check) in lapses::CHECKS {
                rows.extend(as_owner(owner, || {
                    guarded(name, || lapses::rows(name, check()))
                }));
            }
            for (function, checks) in [
                (
                    "community_core.retention_policies",
                    include_str!("retention_cascades.sql"),
                ),
                ("community_core.rollups", include_str!("rollups.sql")),
                ("community_core.options", include_str!("audit_waits.sql")),
                ("community_core.options", include_str!("audit_index.sql")),
                (
                    "community_core.benchmark_accuracy",
                    include_str!("benchmarks.sql"),
                ),
            ] {
                if may_call(owner, function) {
                    rows.extend(as_owner(owner, || run_all(checks)));
                }
            }
        }
        rows.extend(guarded("rule_lost", || lapses::lost_rules(&rows)));
    });
    let mut lost: Vec<_> = rows
        .extract_if(.., |row| row.check == "triggers_lost")
        .collect();
    rows.extend(guarded("triggers_lost", || {
        lost.retain(|row| {
            !row.object
                .as_deref()
                .is_some_and(crate::engines::audit::lapses::was_ended)
        });
        lost
    }));
    // Members of an owner's role see its objects, too.
    let mut seen = HashSet::new();
    rows.retain(|row| seen.insert((row.check.clone(), row.object.clone())));
    remedy::unify(&mut rows);
    TableIterator::new(rows.into_iter().map(|row| {
        let level = row.level.name().to_owned();
        (
            row.check, row.object, level, row.value, row.unit, row.detail, row.hint,
        )
    }))
}

/// A function of a later release is missing before ALTER EXTENSION UPDATE, and an owner may have no grant for it afterwards.
fn may_call(owner: pg_sys::Oid, function: &str) -> bool {
    let may = "SELECT has_function_privilege($1, to_regproc($2), 'EXECUTE')";
    catalog::values::<bool>(may, &[owner.into(), function.into()]) == [true]
}

/// The same holds for this function and the caller.
const MAY_LIST: &str =
    "SELECT has_function_privilege(to_regproc('community_core.attachments'), 'EXECUTE')";

fn benchmark_warnings() -> Vec<Row> {
    let warnings = crate::engines::benchmark::setup::checks::warnings().into_iter();
    let rows = warnings.map(|one| {
        Row::warning(one.check, one.benchmark, one.report.message().to_owned())
            .with_value(one.count, one.unit)
            .with_hint(one.report.hint().map(str::to_owned))
    });
    rows.collect()
}

fn late_tasks() -> Vec<Row> {
    row::query(
        include_str!("late_tasks.sql"),
        &[progress::Obstacle::Lock.stored().into()],
    )
}

fn adopted_tables() -> Vec<Row> {
    let rows = crate::installer::adopted::observations()
        .into_iter()
        .map(|one| {
            let level = match one.remedy {
                Some(_) => Severity::Warn,
                None => Severity::Ok,
            };
            Row::new(level, one.check, one.object, one.detail)
                .with_value(1, "objects")
                .with_hint(one.remedy)
        });
    rows.collect()
}

fn run_all(checks: &'static str) -> Vec<Row> {
    let checks = parser::split(&catalog::with_triggers(checks)).into_iter();
    checks.flat_map(|check| run(&check.text)).collect()
}

/// Runs the checks that `list` reads from the registry, which another session may have locked.
fn run_declared(name: &str, list: fn() -> Vec<String>) -> Vec<Row> {
    // The planner expects open rows all over a table, but they lie at its end. Only an index scan stops at the LIMIT.
    let by_index = [(c"enable_seqscan", "off"), (c"enable_bitmapscan", "off")];
    guarded(name, || {
        let checks = list();
        with_settings(&by_index, || checks.iter().flat_map(run).collect())
    })
}

fn run(check: &String) -> Vec<Row> {
    // The name of a check is the first literal of its outer SELECT, which begins a line.
    let outer = &check[check.find("\nSELECT '").unwrap_or(0)..];
    let name = outer.split('\'').nth(1).unwrap_or_default();
    guarded(name, || row::query(check, &[]))
}

/// Returns the rows of a check, or one row with the error that it ended with. The rollback gives its locks back.
fn guarded(name: &str, check: impl FnOnce() -> Vec<Row>) -> Vec<Row> {
    let rows = subtransaction::attempt(|| {
        subtransaction::rehearse(|| with_settings(&[(c"lock_timeout", LOCK_TIMEOUT.get())], check))
    });
    rows.unwrap_or_else(|failure| {
        let code = subtransaction::sql_error_code(&failure);
        let object = "not checked".to_owned();
        if code == PgSqlErrorCode::ERRCODE_LOCK_NOT_AVAILABLE {
            LOCK_TIMEOUT.set(LATER_WAIT);
            let detail = "not checked: another session has locked a table".to_owned();
            return vec![Row::new(Severity::Ok, name, object, detail)];
        }
        let row = Row::new(
            Severity::Error,
            name,
            object,
            subtransaction::message(&failure),
        );
        vec![row.with_hint("SELECT * FROM community_core.verify_module()".to_owned())]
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
        library_version,
        maintenance::begin_maintenance,
        maintenance::continue_maintenance,
        maintenance::maintenance_tasks,
        maintenance::run_maintenance_task,
        maintenance::run_maintenance_batch,
        side_tables::side_tables,
        side_tables::protect_side_tables
    ]
);
