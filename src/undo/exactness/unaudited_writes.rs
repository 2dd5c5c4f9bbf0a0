//! Finds the unaudited tables whose rows the application's triggers change during an undo.
//!
//! A trigger charges `wallets` for each inserted payment, so a restored payment is charged twice,
//! unless its deletion was refunded. If `wallets` is not audited, nothing shows which is the case.
//! Only the backend's statistics show that the table was written. New rows, such as those of an
//! outbox or a history table, change no earlier data, and are not counted.

use super::children::is_exempt;
use crate::attachment::feature::DerivedData;
use crate::attachment::store::Attachment;
use crate::engines::audit::{self, table_name};
use crate::error::undo as errors;
use crate::pg::query::{self, Repeated};
use crate::undo::model::findings::Findings;
use crate::undo::model::plan::UndoPlan;
use pgrx::pg_sys::Oid;
use std::collections::HashMap;

/// Counts the rows that this backend has recently updated or deleted in each table of the
/// application, with those of its partitions. The tables of the system have OIDs below 16384.
const CHANGED_ROWS: &str = "
SELECT coalesce(pg_partition_root(c.oid)::oid, c.oid), sum(changed)::int8
FROM pg_class c, LATERAL (SELECT pg_stat_get_xact_tuples_updated(c.oid) + pg_stat_get_xact_tuples_deleted(c.oid)) AS counted (changed)
WHERE c.oid >= 16384 AND c.relkind = 'r' AND c.relpersistence <> 't' AND changed > 0
  AND c.relnamespace NOT IN (SELECT oid FROM pg_namespace WHERE nspname IN ('community_core', 'community_state'))
GROUP BY 1";

pub struct ChangedRowCounts(HashMap<Oid, i64>);

impl ChangedRowCounts {
    pub fn read() -> ChangedRowCounts {
        let counts = query::rows(Repeated::new(CHANGED_ROWS, 1), &[], |row| {
            (row.required(1), row.required(2))
        });
        ChangedRowCounts(counts.into_iter().collect())
    }

    /// Reports the tables whose counts have changed since. Call this directly after the writes,
    /// because the statistics also count a trial UPDATE that is rolled back.
    pub fn review(&self, plan: &UndoPlan, findings: &mut Findings) {
        let Some(target) = plan.targets.first() else {
            return;
        };
        let log = audit::current_log(target.table.oid);
        let mut changed = ChangedRowCounts::read().0;
        changed.retain(|table, count| self.0.get(table) != Some(count));
        for &table in changed.keys() {
            if audit::current_log(table) == log
                || is_exempt(&plan.catalog, table)
                || audit::is_skipped(table)
                || follows_writes(plan, table, &changed)
                || is_side_table(plan, table)
            {
                continue;
            }
            let report = errors::unaudited_change(&table_name(table));
            findings.inexact(table, report).add_keys([None]);
        }
    }
}

/// Checks for a table in which a feature keeps its own state, such as the values of a benchmark.
fn is_side_table(plan: &UndoPlan, oid: Oid) -> bool {
    let mut attachments = plan.catalog.attachments.iter();
    attachments.any(|Attachment { table, spec, .. }| {
        let is_named = |name: &String| table.name_in_schema(&None, name).find() == Some(oid);
        spec.side_tables().iter().any(is_named) || spec.owned_relations(table).contains(&oid)
    })
}

/// Checks whether ON UPDATE CASCADE explains the updates of `table`, or a rollup whose child table
/// the undo has written or otherwise `changed`.
fn follows_writes(plan: &UndoPlan, table: Oid, changed: &HashMap<Oid, i64>) -> bool {
    let is_rollup = |one: &DerivedData| matches!(one, DerivedData::Column(own, _) if *own == table);
    let is_written = |child: Oid| {
        let mut targets = plan.targets.iter();
        changed.contains_key(&child) || targets.any(|one| one.relatives.contains(&child))
    };
    let has_run = |one: &Attachment| {
        is_written(one.table.oid) && one.spec.derived_data(&one.table).iter().any(is_rollup)
    };
    let mut columns = plan.keys.iter().flat_map(|key| &key.child_columns);
    plan.catalog.attachments.iter().any(has_run)
        || columns.any(|name| plan.may_cascade_into(&[table], name))
}
