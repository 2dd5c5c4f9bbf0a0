//! Searches a sample of the log for values that a policy has removed from its table, and that an erasure can still take.

use super::policy::{self, Policy, safely};
use crate::attachment::recorded::Recorded;
use crate::pg::catalog::{self, lookup, operators, quote_ident, quote_literal};
use crate::pg::keeper::as_owner;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::datum::datetime_support::now;

/// Returns the share of a log that makes up 200 pages.
const PERCENT: &str = "
SELECT least(100, 100.0 * 200 * current_setting('block_size')::int / greatest(pg_relation_size($1::oid), 1))::float8";

pub struct Expired {
    pub table: String,
    /// The number of rows in the sample whose values stay.
    pub rows: i64,
    /// The statement that erases them from the whole log.
    pub remedy: String,
}

/// Checks the policies of the current user's tables.
pub fn all() -> Vec<Expired> {
    let erasable = Recorded::tables();
    let policies = policy::all(None)
        .into_iter()
        .filter(|policy| erasable.contains(&policy.table));
    // An old entry can have a value that the column's present type refuses.
    safely(|| {
        Vec::from_iter(policies.filter_map(|policy| {
            attempt_unless_locked(|| as_owner(lookup::owner(policy.table)?, || search(&policy)))
                .ok()?
        }))
    })
}

fn search(policy: &Policy) -> Option<Expired> {
    let recorded = Recorded::of(policy.table)?;
    let percent = catalog::values::<f64>(PERCENT, &[recorded.log().find()?.into()]).pop()?;
    let sample = keys(
        policy,
        &recorded,
        &format!(" TABLESAMPLE SYSTEM ({percent}) REPEATABLE (0)"),
    )?;
    let rows = catalog::values::<i64>(&format!("SELECT count(*) FROM ({sample}) k"), &[]).pop()?;
    let (table, all) = (recorded.table.literal(), keys(policy, &recorded, "")?);
    (rows > 0).then(|| Expired {
        table: policy.table_name.clone(),
        rows,
        remedy: format!("SELECT sum(e.erased) FROM ({all}) k (key), community_core.erase_audit_record({table}, k.key) e"),
    })
}

/// Returns the query for the keys of the treated rows whose entries still have the removed values.
fn keys(policy: &Policy, recorded: &Recorded, sample: &str) -> Option<String> {
    let (spec, table, log) = (&policy.spec, &recorded.table, recorded.log());
    let cutoff =
        catalog::values::<String>("SELECT $1::text", &[policy.cutoff(now()).into()]).pop()?;
    let cutoff = format!("{}::timestamptz", quote_literal(&cutoff));
    let is_row = table.primary_key().into_iter().map(|name| {
        let base = table.column(&name)?.base_type;
        let (equal, type_name) = (operators::equal(base, base)?, catalog::type_name(base, -1));
        Some(format!(
            "t.{} {equal} (image ->> {})::{type_name}",
            quote_ident(&name),
            quote_literal(&name)
        ))
    });
    let is_row = Option::<Vec<_>>::from_iter(is_row)?.join(" AND ");
    let live = format!("SELECT FROM {} t WHERE {is_row}", table.name);
    let condition = spec.condition.as_deref().unwrap_or("true");
    let (key, id, images) = (
        recorded.logged_key()?,
        recorded.of_entry(&["key"]).pop()?,
        recorded.images(),
    );
    let is_expired = if spec.columns.is_empty() || spec.summary.is_some() {
        let age = format!(
            "(image ->> {})::timestamptz",
            quote_literal(&spec.age_column)
        );
        let meets = spec.condition.iter().map(|condition| {
            format!(" OR EXISTS (SELECT FROM jsonb_populate_record(NULL::{}, image) t WHERE ({condition}) IS NOT TRUE)", table.name)
        });
        // A row stays out if any of its versions was not due.
        format!(
            "{age} < {cutoff} AND NOT EXISTS ({live}) AND NOT EXISTS (SELECT FROM (SELECT {id}) own (id), {log} l, {images} \
             WHERE {id} = own.id AND CASE WHEN {} AND {age} IS NOT NULL THEN {age} >= {cutoff}{} END)",
            recorded.is_named(),
            meets.collect::<String>()
        )
    } else {
        let differs = spec.columns.keys().map(|name| {
            let (value, column) = (
                format!("image -> {}", quote_literal(name)),
                quote_ident(name),
            );
            format!("{value} <> 'null' AND {value} IS DISTINCT FROM to_jsonb(t.{column})")
        });
        let (age, differs) = (
            quote_ident(&spec.age_column),
            Vec::from_iter(differs).join(" OR "),
        );
        format!("EXISTS ({live} AND t.{age} < {cutoff} AND ({condition}) AND ({differs}))")
    };
    Some(format!(
        "SELECT DISTINCT {key} FROM {log} l{sample}, {images} WHERE CASE WHEN {} AND image IS NOT NULL \
         THEN CASE WHEN {is_expired} THEN {} END END",
        recorded.is_named(),
        recorded.is_erasable()?
    ))
}
