//! The consent table of a benchmark.

use super::spec;
use crate::error;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgRelation;

/// The names of the consent table's columns. They differ from the defaults after a rename.
pub struct Columns {
    pub subject: String,
    pub category: String,
    pub enabled: String,
}

/// The table's CHECK constraints on the category $2, and perhaps on the column $3.
const CHECKS: &str = "
SELECT format(' AND (%s) IS NOT FALSE', pg_get_expr(conbin, conrelid)) FROM pg_constraint
WHERE conrelid = $1 AND contype = 'c' AND $2 = ANY (conkey) AND conkey <@ ARRAY[$2, $3]";

impl Columns {
    /// Returns the names in the argument of the table's trigger, as far as these columns exist, or else the defaults.
    pub fn of(table: &PgRelation, spec: Option<&spec::Benchmark>) -> Columns {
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

    /// Raises 22023 if the column's type or a constraint refuses the category. Runs the table owner's expressions.
    pub fn require_category(&self, table: &PgRelation, wanted: &str) {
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
            checks = catalog::values::<String>(CHECKS, &columns).concat(),
            column_type = catalog::type_name(category.type_oid, category.type_mod),
            enabled = quote_ident(&enabled.name),
        );
        if !attempt_unless_locked(|| catalog::values::<bool>(&query, &[]))
            .is_ok_and(|fits| fits == [true])
        {
            error::raise(error::benchmark::impossible_category(
                wanted,
                &catalog::qualified_name(table),
            ));
        }
    }
}
