//! The values that lead to a person's rows. They are kept by their origin and not by their link, so they outlast a rename
//! and a change of the map.

use crate::attachment::table::Table;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{LinkValue, ValuesByLink};
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashMap};

#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyOrigin {
    /// The columns at these indexes of the table's primary key.
    PrimaryKey(Vec<usize>),
    UniqueKey(Vec<String>),
    /// The keys of rows that were erased and stayed. Their column is NULL, so nothing else leads from their DELETE entry to the person.
    Outliving,
    /// The keys of rows that were erased, but for the entries from the time of another person.
    PartlyKept,
}

/// The keys of a person's rows, by table.
#[derive(Clone, Default)]
pub struct FoundKeys(pub HashMap<(Oid, KeyOrigin), BTreeSet<LinkValue>>);

impl FoundKeys {
    /// Takes the values of the `parent` links.
    pub fn of(links: &[Link], values: ValuesByLink) -> FoundKeys {
        let mut found = FoundKeys::default();
        for (link, values) in links.iter().zip(values) {
            if !values.is_empty()
                && let Some(origin) = origin(link)
            {
                found.add(origin, values);
            }
        }
        found
    }

    pub fn add(&mut self, origin: (Oid, KeyOrigin), values: impl IntoIterator<Item = LinkValue>) {
        self.0.entry(origin).or_default().extend(values);
    }

    /// Returns the keys of the rows of a table that are noted as outliving or partly kept.
    pub fn rows(&self, table: Oid, origin: KeyOrigin) -> Vec<String> {
        self.0
            .get(&(table, origin))
            .into_iter()
            .flatten()
            .flatten()
            .cloned()
            .collect()
    }

    pub fn with(mut self, other: &FoundKeys) -> FoundKeys {
        for (origin, values) in &other.0 {
            self.add(origin.clone(), values.iter().cloned());
        }
        self
    }

    pub fn without(mut self, known: &FoundKeys) -> FoundKeys {
        self.0.retain(|origin, values| {
            if let Some(known) = known.0.get(origin) {
                values.retain(|value| !known.contains(value));
            }
            !values.is_empty()
        });
        self
    }

    /// Adds the keys to the values of the links that refer to them.
    pub fn pass_to(&self, links: &[Link], values: &mut ValuesByLink) {
        for (link, values) in links.iter().zip(values) {
            let found = origin(link).and_then(|origin| self.0.get(&origin));
            values.extend(found.into_iter().flatten().cloned());
        }
    }
}

pub fn origin(link: &Link) -> Option<(Oid, KeyOrigin)> {
    let parent = link.parent.as_ref()?;
    let key = Table::of(parent.table)?.primary_key();
    let index = |column| key.iter().position(|name| name == column);
    let origin = match parent.referenced.iter().map(index).collect() {
        Some(indexes) => KeyOrigin::PrimaryKey(indexes),
        None => KeyOrigin::UniqueKey(parent.referenced.clone()),
    };
    Some((parent.table, origin))
}
