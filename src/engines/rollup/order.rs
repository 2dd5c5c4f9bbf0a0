//! Gives a parent table a trigger that fires before the application's BEFORE triggers.
//!
//! Triggers fire in the order of their names. `zz_protect_rollups` discards the stale count that an
//! ORM saves, but a trigger `hide_if_reported` has acted on that count by then. So a table with such
//! a trigger also gets `"!protect_rollups"`. Other tables are spared its cost.

use super::spec::{Children, FIRST, PROTECT};
use crate::attachment::table::Table;
use crate::attachment::{module_script, store, trigger};
use crate::pg::catalog::{lookup, triggers};
use crate::pg::writer;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;
use std::cell::Cell;
use std::mem::DropGuard;

backend_state! {
    static IS_INSTALLING: Cell<bool> = const { Cell::new(false) };
}

/// Checks whether the table or a partition has a BEFORE trigger that is neither a feature's nor a
/// module's. Also returns true if it has [`FIRST`] already, whose argument must stay current.
pub fn needs_first_trigger(table: Oid) -> bool {
    let family = [vec![table], lookup::partitions(table)].concat();
    let own = trigger::on(&family);
    let mut others = triggers::names_before_writes(&family);
    if others.iter().any(|name| name == FIRST) {
        return true;
    }

    // A module's triggers are only recorded after its script, so the installer asks again then.
    others.retain(|name| own.iter().all(|one| one.name != *name));
    if others.is_empty() || module_script::is_running() || IS_INSTALLING.get() {
        return false;
    }
    let of_module = module_tables::named_triggers(&Table::existing(table).name);
    others.iter().any(|name| !of_module.contains_key(name))
}

/// Adds [`FIRST`] if the table has protected rollups and needs it. A dump has that trigger itself.
pub fn add_first_trigger(table: Oid) {
    if !writer::has_settings_of_dump() {
        trigger::add_copy(table, PROTECT, FIRST, needs_first_trigger);
    }
}

/// Runs a change to a module's objects, and then adds [`FIRST`] to the tables that need it.
/// The module's new triggers would count as the application's until the installer has recorded them.
pub fn after_installation(schema: &str, install: impl FnOnce()) {
    let restore = DropGuard::new(IS_INSTALLING.replace(true), |was| IS_INSTALLING.set(was));
    install();
    drop(restore);

    for parent in store::all::<Children>() {
        if parent.table.name.schema == schema {
            add_first_trigger(parent.table.oid);
        }
    }
}
