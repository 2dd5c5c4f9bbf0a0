//! Finds the tables whose trigger arguments may reference the objects that a DDL statement changes.
//!
//! The JSON argument of a rollup on `likes` contains `public.posts`. Each string in an argument is
//! split into *terms*, here `public.posts` and `public.`, and an in-memory index maps each term to
//! `likes`. `ALTER TABLE posts` then needs only a lookup. The caller filters out false matches.
//!
//! A backend builds the index at its first DDL, and then rereads only the tables that have changed.
//! Most features reference only tables that have a trigger of the extension. For DDL on other
//! tables, a *partial* index of the features with `uses_tables_without_triggers` is enough.

use crate::attachment::feature::Engine;
use crate::attachment::trigger::{self, Trigger};
use crate::engines;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{invalidation, scan};
use pgrx::pg_sys::Oid;
use rustc_hash::{FxHashMap, FxHashSet};
use serde_json::Value;
use std::cell::Cell;

/// The terms to search for: the names of the objects that one DDL statement affects.
#[derive(Default)]
pub struct Mentions {
    qualified: FxHashSet<String>,
    relations: Vec<(Oid, RelationName)>,
}

impl Mentions {
    /// `others` are the terms for objects other than relations: `public.mood` for a type, `public.`
    /// for a schema, and `.is_visible(` for a function.
    pub fn of(relations: &[Oid], others: Vec<String>) -> Mentions {
        let relations: Vec<_> = relations
            .iter()
            .filter_map(|one| Some((*one, RelationName::of(*one)?)))
            .collect();
        let names = relations.iter().map(|(_, name)| name.to_string());
        Mentions {
            qualified: names.chain(others).collect(),
            relations,
        }
    }

    pub fn are_in_sql(&self, sql: &str) -> bool {
        terms_of(sql).any(|term| self.qualified.contains(term))
    }

    /// Returns the tables whose trigger arguments may reference one of the objects, possibly with
    /// duplicates. If the objects `lack_triggers`, only the features with
    /// `uses_tables_without_triggers` are searched.
    pub fn tables(&self, lack_triggers: bool) -> Vec<Oid> {
        // Take the index out of its cell, so that an ERROR discards a half-updated index and the
        // next call rebuilds it.
        let index = TermIndex::updated(INDEX.take(), lack_triggers);
        let qualified = self.qualified.iter().flat_map(|term| index.with(term));
        let found = qualified.chain(
            self.relations
                .iter()
                .flat_map(|(relation, name)| index.with_unqualified_name(*relation, name)),
        );
        let found = found.filter(|(table, uses_triggerless)| {
            (*uses_triggerless || !lack_triggers) && !lookup::is_of_other_session(*table)
        });
        let tables = found.map(|(table, _)| *table).collect();
        INDEX.set(Some(index));
        tables
    }
}

backend_state! {
    static INDEX: Cell<Option<TermIndex>> = const { Cell::new(None) };
}

/// Updates never remove the terms of dropped triggers, so the index is rebuilt after this many
/// table changes.
const MOST_UPDATES: usize = 20_000;

#[derive(Default)]
struct TermIndex {
    /// Maps a term to the tables whose trigger arguments contain or once contained it. The boolean
    /// is `uses_tables_without_triggers` of the trigger's feature.
    tables: FxHashMap<String, FxHashSet<(Oid, bool)>>,
    /// The index covers only the features with `uses_tables_without_triggers`.
    is_partial: bool,
    updates: usize,
}

impl TermIndex {
    fn updated(known: Option<TermIndex>, is_partial: bool) -> TermIndex {
        let known =
            known.filter(|known| known.updates < MOST_UPDATES && (is_partial || !known.is_partial));
        if let Some((mut index, changed)) = known.zip(invalidation::take_changed_tables()) {
            index.updates += changed.len();
            index.add(&changed);
            return index;
        }

        let mut index = TermIndex {
            is_partial,
            ..TermIndex::default()
        };
        index.add(&if is_partial {
            trigger::tables_calling(&functions(|engine| engine.uses_tables_without_triggers))
        } else {
            trigger::tables()
        });
        index
    }

