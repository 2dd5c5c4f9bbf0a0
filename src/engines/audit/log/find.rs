//! Finds the logs by their triggers.

use crate::attachment::trigger;
use crate::pg::catalog::{self, Required};
use crate::pg::transaction::latest_snapshot;
use pgrx::pg_sys::Oid;

/// The name and the function of the trigger on each side table.
pub const PROTECT: &str = "audit_protect";
/// The functions of the triggers on the log itself.
const OWN: [&str; 2] = ["audit_append", "audit_append_only"];

/// Finds the log of each side table in $1. A side table depends on its log, or after a restore is only named after it.
const LOGS_OF_SIDES: &str = "
SELECT side.oid, l.oid FROM pg_class side JOIN pg_class l ON l.relkind = 'r' AND l.oid = coalesce(
    (SELECT min(refobjid) FROM pg_depend
     WHERE (classid, objid, refclassid, deptype) = ('pg_class'::regclass, side.oid, 'pg_class'::regclass, 'i')),
    (SELECT oid FROM pg_class
     WHERE right(side.relname, 5) = '_seal' AND (relname, relnamespace) = (left(side.relname, -5)::name, side.relnamespace)))
WHERE side.oid = ANY ($1)";

/// Returns each protected side table with its log. So a log whose own triggers are gone is still known.
fn sides_and_logs() -> Vec<(Oid, Oid)> {
    let sides = [trigger::tables_calling(&[PROTECT]).into()];
    latest_snapshot::reading(|| {
        catalog::rows(LOGS_OF_SIDES, &sides, |row| {
            Ok((row.required(1)?, row.required(2)?))
        })
    })
}

/// Returns the argument of a log's triggers.
pub fn argument_of(table: Oid) -> Option<String> {
    let of = |table: Oid, functions: &[&str]| {
        trigger::on(&[table])
            .into_iter()
            .find(|one| functions.contains(&one.function.as_str()))
    };
    let of_side = || {
        sides_and_logs()
            .into_iter()
            .filter(|(_, log)| *log == table)
            .find_map(|(side, _)| of(side, &[PROTECT]))
    };
    Some(of(table, &OWN).or_else(of_side)?.argument)
}

/// Returns the logs of the database.
pub fn all() -> Vec<Oid> {
    let mut logs = trigger::tables_calling(&OWN);
    logs.extend(sides_and_logs().into_iter().map(|(_, log)| log));
    logs.sort_unstable_by_key(|log| log.to_u32());
    logs.dedup();
    logs
}
