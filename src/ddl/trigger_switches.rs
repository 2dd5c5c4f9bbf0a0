//! Notifies a feature before a statement drops, disables or enables its triggers. Auditing uses
//! this to record in the log that changes may be missing.

use crate::attachment::{store, trigger};
use crate::engines;
use crate::pg::catalog::{self, lookup};
use crate::pg::transaction::table_lock::lock_all;
use crate::pg::trees::ddl_command::DdlEvent;
use crate::pg::trees::trigger_command::{TriggerCommand, TriggerSwitch};
use crate::settings;

pub fn start(event: &DdlEvent) {
    let Some(command) = TriggerCommand::of(event) else {
        return;
    };
    if !settings::follows_ddl() {
        return;
    }

    // Lock and record nothing for a role that does not own the table. PostgreSQL will reject its
    // statement.
    let is_owner = |owner| catalog::has_privileges_of(catalog::current_user(), owner);
    if !lookup::owner(command.table).is_some_and(is_owner) {
        return;
    }
    lock_all(&[(command.table, command.lock)]);

    for TriggerSwitch { trigger, is_on } in &command.switches {
        let mut switched = trigger::on(&[command.table]);
        switched.retain(|one| {
            one.is_enabled != *is_on && trigger.as_ref().is_none_or(|name| *name == one.name)
        });
        for attachment in store::group(&engines::all(), switched).0 {
            let mut names: Vec<_> = attachment
                .triggers
                .iter()
                .map(|one| one.name.as_str())
                .collect();
            for definition in attachment.spec.triggers() {
                names.retain(|name| !definition.is_for_moves || *name != definition.name);
            }
            if !names.is_empty() {
                attachment
                    .spec
                    .before_trigger_switch(&attachment.table, &names, *is_on);
            }
        }
    }
}
