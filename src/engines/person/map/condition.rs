//! Evaluates a declared condition, such as `owner_type = 'User'`, on a row's logged values.

use crate::attachment::names::parse_expression;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{DatedColumn, LoggedTable};
use crate::pg::catalog::{self, columns, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, is_about_values, rethrow_if_locked};
use crate::pg::trees::comparisons::FragileComparison;
use crate::pg::trees::expression::has_word;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// The JSON text of each column that a condition reads, or `None` for NULL.
pub type ConditionValues = BTreeMap<String, Option<String>>;

/// Returns the comparison in a stored condition that does not mean what its author wrote, as
/// `kind IS DISTINCT FROM 'team'` on a citext column does not. Only an earlier release stored one.
pub fn changed_comparison(table: &Table, condition: Option<&String>) -> Option<FragileComparison> {
    // Parsing locks the table, so first look for the keywords of such comparisons.
    let keywords = ["DISTINCT", "NULLIF", "CASE", "ROW", "SELECT"];
    let sql = condition.filter(|sql| keywords.iter().any(|word| has_word(sql, word)))?;
    if module_tables::contains(&table.name) {
        return None;
    }
    parse_expression(table, || sql.clone())
        .ok()?
        .changed_comparison()
}

/// A condition that no longer needs its table, which a migration may be about to drop.
#[derive(Clone)]
pub struct LoggedCondition {
    sql: String,
    owner: Oid,
    /// The names and types of the columns that it reads. No other logged value is cast, because it
    /// may no longer fit its column, as after an enum's label was renamed.
    columns: Vec<(String, String)>,
}

impl LoggedCondition {
    pub fn new(table: &Table, sql: &str) -> LoggedCondition {
        let mut read = columns::all(table.oid);
        read.retain(|column| {
            let quoted = format!("\"{}\"", column.name.replace('"', "\"\""));
            has_word(sql, &column.name) || sql.contains(&quoted) || sql.contains("t.*")
        });
        let typed =
            |column: columns::Column| (column.name, catalog::type_name(column.type_oid, -1));
        LoggedCondition {
            sql: sql.to_owned(),
            owner: table.owner,
            columns: read.into_iter().map(typed).collect(),
        }
    }

    /// `value_of` returns the JSON text of a column. If a value no longer fits the column's type, all
    /// are compared as text. If that is impossible too, the row does not meet the condition.
    pub fn is_met<'a>(&self, value_of: impl Fn(&str) -> Option<&'a String>) -> bool {
        let fields = self.columns.iter().filter_map(|(name, _)| {
            Some(format!("{}: {}", serde_json::json!(name), value_of(name)?))
        });
        let row = format!("{{{}}}", fields.collect::<Vec<_>>().join(", "));

        attempt(|| self.evaluate(&row, None)).unwrap_or_else(|failure| {
            let failure = rethrow_if_locked(failure);
            match attempt(|| self.evaluate(&row, Some("text"))) {
                Ok(is_met) => is_met,
                Err(_) if is_about_values(&failure) => false,
                Err(_) => failure.rethrow(),
            }
        })
    }

    fn evaluate(&self, row: &str, forced_type: Option<&str>) -> bool {
        let definition = |(name, own_type): &(String, String)| {
            format!("{} {}", quote_ident(name), forced_type.unwrap_or(own_type))
        };
        let mut definitions: Vec<_> = self.columns.iter().map(definition).collect();
        if definitions.is_empty() {
            definitions.push("unused text".to_owned());
        }
        let sql = format!(
            "SELECT true FROM jsonb_to_record($1::jsonb) t ({}) WHERE {}",
            definitions.join(", "),
            self.sql
        );
        as_owner(self.owner, || query::is_true(&sql, &[row.into()]))
    }

    /// Returns the combinations of values that were logged until `at`, and meet the condition.
    pub fn logged_matches(&self, logged: &LoggedTable, at: i64) -> Vec<ConditionValues> {
        let names = self.columns.iter().map(|(name, _)| name.clone());
        let dated: Vec<_> = names.clone().map(|name| DatedColumn { name, at }).collect();
        let mut found = Vec::new();
        for values in logged.distinct_values(&dated) {
            let values: ConditionValues = names.clone().zip(values).collect();
            if self.is_met(|name| values.get(name)?.as_ref()) {
                found.push(values);
            }
        }
        found
    }
}
