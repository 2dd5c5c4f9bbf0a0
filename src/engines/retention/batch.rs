//! Applies a retention policy's action (`delete`, `null`, `anonymize` or `summarize`) to one batch
//! of rows.
//!
//! With a policy of 90 days on `visits.made_at` (the age column), the cutoff is 90 days ago, and
//! older visits are due. A batch locks the oldest due rows, and processes them in one statement. If
//! that fails, for example because a foreign key references one visit, it retries in smaller
//! chunks, so that only that visit stays.
//!
//! The table needs no primary key. A row is identified by a locator, the text `tableoid|ctid|age`.
//! The locator that a batch returns may end in `|xid`, the transaction id of the run's first batch.

use super::idle;
use super::log_copies::{LogCopies, restrict_to_rows};
use super::policy::{self, Policy};
use super::timestamps;
use crate::attachment::table::Table;
use crate::error::{self, retention as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{self, qualified_name, quote_ident, trigger_path};
use crate::pg::query::{self, Record, Unpinned};
use crate::pg::retention_write::as_retention_write;
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::deferred::{Stage, finishing};
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use crate::pg::trees::comparisons::FragileComparison;
use crate::pg::trees::expression::{Expression, with_explicit_casts};
use pgrx::Uuid;
use pgrx::prelude::*;
use std::collections::BTreeMap;

/// The SQL that counts, locks and processes the due rows of one policy, for a fixed cutoff.
pub struct Batch<'a> {
    policy: &'a Policy,
    cutoff: TimestampWithTimeZone,
    /// SQL for the age column, such as `t.made_at`.
    age: String,
    /// SQL that is true if row `t` is older than the cutoff $1, meets the policy's condition, and
    /// has not yet been cleared or anonymized.
    is_due: String,
    /// Locks up to $3 due rows for the cutoff $1, oldest first, and returns their locators. It
    /// starts after the locator $2, unless that is NULL. Skips rows that other sessions have
    /// locked, and those that were written since the transaction in $2, if it has one.
    lock_sql: String,
    /// Applies the action to the rows with the locators $1, and returns their count. Returns NULL
    /// if repeating the action would change an updated row again, as with `name = md5(name)`.
    action_sql: String,
}

#[derive(Default)]
pub struct BatchOutcome {
    pub treated: i64,
    /// The number of due rows that an error or a trigger kept from being processed.
    pub stayed: i64,
    /// The locator of the last locked row, after which the next batch starts. `None` if no row was
    /// locked, or if the whole batch failed.
    pub last: Option<String>,
    /// The message for `retention_log.failure`, if some rows stayed or the whole batch failed.
    pub failure: Option<String>,
}

impl<'a> Batch<'a> {
    pub fn of(
        table: &OpenRelation,
        policy: &'a Policy,
        cutoff: TimestampWithTimeZone,
    ) -> Batch<'a> {
        let name = &policy.table_name;
        let spec = &policy.spec;
        let column = catalog::column(table, &spec.age_column);
        let age_type = catalog::type_name(column.type_oid, column.type_mod);
        let age = format!("t.{}", quote_ident(&column.name));

        let (action_sql, needs_update) = action_statement(table, policy);
        let condition = spec
            .condition
            .iter()
            .map(|sql| with_explicit_casts(sql, table));
        let conditions = condition.chain(needs_update);
        let conditions: String = conditions.map(|sql| format!(" AND ({sql})")).collect();
        let is_due = format!("{age} < $1{conditions}");

