//! Finds the *obstacles* that prevent installing a module in an existing schema: objects that
//! conflict with the module's, missing functions in `auth`, and rows that violate a new *rule*. In
//! this file, a rule is a constraint, a unique index or a NOT NULL.

use super::finding::{InstallEffect, InstallFinding};
use crate::attachment::trigger_text::TriggerText;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::Difference;
use crate::installer::compare::facts::DefaultFact;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::rollup_list;
use crate::installer::compare::sql_names::mentions;
use crate::installer::definition::Module;
use crate::installer::placeholders::in_schema;
use crate::pg::catalog::{self, lookup, quote_ident};
use crate::pg::query::{self, Unpinned};
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked, sql_error_code};
use pgrx::PgSqlErrorCode::*;
use pgrx::prelude::*;
use std::collections::HashSet;

/// The suffix of the triggers that maintain `updated_at`. An application's trigger of the same name
/// is no obstacle, and is kept instead of the module's.
const UPDATED_AT: &str = "_set_updated_at";

/// Columns that the module's SQL rewrites in an existing table before the rules are added. Their
/// current values are therefore not checked.
const FILLED: [(&str, &str); 7] = [
    ("ai_usage_log", "month_id"),
    ("profiles", "email"),
    ("comments", "path"),
    ("comments", "thread_root_id"),
    ("comments", "space_id"),
    ("community_resources", "file_url"),
    ("linkup_invites", "explainability"),
];

/// The tables of tenancy whose column `role` has a CHECK constraint.
pub const TABLES_WITH_ROLES: [&str; 3] = [
    "organization_invitations",
    "organization_members",
    "profiles",
];

/// Returns the functions that the module needs and the application's own schema `auth` lacks.
pub fn in_auth(module: &Module, parts: usize) -> Vec<InstallFinding> {
    let topics = module.topics(parts).concat();
    let mut functions = vec!["uid", "jwt", "role", "email"];
    functions.retain(|name| topics.contains(&format!("auth.{name}()")));
    let missing = query::values::<String>("SELECT f.name FROM unnest($1) AS f (name), pg_namespace n
         WHERE n.nspname = 'auth' AND NOT EXISTS (
             SELECT FROM pg_proc p WHERE (p.pronamespace, p.proname) = (n.oid, f.name::name) AND p.pronargs = p.pronargdefaults)",
        &[functions.into()],
    );

    let missing = missing
        .iter()
        .map(|name| FactKey::of(ObjectKind::Function, "", &format!("auth.{name}()")));
    let stop = InstallEffect::Stop(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE);
    let lack = |key: FactKey| {
        stop.of(
            &key,
            format!("schema auth lacks {key}, which the module needs"),
        )
    };
    missing.map(lack).collect()
}

/// Reports existing objects that conflict with the module's, such as a column of another type or a
/// function of the same signature. `ours` are the objects that an earlier installation recorded,
/// whose names are no conflict.
pub fn among_objects(
    schema: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
    ours: &HashSet<FactKey>,
) -> Vec<InstallFinding> {
    let there = found.index();
    let obstacle = |(key, wanted): &(FactKey, String)| {
        let name = if key.name.is_empty() {
            &key.relation
        } else {
            &key.name
        };
        let (code, detail) = match (key.kind, there.get(key)) {
            (ObjectKind::Table, _) if there.contains_key(&key.as_kind(ObjectKind::View)) => (
                ERRCODE_WRONG_OBJECT_TYPE,
                format!("{name} is a view, not a table"),
            ),
            (ObjectKind::Table, Some(_)) if is_of_another_role(schema, key) => (
                ERRCODE_INSUFFICIENT_PRIVILEGE,
                format!("table {name} belongs to another role"),
            ),
            (ObjectKind::Column, Some(found)) if found != wanted => (
                ERRCODE_DATATYPE_MISMATCH,
                format!(
                    "column {name} of table {} has type {found}, not {wanted}",
                    key.relation
                ),
            ),
            (ObjectKind::View, _) if there.contains_key(&key.as_kind(ObjectKind::Table)) => (
                ERRCODE_WRONG_OBJECT_TYPE,
                format!("{name} is a table, not a view"),
            ),
            (ObjectKind::Trigger, Some(_)) if name.ends_with(UPDATED_AT) => return None,
            (
                kind @ (ObjectKind::Function
                | ObjectKind::View
                | ObjectKind::Policy
                | ObjectKind::Trigger),
                Some(_),
            ) if !ours.contains(key) => {
                (ERRCODE_DUPLICATE_OBJECT, format!("a {kind} {name} exists"))
            }
            _ => return None,
        };
        Some(InstallEffect::Stop(code).of(key, detail))
    };

    expected.facts.iter().filter_map(obstacle).collect()
}

