//! Makes the protection fire before the application's BEFORE triggers, whose changes it would
//! otherwise discard as the client's.
//!
//! Triggers fire in the order of their names. `_protect_columns` sorts before `set_updated_at`, but
//! after `"Article_touch"`. A table with such a trigger gets a copy of ours under a name that sorts
//! first, and `_protect_columns` then does nothing. It stays because modules are compared by name.

use super::key_check;
use super::spec::Protection;
use crate::attachment::{module_script, store};
use crate::pg::catalog::alter::{self, TriggerCopy};
use crate::pg::catalog::{lookup, triggers};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::writer;
use crate::settings;
use pgrx::pg_sys::Oid;

pub const TRIGGER: &str = "_protect_columns";
pub const FIRST_TRIGGER: &str = "!protect_columns";

fn names_in_family(table: Oid) -> Vec<String> {
    triggers::names_before_writes(&[vec![table], lookup::partitions(table)].concat())
}

/// Also returns true if the table has [`FIRST_TRIGGER`] already, whose argument must stay current.
pub fn needs_first_trigger(table: Oid) -> bool {
    names_in_family(table).iter().any(|name| **name < *TRIGGER)
}

/// Checks whether the trigger `name` leaves its work to an enabled [`FIRST_TRIGGER`].
pub fn is_superseded(name: &str, table: Oid) -> bool {
    let is_first = |one: &triggers::Trigger| one.name == FIRST_TRIGGER && one.is_enabled;
    name == TRIGGER && triggers::on(&[table]).iter().any(is_first)
}

/// Runs after CREATE TRIGGER and ALTER TRIGGER … RENAME. A dump has the added triggers itself.
pub fn follow_named_trigger(table: Oid, name: &str) {
    if !settings::follows_ddl() || writer::has_settings_of_dump() {
        return;
    }
    for table in [vec![table], lookup::ancestors(table)].concat() {
        if name < TRIGGER {
            add_first_trigger(table);
        }
        if !module_script::is_running() {
            key_check::add_trigger(table);
        }
    }
}

/// Adds [`FIRST_TRIGGER`] if the table is protected and needs it.
pub fn add_first_trigger(table: Oid) {
    let all = store::attachments::<Protection>(table);
    let own: Vec<_> = all.iter().flat_map(|one| &one.triggers).collect();
    let Some(model) = own
        .iter()
        .find(|one| one.name == TRIGGER && !one.is_inherited)
    else {
        return;
    };

    if own.iter().all(|one| one.name != FIRST_TRIGGER) && needs_first_trigger(table) {
        with_settings(&[SAFE_SEARCH_PATH], || {
            alter::copy_trigger(model.oid, table, TriggerCopy::Named(FIRST_TRIGGER))
        });
    }
}
