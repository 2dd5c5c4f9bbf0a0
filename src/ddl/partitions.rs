//! Writes an attachment's triggers, on its table and on the table's partitions.

use super::attachment::{Attachment, Engine, latest};
use crate::pg::lookup::{self, Name};
use crate::pg::{alter, catalog};
use pgrx::pg_sys::Oid;
use serde_json::json;

/// Finds the triggers of table $2 that stand for the triggers $1: inherited ones if $3, copied ones if $4.
const COUNTERPARTS: &str = "
SELECT p.oid FROM pg_trigger t JOIN pg_trigger p ON (p.tgrelid, p.tgname, p.tgfoid) = ($2, t.tgname, t.tgfoid)
WHERE t.oid = ANY ($1) AND CASE p.tgparentid WHEN 0 THEN $4 ELSE $3 END";

const UNCOPIED: &str = "
SELECT t.oid FROM pg_trigger t
WHERE t.oid = ANY ($1) AND NOT EXISTS (SELECT FROM pg_trigger p WHERE (p.tgrelid, p.tgname) = ($2, t.tgname))";

fn triggers(attachment: &Attachment) -> Vec<Oid> {
    attachment
        .triggers
        .iter()
        .map(|trigger| trigger.oid)
        .collect()
}

fn counterparts(of: &Attachment, partition: Oid, with_inherited: bool) -> Vec<Oid> {
    latest(
        COUNTERPARTS,
        &[
            triggers(of).into(),
            partition.into(),
            with_inherited.into(),
            of.engine.is_copied().into(),
        ],
    )
}

/// Stores the attachment's spec in all its triggers.
pub fn write(attachment: &Attachment) {
    for trigger in &attachment.triggers {
        alter::set_trigger_argument(attachment.table, trigger.oid, &attachment.spec.to_string());
    }
    for partition in lookup::partitions(attachment.table) {
        write_on(attachment, partition);
    }
}

pub fn write_on(attachment: &Attachment, partition: Oid) {
    let mut spec = attachment.spec.clone();
    let is_elsewhere =
        Name::of(partition).is_some_and(|name| name.schema != attachment.name.schema);
    match attachment.engine {
        Engine::Counter => spec["partition_of"] = json!(attachment.name.to_string()),
        Engine::Recording if is_elsewhere => {
            spec["schema"] = json!(attachment.other("schema", "log").schema)
        }
        _ => (),
    }
    for trigger in counterparts(attachment, partition, true) {
        alter::set_trigger_argument(partition, trigger, &spec.to_string());
    }
}

/// Gives a new partition the statement triggers of its table.
pub fn equip(attachment: &Attachment, partition: Oid) {
    adopt(attachment, partition);
    if attachment.engine.is_copied() {
        for trigger in latest(UNCOPIED, &[triggers(attachment).into(), partition.into()]) {
            alter::copy_trigger(trigger, partition);
        }
        write_on(attachment, partition);
    }
}

/// Gives a partition of the caller's to its table's owner. Triggers act as their own table's owner, so a superuser's
/// partition would run the application's code as a superuser.
pub fn adopt(attachment: &Attachment, partition: Oid) {
    let acts_as_owner = attachment.engine.is_copied() || attachment.engine == Engine::CounterParent;
    let is_callers = |owner| {
        owner != attachment.owner && catalog::has_privileges_of(catalog::current_user(), owner)
    };
    if acts_as_owner && lookup::owner(partition).is_some_and(is_callers) {
        alter::set_owner(partition, attachment.owner);
        pgrx::notice!(
            "partition {} now belongs to the owner of {}",
            Name::of(partition).unwrap_or_default(),
            attachment.name
        );
    }
}

/// Drops the copies on a table that is a partition no longer.
pub fn release(attachment: &Attachment, partition: Oid) {
    counterparts(attachment, partition, false)
        .into_iter()
        .for_each(alter::drop_trigger);
}

/// Drops all triggers of an attachment.
pub fn drop_triggers(attachment: &Attachment) {
    for partition in lookup::partitions(attachment.table) {
        release(attachment, partition);
    }
    triggers(attachment)
        .into_iter()
        .for_each(alter::drop_trigger);
}
