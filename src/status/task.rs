//! Lists the tasks of `maintain()`, and executes one step (one transaction) of a task.
//!
//! A task is identified by the SQL statement with which a user could do its work, such as
//! `SELECT * FROM community_core.verify_counters('public.posts')`. Tasks are listed in the order of
//! a key `(phase, position)`. `tasks.sql` defines phases 1 to 3.

use super::outcome::TaskOutcome;
use super::verification::{self, chains::Chains, pages::Pages};
use super::{progress, recurring, validation};
use crate::attachment::daily::DailyCheck;
use crate::attachment::table::Table;
use crate::engines::person::starts::queue::ErasureQueue;
use crate::engines::rollup::repair::validate;
use crate::engines::{self, audit};
use crate::error;
use crate::installer::adopted;
use crate::pg::catalog::quote_literal;
use crate::pg::owner_rights::as_state_owner;
use crate::pg::query::{self, Record, Uncached, Unpinned};
use crate::pg::transaction::batch;
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use crate::pg::trees::parser;
use pgrx::Uuid;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use pgrx::pg_sys::panic::CaughtError;
use pgrx::prelude::*;

pub struct Task {
    pub statement: String,
    work: Work,
}

enum Work {
    Statement,
    /// The statement processes one batch, and is repeated as long as it returns a row.
    Batches,
    /// The backfills that an upgrade has queued in `community_state.catch_up`. The statement is
    /// repeated as long as it returns a row, and an error is also recorded in
    /// `community_state.module_run`.
    CatchUp,
    /// The queued erasures of people, which the first step lists.
    Erasures(Option<ErasureQueue>),
    /// The retention policies of all tables. [`Task::split_by_policy`] makes one task for each.
    AllRetention,
    Retention {
        table: Oid,
        policy: String,
        /// The position of the previous batch's last row, after which the next batch continues.
        after: Option<String>,
    },
    /// Backfills this parent table's rollups that were created with `validate => false`.
    Validation(Oid),
    /// Compares the rollups of `parent` with a recount.
    Rollups {
        parent: String,
        children: Vec<String>,
    },
    /// Verifies the hash chains of this audit log.
    Log(Oid),
    Daily(&'static DailyCheck, Oid),
}

/// The id and start time of one call of `maintain()`, which all its retention batches share.
#[derive(Clone, Copy)]
pub struct RunIdentity {
    pub id: Uuid,
    pub start: TimestampWithTimeZone,
}

const RETENTION_BATCH: i64 = 10_000;
const AFTER_CATCH_UP: (i32, i32) = (1, 1000);
/// The daily checks are listed after the erasures and retention policies of phase 3, which may
/// erase data that they would report. They can still run earlier, because `maintain()` first sorts
/// the tasks by their last start.
const DAILY_PHASE: (i32, i32) = (4, 0);
const LAST_PHASE: (i32, i32) = (i32::MAX, 0);

const PARENTS: &str = "
SELECT c.parent, c.children
FROM (SELECT parent, array_agg(DISTINCT child) AS children FROM community_core.counters() GROUP BY parent) c,
     parse_ident(c.parent) AS part, pg_tables p
WHERE (p.schemaname, p.tablename) = (part[1]::name, part[2]::name) AND pg_has_role(p.tableowner, 'USAGE')";

type OrderedTask = ((i32, i32), Task);

impl Task {
    /// Returns all tasks, sorted by phase and position. If listing some of them fails, as after a
    /// lock timeout, they are omitted and `skip` gets the error.
    pub fn all(mut skip: impl FnMut(CaughtError)) -> Vec<Task> {
        let mut tasks = Vec::new();
        let mut add = |list: &dyn Fn() -> Vec<OrderedTask>| match attempt(list) {
            Ok(listed) => tasks.extend(listed),
            // Silently omit tasks whose function is missing, as it is before ALTER EXTENSION
            // UPDATE.
            Err(failure)
                if sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_UNDEFINED_FUNCTION => {}
            Err(failure) => skip(failure),
        };

        add(&module_jobs);
        for query in parser::split(include_str!("tasks.sql")) {
            add(&|| statements(&query.text, &[]));
        }
        for check in engines::daily_checks() {
            add(&|| due_checks(check));
        }
        add(&validations);
        add(&counter_verifications);
        add(&log_verifications);

        tasks.sort_by(|(a, one), (b, other)| (a, &one.statement).cmp(&(b, &other.statement)));
        tasks.into_iter().map(|(_, task)| task).collect()
    }

