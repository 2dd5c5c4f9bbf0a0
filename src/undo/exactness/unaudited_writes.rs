//! Finds the unaudited tables whose rows the application's triggers change during an undo.
//!
//! A trigger charges `wallets` for each inserted payment, so a restored payment is charged twice,
//! unless its deletion was refunded. If `wallets` is not audited, nothing shows which is the case.
//! Only the backend's statistics show that the table was written. New rows, such as those of an
//! outbox, change no earlier data, and count only if another log audits their table.

use super::triggers::FiredTriggers;
use crate::attachment::feature::DerivedData;
use crate::attachment::store::Attachment;
use crate::engines::audit::spec::Recording;
use crate::engines::audit::{self, table_name};
use crate::engines::rollup::write::levels;
use crate::error::undo as errors;
use crate::pg::query::{self, Repeated};
use crate::pg::transaction::open_statements::as_one_statement;
use crate::undo::model::findings::Findings;
use crate::undo::model::plan::UndoPlan;
use pgrx::pg_sys::Oid;
use std::collections::HashMap;

/// Counts the rows that this backend has recently updated or deleted in each table of the application,
/// with its partitions, or inserted into the tables $1. The tables of the system have OIDs below 16384.
const CHANGED_ROWS: &str = "
SELECT coalesce(pg_partition_root(c.oid)::oid, c.oid), sum(changed)::int8
FROM pg_class c, LATERAL (SELECT pg_stat_get_xact_tuples_updated(c.oid) + pg_stat_get_xact_tuples_deleted(c.oid)
                                 + (c.oid = ANY ($1))::int * pg_stat_get_xact_tuples_inserted(c.oid)) AS counted (changed)
WHERE c.oid >= 16384 AND c.relkind = 'r' AND c.relpersistence <> 't' AND changed > 0
  AND c.relnamespace NOT IN (SELECT oid FROM pg_namespace WHERE nspname IN ('community_core', 'community_state'))
GROUP BY 1";

/// Runs `write`, and reports the tables that it has changed without an entry in the audit `log`.
pub fn watch<T>(
    plan: &mut UndoPlan,
    log: Oid,
    triggers: &FiredTriggers,
    findings: &mut Findings,
    write: impl FnOnce(&mut UndoPlan) -> T,
) -> T {
    let is_logged =
        |table: Oid| audit::current_log(table) == Some(log) && audit::is_recorded(table);
    let mut audited = Vec::new();
    let mut rollup_children = Vec::new();
    let mut rollup_parents = Vec::new();
    for one in plan.catalog.attachments.iter() {
        audited.extend(one.typed::<Recording>().map(|_| one.table.oid));
        for derived in one.spec.derived_data(&one.table) {
            if let DerivedData::Column(parent, _) = derived
                && audit::current_log(parent) != Some(log)
            {
                rollup_children.push(one.table.oid);
                rollup_parents.push(parent);
            }
        }
    }
    let count = || -> HashMap<Oid, i64> {
        let read = |row: &query::Record| (row.required(1), row.required(2));
        let counts = query::rows(
            Repeated::new(CHANGED_ROWS, 1),
            &[audited.clone().into()],
            read,
        );
        counts.into_iter().collect()
    };

    // The statistics do not show whether a rollup or a trigger has updated `wallets`. So the
    // rollups of unaudited tables wait until the triggers' updates are counted.
    let at_start = count();
    let result = as_one_statement(levels::ENGINE, &rollup_children, || write(plan));
    let before_rollups = count();
    levels::apply_due();
    let at_end = if rollup_children.is_empty() {
        before_rollups.clone()
    } else {
        count()
    };

    for &table in at_end.keys() {
        let only_rollups_follow =
            rollup_parents.contains(&table) && !triggers.includes_table(table);
        let counts = if only_rollups_follow {
            &before_rollups
        } else {
            &at_end
        };
        let mut keys = plan.keys.iter();
        let is_exempt = counts.get(&table) == at_start.get(&table)
            || is_logged(table)
            || plan.catalog.is_skipped(table)
            || plan.catalog.is_filled_by_extension(table)
            || keys.any(|key| key.constraint.table == table && plan.cascades(key))
            || is_side_table(plan, table);
        if !is_exempt {
            let report = errors::unaudited_change(&table_name(table));
            findings.inexact(table, report).add_keys([None]);
        }
    }
    result
}

/// Checks for a table in which a feature keeps its own state, such as the values of a benchmark.
fn is_side_table(plan: &UndoPlan, oid: Oid) -> bool {
    let mut attachments = plan.catalog.attachments.iter();
    attachments.any(|Attachment { table, spec, .. }| {
        let is_named = |name: &String| table.name_in_schema(&None, name).find() == Some(oid);
        spec.side_tables().iter().any(is_named) || spec.owned_relations(table).contains(&oid)
    })
}