/// Checks whether the table belongs to another role than the modules' owner, as whom the installer
/// runs.
fn is_of_another_role(schema: &str, table: &FactKey) -> bool {
    let suffix = if table.is_private { "_private" } else { "" };
    let owner =
        catalog::find(&format!("{schema}{suffix}"), &table.relation).and_then(lookup::owner);
    owner.is_some_and(|owner| owner != catalog::current_user())
}

/// Reports the rules in `new` that existing rows violate. It only reads, and skips a rule that
/// cannot be evaluated yet, such as a CHECK that calls a function of the module, or a rule on a
/// column that the installation rewrites.
pub fn in_rows(
    schema: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
    new: &[Difference],
) -> Vec<InstallFinding> {
    let counted = rollup_list::columns(expected);
    let is_rewritten = |table: &str, rule: &str| {
        let counted = counted
            .iter()
            .map(|key| (key.relation.as_str(), key.name.as_str()));
        FILLED
            .into_iter()
            .chain(counted)
            .any(|(other, column)| other == table && mentions(rule, column))
            || orders_pairs(expected, table) && rule.starts_with("CHECK")
    };

    let obstacle = |difference: &Difference| {
        let key = &difference.key;
        let table = difference.key.relation.as_str();
        let rule = match key.kind {
            ObjectKind::NotNull => &key.name,
            _ => difference.expected.as_ref()?,
        };
        if is_rewritten(table, rule) || is_widened(key, found) || rule.ends_with(" NOT VALID") {
            return None;
        }

        let (code, breaking) = violating_rows(key, rule, expected, found)?;
        let rows = with_missing_columns(table, rule, expected, found)?;
        // The query fails if the rule needs a function or type that is not installed yet. No
        // violation goes unnoticed, because PostgreSQL checks the rows when the rule is added.
        let query = format!("SELECT FROM {rows} {breaking}");
        let count = attempt_unless_locked(|| count(schema, &query)).ok()??;

        let detail = match key.kind {
            ObjectKind::NotNull => format!(
                "column {} of table {table} must not be NULL, and would be in {count} rows",
                key.name
            ),
            kind => format!(
                "rows of table {table} break {kind} {} in {count} cases: {rule}",
                key.name
            ),
        };
        Some(InstallEffect::Stop(code).of(key, detail))
    };

    new.iter().filter_map(obstacle).collect()
}

/// Checks whether `rule` is tenancy's CHECK on a column `role`, and the installation will extend it
/// with the roles in use. They are then no obstacle. Returns false for a `profiles` without
/// `organization_id`, because its roles apply to the whole site.
fn is_widened(rule: &FactKey, found: &SchemaDescription) -> bool {
    let organization = FactKey::of(ObjectKind::Column, &rule.relation, "organization_id");
    TABLES_WITH_ROLES.contains(&rule.relation.as_str())
        && rule.name == format!("{}_role_check", rule.relation)
        && found.get(&organization).is_some()
}

/// Counts the rows of a query, or returns `None` if it has none. Raises any error except a missing
/// privilege, because a table of another role is reported as an obstacle.
pub fn count(schema: &str, query: &str) -> Option<i64> {
    let query = format!("SELECT pg_catalog.count(*) FROM ({query}) AS counted");
    let count = || query::value::<i64>(Unpinned(&query), &[]);
    match in_schema(schema, || attempt(count)) {
        Ok(count) => count.filter(|count| *count > 0),
        Err(failure) if sql_error_code(&failure) == ERRCODE_INSUFFICIENT_PRIVILEGE => None,
        Err(failure) => failure.rethrow(),
    }
}

