//! The keys of a person's rows that an erasure has found, such as the ids of their orders. Later
//! searches need them to find the orders' items, because the orders' audit log entries are erased.
//!
//! Keys are stored under the referenced table, `orders`, and not under the link `items.order_id`,
//! so they survive a rename and a change of the map.

use crate::attachment::table::Table;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, LinkValue, ValuesByLink};
use pgrx::pg_sys::Oid;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, HashMap};

#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyOrigin {
    /// The values are from these positions of the table's primary key: `[1, 0]` means
    /// `(id, tenant_id)` if the primary key is `(tenant_id, id)`.
    PrimaryKey(Vec<usize>),
    UniqueKey(Vec<String>),
    /// The primary keys of live rows whose log entries were erased, and which no longer reference
    /// the person, as after SET NULL. Deleting such a row later logs its values again, and only the
    /// stored key shows that this new entry is the person's.
    Outliving,
    /// The primary keys of rows whose log entries were erased only in part, for example because
    /// some belong to a previous owner. `verify_erasure` reports the remaining entries.
    PartlyKept,
    /// The live rows that still belonged to the person through this column, and whose entries with
    /// former personal values were erased. Those may have been the only entries that showed the
    /// owner. Each value is the row's primary key, and the time at which it became the person's.
    Surviving(String),
    /// The keys of rows that may be somebody else's, as a seller's deleted orders are the buyer's.
    /// They lead only to deleted rows.
    OtherParty(Box<KeyOrigin>),
}

impl KeyOrigin {
    pub fn of_other_party(self) -> KeyOrigin {
        KeyOrigin::OtherParty(Box::new(self))
    }
}

/// The key values of a person's rows, by table and kind of key, such as `(orders, PrimaryKey([0]))`
/// for order ids.
#[derive(Clone, Default)]
pub struct FoundKeys(pub HashMap<(Oid, KeyOrigin), BTreeSet<LinkValue>>);

impl FoundKeys {
    /// Stores the `values` of each link under its parent table: those of `items.order_id` under
    /// `orders`. Ignores links without a parent, which contain the person's own id.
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

    /// Adds the values that a search has found below links with another party.
    pub fn with_others(mut self, links: &[Link], of_others: ValuesByLink) -> FoundKeys {
        for ((table, origin), values) in FoundKeys::of(links, of_others).0 {
            self.add((table, origin.of_other_party()), values);
        }
        self
    }

    pub fn add(&mut self, origin: (Oid, KeyOrigin), values: impl IntoIterator<Item = LinkValue>) {
        self.0.entry(origin).or_default().extend(values);
    }

    /// Returns the keys stored for `table` and `origin` as a flat list. Use it for `Outliving` and
    /// `PartlyKept`, which store each row's primary key as a single string.
    pub fn rows(&self, table: Oid, origin: KeyOrigin) -> Vec<String> {
        self.0
            .get(&(table, origin))
            .into_iter()
            .flatten()
            .flatten()
            .cloned()
            .collect()
    }

    /// Returns the `Surviving` rows of a link by their primary keys.
    pub fn surviving(&self, link: &Link) -> HashMap<String, i64> {
        let origin = (
            link.table.oid,
            KeyOrigin::Surviving(link.column.name.clone()),
        );
        let mut rows = HashMap::new();
        for value in self.0.get(&origin).into_iter().flatten() {
            if let [key, since] = &value[..]
                && let Ok(since) = since.parse()
            {
                rows.insert(key.clone(), since);
            }
        }
        rows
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

    /// Returns the stored keys to search a link for: order ids, if it references `orders.id`. The
    /// first list has those of the person's own rows, and the second those with another party.
    pub fn for_link(&self, link: &Link) -> [Vec<&LinkValue>; 2] {
        let Some((table, origin)) = origin(link) else {
            return Default::default();
        };
        [origin.clone(), origin.of_other_party()]
            .map(|origin| self.0.get(&(table, origin)).into_iter().flatten().collect())
    }

    /// Adds the keys of the person's own rows to `values`, which is parallel to `links`, and returns
    /// those with another party.
    pub fn pass_apart(&self, links: &[Link], values: &mut ValuesByLink) -> ValuesByLink {
        let mut of_others = Vec::new();
        for (link, values) in links.iter().zip(values) {
            let [own, others] = self.for_link(link);
            values.extend(own.into_iter().cloned());
            of_others.push(others.into_iter().cloned().collect());
        }
        of_others
    }

    /// Adds all stored keys to `values`, for a search that erases nothing.
    pub fn pass_to(&self, links: &[Link], values: &mut ValuesByLink) {
        let of_others = self.pass_apart(links, values);
        search::merge(values, &of_others);
    }
}

fn origin(link: &Link) -> Option<(Oid, KeyOrigin)> {
    let parent = link.parent.as_ref()?;
    let key = Table::of(parent.table)?.primary_key();
    let index = |column| key.iter().position(|name| name == column);
    let origin = match parent.referenced.iter().map(index).collect() {
        Some(indexes) => KeyOrigin::PrimaryKey(indexes),
        None => KeyOrigin::UniqueKey(parent.referenced.clone()),
    };
    Some((parent.table, origin))
}