    /// Splits the retention task into one task for each of the current user's policies, so that no
    /// policy delays another. Any other task is returned unchanged.
    pub fn split_by_policy(self) -> Vec<Task> {
        if !matches!(self.work, Work::AllRetention) {
            return vec![self];
        }
        let policies = "SELECT target, table_name, policy FROM community_core.retention_policies()";
        query::rows(policies, &[], |row| {
            let name = row.required::<String>(2);
            let policy = row.required::<String>(3);
            Task {
                statement: format!("{} -- {name} {policy}", self.statement)
                    .replace(['\n', '\r'], " "),
                work: Work::Retention {
                    table: row.required(1),
                    policy,
                    after: None,
                },
            }
        })
    }

    /// Finds the task with this statement. A daily check is also found by `<check name> <table>`,
    /// even if it is not due. An unknown statement becomes a task that executes it once.
    pub fn named(statement: &str) -> Task {
        for check in engines::daily_checks() {
            for table in check.own_subjects() {
                if daily_title(check, &table) == statement {
                    return daily_task(check, &table);
                }
            }
        }

        let mut failure = None;
        let mut all = Task::all(|skipped| failure = Some(skipped)).into_iter();
        match (all.find(|task| task.statement == statement), failure) {
            (Some(task), _) => task,
            (None, Some(failure)) => failure.rethrow(),
            (None, None) => Task {
                statement: statement.to_owned(),
                work: Work::Statement,
            },
        }
    }

    /// Executes the task's statement once. Unlike in [`Task::step`], a verification covers the
    /// whole table, however large.
    pub fn run_statement(&self) -> TaskOutcome {
        match &self.work {
            Work::Rollups { parent, .. } => return verify_rollups(parent),
            Work::Log(_) => return verdict(count_rows(&self.statement)),
            _ => (),
        }
        if let Work::Daily(check, table) = self.work {
            if let Some(table) = Table::of(table) {
                (check.run)(&table);
            }
            return TaskOutcome::Done;
        }
        match (&self.work, count_rows(&self.statement)) {
            (Work::Batches | Work::CatchUp, 1..) => TaskOutcome::HasMore,
            _ => TaskOutcome::Done,
        }
    }

    /// Records the error that has ended the task. Must run as the owner of `community_state`.
    pub fn record_error(&self, error: &str) {
        progress::finish(&self.statement, Some(error));
        if matches!(self.work, Work::CatchUp) {
            crate::state::module_run::fail_catch_up(error);
        }
    }