/// Checks whether the module calls `create_canonical_pair()` on the table, which stores two ids in
/// ascending order.
fn orders_pairs(expected: &SchemaDescription, table: &str) -> bool {
    expected
        .of_kind(ObjectKind::Trigger)
        .any(|(key, definition)| {
            key.relation == table
                && TriggerText::parse(definition)
                    .is_some_and(|call| call.function == "canonicalize_pair")
        })
}

/// Returns the SQLSTATE of a rule's violation, and the clauses that select the violating rows, such
/// as `WHERE title IS NULL`. Returns `None` for other objects, such as a non-unique index.
fn violating_rows(
    key: &FactKey,
    rule: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> Option<(PgSqlErrorCode, String)> {
    let repeated = |columns: &str, condition: &str| {
        let rows = format!(
            "WHERE ROW({columns}) IS NOT NULL AND ({condition}) GROUP BY {columns} HAVING count(*) > 1"
        );
        Some((ERRCODE_UNIQUE_VIOLATION, rows))
    };

    match key.kind {
        ObjectKind::NotNull => Some((
            ERRCODE_NOT_NULL_VIOLATION,
            format!("WHERE {} IS NULL", quote_ident(rule)),
        )),
        ObjectKind::Index if rule.starts_with("CREATE UNIQUE") => {
            let (index, condition) = rule.split_once(" WHERE ").unwrap_or((rule, "true"));
            repeated(index.split_once('(')?.1.strip_suffix(')')?, condition)
        }
        ObjectKind::Constraint if rule.starts_with("CHECK") => Some((
            ERRCODE_CHECK_VIOLATION,
            format!("WHERE NOT {}", rule.strip_prefix("CHECK")?),
        )),
        ObjectKind::Constraint if rule.starts_with("FOREIGN KEY") => {
            let (columns, rest) = rule.split_once('(')?.1.split_once(") REFERENCES ")?;
            let (parent, keys) = rest.split_once(')')?.0.split_once('(')?;
            let table = FactKey::of(ObjectKind::Table, parent, "");
            let mut rows = format!("WHERE ROW({columns}) IS NOT NULL");

            // If the module has yet to create the referenced table, it has no rows to look up, and
            // every non-NULL key is a violation.
            if found.get(&table).is_some() || expected.get(&table).is_none() {
                let aliases = (0..keys.split(',').count())
                    .map(|position| format!("\"key {position}\""))
                    .collect::<Vec<_>>()
                    .join(", ");
                rows += &format!(
                    " AND NOT EXISTS (SELECT FROM (SELECT {keys} FROM {parent}) AS parent ({aliases}) WHERE ({aliases}) = ({columns}))"
                );
            }
            Some((ERRCODE_FOREIGN_KEY_VIOLATION, rows))
        }
        ObjectKind::Constraint if rule.starts_with("UNIQUE") || rule.starts_with("PRIMARY KEY") => {
            repeated(rule.split_once('(')?.1.split_once(')')?.0, "true")
        }
        _ => None,
    }
}

/// Returns a subquery on the table that adds the missing columns which the rule mentions, filled
/// with their defaults. Returns `None` if one of them is a generated or identity column.
fn with_missing_columns(
    table: &str,
    rule: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
) -> Option<String> {
    let mut columns = vec!["*".to_owned()];
    for (key, of_type) in expected.of_kind(ObjectKind::Column) {
        if key.relation == table && mentions(rule, &key.name) && found.get(key).is_none() {
            let default = expected
                .get(&key.as_kind(ObjectKind::Default))
                .unwrap_or("NULL");
            let default = DefaultFact::decode(default).expression()?;
            columns.push(format!(
                "({default})::{of_type} AS {}",
                quote_ident(&key.name)
            ));
        }
    }

    let table = quote_ident(table);
    Some(format!(
        "(SELECT {} FROM {table} OFFSET 0) AS {table}",
        columns.join(", ")
    ))
}
