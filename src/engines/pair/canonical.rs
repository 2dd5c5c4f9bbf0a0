//! Canonical pairs: a trigger stores the smaller of two ids first, so that inserting (2, 1) into
//! `friendships (a, b)` stores (1, 2). This file creates, runs and drops that trigger, and manages
//! the accompanying `CHECK (a < b)`.

use super::setup::{add_order_check, altering_tables, has_strict_check, is_ordered};
use super::spec::CanonicalPair;
use super::{existing_rows, sides};
use crate::attachment::call::CallKind;
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{argument, bypass, check, store};
use crate::error::{self, pair as errors};
use crate::pg::catalog::constraints::{self, KeyAction};
use crate::pg::catalog::lookup;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::trigger_path;
use crate::pg::catalog::unpinned::TableWrite;
use crate::pg::catalog::{self, qualified_name, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::rows::column_order::ColumnOrder;
use crate::pg::rows::row::TriggerTuple;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;

pub fn create(table: pg_sys::Oid, pair: &CanonicalPair) {
    catalog::require_own_table(table);
    check::refuse_citus(&[table]);
    lock_for_create(&Table::existing(table), pair);
    let call = CallKind::of(table, |stored: &CanonicalPair| stored == pair);
    bypass::refuse_children::<CanonicalPair>(call, table);
    check::require_valid_in(call, table, pair);

    let table = Table::existing(table);
    let name = &table.name;
    altering_tables(table.owner, &[table.oid], || {
        if !is_ordered(&table, &pair.low, &pair.high) {
            // Refuse a Django many-to-many table before `inspect` rejects pairs that are stored in
            // both directions. Django needs both rows, but that error's hint suggests deleting them.
            if call.is_first() {
                sides::refuse_roles(&table, pair);
            }
            existing_rows::inspect(&table, pair);
        }
        store::write(table.oid, pair);

        let required = [&pair.low, &pair.high]
            .into_iter()
            .filter(|column| !may_be_set_null(&table, column));
        let clauses: Vec<_> = required
            .map(|column| format!("ALTER {} SET NOT NULL", quote_ident(column)))
            .collect();
        if !clauses.is_empty() {
            query::execute_ddl(&format!("ALTER TABLE {name} {}", clauses.join(", ")));
        }
        add_order_check(&table, &pair.low, &pair.high);
    });
}

/// Sorts the ids again after a migration has replaced them, as with uuids for integers. The rows
/// were already canonical pairs, so they have no direction to lose.
pub fn swap_reversed_rows(table: &Table, pair: &CanonicalPair) {
    let columns = [pair.low.clone(), pair.high.clone()];
    let swap = existing_rows::swap_statement(table, pair);
    let run = || query::connect(|connection| connection.execute_unpinned_on_latest(&swap, &[]));
    altering_tables(table.owner, &[table.oid], || {
        trigger_path::writing(table.oid, TableWrite::Update(&columns), run)
    });
}

/// Locks the table against writers. Also blocks readers if [`create`] will run ALTER TABLE, to add
/// NOT NULL or the CHECK.
fn lock_for_create(table: &Table, pair: &CanonicalPair) {
    let CanonicalPair { low, high } = pair;
    let mut locks = SetupLocks::default().for_write(table.oid, pair);
    if !may_be_set_null(table, low)
        || !may_be_set_null(table, high)
        || !as_owner(table.owner, || is_ordered(table, low, high))
    {
        locks = locks.block_everybody([table.oid]);
    }
    locks.acquire();
}

/// Returns true if deleting a person may set the column to NULL, so that it must stay nullable. Its
/// foreign key then has SET NULL or SET DEFAULT, or has NO ACTION or RESTRICT and is deferrable or
/// not validated. Django uses a deferrable key, and sets the NULL itself.
fn may_be_set_null(table: &Table, column: &String) -> bool {
    constraints::foreign_keys(table.oid).iter().any(|key| {
        key.column_names().contains(column)
            && match key.on_delete {
                KeyAction::Reset => true,
                KeyAction::Refuse => !key.always_holds,
                KeyAction::Cascade => false,
            }
    })
}

/// Returns the statement that drops the CHECK that `create` added on the columns $2 of table $1. It
/// matches the suffix `_pair_check`, which survives a rename of the table.
const OWN_CHECK: &str = "
SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) FROM pg_constraint
WHERE conrelid = $1 AND contype = 'c' AND cardinality(conkey) = 2 AND conkey <@ $2
  AND (conname ~ '_pair_check$' OR conname = (SELECT (relname || '_pair_check')::name FROM pg_class WHERE oid = $1))";

pub fn drop_check(table: pg_sys::Oid, columns: Vec<i16>) {
    for statement in
        Snapshot::Latest.run(|| query::values::<String>(OWN_CHECK, &[table.into(), columns.into()]))
    {
        query::execute_ddl(&statement);
    }
}

/// Drops the trigger and its CHECK, and returns whether there was a trigger.
pub fn remove(table: pg_sys::Oid) -> bool {
    catalog::require_own_table(table);
    SetupLocks::default()
        .for_removal(table, &CanonicalPair::default())
        .acquire();

    let Some(CanonicalPair { low, high }) = store::take(table) else {
        return false;
    };
    let columns = [low, high].map(|name| lookup::column_number(table, &name));
    drop_check(table, columns.into_iter().flatten().collect());
    true
}

struct Pair {
    table: pg_sys::Oid,
    order: ColumnOrder,
    /// True if a CHECK appears to reject a row such as (1, 1). The trigger then leaves the error to
    /// that constraint, whose name clients may rely on.
    has_check: bool,
}

impl Cacheable for Pair {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        table == self.table
    }
}

backend_state! {
    static PAIRS: &'static TriggerCache<Pair> = TriggerCache::leak();
}

impl Pair {
    fn of(trigger: &PgTrigger) -> Pair {
        let relation = catalog::trigger_identity(trigger).relation;
        let name = trigger.name().unwrap_or_default();
        let table = qualified_name(&relation);
        let pair: CanonicalPair = argument::of(trigger);
        let [low, high] = [pair.low, pair.high].map(|name| catalog::column(&relation, &name));

        let invalid = |reason| error::invalid_trigger(name, &table, reason);
        if trigger.new().is_none() {
            error::raise(invalid("there is no new row"));
        }
        let order = ColumnOrder::of(&low, &high)
            .unwrap_or_else(|| error::raise(invalid("the columns do not compare")));

        Pair {
            table: relation.oid(),
            order,
            has_check: has_strict_check(relation.oid(), &low.name, &high.name),
        }
    }
}

/// Returns the new row with the smaller id first. A WHEN clause on the trigger could skip ordered
/// rows, but PostgreSQL would then forbid changing the columns' type.
pub fn sort<'a>(trigger: &'a PgTrigger<'a>) -> Option<PgHeapTuple<'a, AllocatedByPostgres>> {
    let pair = PAIRS.with(|pairs| pairs.get(trigger.trigger().tgoid, || Pair::of(trigger)));
    let (old, new) = TriggerTuple::old_and_new(trigger);
    let mut new = new?;

    // Without a CHECK, reject a row such as (1, 1) here. Still allow updates of a row that already
    // had equal ids.
    if !pair.has_check
        && pair.order.are_equal(&new)
        && !old.is_some_and(|old| pair.order.are_equal(&old))
    {
        let table = qualified_name(&catalog::trigger_identity(trigger).relation);
        error::raise(errors::same_person(&table));
    }

    pair.order.sort(&mut new);
    Some(new.into_result())
}
