//! The input engine: a new or changed value is stored in its clean form and within a limit, or refused in a sentence.
//! A member adds a limited number of rows a day.
//!
//! Triggers keep these rules. A CHECK constraint would also judge the old values of a row at every UPDATE.

mod attach;
mod checks;
mod clause;
mod quota;
pub mod quota_settings;
mod rule;
mod upsert;
mod values;

use crate::error::required;
use crate::pg::arguments::{Document, Regclass};
use crate::pg::catalog;
use crate::pg::refusal::refusing_trigger;
use crate::pg::utf8::Utf8;
use crate::text::clean;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;
use rule::Rule;

/// Declares what the columns of a table hold. Calling it again replaces the declaration.
///
/// - `table`: an ordinary or partitioned table of the caller.
/// - `columns`: an object from columns to rules. A rule is a kind, perhaps with a limit: `email`, `text 300`.
/// - `checks`: an object from CHECK constraints to the sentences of their refusals, each beginning with a column.
///   Value lists, ranges and lengths need none.
/// - `quota`: the daily quota that a member's new rows count against. The table must lie in a module's schema.
///
/// Volatile. Errors: 22004 NULL, 22023 an unknown rule or quota, 42501 not the owner, 42703 no such column, 42804 a
/// rule for another type, 42P01 a quota outside a module's schema.
///
/// ```sql
/// SELECT community_core.create_value_rules('contacts', '{"email": "email", "note": "text 500"}');
/// ```
#[pg_extern]
fn create_value_rules(
    table: Option<Regclass>,
    columns: default!(Option<Document>, "'{}'"),
    checks: default!(Option<Document>, "'{}'"),
    quota: default!(Option<String>, "NULL"),
) {
    attach::attach(
        required(table, "table"),
        attach::texts(columns, "columns"),
        attach::texts(checks, "checks"),
        quota,
    );
}

/// Removes the value rules and the quota of `table`. Volatile. Errors: 22004 NULL, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.drop_value_rules('contacts');
/// ```
#[pg_extern]
fn drop_value_rules(table: Option<Regclass>) {
    attach::detach(required(table, "table"));
}

/// Lists the rules of `table`: declared limits with their kind, and explained constraints with their name.
/// NULL gives no rows. Stable. Errors: 42809 not a table.
///
/// ```sql
/// SELECT * FROM community_core.value_rules('forum.community_posts');
/// ```
#[pg_extern(stable, strict)]
fn value_rules(
    table: Regclass,
) -> TableIterator<
    'static,
    (
        name!(column_name, String),
        name!(kind, Option<String>),
        name!(constraint_name, Option<String>),
        name!(requirement, String),
    ),
> {
    let table = catalog::open(table.oid());
    let columns = values::columns(&table, values::TRIGGER).into_iter();
    let constraints = checks::constraints(&table, checks::TRIGGER).into_iter();
    let columns = columns.map(|column| {
        (
            column.name,
            Some(column.rule.name.to_owned()),
            None,
            column.rule.bound(),
        )
    });
    let constraints =
        constraints.map(|check| (check.column, None, Some(check.name), check.requirement));
    TableIterator::new(columns.chain(constraints).collect::<Vec<_>>())
}

/// Returns `value` as a column with `rule` stores it, or NULL if the rule refuses it. NULL gives NULL. Immutable,
/// parallel safe. Errors: 22023 an unknown rule.
///
/// ```sql
/// SELECT community_core.clean_value('phone', '+351 910 000 004');
/// ```
#[pg_extern(immutable, parallel_safe, strict)]
fn clean_value(rule: Utf8, value: Utf8) -> Option<Utf8> {
    Rule::parse(&rule.0).clean(&value.0).ok().map(Utf8)
}

/// Returns the spellings of `address` that reach the same mailbox: as given, and with its domain in Unicode and in
/// ASCII. NULL gives NULL. Immutable, parallel safe.
///
/// ```sql
/// SELECT community_core.email_spellings('ada@xn--bcher-kva.example');
/// ```
#[pg_extern(immutable, parallel_safe, strict)]
fn email_spellings(address: Utf8) -> Vec<Utf8> {
    clean::email_spellings(&address.0)
        .into_iter()
        .map(Utf8)
        .collect()
}

/// Statement trigger of a quota.
#[pg_trigger]
fn count_quota<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgTriggerError> {
    quota::count(trigger);
    Ok(None)
}

refusing_trigger!(apply_value_rules, values::apply);
refusing_trigger!(explain_checks, checks::explain);

extension_sql_file!(
    "../../../sql/extension/input.sql",
    name = "input",
    requires = [
        create_value_rules,
        drop_value_rules,
        value_rules,
        clean_value,
        email_spellings,
        count_quota
    ]
);
