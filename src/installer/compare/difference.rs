//! Finds the objects of a module that are missing from its schema or defined differently there.
//! Objects that the application has added are ignored, except rewrite rules and grants on
//! `<schema>_private`.

use super::describe::{FactKey, SchemaDescription};
use super::kind::ObjectKind;
use super::{rollup_list, value_list};
use crate::attachment::module_base;
use crate::attachment::trigger_text::TriggerText;
use crate::engines::audit::spec::Recording;
use std::collections::{HashMap, HashSet};

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Deviation {
    Missing,
    Changed,
    OtherTriggerState,
    Extra,
}

impl Deviation {
    /// Returns the column `difference` of `verify_module`.
    pub fn name(self) -> &'static str {
        match self {
            Deviation::Missing => "missing",
            Deviation::Changed => "changed",
            Deviation::OtherTriggerState => "not enabled as defined",
            Deviation::Extra => "extra",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Difference {
    pub key: FactKey,
    pub what: Deviation,
    pub expected: Option<String>,
    pub actual: Option<String>,
}

/// If a table or view is missing, its objects of these kinds are not reported separately.
const OF_A_RELATION: &[ObjectKind] = &[
    ObjectKind::Column,
    ObjectKind::Default,
    ObjectKind::NotNull,
    ObjectKind::Constraint,
    ObjectKind::Index,
    ObjectKind::Trigger,
    ObjectKind::TriggerState,
    ObjectKind::RowSecurity,
    ObjectKind::Policy,
    ObjectKind::ReplicaIdentity,
    ObjectKind::Grant,
];

pub fn compare(expected: &SchemaDescription, actual: &SchemaDescription) -> Vec<Difference> {
    let there = actual.index();
    let mut missing: HashSet<(ObjectKind, &str, &str)> = HashSet::new();
    let mut differences = Vec::new();

    for (key, definition) in &expected.facts {
        let relation_missing = OF_A_RELATION.contains(&key.kind)
            && (missing.contains(&(ObjectKind::Table, &key.relation, ""))
                || missing.contains(&(ObjectKind::View, &key.relation, "")));
        let implied = match key.kind {
            ObjectKind::Default | ObjectKind::NotNull => {
                missing.contains(&(ObjectKind::Column, &key.relation, &key.name))
            }
            ObjectKind::TriggerState => {
                missing.contains(&(ObjectKind::Trigger, &key.relation, &key.name))
            }
            ObjectKind::FunctionGrant => {
                missing.contains(&(ObjectKind::Function, "", &key.relation))
            }

            // Never report a missing grant on the schema, because its owner decides who may use it.
            ObjectKind::SchemaGrant => true,
            // An upgrade skipped this index because its table is large. It is no difference, and
            // `status()` recommends building it.
            ObjectKind::UsefulIndex => true,
            _ => false,
        };
        if relation_missing || implied || has_object(key, definition, &there, actual) {
            continue;
        }

        let what = match there.get(key) {
            Some(_) if key.kind == ObjectKind::TriggerState => Deviation::OtherTriggerState,
            Some(_) => Deviation::Changed,
            None => {
                missing.insert((key.kind, &key.relation, &key.name));
                Deviation::Missing
            }
        };
        differences.push(Difference {
            key: key.clone(),
            what,
            expected: Some(definition.clone()),
            actual: there.get(key).map(|found| (*found).to_owned()),
        });
    }

    differences.extend(extras(expected, actual));
    differences
}

/// Checks whether `actual` has the object as `definition` describes it. A constraint or index may
/// have another name. `there` must be `actual.index()`.
pub fn has_object(
    key: &FactKey,
    definition: &str,
    there: &HashMap<&FactKey, &str>,
    actual: &SchemaDescription,
) -> bool {
    match there.get(key) {
        Some(found) => is_satisfied(key, definition, found),
        None => is_there_by_another_name(key, definition, actual),
    }
}

fn is_satisfied(key: &FactKey, wanted: &str, found: &str) -> bool {
    // A module may define a relaxed CHECK as NOT VALID, so that an upgrade needs no scan. Also
    // accept it if the application has validated it.
    found == wanted
        || wanted.strip_suffix(" NOT VALID") == Some(found)
        || match key.kind {
            ObjectKind::Constraint | ObjectKind::EnumType => value_list::extends(found, wanted),
            ObjectKind::Trigger => {
                rollup_list::extends(found, wanted)
                    || module_base::extends(found, wanted)
                    || excludes_only_secrets(found, wanted)
            }
            _ => false,
        }
}

/// Checks whether the audit trigger `found` is `wanted`, but excludes secret columns that the
/// application has added.
fn excludes_only_secrets(found: &str, wanted: &str) -> bool {
    let read = |text| {
        let trigger = TriggerText::parse(text)?;
        Some((
            trigger.head,
            trigger.argument::<Recording>(&["audit_record"])?,
        ))
    };
    let (Some((head, found)), Some((wanted_head, wanted))) = (read(found), read(wanted)) else {
        return false;
    };
    head == wanted_head && found.equals_apart_from_secrets(&wanted)
}

/// Checks whether the table has an equivalent constraint or index under another name. For example,
/// the application's `users_pk` is accepted in place of the module's `users_pkey`.
fn is_there_by_another_name(key: &FactKey, definition: &str, actual: &SchemaDescription) -> bool {
    if key.kind != ObjectKind::Constraint && key.kind != ObjectKind::Index {
        return false;
    }

    let nameless = |name: &str, definition: &str| match definition.split_once(" ON ") {
        Some((head, tail)) if key.kind == ObjectKind::Index => {
            format!("{} ON {tail}", head.replace(name, ""))
        }
        _ => definition.to_owned(),
    };
    let wanted = nameless(&key.name, definition);
    actual.of_kind(key.kind).any(|(other, found)| {
        other.relation == key.relation && is_satisfied(key, &wanted, &nameless(&other.name, found))
    })
}

/// Returns the additions that can bypass the module's protections: a rewrite rule on one of its
/// tables, which can redirect writes, and a grant on the schema `<schema>_private` to PUBLIC,
/// `anon`, `authenticated` or `service_role`.
fn extras(expected: &SchemaDescription, actual: &SchemaDescription) -> Vec<Difference> {
    let wanted = expected.index();
    let tables: HashSet<&str> = expected
        .of_kind(ObjectKind::Table)
        .map(|(key, _)| key.relation.as_str())
        .collect();
    let facts = actual.facts.iter().filter(|(key, _)| match key.kind {
        ObjectKind::Rule => tables.contains(key.relation.as_str()),
        ObjectKind::SchemaGrant => key.is_private,
        _ => false,
    });

    facts
        .filter(|(key, _)| !wanted.contains_key(key))
        .map(|(key, definition)| Difference {
            key: key.clone(),
            what: Deviation::Extra,
            expected: None,
            actual: Some(definition.clone()),
        })
        .collect()
}

/// Returns the facts of `recorded` about each table that the application seems to have replaced by
/// its own table of that name. Such a table lacks a recorded column, and has none of the recorded
/// policies and triggers.
pub fn replaced_tables(
    recorded: &SchemaDescription,
    found: &SchemaDescription,
) -> SchemaDescription {
    let there = found.index();
    let mut replaced = SchemaDescription::default();
    for (table, _) in recorded.of_kind(ObjectKind::Table) {
        let facts = recorded.facts.iter();
        let facts = facts.filter(|(key, _)| key.relation == table.relation);
        let lacks_column = facts
            .clone()
            .any(|(key, _)| key.kind == ObjectKind::Column && !there.contains_key(key));
        let is_in_use = facts.clone().any(|(key, _)| {
            matches!(key.kind, ObjectKind::Policy | ObjectKind::Trigger) && there.contains_key(key)
        });
        if there.contains_key(table) && lacks_column && !is_in_use {
            replaced.facts.extend(facts.cloned());
        }
    }
    replaced
}

#[cfg(test)]
mod comparing {
    use super::*;

    fn description(facts: &[(ObjectKind, &str, &str, &str)]) -> SchemaDescription {
        let facts = facts
            .iter()
            .map(|(kind, relation, name, definition)| {
                let key = FactKey {
                    kind: *kind,
                    is_private: false,
                    relation: (*relation).into(),
                    name: (*name).into(),
                };
                (key, (*definition).to_owned())
            })
            .collect();
        SchemaDescription { facts }
    }

    #[test]
    fn a_missing_table_is_named_once_and_not_its_columns() {
        let expected = description(&[
            (ObjectKind::Table, "t", "", "ordinary"),
            (ObjectKind::Column, "t", "a", "text"),
        ]);
        let found = compare(&expected, &description(&[]));
        assert_eq!(found.len(), 1);
        assert_eq!(
            (found[0].key.kind, found[0].what),
            (ObjectKind::Table, Deviation::Missing)
        );
    }

    #[test]
    fn objects_that_the_application_added_are_no_difference_but_a_rewrite_rule_is() {
        let expected = description(&[
            (ObjectKind::Table, "t", "", "ordinary"),
            (ObjectKind::Column, "t", "a", "text"),
        ]);
        let actual = description(&[
            (ObjectKind::Table, "t", "", "ordinary"),
            (ObjectKind::Table, "mine", "", "ordinary"),
            (ObjectKind::Column, "t", "a", "text"),
            (ObjectKind::Column, "t", "extra", "text"),
            (ObjectKind::Policy, "t", "mine", "permissive"),
            (ObjectKind::Grant, "t", "INSERT to anon", ""),
            (ObjectKind::Rule, "t", "swallow", "DO INSTEAD NOTHING"),
        ]);
        let found: Vec<_> = compare(&expected, &actual)
            .into_iter()
            .map(|found| found.key.name)
            .collect();
        assert_eq!(found, ["swallow"]);
    }

    #[test]
    fn an_equal_constraint_or_index_under_another_name_counts() {
        let expected = description(&[
            (ObjectKind::Constraint, "t", "t_pkey", "PRIMARY KEY (id)"),
            (
                ObjectKind::Index,
                "t",
                "t_a_idx",
                "CREATE INDEX t_a_idx ON t USING btree (a)",
            ),
        ]);
        let actual = description(&[
            (ObjectKind::Constraint, "t", "t_pk", "PRIMARY KEY (id)"),
            (
                ObjectKind::Index,
                "t",
                "other",
                "CREATE INDEX other ON t USING btree (a)",
            ),
        ]);
        assert_eq!(compare(&expected, &actual), []);
    }
}
