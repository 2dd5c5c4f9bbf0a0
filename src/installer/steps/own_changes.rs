//! Distinguishes the owner's changes to a module from those of a new release, so that an upgrade
//! makes only the latter.
//!
//! `community_state` has each object's definition as the previous release recorded it. An object
//! that differs from it was changed by the owner, and is *kept*: if the owner dropped the policy
//! `community_posts_insert_own`, it stays dropped. If the release changes the same object, a
//! warning reports it. The release then replaces altered functions, views and constraints, which
//! its other code needs. Grants, policies, defaults and triggers remain the owner's choice.
//!
//! A *create call*, such as `protect_columns()`, configures a feature on a table by creating
//! triggers.

use crate::attachment::module_base;
use crate::attachment::trigger_text::TriggerText;
use crate::error;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::difference::{Deviation, Difference, has_object};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::sql_names::mentions;
use crate::installer::compare::statements;
use crate::installer::placeholders::{in_schema, without_directive};
use crate::installer::registry::{ObjectOrigin, objects, run};
use crate::pg::catalog::quote_ident;
use pgrx::prelude::*;
use std::collections::HashSet;

/// Says whether the extension or PostgreSQL has changed since the definitions were recorded.
#[derive(Clone, Copy)]
pub struct VersionChange {
    /// The extension's version or the module's SQL files differ from the recorded ones.
    pub is_other_release: bool,
    /// PostgreSQL has another major version, which may print an unchanged definition differently.
    pub is_other_server: bool,
}

#[derive(Default)]
pub struct OwnChanges {
    /// The objects that the owner has changed or dropped, and that the upgrade leaves that way.
    pub kept: HashSet<FactKey>,
    /// The objects that get a warning: both the owner and the release have changed them, or the
    /// owner has dropped them and the upgrade creates them again.
    contested: Vec<FactKey>,
    found: SchemaDescription,
}

impl OwnChanges {
    pub fn find(
        schema: &str,
        expected: &SchemaDescription,
        found: SchemaDescription,
        version_change: VersionChange,
    ) -> OwnChanges {
        let recorded = objects(schema, ObjectOrigin::Module);
        let before = recorded.index();
        let there = found.index();
        let is_changed = |key: &FactKey, wanted: &str| {
            let is_same = |old: &&str| without_directive(old) == without_directive(wanted);
            version_change.is_other_release && !before.get(key).is_some_and(is_same)
        };
        let release: Vec<_> = expected
            .facts
            .iter()
            .filter(|(key, wanted)| is_changed(key, wanted))
            .collect();

        // A new release creates some dropped objects again: every table, column and enum type, and
        // each function or view that one of its new or changed objects mentions.
        let is_needed = |key: &FactKey| match key.kind {
            ObjectKind::Table | ObjectKind::Column | ObjectKind::EnumType => {
                version_change.is_other_release
            }
            ObjectKind::Function | ObjectKind::View => release
                .iter()
                .any(|(other, text)| other != key && mentions(text, key.bare_name())),
            _ => false,
        };

        let mut changes = OwnChanges::default();
        let mut restored = Vec::<&FactKey>::new();
        for (key, wanted) in &expected.facts {
            let is_part = |whole: &&FactKey| is_part_of(whole, key, wanted);
            if has_object(key, wanted, &there, &found) || restored.iter().any(is_part) {
                continue;
            }

            if is_revoked_from_predecessor(key, &recorded, &found) {
                changes.kept.insert(key.clone());
                continue;
            }

            let is_own = match before.get(key) {
                Some(old) => !has_object(key, old, &there, &found),
                None => there.get(key).is_some_and(|own| {
                    TriggerText::parse(own).is_some() && module_base::base_of(own).is_none()
                }),
            };
            if !is_own || key.kind == ObjectKind::SchemaGrant {
                continue;
            }

            let is_there = there.contains_key(key);
            let is_changed = is_changed(key, wanted);
            let is_replaced = match key.kind {
                ObjectKind::EnumType | ObjectKind::Column => is_changed,
                ObjectKind::Function | ObjectKind::View | ObjectKind::Constraint => {
                    is_changed && is_there
                }
                _ => {
                    // After a major upgrade of PostgreSQL, a policy may only be printed differently
                    // and look like the owner's. Replace it if the release's text differs too.
                    is_changed
                        && is_there
                        && version_change.is_other_server
                        && before.contains_key(key)
                        && key.kind == ObjectKind::Policy
                }
            };

            let is_restored = !is_there && is_needed(key);
            if is_restored {
                restored.push(key);
            } else if !is_replaced {
                changes.kept.insert(key.clone());
            }
            if is_changed || is_restored {
                changes.contested.push(key.clone());
            }
        }

        changes.keep_whole_attachments(expected);
        OwnChanges { found, ..changes }
    }

