//! When a retention policy deletes or updates rows of an audited table, their values are also erased
//! from the audit log, if its entries are erasable. The option `erase_log` overrules the policy's
//! stored default.
//!
//! If deleting from `orders` cascades to `order_items`, the items' logged values are erased too,
//! provided that both tables have the same owner. Rows are passed as locators: texts that begin
//! with `tableoid|ctid`.

use super::policy::Policy;
use super::spec::Retention;
use crate::attachment::options::{self, OptionDefinition};
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::{AuditedTable, live, row_key};
use crate::pg::catalog::columns;
use crate::pg::catalog::constraints::{self, ForeignKey, KeyAction};
use crate::pg::catalog::lookup;
use crate::pg::catalog::operators;
use crate::pg::catalog::{self};
use crate::pg::query;
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

pub const ERASE_LOG: OptionDefinition = OptionDefinition {
    name: "erase_log",
    accepts: "on or off",
    default: None,
    description: "With on, the table's retention policies erase each processed row's whole history from the audit log, and with off nothing. Without the option, a policy erases the entries that have its expired values, unless a module or a release before 0.14.0 created it, or it clears or anonymizes columns and the log records whole rows.",
    applies: store::has::<Retention>,
    parse: |value| match value.trim().to_lowercase().as_str() {
        "on" | "true" | "yes" | "1" => Some("on".to_owned()),
        "off" | "false" | "no" | "0" => Some("off".to_owned()),
        _ => None,
    },
    changed: |_, _| (),
};

struct Cascade {
    parent: Oid,
    child: Oid,
    /// The foreign key as a join condition of child `t` and parent `p`, like `p.id = t.order_id`.
    join: String,
}

impl Cascade {
    /// Finds the ON DELETE CASCADE keys through which a deletion can reach one of `tables`,
    /// directly or in several steps. Ignores keys whose child table does not belong to `owner`.
    fn leading_to(tables: &[Oid], owner: Oid) -> Vec<Cascade> {
        let mut keys = constraints::declared_foreign_keys(None);
        keys.retain(|key| {
            key.on_delete == KeyAction::Cascade && lookup::owner(key.table) == Some(owner)
        });

        let mut worklist = tables.to_vec();
        let mut found = Vec::new();
        while let Some(table) = worklist.pop() {
            for key in keys.extract_if(.., |key| key.table == table) {
                worklist.push(key.referenced);
                found.extend(Cascade::of(&key));
            }
        }
        found
    }

    fn of(key: &ForeignKey) -> Option<Cascade> {
        let side = |alias: &str, table, name: &str| {
            Some((
                format!("{alias}.{}", catalog::quote_ident(name)),
                columns::named(table, name)?.type_oid,
            ))
        };

        let mut tests = Vec::new();
        for ((there, here), equal) in key
            .referenced_names()
            .iter()
            .zip(key.column_names())
            .zip(&key.operators)
        {
            let (there, there_type) = side("p", key.referenced, there)?;
            let (here, here_type) = side("t", key.table, &here)?;
            tests.push(operators::clause(
                (&there, there_type),
                *equal,
                (&here, here_type),
            ));
        }

        Some(Cascade {
            parent: key.referenced,
            child: key.table,
            join: tests.join(" AND "),
        })
    }
}

/// The audited tables and cascading foreign keys that one policy's erasures must consider. The
/// default value, used while `erase_log` is off, erases nothing.
#[derive(Default)]
pub struct LogCopies {
    table: Oid,
    deletes_rows: bool,
    /// All tables whose audit entries are erasable, or none if `erase_log` is off.
    audited: Vec<Oid>,
    cascades: Vec<Cascade>,
    /// The option is unset. The rows are then processed even if their copies cannot be erased.
    is_default: bool,
    /// Limits the erasure to the entries with former values of these columns.
    columns: Option<Vec<String>>,
}

impl LogCopies {
    pub fn of(policy: &Policy) -> LogCopies {
        let option = ERASE_LOG.value(policy.table);
        let is_default = option.is_none();
        // In a log of whole rows, each entry of an account contains its `ip`. Erasing them would
        // also erase who changed the account's role.
        let erases_by_default = || {
            policy.spec.erases_log
                && (policy.spec.deletes_rows() || logs_changes_only(policy.table))
        };
        if !option.map_or_else(erases_by_default, |value| value == "on") {
            return LogCopies::default();
        }

        let mut audited = AuditedTable::tables();
        // A default does not overrule the option of a table that a cascade reaches.
        if is_default {
            audited.retain(|table| ERASE_LOG.value(*table).as_deref() != Some("off"));
        }
        let mut cascades = Vec::new();
        if policy.spec.deletes_rows() && !audited.is_empty() {
            let owner = Table::existing(policy.table).owner;
            cascades = Cascade::leading_to(&audited, owner);
        }
        LogCopies {
            table: policy.table,
            deletes_rows: policy.spec.deletes_rows(),
            audited,
            cascades,
            is_default,
            columns: (is_default && !policy.spec.deletes_rows())
                .then(|| policy.spec.columns.keys().cloned().collect()),
        }
    }

