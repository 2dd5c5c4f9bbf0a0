//! Keeps pairs in canonical order: creates the trigger and the constraint, and runs the trigger.

use super::setup::{as_owner, is_ordered, open, people, spec_of};
use super::spec::CanonicalPair;
use crate::attachment::argument;
use crate::error;
use crate::pg::catalog::{self, qualified_name, quote_ident, quote_literal, run};
use crate::pg::column_order::ColumnOrder;
use crate::pg::latest_snapshot;
use crate::pg::row::Row;
use crate::pg::trigger_cache::{Registry, Remembered};
use crate::pg::triggers::drop_triggers;
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;

/// Row triggers fire in the order of their names. This one comes last, so that no other changes the pair after it.
const TRIGGER: &str = "zz_canonicalize_pair";

pub fn create(table: pg_sys::Oid, a: &str, b: &str) {
    let relation = open(table);
    let (low, high, less) = people(&relation, a, b);
    let (name, owner) = (qualified_name(&relation), catalog::owner(&relation));
    let check = quote_ident(&format!("{}_pair_check", relation.name()));
    // PostgreSQL refuses to alter a table that is open.
    drop(relation);
    let argument = quote_literal(&argument::write(&CanonicalPair {
        low: low.name,
        high: high.name,
    }));
    let [low, high] = [a, b].map(quote_ident);
    as_owner(owner, &[table], || {
        run(&format!(
            "CREATE OR REPLACE TRIGGER {TRIGGER} BEFORE INSERT OR UPDATE ON {name} FOR EACH ROW
             EXECUTE FUNCTION community_core.canonicalize_pair({argument})"
        ));
        latest_snapshot::run(&format!(
            "UPDATE {name} SET {low} = {high}, {high} = {low} WHERE {high} {less} {low}"
        ));
        run(&format!(
            "ALTER TABLE {name} ALTER {low} SET NOT NULL, ALTER {high} SET NOT NULL"
        ));
        if !is_ordered(&name, a, b, &less) {
            run(&format!(
                "ALTER TABLE {name} ADD CONSTRAINT {check} CHECK ({low} {less} {high})"
            ));
        }
    });
}

/// Finds the CHECK that `create` added on the columns $2, also after the table was renamed.
const OWN_CHECK: &str = r"
SELECT format('ALTER TABLE %s DROP CONSTRAINT %I', conrelid::regclass, conname) FROM pg_constraint
WHERE conrelid = $1 AND contype = 'c' AND cardinality(conkey) = 2
  AND (conname LIKE '%\_pair\_check' OR conname = (SELECT (relname || '_pair_check')::name FROM pg_class WHERE oid = $1))
  AND conkey <@ ARRAY(SELECT attnum FROM pg_attribute WHERE attrelid = $1 AND attname = ANY ($2))";

/// Drops the trigger and its CHECK, and returns whether there was a trigger.
pub fn remove(table: pg_sys::Oid) -> bool {
    let pair = spec_of::<CanonicalPair>(&open(table), TRIGGER);
    let existed = drop_triggers(table, "canonicalize_pair");
    let columns = pair.map_or(Vec::new(), |pair| vec![pair.low, pair.high]);
    for statement in catalog::values::<String>(OWN_CHECK, &[table.into(), columns.into()]) {
        run(&statement);
    }
    existed
}

struct Pair {
    table: pg_sys::Oid,
    order: ColumnOrder,
}

impl Remembered for Pair {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        table == self.table
    }
}

thread_local! {
    static PAIRS: &'static Registry<Pair> = Registry::leak();
}

impl Pair {
    fn of(trigger: &PgTrigger) -> Pair {
        let relation = catalog::trigger_identity(trigger).relation;
        let (name, table) = (
            trigger.name().unwrap_or_default(),
            qualified_name(&relation),
        );
        let pair: CanonicalPair =
            argument::read(name, &table, &trigger.extra_args().unwrap_or_default());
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
        }
    }
}

/// Returns the new row with its pair in order. A WHEN clause could compare, but would forbid changing the columns' type.
pub fn sort<'a>(trigger: &'a PgTrigger<'a>) -> Option<PgHeapTuple<'a, AllocatedByPostgres>> {
    let pair = PAIRS.with(|pairs| pairs.get(trigger.trigger().tgoid, || Pair::of(trigger)));
    let mut new = Row::old_and_new(trigger).1?;
    pair.order.sort(&mut new);
    Some(new.into_result())
}