        Batch {
            policy,
            cutoff,
            lock_sql: format!(
                "SELECT concat_ws('|', t.tableoid, t.ctid, {age}) FROM {name} AS t WHERE {is_due}
                     AND ($2::text IS NULL OR ({age}, t.tableoid, t.ctid)
                          > (split_part($2, '|', 3)::{age_type}, split_part($2, '|', 1)::oid, split_part($2, '|', 2)::tid))
                     AND (coalesce(split_part($2, '|', 4), '') = ''
                          OR age(t.xmin) NOT BETWEEN 0 AND age(nullif(split_part($2, '|', 4), '')::xid))
                 ORDER BY {age}, t.tableoid, t.ctid LIMIT $3 FOR UPDATE OF t SKIP LOCKED"
            ),
            age,
            is_due,
            action_sql,
        }
    }

    /// Runs EXPLAIN on the statements that lock and process rows, so that an error such as a type
    /// mismatch is raised now. Changes no row and fires no trigger.
    pub fn require_plannable(&self) {
        self.lock_due_rows("EXPLAIN ", 1, None);
        let no_rows: Vec<String> = Vec::new();
        query::values::<String>(&format!("EXPLAIN {}", self.action_sql), &[no_rows.into()]);
    }

    /// Counts the due rows, up to `at_most`, and returns the oldest one's timestamp. With
    /// `percent`, it counts only the rows in that percentage of the table's pages.
    pub fn count_due(
        &self,
        at_most: Option<i64>,
        percent: Option<f64>,
    ) -> (i64, Option<TimestampWithTimeZone>) {
        let name = &self.policy.table_name;
        let Batch { age, is_due, .. } = self;
        let sample = percent.map_or(String::new(), |percent| {
            format!(" TABLESAMPLE SYSTEM ({percent})")
        });
        let count = format!(
            "SELECT count(*), min({age})::timestamptz
             FROM (SELECT {age} FROM {name} AS t{sample} WHERE {is_due} ORDER BY 1 LIMIT $2) AS t"
        );
        let read = |row: &Record| (row.value(1), row.get(2));
        let due = query::rows(&count, &[self.cutoff.into(), at_most.into()], read);
        due.into_iter().next().unwrap_or_default()
    }

    fn lock_due_rows(&self, explain: &str, size: i32, after: Option<&str>) -> Vec<String> {
        let sql = format!("{explain}{}", self.lock_sql);
        let arguments = [self.cutoff.into(), after.into(), size.into()];
        // Planning inlines the SQL functions of the table's indexes, which need a search path.
        let lock = || query::values(Unpinned(&sql), &arguments);
        trigger_path::writing(self.policy.table, TableWrite::Update(&[]), lock)
    }

    fn apply(&self, size: i32, after: Option<&str>) -> BatchOutcome {
        let rows = self.lock_due_rows("", size, after);
        let mut outcome = BatchOutcome {
            last: rows.last().cloned(),
            ..BatchOutcome::default()
        };
        if rows.is_empty() {
            return outcome;
        }

        // The event triggers do not notice a key of another table that closes a cycle of cascades.
        // `erases_log` shows that the policy was created without one.
        let spec = &self.policy.spec;
        if spec.summary.is_some()
            && spec.erases_log
            && policy::cascades_to_itself(self.policy.table)
        {
            error::raise(errors::summary_misses_cascade(&self.policy.table_name));
        }

        let copies = LogCopies::of(self.policy);
        let table = Table::existing(self.policy.table);
        // An UPDATE gives a row a new `ctid`, which can be after the last locator. If the policy
        // sets a column to `now()`, the row is due again in the next batch, which must skip it.
        if let Some(last) = &mut outcome.last
            && !timestamps::stamped_columns(&table, &self.policy.spec).is_empty()
        {
            let first_xid = after.and_then(|locator| locator.split('|').nth(3));
            let own_xid =
                query::values::<String>("SELECT pg_current_xact_id()::xid::text", &[]).concat();
            *last += &format!("|{}", first_xid.unwrap_or(&own_xid));
        }

        let path = policy::trigger_path(&table, &self.policy.spec);

        // Try all rows at once. The chunk shrinks to an eighth after an error, until a single row
        // fails and is skipped. It grows eightfold after a success.
        let mut rest = &rows[..];
        let mut chunk_size = rows.len();
        while !rest.is_empty() {
            let (chunk, others) = rest.split_at(chunk_size.min(rest.len()));
            let run_action =
                || query::value::<i64>(Unpinned(&self.action_sql), &[chunk.to_vec().into()]);
            match attempt(|| copies.erasing(chunk, || path.run(run_action))) {
                Ok(Some(treated)) => {
                    outcome.treated += treated;
                    outcome.stayed += chunk.len() as i64 - treated;
                    rest = others;
                    chunk_size *= 8;
                }
                Ok(None) => error::raise(errors::not_idempotent(
                    &self.policy.table_name,
                    &self.policy.spec.name,
                )),
                Err(failure) => {
                    if is_server_error(sql_error_code(&failure)) {
                        failure.rethrow();
                    }
                    if outcome.failure.is_none() {
                        // If the statement cannot even be planned, raise that error now, which
                        // fails the whole batch, instead of retrying it for every single row.
                        self.require_plannable();
                        outcome.failure = Some(message(&failure));
                    }

                    if chunk.len() == 1 {
                        outcome.stayed += 1;
                        rest = others;
                    }
                    chunk_size = chunk.len().div_ceil(8);
                }
            }
        }
        outcome
    }
}

