//! Updates, copies, disables and drops an attachment's triggers on its table and on that table's
//! partitions. An attachment is one feature configured on one table, such as a rollup, stored as
//! the JSON argument of its triggers.
//!
//! The event triggers call this after any role's DDL, so the changes bypass privilege checks.

use super::store::Attachment;
use super::table::Table;
use super::trigger::{self, Trigger, TriggerDefinition};
use crate::error::attachment as errors;
use crate::pg::catalog::alter::TriggerCopy;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, alter};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

/// Returns a partition's versions of the attachment's triggers: the row triggers that PostgreSQL
/// cloned, and the statement triggers that the extension copied.
fn counterparts(of: &Attachment, partition: Oid) -> Vec<Trigger> {
    let mut triggers = trigger::on(&[partition]);
    triggers.retain(|one| {
        let is_same = |own: &Trigger| (&own.name, &own.function) == (&one.name, &one.function);
        (one.is_inherited || of.engine.is_copied_to_partitions) && of.triggers.iter().any(is_same)
    });
    triggers
}

/// Stores `attachment.spec` as the argument of its existing triggers, including those on
/// partitions.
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

/// Gives a new partition the owner and the statement triggers of its table, if the feature needs
/// them. The owner changes only if the current user has the privileges of the partition's owner.
pub fn set_up_new(attachment: &Attachment, partition: Oid) {
    transfer_to_table_owner(attachment, partition);
    if attachment.engine.is_copied_to_partitions {
        let present = trigger::on(&[partition]);
        let definitions = attachment.spec.triggers();
        for trigger in &attachment.triggers {
            if !present.iter().any(|one| one.name == trigger.name) {
                let is_for_moves =
                    |one: &TriggerDefinition| one.is_for_moves && one.name == trigger.name;
                let copy =
                    if !lookup::is_partitioned(partition) && definitions.iter().any(is_for_moves) {
                        TriggerCopy::AfterEachDelete
                    } else {
                        TriggerCopy::Same
                    };
                alter::copy_trigger(trigger.oid, partition, copy);
            }
        }
        write_on(attachment, partition);
    }
}

/// Transfers a partition to its table's owner, if the feature's triggers act as the owner of the
/// table that they are on. A partition that a superuser created would otherwise run the
/// application's code as a superuser. Does nothing unless the current user has the privileges of
/// the partition's owner.
pub fn transfer_to_table_owner(attachment: &Attachment, partition: Oid) {
    let table = &attachment.table;
    let is_callers =
        |owner| owner != table.owner && catalog::has_privileges_of(catalog::current_user(), owner);
    if attachment.engine.acts_as_owner && lookup::owner(partition).is_some_and(is_callers) {
        alter::set_owner(partition, table.owner);
        let name = RelationName::of(partition).unwrap_or_default();
        errors::partition_transferred(&name.to_string(), &table.name.to_string())
            .report(PgLogLevel::NOTICE);
    }
}

/// Checks whether a table has no rows. Returns false if it was dropped or cannot be read, because
/// it may have had some. A lock timeout, deadlock or cancellation is raised.
pub fn is_empty(partition: Oid) -> bool {
    Table::of(partition).is_some_and(|table| {
        let any = format!("SELECT true FROM {} LIMIT 1", table.name);
        let read = || Snapshot::Latest.run(|| query::values::<bool>(&any, &[]));
        attempt_unless_locked(|| as_owner(table.owner, read)).is_ok_and(|rows| rows.is_empty())
    })
}

/// Drops the statement triggers that were copied to a partition, for example after DETACH
/// PARTITION. PostgreSQL drops the cloned row triggers itself.
pub fn drop_copies(attachment: &Attachment, partition: Oid) {
    for trigger in counterparts(attachment, partition) {
        if !trigger.is_inherited {
            alter::drop_trigger(trigger.oid);
        }
    }
}

pub fn drop_triggers(attachment: &Attachment) {
    for partition in lookup::partitions(attachment.table.oid) {
        drop_copies(attachment, partition);
    }
    for trigger in &attachment.triggers {
        alter::drop_trigger(trigger.oid);
    }
}

pub fn disable(attachment: &Attachment) {
    let partitions = lookup::partitions(attachment.table.oid).into_iter();
    let copies: Vec<_> = partitions
        .flat_map(|one| counterparts(attachment, one))
        .collect();
    for trigger in attachment.triggers.iter().chain(&copies) {
        alter::disable_trigger(trigger.table, trigger.oid);
    }
}