    /// Calls `run_action`, which deletes or updates `rows`. Then erases the logged values of those
    /// that it did change, and of the rows that were deleted with them by cascade.
    pub fn erasing<T>(&self, rows: &[String], run_action: impl FnOnce() -> T) -> T {
        // Read the primary keys first, because the action may delete the rows.
        let mut reached = self.with_cascaded_rows(rows);
        reached.retain(|(table, _)| self.audited.contains(table));
        let reached = reached.into_iter().filter_map(|(table, rows)| {
            let audited = AuditedTable::of(table)?;
            Some((unchanged_keys(&audited, &rows), audited, rows))
        });
        let reached: Vec<_> = reached.collect();

        let result = run_action();

        for (mut treated, audited, rows) in reached {
            // A BEFORE trigger may have skipped a row by returning NULL. That row is still found at
            // its old `ctid`, and keeps its logged values.
            let stayed = HashSet::<String>::from_iter(unchanged_keys(&audited, &rows));
            treated.retain(|key| !stayed.contains(key));
            // Instead of being deleted, a row may have been updated, as by a trigger that moves the
            // items to another order. It then has a new `ctid`.
            if self.deletes_rows {
                let live = live::rows(&audited.table, &treated, Vec::new());
                treated.retain(|key| !live.contains_key(key));
            }
            let erase = || audited.erase(&treated, self.columns.as_deref());
            if !self.is_default {
                erase();
            } else if let Err(failure) = attempt(erase)
                && sql_error_code(&failure) != PgSqlErrorCode::ERRCODE_INSUFFICIENT_PRIVILEGE
            {
                failure.rethrow();
            }
        }
        result
    }

    /// Returns (table, locators) for `rows`, and for the rows that `self.cascades` would delete
    /// with them, which it locks: first the expired `orders`, and then their `order_items`.
    fn with_cascaded_rows(&self, rows: &[String]) -> Vec<(Oid, Vec<String>)> {
        let mut reached = Vec::new();
        let mut seen = HashSet::new();
        let mut worklist = vec![(self.table, rows.to_vec())];

        while let Some((table, rows)) = worklist.pop() {
            for cascade in self.cascades.iter().filter(|one| one.parent == table) {
                let [parent, child] = [table, cascade.child].map(|oid| Table::existing(oid).name);
                // Without the lock, another session could move an item to a different order before
                // the cascade reaches it. The item would survive, and lose its logged values.
                let sql = format!(
                    "SELECT concat_ws('|', t.tableoid, t.ctid) FROM {child} t, {parent} p, {} AND {} FOR UPDATE OF t",
                    restrict_to_rows("p"),
                    cascade.join
                );
                let mut children = query::values::<String>(&sql, &[rows.clone().into()]);
                children.retain(|row| seen.insert(row.clone()));
                if !children.is_empty() {
                    worklist.push((cascade.child, children));
                }
            }
            reached.push((table, rows));
        }
        reached
    }
}

/// Checks whether the audit entry of an UPDATE has only the changed columns. A partition has the
/// option `record` of its partitioned table.
fn logs_changes_only(table: Oid) -> bool {
    let mut family = lookup::ancestors(table).into_iter().chain([table]);
    family.any(|one| options::stored(one, "record").as_deref() == Some("changes"))
}

/// Returns the primary keys of the rows with these locators. A row that has since been updated or
/// deleted is no longer visible at its `ctid`, and is omitted.
fn unchanged_keys(audited: &AuditedTable, rows: &[String]) -> Vec<String> {
    let sql = format!(
        "SELECT {} FROM {} t, {}",
        row_key(&audited.table),
        audited.table.name,
        restrict_to_rows("t")
    );
    query::values(&sql, &[rows.to_vec().into()])
}

/// Returns SQL of the form `unnest($1) … WHERE …`. Placed at the end of a FROM list, it restricts
/// the table `alias` to the rows whose locators are in the array $1.
pub fn restrict_to_rows(alias: &str) -> String {
    format!(
        "unnest($1::text[]) AS chosen WHERE {alias}.tableoid = split_part(chosen, '|', 1)::oid
         AND {alias}.ctid = split_part(chosen, '|', 2)::tid"
    )
}
