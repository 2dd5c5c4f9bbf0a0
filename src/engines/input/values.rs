//! The BEFORE trigger that applies value rules, such as `email` or `text 500`. It normalizes new
//! and changed values, and rejects invalid ones.

use super::refusal::refuse;
use super::rule::ValueRule;
use super::spec::ValueRules;
use crate::attachment::{argument, upsert};
use crate::error;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{Column, column_value, lookup, triggers};
use crate::pg::rows::partition_move;
use crate::pg::rows::row::TriggerTuple;
use crate::pg::rows::value::MeasuredColumn;
use crate::pg::{OpenRelation, catalog, writer};
use pgrx::prelude::*;

pub struct RuledColumn {
    pub name: String,
    pub rule: ValueRule,
    definition: Column,
    field: MeasuredColumn,
}

struct TableRules {
    oid: pg_sys::Oid,
    /// The table that was passed to `create_value_rules`, such as the parent of a partition.
    origin: pg_sys::Oid,
    columns: Vec<RuledColumn>,
}

impl Cacheable for TableRules {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        table == self.oid
    }
}

backend_state! {
    static CACHE: &'static TriggerCache<TableRules> = TriggerCache::leak();
}

/// Returns the columns that have a rule. Skips a column that no longer exists or whose type does
/// not fit its rule, such as an integer column with the rule `email`.
pub fn columns(table: &OpenRelation, spec: ValueRules) -> Vec<RuledColumn> {
    spec.columns
        .into_iter()
        .filter(|(name, _)| catalog::has_column(table, name))
        .map(|(name, rule)| RuledColumn {
            rule: ValueRule::parse(&rule),
            definition: catalog::column(table, &name),
            field: MeasuredColumn::of(&catalog::column(table, &name)),
            name,
        })
        .filter(|column| column.rule.fits(column.field.family()))
        .collect()
}

pub fn apply<'a>(
    trigger: &'a PgTrigger<'a>,
    old: Option<TriggerTuple<'a>>,
    mut new: TriggerTuple<'a>,
) -> TriggerTuple<'a> {
    let identity = catalog::trigger_identity(trigger);
    let table = &identity.relation;
    let read = || TableRules {
        oid: table.oid(),
        origin: triggers::origin(trigger),
        columns: columns(table, argument::of(trigger)),
    };
    let known = CACHE.with(|cache| cache.get(identity.oid, read));
    // The row's changed values were validated in the partition that it has left.
    if partition_move::is_arriving(trigger, known.origin) {
        return new;
    }

    let kept_keys = match old {
        Some(_) => Vec::new(),
        None => upsert::take_kept_keys(known.oid, &new),
    };
    let is_exempt =
        |column: &RuledColumn, new: &_| column.is_exempt(table, known.origin, old.as_ref(), new);
    let mut unnormalized = Vec::new();
    let mut invalid = Vec::new();
    for column in &known.columns {
        if old
            .as_ref()
            .is_some_and(|old| column.field.is_unchanged(old, &new))
        {
            continue;
        }

        match column.rule.validate(column.field, &new) {
            Ok(None) => {}
            Ok(Some(text)) => unnormalized.push((column, text)),
            Err(requirement) => invalid.push((column, requirement)),
        }
    }

    // Normalizing a key column can change the row with which an upsert conflicts. So the remaining
    // exemptions are checked again after each change, and those of invalid values last.
    let mut is_changed = false;
    loop {
        // PostgreSQL does not check a trigger's value against the column's length and domain, but
        // the type's input function does.
        let cleaned: Vec<_> = unnormalized
            .extract_if(.., |(column, _)| !is_exempt(column, &new))
            .map(|(column, text)| {
                let value = column_value::parse(&text, &column.definition);
                (column.field.stored, Some(value))
            })
            .collect();
        if cleaned.is_empty() {
            break;
        }
        new.replace(&cleaned);
        is_changed = true;
    }
    if is_changed && !kept_keys.is_empty() {
        require_conflicts(table, &kept_keys, &new);
    }
    for (column, requirement) in invalid {
        if !is_exempt(column, &new) {
            let constraint = format!("{}_{}_check", table.name(), column.name);
            refuse(table, &column.name, &constraint, &requirement);
        }
    }
    new
}

/// Raises an error if `new` would be inserted with a client's value in one of the protected `keys`.
fn require_conflicts(table: &OpenRelation, keys: &[i16], new: &TriggerTuple) {
    if let Some(&number) = upsert::keys_without_conflict(table.oid(), keys, new).first() {
        let column = lookup::column_name(table.oid(), number).unwrap_or_default();
        let table = catalog::qualified_name(table);
        error::raise(error::protect::ended_conflict(&column, &table));
    }
}

impl RuledColumn {
    /// Returns true if the value is stored as it is, because it may be older than its rule:
    ///
    /// - the owner or `service_role` restores a dump;
    /// - an upsert repeats the stored value;
    /// - a trigger updates it with the owner's privileges;
    /// - the owner edits an oversized `text` or `json` value without making it longer.
    ///
    /// The last two let an erasure redact a name in an old text that exceeds the limit.
    fn is_exempt(
        &self,
        table: &OpenRelation,
        origin: pg_sys::Oid,
        old: Option<&TriggerTuple>,
        new: &TriggerTuple,
    ) -> bool {
        let owner = lookup::owner(origin).unwrap_or_default();
        writer::is_restore(owner)
            || match old {
                Some(old) => {
                    writer::is_owners_trigger(owner)
                        || (catalog::has_privileges_of(catalog::current_user(), owner)
                            && self.rule.is_shortened(self.field, old, new))
                }
                None => upsert::repeats_stored_value(table.oid(), self.field.stored, new),
            }
    }
}
