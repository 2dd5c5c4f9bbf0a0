//! Reads and updates the definitions of rollups in trigger arguments. If `posts` counts `likes`,
//! the triggers on the child table `likes` list the rollups, and those on the parent table `posts`
//! list its child tables.

use super::resolve::find_table;
use super::spec::{CHILD, Children, Rollup, Rollups};
use crate::attachment::feature::TriggerArgument;
use crate::attachment::{partitions, store, trigger};
use crate::pg::catalog::constraints;
use crate::pg::catalog::lookup::RelationName;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;

pub fn rollups_of(child: Oid) -> Rollups {
    store::read(child).unwrap_or_default()
}

/// Checks whether a value of the rollup can stand for a child row that was never inserted. Only a
/// module's column can, because `create_rollup` has recounted the application's own.
pub fn may_hold_imports(rollup: &Rollup) -> bool {
    !rollup.protect
        && rollup.kind.selects_one_row()
        && RelationName::parse(&rollup.parent)
            .is_some_and(|table| module_tables::columns(&table).contains(&rollup.column))
}

/// Stores `spec` in the existing triggers of `child` and of its partitions.
pub fn update_argument(child: Oid, spec: &Rollups) {
    for mut attachment in store::attachments::<Rollups>(child) {
        attachment.spec = spec.boxed();
        partitions::write(&attachment);
    }
}

/// Returns true if the BEFORE STATEMENT trigger `maintain_counter_start` exists and is enabled.
/// Rollups created by early releases lack it.
pub fn has_start_trigger(child: Oid) -> bool {
    let name = format!("{CHILD}_start");
    let triggers = trigger::calling(child, &[CHILD]);
    triggers
        .iter()
        .any(|one| one.name == name && one.is_enabled)
}

/// Returns the rollups stored in columns of `parent`, each with its child table. Acquires no lock.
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

/// Returns the tables that may be child tables of `parent`: those that its trigger lists, and those
/// linked to it by an enforced foreign key in either direction. The foreign keys find a renamed
/// child whose listed name is outdated.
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
