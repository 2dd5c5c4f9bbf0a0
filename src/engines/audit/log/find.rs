//! Finds audit logs by their triggers, or by those of their side tables `<log>_seal` and
//! `<log>_head`.

use crate::attachment::table::Table;
use crate::attachment::{store, trigger};
use crate::engines::audit::spec::Recording;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, scan, side_table};
use pgrx::pg_sys::Oid;

/// The name of the trigger that rejects changes to a side table, and of its function.
pub const PROTECT: &str = "audit_protect";
const LOG_TRIGGER_FUNCTIONS: [&str; 2] = ["audit_append", "audit_append_only"];

/// Returns the log of a side table from `pg_depend`. A restore loses that dependency, so the
/// fallback is the name: `events_seal` belongs to `events`.
fn log_of(side: Oid) -> Option<Oid> {
    let named = || {
        let name = RelationName::of(side)?;
        catalog::find(&name.schema, name.relation.strip_suffix("_seal")?)
    };
    let log = scan::owning_relation(side).or_else(named)?;
    (lookup::is_table(log) && !lookup::is_partitioned(log)).then_some(log)
}

/// Returns a log's configuration, which is its triggers' JSON argument. If those triggers were
/// dropped, reads the copy in a side table's trigger.
pub fn argument_of(table: Oid) -> Option<String> {
    let of = |table: Oid, functions: &[&str]| trigger::calling(table, functions).into_iter().next();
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

pub fn is_log_or_side_table(table: Oid) -> bool {
    let mut functions = trigger::on(&[table]).into_iter().map(|one| one.function);
    functions.any(|name| name == PROTECT || LOG_TRIGGER_FUNCTIONS.contains(&name.as_str()))
}

/// Returns all logs of the database, whoever owns them, sorted by OID.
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

/// Returns the qualified name of the log that an audited table writes to.
pub fn log_name_of(table: Oid) -> Option<String> {
    let recording = store::read::<Recording>(table)?;
    Some(
        Table::of(table)?
            .name_in_schema(&recording.schema, &recording.log)
            .to_string(),
    )
}
