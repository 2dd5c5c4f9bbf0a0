//! A BEFORE trigger that reports a violated CHECK constraint with a readable message, such as
//! `column "status" of public.posts must be one of: draft, published`.
//!
//! It reads the table's current constraints, so if the application adds a value to that list, the
//! trigger accepts it too.

use super::clause::{self, Clause};
use super::refusal::refuse;
use super::spec::Sentences;
use crate::attachment::argument;
use crate::pg::OpenRelation;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, columns, triggers};
use crate::pg::rows::check::CheckConstraint;
use crate::pg::rows::row::TriggerTuple;
use crate::pg::rows::value::MeasuredColumn;
use crate::pg::trees::tree::{ExpressionTerm, stored_columns};
use pgrx::prelude::*;

pub struct Constraint {
    pub name: String,
    pub column: String,
    pub requirement: String,
    fields: Vec<MeasuredColumn>,
    clauses: Option<Vec<Clause>>,
    check: CheckConstraint,
}

struct CheckedTable {
    oid: pg_sys::Oid,
    constraints: Vec<Constraint>,
    /// For a partition, the constraints of its partitioned table. Its own, such as
    /// `state = 'open'`, do not apply to a row that an UPDATE moves away, so they are left to
    /// PostgreSQL in an UPDATE.
    for_updates: Vec<CheckConstraint>,
}

impl Cacheable for CheckedTable {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        table == self.oid
    }
}

backend_state! {
    static CACHE: &'static TriggerCache<CheckedTable> = TriggerCache::leak();
}

/// Returns the CHECK constraints for which `spec` has a message, or for which one can be generated,
/// as for `price > 0`. Violations of the others get PostgreSQL's own error.
pub fn constraints(table: &OpenRelation, spec: &Sentences) -> Vec<Constraint> {
    let all = columns::all(table.oid());
    // Skip constraints on generated or system columns, whose values a BEFORE trigger cannot see.
    let plain_name = |number: i16| {
        let column = all.iter().find(|column| column.number == number)?;
        column.generated.is_none().then(|| column.name.clone())
    };

    let explained = |check: CheckConstraint| {
        let columns = stored_columns(&check.tree).into_iter().map(plain_name);
        let columns = columns.collect::<Option<Vec<_>>>()?;
        let name = check.name.clone();
        let first = columns.first()?;
        let clauses = if columns.len() == 1 {
            clause::parse(&ExpressionTerm::stored(&check.tree))
        } else {
            None
        };

        let declared = |column: &String| {
            Some((
                column.clone(),
                spec.columns.get(column)?.get(&name)?.clone(),
            ))
        };
        let derived = || Some((first.clone(), clause::sentence(clauses.as_ref()?)));
        let (column, requirement) = columns.iter().find_map(declared).or_else(derived)?;

        let fields = columns
            .iter()
            .map(|name| MeasuredColumn::of(&catalog::column(table, name)))
            .collect();
        Some(Constraint {
            name,
            column,
            requirement,
            fields,
            clauses,
            check,
        })
    };

    let mut found: Vec<_> = CheckConstraint::all(table)
        .into_iter()
        .filter_map(explained)
        .collect();
    // Only the first violation is reported, so test constraints with fewer columns first. An
    // unknown currency also violates a constraint on (amount, currency), whose message would
    // mislead.
    found.sort_by_cached_key(|constraint| (constraint.fields.len(), constraint.name.clone()));
    found
}

pub fn explain<'a>(
    trigger: &'a PgTrigger<'a>,
    old: Option<TriggerTuple<'a>>,
    new: TriggerTuple<'a>,
) -> TriggerTuple<'a> {
    let identity = catalog::trigger_identity(trigger);
    let table = &identity.relation;
    let read = || CheckedTable {
        oid: table.oid(),
        constraints: constraints(table, &argument::of(trigger)),
        for_updates: CheckConstraint::all(&catalog::open(triggers::origin(trigger))),
    };
    let known = CACHE.with(|cache| cache.get(identity.oid, read));

    let is_unchanged = |field: &MeasuredColumn| {
        old.as_ref()
            .is_some_and(|old| field.is_unchanged(old, &new))
    };
    let broken = known.constraints.iter().find(|constraint| {
        !constraint.fields.iter().all(is_unchanged)
            && !constraint.is_certainly_met(&new)
            && (old.is_none()
                || known
                    .for_updates
                    .iter()
                    .any(|one| one.name == constraint.name))
            && !constraint.check.passes(trigger)
    });

    if let Some(broken) = broken
        && !violates_not_null(table, &new)
    {
        refuse(table, &broken.column, &broken.name, &broken.requirement);
    }
    new
}

impl Constraint {
    fn is_certainly_met(&self, row: &TriggerTuple) -> bool {
        let (Some(clauses), [field]) = (&self.clauses, &self.fields[..]) else {
            return false;
        };
        match field.text(row) {
            Some(text) => clauses.iter().all(|clause| clause.is_certainly_met(&text)),
            None => row.value(field.stored).is_none(),
        }
    }
}

/// Returns true if the row has NULL in a NOT NULL column. The trigger then lets the row pass,
/// because PostgreSQL reports that violation before any CHECK, and with a different SQLSTATE.
fn violates_not_null(table: &OpenRelation, row: &TriggerTuple) -> bool {
    let columns = table.tuple_desc();
    let mut required = columns
        .iter()
        .filter(|column| column.attnotnull && column.attgenerated == 0);
    required.any(|column| {
        row.value(catalog::stored_column(&catalog::column(
            table,
            column.name(),
        )))
        .is_none()
    })
}