/// Returns true for the SQLSTATE classes 53, 57 and 58, such as a full disk or a cancelled query.
/// No particular row causes them, so the batch is not retried in smaller chunks.
fn is_server_error(code: PgSqlErrorCode) -> bool {
    use PgSqlErrorCode::{ERRCODE_DISK_FULL, ERRCODE_IO_ERROR, ERRCODE_QUERY_CANCELED};
    let class = |code: PgSqlErrorCode| code as i32 & 0xfff;
    let others = [ERRCODE_QUERY_CANCELED, ERRCODE_DISK_FULL, ERRCODE_IO_ERROR];
    others.map(class).contains(&class(code))
}

/// Returns the DELETE or UPDATE for the rows with the locators $1. For an UPDATE, it also returns a
/// condition that is true while row `t` has not yet been cleared or anonymized.
fn action_statement(table: &OpenRelation, policy: &Policy) -> (String, Option<String>) {
    let name = &policy.table_name;
    let columns = &policy.spec.columns;
    let rows = restrict_to_rows("t");
    if policy.spec.deletes_rows() {
        let summarized = match &policy.spec.summary {
            Some(summary) => summarize(table, summary, columns),
            None => String::new(),
        };
        let sql = format!(
            "WITH gone AS (DELETE FROM {name} AS t USING {rows} RETURNING t.*){summarized} SELECT count(*) FROM gone"
        );
        return (sql, None);
    }

    // Cast each new value to its column's current type, which a migration may have changed since
    // the policy was created.
    let value = |name: &str, sql: &str| {
        let column = catalog::column(table, name);
        let sql = if policy.spec.action == "null" {
            "NULL"
        } else {
            &with_explicit_casts(sql, table)
        };
        format!(
            "CAST(({sql}) AS {})",
            catalog::type_name(column.type_oid, column.type_mod)
        )
    };
    let list = |of: &dyn Fn(String, &String) -> String| {
        let columns = columns
            .iter()
            .map(|(name, sql)| of(quote_ident(name), &value(name, sql)));
        columns.collect::<Vec<_>>().join(", ")
    };

    // A row needs the UPDATE if its values differ from their replacements. `*<>` compares the
    // stored bytes, because types such as `json` have no equality operator.
    let mut needs_update = format!(
        "ROW({})::record OPERATOR(pg_catalog.*<>) ROW({})::record",
        list(&|column, _| format!("t.{column}")),
        list(&|_, sql| sql.clone()),
    );
    // For the action `null`, test each column separately instead. The planner can then use a
    // partial index such as `WHERE address IS NOT NULL`, which skips the cleared rows.
    if policy.spec.action == "null" {
        let is_filled = |name: &String| format!("t.{} IS DISTINCT FROM NULL", quote_ident(name));
        needs_update = columns
            .keys()
            .map(is_filled)
            .collect::<Vec<_>>()
            .join(" OR ");
    }

    let sql = format!(
        "WITH changed AS (UPDATE {name} AS t SET {} FROM {rows} RETURNING {needs_update} AS again)
         SELECT CASE WHEN bool_or(again) THEN NULL ELSE count(*) END FROM changed",
        list(&|column, sql| format!("{column} = {sql}"))
    );
    (sql, Some(needs_update))
}

