//! What `status()` and the create call report about a benchmark over a view: errors in the view,
//! tables that are read only daily, and missing indexes.

use crate::attachment::finding::{Finding, Severity};
use crate::attachment::{fix::Fix, guard, table::Table};
use crate::engines::benchmark::brackets;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::engines::benchmark::objects::triggers;
use crate::engines::benchmark::over_view::plan::WatchPlan;
use crate::engines::benchmark::over_view::{PersonView, failure};
use crate::engines::benchmark::setup::{checks::own, unwatched};
use crate::engines::benchmark::spec::Tie;
use crate::error::benchmark as errors;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::query;
use crate::pg::trees::unindexed::affordable_percent;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// Checks whether the table $1, or each of its partitions, has an index that begins with the column
/// $2.
const IS_INDEXED: &str = "
SELECT bool_and(EXISTS (
    SELECT FROM pg_index i JOIN pg_attribute a ON (a.attrelid, a.attnum) = (i.indrelid, i.indkey[0])
    WHERE i.indrelid = c.oid AND i.indisvalid AND a.attname::text = $2)) IS NOT FALSE
FROM pg_class c WHERE c.relkind = 'r' AND c.oid = ANY ($1 || ARRAY(SELECT relid::oid FROM pg_partition_tree($1)))";

/// Sends the notice about the tables without triggers, and a warning for each table that writes
/// would read whole.
pub fn report_at_creation(name: &BenchmarkName, plan: &WatchPlan) {
    warn_of_whole_reads(name, plan);
    let triggers = plan.triggers();
    let ties_in = |table: Oid| triggers.get(&table.to_u32()).cloned().unwrap_or_default();
    if let Some(tables) = plan.daily_tables(ties_in) {
        errors::read_daily(&name.view(), &tables).report(PgLogLevel::NOTICE);
    }

    for (table, ties) in &triggers {
        let table = Table::existing((*table).into());
        for tie in ties {
            if !query::is_true(IS_INDEXED, &[table.oid.into(), tie.column.as_str().into()]) {
                let statement = create_index(&table, tie);
                errors::missing_index(&name.view(), &table.name.to_string(), &statement)
                    .report(PgLogLevel::WARNING);
            }
        }
    }
}

pub fn warn_of_whole_reads(name: &BenchmarkName, plan: &WatchPlan) {
    for table in &plan.grouped_whole {
        errors::grouped_whole(&name.view(), table).report(PgLogLevel::WARNING);
    }
}

fn create_index(table: &Table, tie: &Tie) -> String {
    let column = quote_ident(&tie.column);
    format!("CREATE INDEX ON {} ({column})", table.name)
}

/// Extends the findings of `benchmark_age` by the tables that are read only daily, and warns of
/// the benchmarks that show nothing because their last refresh is too old.
pub fn explain_ages(mut ages: Vec<Finding>) -> Vec<Finding> {
    let is_overdue = format!("SELECT {} FROM <benchmark>", unwatched::IS_OVERDUE);
    for name in own(triggers::benchmarks()) {
        if let Some(age) = ages.iter_mut().find(|age| age.object == name.view())
            && age.value > Some(86_400.into())
            && query::is_true(&name.sql(&is_overdue), &[])
            && brackets::option::value(&name).is_none()
            && unwatched::consent_can_end_unseen(&name)
        {
            let view = quote_literal(&name.view());
            let refresh = format!("SELECT community_core.refresh_benchmark({view})");
            age.level = Severity::Warn;
            age.detail += "; publishes nothing, because a consent may have ended since";
            age.fixes = vec![Fix::repair("to refresh it", refresh)];
        }
    }

    let tables = triggers::tied_tables().into_iter();
    let names: BTreeMap<_, _> = tables.map(|(name, ..)| (name.view(), name)).collect();
    for age in &mut ages {
        if let Some(name) = names.get(&age.object)
            && let Some(Ok(plan)) = PersonView::of(name).as_ref().map(WatchPlan::of)
            && let Some(tables) = plan.daily_tables(|table| triggers::ties_in(table, name))
        {
            age.detail += &format!("; changes in {tables} are read only once a day");
        }
    }
    ages
}

/// Finds the benchmarks that an error in their source has hidden. The error's message is omitted,
/// because it can quote a person's value.
pub fn failures() -> Vec<Finding> {
    guard::each(own(triggers::benchmarks()), |name| {
        if name.oid("withdrawn").is_none() || !failure::is_hidden(&name) {
            return None;
        }
        let detail = "publishes nothing until a refresh succeeds, because its view raised an error";
        let view = quote_literal(&name.view());
        let fixes = [
            Fix::repair(
                "to refresh it, or to see the error",
                format!("SELECT community_core.refresh_benchmark({view})"),
            ),
            Fix::advice(
                "If that reports an error, first correct the row or the view that causes it.",
            ),
        ];
        let finding = Finding::new(Severity::Error, name.view(), detail);
        Some(
            finding
                .with_heading("The source of a benchmark fails.")
                .with_fixes(fixes),
        )
    })
}

/// Finds the large tables that each write reads whole to check one person.
pub fn missing_indexes() -> Vec<Finding> {
    let mut tables = triggers::tied_tables();
    tables.retain(|(_, table, _)| table.owner == catalog::current_user());
    guard::each(tables, |(name, table, mut ties)| {
        ties.retain(|tie| affordable_percent(table.oid, vec![tie.column.clone()]).is_some());
        let finding = |tie: &Tie| {
            let detail = format!(
                "column \"{}\" of {} has no index, so a write to the benchmark's tables reads that whole table",
                tie.column, table.name
            );
            let fix = Fix::repair("to create it", create_index(&table, tie));
            Finding::warning(name.view(), detail).with_fix(fix)
        };
        ties.iter().map(finding).collect::<Vec<_>>()
    })
}