    fn with(&self, term: &str) -> impl Iterator<Item = &(Oid, bool)> + use<'_> {
        self.tables.get(term).into_iter().flatten()
    }

    /// Returns the tables whose arguments may reference `relation` without its schema, such as
    /// `audit_log`. Every tenant's schema may have a relation of that name. So a table counts only
    /// if it is in the relation's schema, if its argument has that schema as a separate string, as
    /// in `"schema": "tenant1"`, or if `relation` is one of its internal tables.
    fn with_unqualified_name(&self, relation: Oid, name: &RelationName) -> Vec<&(Oid, bool)> {
        // A benchmark stores only `pay` for its relations `pay_source`, `pay_blocks` and so on. So
        // also search for the name without its last suffix.
        let stem = name.relation.rsplit_once('_').map(|(stem, _)| stem);
        let terms = stem.into_iter().chain([name.relation.as_str()]);
        let mut found: Vec<_> = terms.flat_map(|term| self.with(term)).collect();
        if !found.is_empty() {
            let schema = lookup::schema(relation);
            let whole = scan::owning_relation(relation);
            let naming_schema = self.tables.get(&name.schema);
            found.retain(|entry| {
                lookup::schema(entry.0) == schema
                    || whole == Some(entry.0)
                    || naming_schema.is_some_and(|all| all.contains(entry))
            });
        }
        found
    }

    fn add(&mut self, tables: &[Oid]) {
        let triggerless_functions = functions(|engine| engine.uses_tables_without_triggers);
        let mut triggers = originals_on(tables);
        triggers.dedup_by(|one, other| {
            (one.table, &one.function, &one.argument)
                == (other.table, &other.function, &other.argument)
        });

        for trigger in triggers {
            let uses_triggerless = triggerless_functions.contains(&trigger.function.as_str());
            if (uses_triggerless || !self.is_partial)
                && let Ok(argument) = serde_json::from_str(&trigger.argument)
            {
                self.add_value(&argument, (trigger.table, uses_triggerless));
            }
        }
    }

    fn add_value(&mut self, value: &Value, entry: (Oid, bool)) {
        match value {
            Value::String(text) => {
                for term in terms_of(text).chain([text.as_str()]) {
                    self.tables
                        .entry(term.to_owned())
                        .or_default()
                        .insert(entry);
                }
            }
            Value::Array(all) => all.iter().for_each(|one| self.add_value(one, entry)),
            Value::Object(all) => all.values().for_each(|one| self.add_value(one, entry)),
            _ => (),
        }
    }
}

/// Returns the extension's triggers on the tables, except those that a partition has inherited or
/// copied from its partitioned table. `tables` must have no duplicates.
pub fn originals_on(tables: &[Oid]) -> Vec<Trigger> {
    trigger::originals_on(tables, &functions(|engine| engine.is_copied_to_partitions))
}

fn functions(is_meant: fn(&Engine) -> bool) -> Vec<&'static str> {
    let meant = engines::all().into_iter().filter(|engine| is_meant(engine));
    meant.flat_map(|engine| engine.functions).copied().collect()
}

/// Returns the terms of each qualified name in `sql`. The call `app.score(x)` yields `app.score`,
/// `app.` and `.score(`; a name that is not followed by `(` yields only the first two.
fn terms_of(sql: &str) -> impl Iterator<Item = &str> {
    sql.match_indices('.').flat_map(|(dot, _)| {
        let start = dot - name_length(sql[..dot].bytes().rev());
        let end = dot + 1 + name_length(sql[dot + 1..].bytes());
        let call = sql.get(dot..=end).filter(|call| call.ends_with('('));
        [&sql[start..end], &sql[start..=dot]]
            .into_iter()
            .chain(call)
    })
}

/// Returns the length of the identifier at the start of `bytes`, including any quotes. It also
/// works on reversed bytes, to measure the identifier before a dot.
fn name_length(bytes: impl Iterator<Item = u8>) -> usize {
    let mut is_quoted = false;
    let belongs = |byte: &u8| {
        is_quoted ^= *byte == b'"';
        is_quoted || byte.is_ascii_alphanumeric() || b"_\"".contains(byte)
    };
    bytes.take_while(belongs).count()
}
