//! Defines the options `is_actor` and `deleted_if` of a table of people. The modules `actors` and
//! `marks` of `erasure` implement them.

use super::checks::actor_choice;
use super::spec::{DELETED_IF, IS_ACTOR, People};
use super::starts::marks;
use crate::attachment::options::OptionDefinition;
use crate::attachment::store;
use pgrx::pg_sys::Oid;

pub const OPTIONS: [OptionDefinition; 2] = [
    OptionDefinition {
        name: IS_ACTOR,
        accepts: "on or off",
        default: Some("off"),
        description: "Makes each erasure of one of the table's people also erase them as the actor of log entries.",
        applies: is_table_of_people,
        parse: |text| Some(text.trim().to_lowercase()).filter(|word| word == "on" || word == "off"),
        changed: |table, _| actor_choice::refuse_second_table(table),
    },
    OptionDefinition {
        name: DELETED_IF,
        accepts: "an immutable condition on the row's columns, such as deleted_at IS NOT NULL",
        default: None,
        description: "Makes an UPDATE after which the condition holds count as the person's deletion, whose erasure waits for erase_after, or seven days.",
        applies: is_table_of_people,
        parse: |text| Some(text.trim().to_owned()).filter(|condition| !condition.is_empty()),
        changed: |table, _| marks::store_condition(table),
    },
];

/// Returns `deleted_if` from the declaration of the people, where it follows renames.
pub fn in_declaration(table: Oid) -> Vec<(&'static str, Option<String>)> {
    let declared = store::read::<People>(table).into_iter();
    declared
        .map(|people| (DELETED_IF, people.deleted_if))
        .collect()
}

/// Returns false for a partition, which only has copies of the triggers.
fn is_table_of_people(table: Oid) -> bool {
    let attachments = store::attachments::<People>(table);
    attachments.iter().any(|one| !one.is_partition_copy())
}
