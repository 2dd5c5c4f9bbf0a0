//! Describes a schema as a list of facts, so that two schemas can be compared. A *fact* is one
//! object, such as a column, policy or grant, with its definition as PostgreSQL prints it.
//!
//! For example, the column `name text NOT NULL` gives two facts: one of the kind `column` with the
//! definition `text`, and one of the kind `not null`.

use super::kind::ObjectKind;
use crate::error;
use crate::installer::placeholders::{SchemaNames, search_path};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Cursor, Record};
use crate::text::template;
use pgrx::prelude::*;
use rustc_hash::FxHashSet;
use std::collections::HashMap;

/// Identifies a fact. `relation` is empty for a function or type, and is the function's signature
/// for a function grant. `name` is empty for a table or view itself, and for what a table has only
/// once, such as row-level security.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FactKey {
    pub kind: ObjectKind,
    /// True if the object is in the module's internal schema, `<schema>_private`.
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
    /// Returns the key which records that the schema existed before its module, so that
    /// `remove_module` does not drop it.
    pub fn schema() -> FactKey {
        FactKey::of(ObjectKind::Schema, "", "")
    }

    /// Returns the key of an object outside `<schema>_private`.
    pub fn of(kind: ObjectKind, relation: &str, name: &str) -> FactKey {
        FactKey {
            kind,
            is_private: false,
            relation: relation.to_owned(),
            name: name.to_owned(),
        }
    }

    /// Returns the key of another fact about the same object, such as a column's default.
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

/// The facts of a schema. [`describe`] orders them so that they can be repaired in sequence: for
/// example, tables before columns, and columns before constraints.
#[derive(Clone, Debug, Default)]
pub struct SchemaDescription {
    pub facts: Vec<(FactKey, String)>,
}

/// The relations and functions that a change may have altered, whose facts must be read again.
pub enum Touched {
    All,
    Named(Vec<String>),
}

impl SchemaDescription {
    /// Reads the facts of the touched objects from the catalog again, and keeps the other facts.
    /// That is faster than describing the whole schema.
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

    /// Returns the facts whose keys are not in `other`. Definitions are not compared.
    pub fn without(self, other: &SchemaDescription) -> SchemaDescription {
        let others = other.index();
        let facts = self.facts.into_iter();
        SchemaDescription {
            facts: facts.filter(|(key, _)| !others.contains_key(key)).collect(),
        }
    }

    /// Replaces the schema name `from` with `to` in all facts. `from` must need quotes, so that its
    /// uses as an identifier can be distinguished from its uses as text, as in a trigger's name.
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

/// Describes `schema` and `<schema>_private`, with unqualified names for the objects in them. A
/// missing schema has no facts. Needs no transaction ID, so it works on a standby.
pub fn describe(schema: &str) -> SchemaDescription {
    facts(schema, None)
}

/// Runs `describe.sql`. With `names`, the result has the facts of these relations and functions,
/// but may also have others.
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

    // PostgreSQL omits the schema from a printed name if the search path finds it, so fetch with
    // the module's path. Open the cursor before setting that path, so that no operator in the
    // module's schema can replace a built-in one.
    let sql = query::with_triggers(include_str!("describe.sql"));
    let mut cursor = Cursor::open(&sql, &[namespaces.into(), names.into()]);
    let mut facts = Vec::new();
    with_settings(&by_name, || {
        cursor.fetch(u32::MAX, |row| facts.push(FactKey::read(row)))
    });
    SchemaDescription { facts }
}