/// Returns a CTE that upserts the totals of the deleted rows into the table `summary`.
///
/// Plain calls of `count`, `sum`, `min` and `max` are merged with the stored totals, and all other
/// expressions go into GROUP BY. So PostgreSQL rejects (42803) `avg(x)` and `count(DISTINCT x)`,
/// which cannot be merged.
fn summarize(
    table: &OpenRelation,
    summary: &str,
    expressions: &BTreeMap<String, String>,
) -> String {
    let mut columns = Vec::new();
    let mut values = Vec::new();
    let mut merged = Vec::new();
    let mut keys = Vec::new();
    let mut key_values = Vec::new();

    for (column, sql) in expressions {
        let column = quote_ident(column);
        let expression = Expression::resolve(sql, table);
        let value = with_explicit_casts(&expression.sql, table);
        let old = format!("s.{column}");
        let new = format!("excluded.{column}");
        match expression.aggregate.as_deref() {
            Some("count" | "sum") => {
                merged.push(format!("{column} = coalesce({old} + {new}, {old}, {new})"))
            }
            Some("min") => merged.push(format!("{column} = LEAST({old}, {new})")),
            Some("max") => merged.push(format!("{column} = GREATEST({old}, {new})")),
            _ => {
                keys.push(column.clone());
                key_values.push(format!("({value})"));
            }
        }
        columns.push(column);
        values.push(value);
    }
    if keys.is_empty() {
        error::raise(errors::no_key(summary));
    }

    let resolution = match merged.join(", ").as_str() {
        "" => "NOTHING".to_owned(),
        merged => format!("UPDATE SET {merged}"),
    };
    let [columns, values, keys, key_values] =
        [columns, values, keys, key_values].map(|list| list.join(", "));
    format!(
        ", summarized AS (INSERT INTO {summary} AS s ({columns}) SELECT {values} FROM gone AS t GROUP BY {key_values}
                          ON CONFLICT ({keys}) DO {resolution})"
    )
}

/// Fails the batch of a policy from an earlier release whose expression does not mean what its
/// author wrote. `label IS DISTINCT FROM 'legal hold'` would delete the citext `Legal Hold`.
fn require_unchanged_meaning(table: &OpenRelation, policy: &Policy) {
    if let Some(comparison) = changed_comparison(table, policy) {
        error::raise(comparison.refusal());
    }
}

pub(super) fn changed_comparison(
    table: &OpenRelation,
    policy: &Policy,
) -> Option<FragileComparison> {
    let mut expressions = policy.spec.columns.values().chain(&policy.spec.condition);
    expressions.find_map(|sql| Expression::resolve(sql, table).changed_comparison())
}

/// Processes up to `size` due rows of the policy `name` as the table's owner, starting after the
/// locator `after`. Records the result in the retention log, but an empty batch only once a day.
pub fn apply(
    table: pg_sys::Oid,
    name: &str,
    size: i32,
    now: TimestampWithTimeZone,
    run_id: Uuid,
    after: Option<&str>,
) -> BatchOutcome {
    let table = policy::open(table, pg_sys::RowExclusiveLock);
    let policies = policy::all(Some(table.oid()));
    let Some(policy) = policies.iter().find(|policy| policy.spec.name == name) else {
        error::raise(errors::no_such_policy(&qualified_name(&table), name))
    };

    RoleSwitch::restricted(catalog::owner(&table)).run(|| {
        // Make deferred triggers fire inside this role switch, as the table's owner. At the commit
        // they would run with the privileges of the caller, who may be a superuser.
        query::execute_ddl("SET CONSTRAINTS ALL IMMEDIATE");

        let cutoff = policy.cutoff(now);
        let apply = || {
            require_unchanged_meaning(&table, policy);
            Batch::of(&table, policy, cutoff).apply(size, after)
        };
        let outcome = finishing(Stage::Erasure, || attempt(|| as_retention_write(table.oid(), apply)));
        let mut outcome = outcome.unwrap_or_else(|error| BatchOutcome {
            failure: Some(message(&error)),
            ..BatchOutcome::default()
        });

        if outcome.stayed > 0 {
            let reason = outcome
                .failure
                .map_or(String::new(), |reason| format!(": {reason}"));
            let failure = format!("{} rows that are due stayed{reason}", outcome.stayed);
            outcome.failure = Some(failure);
        }

        let log = policy.spec.log_name(&Table::existing(table.oid())).to_string();
        let is_idle = outcome.last.is_none() && outcome.failure.is_none();
        if is_idle && idle::is_logged(&log, policy, cutoff) {
            return outcome;
        }

        let sql = format!(
            "INSERT INTO {log} (run_id, table_name, policy, cutoff, rows, failure) VALUES ($1, $2, $3, $4, $5, $6)"
        );
        let table_name = policy.table_name.as_str();
        let name = policy.spec.name.as_str();
        let failure = outcome.failure.as_deref();
        let entry = [
            run_id.into(),
            table_name.into(),
            name.into(),
            cutoff.into(),
            outcome.treated.into(),
            failure.into(),
        ];
        query::execute(&sql, &entry);
        outcome
    })
}