    /// The triggers of one feature on one table must share their JSON argument. If one of them is
    /// kept, keep the others too, so that the release neither adds nor replaces any of them.
    fn keep_whole_attachments(&mut self, expected: &SchemaDescription) {
        let calls = expected
            .of_kind(ObjectKind::Trigger)
            .filter_map(|(key, definition)| {
                Some((
                    key,
                    (&key.relation, TriggerText::parse(definition)?.literal),
                ))
            });
        let calls: Vec<_> = calls
            .filter(|(_, (_, argument))| argument.contains('{'))
            .collect();

        let changed = calls.iter().filter(|(key, _)| self.kept.contains(key));
        let changed: Vec<_> = changed.map(|(_, attachment)| *attachment).collect();
        for (key, attachment) in calls {
            if changed.contains(&attachment) {
                self.kept
                    .extend([key.clone(), key.as_kind(ObjectKind::TriggerState)]);
            }
        }
    }

    /// Returns the kept triggers and grants to their state before the upgrade. The module's
    /// statements may have recreated or enabled a trigger, or granted a revoked privilege again.
    pub fn restore_kept(
        &self,
        schema: &str,
        expected: &SchemaDescription,
        describe_now: impl Fn() -> SchemaDescription,
    ) {
        let is_at_risk = |key: &&FactKey| {
            matches!(
                key.kind,
                ObjectKind::Trigger | ObjectKind::TriggerState | ObjectKind::Grant
            )
        };
        let mut keys: Vec<_> = self.kept.iter().filter(is_at_risk).collect();
        if keys.is_empty() {
            return;
        }

        // The owner's version of a create call may have made additional triggers, which the
        // module's version has just dropped. Restore those too.
        let wanted = expected.index();
        let recorded = objects(schema, ObjectOrigin::Module);
        let tables: Vec<_> = keys
            .iter()
            .filter(|key| key.kind == ObjectKind::Trigger)
            .map(|key| &key.relation)
            .collect();
        let recorded = recorded.index();
        let triggers = self.found.of_kind(ObjectKind::Trigger).map(|(key, _)| key);
        keys.extend(triggers.filter(|key| {
            tables.contains(&&key.relation)
                && !wanted.contains_key(key)
                && !recorded.contains_key(key)
        }));

        let before = self.found.index();

        // CREATE OR REPLACE TRIGGER enables a trigger, so restore the definitions first and the
        // enabled or disabled states afterwards.
        for is_state in [false, true] {
            let now = describe_now();
            let now = now.index();
            for key in keys
                .iter()
                .filter(|key| (key.kind == ObjectKind::TriggerState) == is_state)
            {
                if let Some(statement) =
                    reversal(key, before.get(key).copied(), now.get(key).copied())
                {
                    in_schema(schema, || run(&statement, &[]));
                }
            }
        }
    }

    /// Warns of each object that both the owner and the release have changed, or that the owner
    /// dropped and the upgrade has created again. Says whose version the schema now has.
    pub fn warn(&self, module: &str, schema: &str) {
        for key in &self.contested {
            let warning = if self.kept.contains(key) {
                error::module::own_change_kept(&key.to_string(), module, schema)
            } else {
                error::module::own_change_replaced(&key.to_string(), schema)
            };
            warning.report(PgLogLevel::WARNING);
        }
    }
}

/// Checks whether `key` grants a function that has gained arguments, such as `check_in(text, uuid)`,
/// to a role from which the owner has revoked the former `check_in(text)`.
fn is_revoked_from_predecessor(
    key: &FactKey,
    recorded: &SchemaDescription,
    found: &SchemaDescription,
) -> bool {
    if key.kind != ObjectKind::FunctionGrant || recorded.get(key).is_some() {
        return false;
    }

    recorded.of_kind(key.kind).any(|(former, _)| {
        let start = former.relation.trim_end_matches(')');
        former.name == key.name && key.relation.starts_with(start) && found.get(former).is_none()
    })
}

/// Checks whether the object `key` belongs to the table or column `whole`, and so was dropped with
/// it, like an index on a dropped column.
fn is_part_of(whole: &FactKey, key: &FactKey, definition: &str) -> bool {
    whole.relation == key.relation
        && match whole.kind {
            ObjectKind::Table => true,
            ObjectKind::Column => key.name == whole.name || mentions(definition, &whole.name),
            _ => false,
        }
}

/// Returns the statement that changes an object from its definition `now` back to `before`. An
/// argument is `None` if the object was missing at that time.
fn reversal(key: &FactKey, before: Option<&str>, now: Option<&str>) -> Option<String> {
    match (before, now) {
        _ if before == now => None,
        (None, now) => statements::removal(key, now?),
        (Some(definition), _) if key.kind == ObjectKind::Trigger => Some(format!(
            "CREATE OR REPLACE TRIGGER {}{definition}",
            quote_ident(&key.name)
        )),
        (Some(definition), now) => statements::repair(&Difference {
            key: key.clone(),
            what: Deviation::Changed,
            expected: Some(definition.to_owned()),
            actual: Some(now?.to_owned()),
        }),
    }
}
