//! Finds the arguments and expressions that name one of many objects. Both sides are split into terms, which meet in a set.
//!
//! A backend reads the triggers' arguments at its first DDL. After that it reads only those of tables that have changed.

use crate::attachment::feature::Engine;
use crate::attachment::trigger::{self, Trigger};
use crate::engines;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{invalidation, scan};
use pgrx::pg_sys::Oid;
use rustc_hash::{FxHashMap, FxHashSet};
use serde_json::Value;
use std::cell::Cell;

/// The terms by which an argument can name the objects.
#[derive(Default)]
pub struct Mentions {
    qualified: FxHashSet<String>,
    relations: Vec<(Oid, RelationName)>,
}

impl Mentions {
    /// Each of `others` is a type as `schema.type`, a schema as `schema.`, or a function as `.function(`.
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

    /// Returns the tables whose triggers may name one of the objects, some of them more than once. With `are_bare`, it asks
    /// only the engines that can name a table without triggers.
    pub fn tables(&self, lack_triggers: bool) -> Vec<Oid> {
        // An ERROR leaves the cell empty, so the next call reads all arguments again.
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

/// The index keeps the terms of dropped triggers, so it is built anew after this many changes of tables.
const MOST_UPDATES: usize = 20_000;

#[derive(Default)]
struct TermIndex {
    /// The tables whose arguments have had a term, each with `uses_tables_without_triggers` of the engine.
    tables: FxHashMap<String, FxHashSet<(Oid, bool)>>,
    /// It covers only the engines that can name a table without triggers.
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

    /// Leaves out the tables of other tenants. A bare name means a relation in the table's own schema, one in a schema that
    /// the argument names, or a side table that is bound to the table.
    fn with_unqualified_name(&self, relation: Oid, name: &RelationName) -> Vec<&(Oid, bool)> {
        // An engine may name several relations by the stem of `<stem>_<part>`.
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

/// Returns the triggers of distinct tables, without those that stem from a partitioned table above.
pub fn originals_on(tables: &[Oid]) -> Vec<Trigger> {
    trigger::originals_on(tables, &functions(|engine| engine.is_copied_to_partitions))
}

fn functions(is_meant: fn(&Engine) -> bool) -> Vec<&'static str> {
    let meant = engines::all().into_iter().filter(|engine| is_meant(engine));
    meant.flat_map(|engine| engine.functions).copied().collect()
}

/// Returns `schema.name` and `schema.` for each qualified name, and also `.name(` for a function.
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

/// Returns the length of the name with which the bytes begin, as `quote_ident` writes it. They may come in reverse.
fn name_length(bytes: impl Iterator<Item = u8>) -> usize {
    let mut is_quoted = false;
    let belongs = |byte: &u8| {
        is_quoted ^= *byte == b'"';
        is_quoted || byte.is_ascii_alphanumeric() || b"_\"".contains(byte)
    };
    bytes.take_while(belongs).count()
}
