//! Reads which counters a table has. Triggers are the only record: the argument of a child's triggers lists its
//! counters, and that of a parent's trigger lists its children.

use super::resolve::find_table;
use super::spec::{Children, Counters};
use crate::pg::triggers::{Trigger, triggers};
use pgrx::{PgRelation, pg_sys};

/// The name of a parent's trigger and of its function.
pub const PARENT: &str = "maintain_new_parent";

/// The function of a child's triggers. Their names add the event: insert, update, delete or truncate.
pub const CHILD: &str = "maintain_counter";

pub fn child_triggers(child: &PgRelation) -> Vec<Trigger> {
    let mut triggers = triggers(child);
    triggers.retain(|trigger| trigger.name.starts_with(CHILD));
    triggers
}

/// The counters of a child table.
pub fn counters_of(child: &PgRelation) -> Counters {
    let triggers = child_triggers(child);
    let mut specs = triggers.iter().filter_map(read);
    specs.next().unwrap_or_default()
}

/// The tables that count towards a parent: those its trigger names, and those that refer to it. Foreign keys still lead
/// to a child that was renamed.
pub fn children_of(parent: &PgRelation) -> Vec<pg_sys::Oid> {
    let named = named_children(parent).into_iter();
    let referencing = triggers(parent).into_iter();
    let mut children: Vec<_> = named
        .filter_map(|name| find_table(&name))
        .chain(referencing.filter_map(|trigger| trigger.referencing))
        .collect();
    children.sort_unstable_by_key(|child| child.to_u32());
    children.dedup();
    children
}

pub fn parent_trigger(parent: &PgRelation) -> Option<Trigger> {
    let mut triggers = triggers(parent).into_iter();
    triggers.find(|trigger| trigger.name == PARENT)
}

pub fn named_children(parent: &PgRelation) -> Vec<String> {
    let spec = parent_trigger(parent).as_ref().and_then(read::<Children>);
    spec.unwrap_or_default().children
}

fn read<T: serde::de::DeserializeOwned>(trigger: &Trigger) -> Option<T> {
    serde_json::from_str(trigger.arguments.first()?).ok()
}
