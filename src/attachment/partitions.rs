//! Changes an attachment's triggers after a user's DDL, on its table and on the table's partitions. The user needs no
//! privilege for it.

use super::store::Attachment;
use super::table::Table;
use super::trigger::{self, Trigger, TriggerDefinition};
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, alter};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;

/// Returns the triggers of a partition that stand for those of the attachment: inherited ones and copied ones.
fn counterparts(of: &Attachment, partition: Oid) -> Vec<Trigger> {
    let mut triggers = trigger::on(&[partition]);
    triggers.retain(|one| {
        let is_same = |own: &Trigger| (&own.name, &own.function) == (&one.name, &one.function);
        (one.is_inherited || of.engine.is_copied_to_partitions) && of.triggers.iter().any(is_same)
    });
    triggers
}

/// Stores the attachment's argument in all its triggers.
pub fn write(attachment: &Attachment) {
    for trigger in &attachment.triggers {
        alter::set_trigger_argument(trigger.table, trigger.oid, &attachment.spec.text());
    }
    for partition in lookup::partitions(attachment.table.oid) {
        write_on(attachment, partition);
    }
}

pub fn write_on(attachment: &Attachment, partition: Oid) {
    let mut spec = attachment.spec.clone();
    spec.adapt_to_partition(
        &attachment.table,
        &RelationName::of(partition).unwrap_or_default(),
    );
    for trigger in counterparts(attachment, partition) {
        alter::set_trigger_argument(partition, trigger.oid, &spec.text());
    }
}

/// Gives a new partition the statement triggers of its table.
pub fn set_up_new(attachment: &Attachment, partition: Oid) {
    transfer_to_table_owner(attachment, partition);
    if attachment.engine.is_copied_to_partitions {
        let present = trigger::on(&[partition]);
        let definitions = attachment.spec.triggers();
        for trigger in &attachment.triggers {
            if !present.iter().any(|one| one.name == trigger.name) {
                let is_for_moves =
                    |one: &TriggerDefinition| one.is_for_moves && one.name == trigger.name;
                let after_each_delete =
                    !lookup::is_partitioned(partition) && definitions.iter().any(is_for_moves);
                alter::copy_trigger(trigger.oid, partition, after_each_delete);
            }
        }
        write_on(attachment, partition);
    }
}

/// Gives a partition of the caller's to its table's owner. Triggers act as their own table's owner, so a superuser's
/// partition would run the application's code as a superuser.
pub fn transfer_to_table_owner(attachment: &Attachment, partition: Oid) {
    let table = &attachment.table;
    let is_callers =
        |owner| owner != table.owner && catalog::has_privileges_of(catalog::current_user(), owner);
    if attachment.engine.acts_as_owner && lookup::owner(partition).is_some_and(is_callers) {
        alter::set_owner(partition, table.owner);
        let name = RelationName::of(partition).unwrap_or_default();
        pgrx::notice!(
            "partition {name} now belongs to the owner of {}",
            table.name
        );
    }
}

/// Checks whether a table that the statement attached or detached has no rows. A dropped one may have had some.
pub fn is_empty(partition: Oid) -> bool {
    Table::of(partition).is_some_and(|table| {
        let any = format!("SELECT true FROM {} LIMIT 1", table.name);
        let read = || Snapshot::Latest.run(|| query::values::<bool>(&any, &[]));
        attempt_unless_locked(|| as_owner(table.owner, read)).is_ok_and(|rows| rows.is_empty())
    })
}

/// Drops the copies on a table that is a partition no longer.
pub fn drop_copies(attachment: &Attachment, partition: Oid) {
    for trigger in counterparts(attachment, partition) {
        if !trigger.is_inherited {
            alter::drop_trigger(trigger.oid);
        }
    }
}

/// Drops all triggers of an attachment.
pub fn drop_triggers(attachment: &Attachment) {
    for partition in lookup::partitions(attachment.table.oid) {
        drop_copies(attachment, partition);
    }
    for trigger in &attachment.triggers {
        alter::drop_trigger(trigger.oid);
    }
}

/// Disables all triggers of an attachment.
pub fn disable(attachment: &Attachment) {
    let partitions = lookup::partitions(attachment.table.oid).into_iter();
    let copies: Vec<_> = partitions
        .flat_map(|one| counterparts(attachment, one))
        .collect();
    for trigger in attachment.triggers.iter().chain(&copies) {
        alter::disable_trigger(trigger.table, trigger.oid);
    }
}
