//! The table or view from which a benchmark reads consents, with the columns `user_id`, `category`
//! and `enabled`. A person consents who has a yes in the benchmark's category, and no refusal.
//!
//! The view `<name>_source` wraps the user's source query and tests for the yes. So its definition
//! identifies the consent relation and its columns, even after renames and dumps. The placeholder
//! `<consenting>` adds the test for a refusal, unless a unique key currently rules out a second
//! row.

use crate::attachment::cause::Cause;
use crate::attachment::problem::{ProblemCollector, ProblemLevel};
use crate::attachment::table::Table;
use crate::engines::benchmark::spec;
use crate::error::{self, ErrorReport};
use crate::pg::OpenRelation;
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::rewrite;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::trees::view_inputs::{FilteredView, ViewInputs};
use pgrx::pg_sys::{self, Oid};

pub struct ConsentRelation {
    pub relation: Table,
    pub columns: Columns,
    /// The tables and columns that the test for a yes reads, including those behind a consent view.
    pub inputs: ViewInputs,
    /// The tables and columns that the user's source query reads, such as `users.salary`.
    pub source_inputs: ViewInputs,
    /// `benchmark_table()` wrote the source query, which computes the yes from its own row instead of
    /// joining the consent view.
    pub is_in_source_row: bool,
}

/// Returns `anon` or `authenticated` if it has a privilege on the view $1, and the view lacks
/// `security_invoker`. That role could access the tables behind it with the owner's privileges.
const OPEN_TO: &str = "
SELECT rolname::text FROM pg_class c, pg_roles r WHERE c.oid = $1 AND rolname IN ('anon', 'authenticated')
  AND (has_any_column_privilege(r.oid, c.oid, 'SELECT, INSERT, UPDATE') OR has_table_privilege(r.oid, c.oid, 'DELETE'))
  AND (SELECT option_value FROM pg_options_to_table(reloptions) WHERE option_name = 'security_invoker')::boolean IS NOT TRUE
ORDER BY 1 LIMIT 1";

impl ConsentRelation {
    /// Finds the consent relation in the definition of the view `<name>_source`. Acquires no lock.
    pub fn of_source(source: Oid) -> Option<ConsentRelation> {
        let view = FilteredView::read(source)?;
        let names = lookup::column_names(view.filter_relation, &view.filter_columns);
        let [subject, category, enabled] = names.try_into().ok()?;
        Some(ConsentRelation {
            relation: Table::of(view.filter_relation)?,
            columns: Columns {
                subject,
                category,
                enabled,
            },
            inputs: view.filter,
            source_inputs: view.rows,
            is_in_source_row: view.is_precomputed,
        })
    }

    pub fn is_view(&self) -> bool {
        lookup::is_view(self.relation.oid)
    }

    /// Checks whether a unique key limits each person to one row per category.
    pub fn is_keyed(&self) -> bool {
        let is_of_answer =
            |column| [&self.columns.subject, &self.columns.category].contains(&column);
        let keys = self.relation.unique_keys(None);
        keys.iter().any(|key| key.iter().all(is_of_answer)) && !self.relation.inherits()
    }

    /// Returns a subquery with the columns `person` and `enabled`, for the rows whose category
    /// equals the SQL expression `wanted`.
    pub fn answers(&self, wanted: &str) -> String {
        let [subject, category, enabled] = self.columns.all().map(quote_ident);
        format!(
            "(SELECT c.{subject} AS person, c.{enabled} AS enabled FROM {} AS c WHERE c.{category}::text COLLATE \"C\" = {wanted})",
            self.relation.name
        )
    }
}

/// Refuses a consent view that reads another owner's relation, where row-level security could hide
/// a refusal. If `anon` or `authenticated` can use the view with its owner's privileges,
/// `create_benchmark()` fails too, and `status()` reports it, but migrations are not rejected.
pub fn check_view(check: &mut ProblemCollector, view: &Table) {
    for refusal in other_owners(view) {
        check.refuse(refusal);
    }
    expect_closed(check, view);
}

/// Expects that neither `anon` nor `authenticated` can use the view with its owner's privileges.
pub fn expect_closed(check: &mut ProblemCollector, view: &Table) {
    if check.wants_warnings
        && let Some((error, remedy)) = open_view(view)
    {
        let sentence = error.message().to_owned();
        check.add(
            Cause::Flaw { sentence, remedy },
            ProblemLevel::Refuses(Box::new(error)),
        );
    }
}

