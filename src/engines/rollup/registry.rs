//! Reads which counters a table has. Triggers are the only record: the argument of a child's triggers lists its
//! counters, and that of a parent's trigger lists its children.

use super::resolve::find_table;
use super::spec::{CHILD, Children, Rollup, Rollups};
use crate::attachment::{store, trigger};
use crate::pg::catalog::constraints;
use pgrx::pg_sys::Oid;

/// The counters of a child table.
pub fn rollups_of(child: Oid) -> Rollups {
    store::read(child).unwrap_or_default()
}

/// Checks whether the child's statements announce their start. Counters of earlier releases lack that trigger.
pub fn has_start_trigger(child: Oid) -> bool {
    let name = format!("{CHILD}_start");
    let triggers = trigger::on(&[child]);
    triggers
        .iter()
        .any(|one| one.name == name && one.is_enabled)
}

/// Returns the counters of a parent, each with its child. Takes no lock.
pub fn of_parent(parent: Oid) -> Vec<(Oid, Rollup)> {
    let mut all = Vec::new();
    for child in children_of(parent) {
        let spec = rollups_of(child);
        if spec.partition_of.is_none() {
            let counters = spec.counters.into_iter();
            let own = counters.filter(|rollup| find_table(&rollup.parent) == Some(parent));
            all.extend(own.map(|rollup| (child, rollup)));
        }
    }
    all
}

/// The tables that count towards a parent: those its trigger names, and those that refer to it. Foreign keys still lead
/// to a child that was renamed.
pub fn children_of(parent: Oid) -> Vec<Oid> {
    let named = named_children(parent).into_iter();
    let mut children = constraints::linked_tables(parent);
    children.extend(named.filter_map(|name| find_table(&name)));
    children.sort_by_key(|child| child.to_u32());
    children.dedup();
    children
}

pub fn named_children(parent: Oid) -> Vec<String> {
    store::read::<Children>(parent).unwrap_or_default().children
}