    /// Executes the task, or its next batch. `rows` limits the batches of erasures, retention
    /// policies and verifications; other tasks choose their own batch size.
    pub fn step(&mut self, identity: RunIdentity, rows: i64) -> TaskOutcome {
        let statement = self.statement.as_str();
        match &mut self.work {
            Work::Statement
            | Work::Batches
            | Work::CatchUp
            | Work::AllRetention
            | Work::Daily(..) => as_state_owner(|| self.run_statement()),
            Work::Retention {
                table,
                policy,
                after,
            } => apply_retention(*table, policy, after, identity, rows.min(RETENTION_BATCH)),
            Work::Erasures(queue) => as_state_owner(|| {
                let list = || ErasureQueue::list().without_repetitions_unless_due();
                let queue = queue.get_or_insert_with(list);
                if queue.step(rows as usize) {
                    TaskOutcome::HasMore
                } else {
                    queue
                        .failure
                        .take()
                        .map_or(TaskOutcome::Done, TaskOutcome::Problem)
                }
            }),
            Work::Validation(parent) => as_state_owner(|| validate_batch(*parent)),
            Work::Rollups { parent, children } => as_state_owner(|| {
                let pages = Pages::of(parent, children);
                let sliced = pages.and_then(|pages| verification::step(statement, &pages, rows));
                sliced.unwrap_or_else(|| verify_rollups(parent))
            }),
            Work::Log(log) => as_state_owner(|| {
                let sliced = verification::step(statement, &Chains::of(*log), rows);
                sliced.unwrap_or_else(|| verdict(count_rows(statement)))
            }),
        }
    }
}

/// Lists the jobs of the modules, except of those with unconfirmed rows. A job could send a message
/// or queue a payment for a row that the application had withdrawn.
fn module_jobs() -> Vec<OrderedTask> {
    let unconfirmed = adopted::unconfirmed_modules().into_iter();
    let schemas: Vec<_> = unconfirmed.map(|module| module.schema).collect();
    statements(&recurring::job_query(), &[schemas.into()])
}

fn statements(query: &String, arguments: &[DatumWithOid]) -> Vec<OrderedTask> {
    query::rows(query, arguments, |row| {
        let statement = row.required(3);
        let kind: Option<String> = if row.column_count() > 3 {
            row.get(4)
        } else {
            None
        };
        let work = match kind.as_deref() {
            Some("batches") => Work::Batches,
            Some("catch_up") => Work::CatchUp,
            Some("erasures") => Work::Erasures(None),
            Some("retention") => Work::AllRetention,
            _ => Work::Statement,
        };
        let sort_key = (row.required(1), row.required(2));
        (sort_key, Task { statement, work })
    })
}

fn due_checks(check: &'static DailyCheck) -> Vec<OrderedTask> {
    let tables = check.due_subjects().into_iter();
    tables
        .map(|table| (DAILY_PHASE, daily_task(check, &table)))
        .collect()
}

fn daily_title(check: &DailyCheck, table: &Table) -> String {
    format!("{} {}", check.name, table.name)
}

fn daily_task(check: &'static DailyCheck, table: &Table) -> Task {
    let title = quote_literal(&daily_title(check, table));
    Task {
        statement: format!("SELECT community_core.run_maintenance_task({title})"),
        work: Work::Daily(check, table.oid),
    }
}

fn validations() -> Vec<OrderedTask> {
    let tasks = validate::parents().into_iter().map(|parent| {
        let statement = validation::task(&parent.name.to_string());
        let work = Work::Validation(parent.oid);
        (AFTER_CATCH_UP, Task { statement, work })
    });
    tasks.collect()
}

fn verification_of(function: &str, table: &str, work: Work) -> OrderedTask {
    let table = quote_literal(table);
    let statement = format!("SELECT * FROM community_core.{function}({table})");
    (LAST_PHASE, Task { statement, work })
}

fn counter_verifications() -> Vec<OrderedTask> {
    query::rows(PARENTS, &[], |row| {
        let name = row.required::<String>(1);
        let children = row.required(2);
        let parent = name.clone();
        let work = Work::Rollups { parent, children };
        verification_of("verify_counters", &name, work)
    })
}

fn log_verifications() -> Vec<OrderedTask> {
    let task = |(log, name): (Oid, String)| verification_of("verify_audit", &name, Work::Log(log));
    audit::slices::own_logs().into_iter().map(task).collect()
}

/// Verifies all rows of `parent`. Unlike `verify_counters()`, it accepts imported values.
fn verify_rollups(parent: &str) -> TaskOutcome {
    let count = |table: Table| engines::rollup::count_differences(table.oid, None);
    verdict(Table::parse(parent).map_or(0, count))
}

fn verdict(faults: usize) -> TaskOutcome {
    match faults {
        0 => TaskOutcome::Done,
        faults => TaskOutcome::faults(faults),
    }
}

fn count_rows(statement: &str) -> usize {
    query::execute(Unpinned(statement), &[])
}

fn validate_batch(parent: Oid) -> TaskOutcome {
    let step = || validation::step(Some(parent), &[]);
    match batch::run_unless_blocked("validate_rollups", step) {
        Some(None) => TaskOutcome::Done,
        _ => TaskOutcome::HasMore,
    }
}

/// Applies one batch of a retention policy, and advances `after`. Unlike other tasks, it runs as
/// the caller of `maintain()`, because `apply_retention_batch()` switches to the table's owner
/// itself.
fn apply_retention(
    table: Oid,
    policy: &str,
    after: &mut Option<String>,
    identity: RunIdentity,
    rows: i64,
) -> TaskOutcome {
    let batch = "SELECT last, failure, $1::regclass::text
                 FROM community_core.apply_retention_batch($1::regclass, $2, $3::int, $4, $5, $6)";
    let arguments = [
        table.into(),
        policy.into(),
        rows.into(),
        identity.start.into(),
        identity.id.into(),
        after.take().into(),
    ];
    let read = |row: &Record| [1, 2, 3].map(|column| row.get::<String>(column));
    let [last, failure, name] = query::rows(Uncached(batch), &arguments, read)
        .pop()
        .unwrap_or_default();

    if let (Some(failure), Some(name)) = (&failure, name) {
        error::batch::failed_rows(policy, &name, failure).report(PgLogLevel::WARNING);
    }
    *after = last;
    match (after, failure) {
        // The batch has advanced, so continue even if some of its rows failed. The health check
        // `retention_due` reports the rows that remain.
        (Some(_), _) => TaskOutcome::HasMore,
        (None, Some(failure)) => TaskOutcome::Problem(failure),
        (None, None) => TaskOutcome::Done,
    }
}
