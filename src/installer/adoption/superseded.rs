//! Sets aside the application's objects that cannot work beside a module, and brings them back.
//!
//! The registry keeps the statement that creates each. One policy has a replacement that only an open table gets, so a
//! closed table has that policy back before the installation ends.

use super::adopt::KEPT_ACCESS;
use super::table_access::Access;
use crate::installer::compare::describe::{Description, FactKey, Touched};
use crate::installer::compare::facts::{admits_app_role, applies_to_reads};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::{Origin, objects, record_objects, run};
use crate::pg::catalog;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::prelude::*;

/// The policy that stays while its table is closed, as the name of its fact begins.
const POLICY: &str = "POLICY linkups_select_member ON ";
const TABLE: &str = "linkups";

/// Drops the objects that `superseded.sql` lists. Returns the statements that create them again.
pub fn drop_all(module: &str, schema: &str) -> Description {
    drop_named(module, schema, "")
}

/// Drops the policy that `table` kept while it was closed.
pub fn drop_at_opening(module: &str, schema: &str, table: &str) -> Description {
    match table {
        TABLE => drop_named(module, schema, POLICY),
        _ => Description::default(),
    }
}

fn drop_named(module: &str, schema: &str, prefix: &str) -> Description {
    let query = include_str!("superseded.sql");
    let mut facts = catalog::rows(query, &[module.into(), schema.into()], FactKey::read);
    facts.retain(|(key, _)| key.name.starts_with(prefix));
    for (key, _) in &facts {
        run(&format!("DROP {}", key.name), &[]);
    }
    Description { facts }
}

/// Checks whether the object is the policy of a table that is closed according to `before`.
pub fn stays(key: &FactKey, before: &Description) -> bool {
    key.name.starts_with(POLICY)
        && Access::recorded(before, TABLE).is_some_and(|access| !access.is_open())
}

pub fn announce(module: &str, dropped: &Description, before: &Description) {
    for (key, _) in dropped.of_kind(ObjectKind::Superseded) {
        if !stays(key, before) {
            notice!("module {module} replaces {} until it is removed", key.name);
        }
    }
}

/// Gives a closed table its policy back, unless the application has written another read policy since.
pub fn restore_on_closed_table(schema: &str, before: &Description) {
    let mut superseded = before.of_kind(ObjectKind::Superseded);
    let Some((policy, definition)) = superseded.find(|(key, _)| stays(key, before)) else {
        return;
    };
    let table = Description::default().refreshed(schema, &Touched::Named(vec![TABLE.to_owned()]));
    let has_successor = table
        .without(before)
        .of_kind(ObjectKind::Policy)
        .any(|(key, text)| {
            admits_app_role(text)
                && applies_to_reads(text)
                && !KEPT_ACCESS.contains(&key.name.as_str())
        });
    if !has_successor {
        restore(policy, definition);
        let mut rest = before.clone();
        rest.facts.retain(|(key, _)| key != policy);
        record_objects(schema, Origin::Before, &rest);
    }
}

/// Creates all dropped objects again.
pub fn restore_all(schema: &str) {
    for (key, definition) in objects(schema, Origin::Before).of_kind(ObjectKind::Superseded) {
        restore(key, definition);
    }
}

/// Only warns of a failure, because the application may have dropped what the object needs.
fn restore(key: &FactKey, definition: &str) {
    if let Err(failure) = attempt_unless_locked(|| run(definition, &[])) {
        warning!("{} is not restored: {failure}", key.name);
    }
}
