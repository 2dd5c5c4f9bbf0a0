//! Drops the application's objects that conflict with a module, such as the policy
//! `linkups_select_member`, and restores them when the module is removed. `superseded.sql` lists
//! them, and `community_state` stores the statements that create them again.
//!
//! An existing table is *closed* if it does not get the module's policies, as with `module_access`
//! off. It then gets its own policies back before the installation ends, unless they are recursive.

use super::adopt::KEPT_ACCESS;
use super::confirmation;
use super::table_access::Access;
use crate::error;
use crate::installer::compare::describe::{FactKey, SchemaDescription, Touched};
use crate::installer::compare::facts::{admits_app_role, applies_to_reads};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::{ObjectOrigin, objects, record_objects, run};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::prelude::*;

/// The policies that `superseded.sql` can return, each with its table. They are matched by prefix,
/// because the stored name includes the schema, as in
/// `POLICY linkups_select_member ON app.linkups`.
const POLICIES: [(&str, &str); 3] = [
    ("POLICY linkups_select_member ON ", "linkups"),
    (r#"POLICY "Users can view profiles in org" ON "#, "profiles"),
    (r#"POLICY "Admins can manage profiles" ON "#, "profiles"),
];

/// Returns the table of a superseded policy, and `None` for any other object.
fn policy_table(key: &FactKey) -> Option<&'static str> {
    POLICIES
        .into_iter()
        .find(|(start, _)| key.name.starts_with(start))
        .map(|(_, table)| table)
}

/// Drops the objects that `superseded.sql` lists. Returns the statements that create them again.
pub fn drop_all(module: &str, schema: &str) -> SchemaDescription {
    drop_matching(module, schema, |_| true)
}

/// Drops the superseded policies that a table kept while it was closed, if it now gets the module's
/// policies, and stores the statements that create them again. `former` is the schema's list of the
/// origin `before`, as it was until `module_access` changed.
pub fn drop_at_opening(module: &str, schema: &str, former: &SchemaDescription) {
    let before = objects(schema, ObjectOrigin::Before);
    let dropped = drop_matching(module, schema, |key| {
        is_on_closed_table(key, former) && !is_on_closed_table(key, &before)
    });
    announce(module, &dropped, &before);

    let mut before = before.without(&dropped);
    before.facts.extend(dropped.facts);
    record_objects(schema, ObjectOrigin::Before, &before);
}

fn drop_matching(
    module: &str,
    schema: &str,
    matches: impl Fn(&FactKey) -> bool,
) -> SchemaDescription {
    let query = include_str!("superseded.sql");
    let mut facts = query::rows(query, &[module.into(), schema.into()], FactKey::read);
    facts.retain(|(key, _)| matches(key));
    for (key, _) in &facts {
        run(&format!("DROP {}", key.name), &[]);
    }
    SchemaDescription { facts }
}

/// Checks whether the superseded object is a policy that its table keeps, because the table is
/// closed and the policy is not recursive. `before` contains each table's `module_access`.
pub fn stays_on_closed_table(key: &FactKey, definition: &str, before: &SchemaDescription) -> bool {
    is_on_closed_table(key, before) && !is_recursive(key, definition)
}

/// Checks whether the superseded object is a policy of a closed table. All adopted tables are
/// closed while the owner has yet to confirm the rows of one.
fn is_on_closed_table(key: &FactKey, before: &SchemaDescription) -> bool {
    // Pass `before` in place of the module's definition, which `pending_tables` needs only to
    // exclude the tables of removed parts. Superseded policies belong to the modules linkup and
    // tenancy, which have no removable parts.
    let is_withholding = !confirmation::pending_tables(before, before).is_empty();
    let access = policy_table(key).and_then(|table| Access::recorded(before, table));
    access.is_some_and(|access| is_withholding || !access.is_open())
}

/// Checks whether a read policy queries its own table with the caller's privileges, which
/// PostgreSQL refuses (42P17).
fn is_recursive(policy: &FactKey, definition: &str) -> bool {
    let (Some((_, table)), Some((head, condition))) = (
        policy.name.split_once(" ON "),
        definition.split_once(" USING ("),
    ) else {
        return false;
    };

    let readers = query::values::<String>(include_str!("invoker_views.sql"), &[table.into()]);
    let is_queried = |reader: &String| {
        condition.match_indices(reader).any(|(start, _)| {
            condition[..start].ends_with([' ', '('])
                && condition[start + reader.len()..].starts_with([' ', ')', ',', '\n'])
        })
    };
    (head.ends_with("FOR SELECT") || head.ends_with("FOR ALL")) && readers.iter().any(is_queried)
}

pub fn announce(module: &str, dropped: &SchemaDescription, before: &SchemaDescription) {
    for (key, definition) in dropped.of_kind(ObjectKind::Superseded) {
        if !stays_on_closed_table(key, definition, before) {
            error::module::superseded(module, &key.name).report(PgLogLevel::NOTICE);
        }
    }
}

/// Gives a closed table its policies back, unless the application has written another permissive
/// read policy for PUBLIC, `anon` or `authenticated` since.
pub fn restore_on_closed_table(schema: &str, before: &SchemaDescription) {
    let facts: Vec<_> = before
        .of_kind(ObjectKind::Superseded)
        .filter(|(key, definition)| stays_on_closed_table(key, definition, before))
        .cloned()
        .collect();

    // The superseded policies of a module all belong to one table, so the first one identifies it.
    let Some(table) = facts.first().and_then(|(key, _)| policy_table(key)) else {
        return;
    };

    let table =
        SchemaDescription::default().refreshed(schema, &Touched::Named(vec![table.to_owned()]));
    let has_successor = table
        .without(before)
        .of_kind(ObjectKind::Policy)
        .any(|(key, text)| {
            admits_app_role(text)
                && applies_to_reads(text)
                && !KEPT_ACCESS.contains(&key.name.as_str())
        });

    if !has_successor {
        for (policy, definition) in &facts {
            restore(policy, definition);
        }
        let rest = before.clone().without(&SchemaDescription { facts });
        record_objects(schema, ObjectOrigin::Before, &rest);
    }
}

/// Creates all dropped objects again.
pub fn restore_all(schema: &str) {
    for (key, definition) in objects(schema, ObjectOrigin::Before).of_kind(ObjectKind::Superseded) {
        restore(key, definition);
    }
}

/// Creates a dropped object again. A failure is only a warning, because the application may since
/// have dropped something that the object needs.
fn restore(key: &FactKey, definition: &str) {
    if let Err(failure) = attempt_unless_locked(|| run(definition, &[])) {
        error::module::not_restored(&key.name, &failure).report(PgLogLevel::WARNING);
    }
}
