//! Finds the logs by their triggers.

use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, scan, side_table};
use pgrx::pg_sys::Oid;

/// The name and the function of the trigger on each side table.
pub const PROTECT: &str = "audit_protect";
/// The functions of the triggers on the log itself.
const LOG_TRIGGER_FUNCTIONS: [&str; 2] = ["audit_append", "audit_append_only"];

/// Returns the log of a side table. A side table depends on its log, or after a restore is only named after it.
fn log_of(side: Oid) -> Option<Oid> {
    let named = || {
        let name = RelationName::of(side)?;
        catalog::find(&name.schema, name.relation.strip_suffix("_seal")?)
    };
    let log = scan::owning_relation(side).or_else(named)?;
    (lookup::is_table(log) && !lookup::is_partitioned(log)).then_some(log)
}

/// Returns the argument of a log's triggers. Its side tables still have it when its own triggers are gone.
pub fn argument_of(table: Oid) -> Option<String> {
    let of = |table: Oid, functions: &[&str]| {
        trigger::on(&[table])
            .into_iter()
            .find(|one| functions.contains(&one.function.as_str()))
    };
    let of_side = || {
        let name = RelationName::of(table)?;
        let named = catalog::find(&name.schema, &format!("{}_seal", name.relation));
        let sides = side_table::bound_to(table).chain(named);
        sides
            .filter(|side| log_of(*side) == Some(table))
            .find_map(|side| of(side, &[PROTECT]))
    };
    Some(of(table, &LOG_TRIGGER_FUNCTIONS).or_else(of_side)?.argument)
}

/// Returns the logs of the database.
pub fn all() -> Vec<Oid> {
    let mut logs = trigger::tables_calling(&LOG_TRIGGER_FUNCTIONS);
    logs.extend(
        trigger::tables_calling(&[PROTECT])
            .into_iter()
            .filter_map(log_of),
    );
    logs.sort_by_key(|log| log.to_u32());
    logs.dedup();
    logs
}

/// Returns the name of the log in which a table is recorded.
pub fn of_recorded(table: Oid) -> Option<String> {
    let recording = store::read::<Recording>(table)?;
    Some(
        Table::of(table)?
            .name_in_schema(&recording.schema, &recording.log)
            .to_string(),
    )
}
