//! Describes the objects of a schema as facts, so that two schemas can be compared.

use super::kind::ObjectKind;
use crate::error;
use crate::installer::topics::placeholders::{SchemaNames, search_path};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Cursor, Record};
use crate::text::template;
use pgrx::prelude::*;
use rustc_hash::FxHashSet;
use std::collections::HashMap;

/// `relation` is empty for what belongs to no relation; `name` for what a relation has but once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FactKey {
    pub kind: ObjectKind,
    /// True if the object lies in the module's private schema.
    pub is_private: bool,
    pub relation: String,
    pub name: String,
}

impl std::fmt::Display for FactKey {
    fn fmt(&self, formatter: &mut std::fmt::Formatter) -> std::fmt::Result {
        let kind = self.kind.to_string();
        let words = [&kind, &self.relation, &self.name].map(String::as_str);
        let words: Vec<_> = words.into_iter().filter(|word| !word.is_empty()).collect();
        formatter.write_str(&words.join(" "))
    }
}

impl FactKey {
    /// Stands for a schema that was there before its module.
    pub fn schema() -> FactKey {
        FactKey::of(ObjectKind::Schema, "", "")
    }

    /// Returns the key of an object that is not private.
    pub fn of(kind: ObjectKind, relation: &str, name: &str) -> FactKey {
        FactKey {
            kind,
            is_private: false,
            relation: relation.to_owned(),
            name: name.to_owned(),
        }
    }

    /// Returns the key of another fact about the same object.
    pub fn as_kind(&self, kind: ObjectKind) -> FactKey {
        FactKey {
            kind,
            ..self.clone()
        }
    }

    /// Returns the name of the relation or function that the fact is about, without arguments.
    pub fn bare_name(&self) -> &str {
        let name = if self.relation.is_empty() {
            &self.name
        } else {
            &self.relation
        };
        name.split('(').next().unwrap_or_default()
    }

    /// Reads a fact from a row of kind, relation, name, definition and is_private.
    pub fn read(row: &Record) -> (FactKey, String) {
        let text = |column: usize| row.value::<String>(column);
        let kind = text(1);
        let key = FactKey {
            kind: ObjectKind::named(&kind)
                .unwrap_or_else(|| error::raise(error::module::unknown_kind(&kind))),
            is_private: row.value(5),
            relation: text(2),
            name: text(3),
        };
        (key, text(4))
    }
}

/// Facts in the order a person reads them, which is also the order in which they can be repaired.
#[derive(Clone, Debug, Default)]
pub struct SchemaDescription {
    pub facts: Vec<(FactKey, String)>,
}

/// The relations and functions that a change can reach.
pub enum Touched {
    All,
    Named(Vec<String>),
}

impl SchemaDescription {
    /// Describes the touched objects again, and keeps the other facts. That is faster than to describe the whole schema.
    pub fn refreshed(&self, schema: &str, touched: &Touched) -> SchemaDescription {
        let names = match touched {
            Touched::All => return describe(schema),
            Touched::Named(names) if names.is_empty() => return self.clone(),
            Touched::Named(names) => names,
        };
        let wanted = FxHashSet::from_iter(names.iter().map(String::as_str));
        let is_touched = |key: &FactKey| wanted.contains(key.bare_name());
        let kept = self
            .facts
            .iter()
            .filter(|(key, _)| !is_touched(key))
            .cloned();
        let new = facts(schema, Some(names.clone())).facts.into_iter();
        SchemaDescription {
            facts: kept.chain(new.filter(|(key, _)| is_touched(key))).collect(),
        }
    }

    pub fn index(&self) -> HashMap<&FactKey, &str> {
        self.facts
            .iter()
            .map(|(key, definition)| (key, definition.as_str()))
            .collect()
    }

    pub fn get(&self, key: &FactKey) -> Option<&str> {
        let fact = self.facts.iter().find(|(other, _)| other == key);
        fact.map(|(_, definition)| definition.as_str())
    }

    pub fn of_kind(&self, kind: ObjectKind) -> impl Iterator<Item = &(FactKey, String)> {
        self.facts.iter().filter(move |(key, _)| key.kind == kind)
    }

    /// The facts about what `other` says nothing of.
    pub fn without(self, other: &SchemaDescription) -> SchemaDescription {
        let others = other.index();
        let facts = self.facts.into_iter();
        SchemaDescription {
            facts: facts.filter(|(key, _)| !others.contains_key(key)).collect(),
        }
    }

    /// The same facts about a schema of another name. `from` must be a name that needs quotes, so
    /// that the identifier and the bare text, in a trigger's arguments say, can be told apart.
    pub fn renamed(self, from: &SchemaNames, to: &SchemaNames) -> SchemaDescription {
        let in_json = |identifier: &str| identifier.replace('"', "\\\"");
        let [old_private, new_private] = [from, to].map(|names| in_json(&names.private));
        let [old_identifier, new_identifier] = [from, to].map(|names| in_json(&names.identifier));
        let replace = |text: String, name: &str| {
            if text.contains(&from.raw) {
                template::substitute(
                    &text,
                    &[
                        (&from.private, &to.private),
                        (&from.identifier, &to.identifier),
                        (&old_private, &new_private),
                        (&old_identifier, &new_identifier),
                        (&from.raw, name),
                    ],
                )
            } else {
                text
            }
        };
        let bare = |text| replace(text, &to.raw);
        let literal = to.raw.replace('\'', "''");
        let definition = |text| replace(text, &literal);
        let facts = self
            .facts
            .into_iter()
            .map(|(key, text)| {
                let key = FactKey {
                    kind: key.kind,
                    is_private: key.is_private,
                    relation: bare(key.relation),
                    name: bare(key.name),
                };
                (key, definition(text))
            })
            .collect();
        SchemaDescription { facts }
    }
}

/// Describes a schema and its private schema; absent ones hold nothing. Takes no lock and no transaction id.
///
/// PostgreSQL leaves a name's schema out where search_path finds it. The query is planned before search_path
/// names the schema, so that no operator in the schema can take the place of PostgreSQL's own.
pub fn describe(schema: &str) -> SchemaDescription {
    facts(schema, None)
}

/// With `names`, it may leave out other relations and functions.
fn facts(schema: &str, names: Option<Vec<String>>) -> SchemaDescription {
    let namespaces = query::values::<pg_sys::Oid>(
        "SELECT oid FROM pg_namespace WHERE nspname IN ($1, $1 || '_private') ORDER BY nspname <> $1",
        &[schema.into()],
    );
    let path = search_path(schema);
    let by_name = [
        (c"search_path", path.as_str()),
        (c"quote_all_identifiers", "off"),
    ];

    // The query is parsed under the pinned path, but prints names relative to the module's schema.
    let sql = query::with_triggers(include_str!("describe.sql"));
    let mut cursor = Cursor::open(&sql, &[namespaces.into(), names.into()]);
    let mut facts = Vec::new();
    with_settings(&by_name, || {
        cursor.fetch(u32::MAX, |row| facts.push(FactKey::read(row)))
    });
    SchemaDescription { facts }
}