/// Returns an error for each relation under the view that has another owner.
pub fn other_owners(view: &Table) -> Vec<ErrorReport> {
    let name = view.name.to_string();
    let read = rewrite::relations_of_view(view.oid).into_iter();
    read.filter_map(Table::of)
        .filter(|read| read.owner != view.owner)
        .map(|read| error::benchmark::view_of_other_owner(&name, &read.name.to_string()))
        .collect()
}

/// Returns the error for a view that an application role can use with its owner's privileges, and
/// the statement that corrects it.
pub fn open_view(view: &Table) -> Option<(ErrorReport, String)> {
    let role = Snapshot::Latest.run(|| query::value::<String>(OPEN_TO, &[view.oid.into()]))?;
    let name = view.name.to_string();
    let remedy = format!("ALTER VIEW {name} SET (security_invoker)");
    Some((error::benchmark::open_view(&name, &role, &remedy), remedy))
}

/// The current names of the columns `user_id`, `category` and `enabled`, which a migration may have
/// renamed.
pub struct Columns {
    pub subject: String,
    pub category: String,
    pub enabled: String,
}

/// Returns an ` AND …` clause for each CHECK constraint of table $1 that uses the category column
/// $2, and no other column except `enabled` ($3).
const CHECKS: &str = "
SELECT format(' AND (%s) IS NOT FALSE', pg_get_expr(conbin, conrelid)) FROM pg_constraint
WHERE conrelid = $1 AND contype = 'c' AND $2 = ANY (conkey) AND conkey <@ ARRAY[$2, $3]";

impl Columns {
    /// Returns the column names stored in the trigger argument `spec`. Uses the default, such as
    /// `user_id`, where none is stored or the stored column does not exist.
    pub fn of(table: &OpenRelation, spec: Option<&spec::Benchmark>) -> Columns {
        let name = |stored: Option<&str>, default: &str| {
            stored
                .filter(|name| catalog::has_column(table, name))
                .unwrap_or(default)
                .to_owned()
        };
        Columns {
            subject: name(spec.map(|spec| spec.subject.as_str()), "user_id"),
            category: name(
                spec.and_then(|spec| spec.category_column.as_deref()),
                "category",
            ),
            enabled: name(
                spec.and_then(|spec| spec.enabled_column.as_deref()),
                "enabled",
            ),
        }
    }

    pub fn all(&self) -> [&str; 3] {
        [&self.subject, &self.category, &self.enabled]
    }

    /// Raises 42703, which lists all missing columns, or 42804 if `enabled` is not boolean.
    pub fn require(&self, relation: &OpenRelation) {
        let name = catalog::qualified_name(relation);
        let mut missing = self.all().to_vec();
        missing.retain(|column| !catalog::has_column(relation, column));
        if !missing.is_empty() {
            error::raise(error::benchmark::consent_lacks_columns(
                &name,
                &missing.join(", "),
            ));
        }

        let found = catalog::column(relation, &self.enabled).type_oid;
        if catalog::base_type(found) != pg_sys::BOOLOID {
            let found = catalog::short_type_name(found, -1);
            error::raise(error::benchmark::answer_is_no_boolean(&name, &found));
        }
    }

    /// Raises 22023 if nobody could consent in the category `wanted`, because the column's type or
    /// a CHECK rejects it. This evaluates the table's constraints, so call it as the table's owner.
    pub fn require_category(&self, table: &OpenRelation, wanted: &str) {
        let [category, enabled] =
            [&self.category, &self.enabled].map(|name| catalog::column(table, name));
        let columns = [
            table.oid().into(),
            category.number.into(),
            enabled.number.into(),
        ];
        let query = format!(
            "SELECT {column}::text = {literal}{checks} FROM (SELECT {literal}::{column_type} AS {column}, true AS {enabled}) AS consent",
            column = quote_ident(&category.name),
            literal = quote_literal(wanted),
            checks = query::values::<String>(CHECKS, &columns).concat(),
            column_type = catalog::type_name(category.type_oid, category.type_mod),
            enabled = quote_ident(&enabled.name),
        );

        if !attempt_unless_locked(|| query::values::<bool>(&query, &[]))
            .is_ok_and(|fits| fits == [true])
        {
            error::raise(error::benchmark::impossible_category(
                wanted,
                &catalog::qualified_name(table),
            ));
        }
    }
}
