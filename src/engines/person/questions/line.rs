//! A *line* of the statement that `doctor()` prints, such as `('public.items, public.notes',
//! 'order_id', NULL, 'child of orders')`, asks for one decision about the rows of some tables. An
//! [`Offer`] is one column that a line can propose for its table.

use crate::attachment::secrets::table_looks_secret;
use crate::attachment::table::Table;
use crate::engines::person::map::column_names::refers_plainly_to;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet};

/// Separates the keys among which the reader must choose, as in `sender_id or recipient_id`.
pub const ALTERNATIVE: &str = " or ";

#[derive(Clone, Copy, PartialEq)]
pub enum OfferKind {
    /// A key to people, such as `letters.sender_id`, or a column that looks like one.
    Party,
    /// A key to `auth.users`, which the answers for its table's other keys do not settle.
    Account,
    /// A key to a row of this parent table, such as `media.post_id`.
    Child(Oid),
    /// A key from this table that references the row, as `posts.poll_id` does for `polls`.
    Referencing(Oid),
}

/// The order in which a line proposes the columns of its table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Preference {
    OwningKey,
    /// A key to or from another table, which is this many steps away from the person.
    Related(usize),
    /// A key like `updated_by`.
    ActingKey,
}

pub struct Offer {
    pub kind: OfferKind,
    pub table: Table,
    /// A column of `table`, except for [`OfferKind::Referencing`].
    pub column: ColumnRef,
    /// The number decides between columns of equal preference. The lowest is proposed.
    pub rank: (Preference, usize),
    pub note: String,
}

impl Offer {
    /// Offers a column that contains a person's id or name.
    pub fn of_key(link: &Link, kind: OfferKind, note: &str) -> Offer {
        let preference = if link.is_acting() {
            Preference::ActingKey
        } else {
            Preference::OwningKey
        };
        Offer {
            kind,
            table: link.table.clone(),
            column: link.column.clone(),
            rank: (preference, 0),
            note: note.to_owned(),
        }
    }

    /// Returns the argument `column_name` of `declare_rows`.
    pub fn column_name(&self) -> String {
        match Table::of(self.column.table) {
            Some(other) if other.oid != self.table.oid => {
                format!("{}.{}", other.name, self.column.name)
            }
            _ => self.column.name.clone(),
        }
    }

    /// Returns the table through which the column leads to a person, unless it does so directly.
    fn parent(&self) -> Option<Oid> {
        match self.kind {
            OfferKind::Party | OfferKind::Account => None,
            OfferKind::Child(table) | OfferKind::Referencing(table) => Some(table),
        }
    }
}

/// What the tables of one line have in common.
#[derive(Clone, PartialEq)]
enum Topic {
    Keys {
        names: BTreeSet<String>,
        has_choice: bool,
        note: String,
    },
    Below {
        parents: Box<Topic>,
        is_optional: bool,
    },
    Table(Oid),
    ReferencedBy(Oid),
    AnyTable,
}

/// A statement with more lines than this is arranged again, with [`Grouping::Coarse`].
const MOST_FINE_LINES: usize = 20;

#[derive(Clone, Copy, PartialEq)]
enum Grouping {
    Fine,
    /// Also combines the children of all answered tables, all optional children, the tables that one
    /// table references, and those with `user_id` beside another key.
    Coarse,
}

/// Each element has the offers for one table, beginning with the proposed one. Parents come first.
pub struct Line<'a>(Vec<Vec<&'a Offer>>);

impl<'a> Line<'a> {
    pub fn all(offers: impl Iterator<Item = &'a Offer>) -> Vec<Line<'a>> {
        let mut by_table = BTreeMap::<_, Vec<&Offer>>::new();
        for offer in offers {
            let account_key = (offer.kind == OfferKind::Account).then_some(&offer.column.name);
            let own = by_table.entry((offer.table.name.to_string(), account_key));
            let own = own.or_default();
            // Two tables of people can raise the same question.
            if own.iter().all(|other| other.column != offer.column) {
                own.push(offer);
            }
        }
        let mut tables: Vec<_> = by_table.into_values().collect();
        for offers in &mut tables {
            offers.sort_by_cached_key(|offer| (offer.rank, offer.column_name()));
        }

        let lines = Line::group(tables.clone(), Grouping::Fine);
        if lines.len() <= MOST_FINE_LINES {
            return lines;
        }
        Line::group(tables, Grouping::Coarse)
    }

    fn group(mut tables: Vec<Vec<&'a Offer>>, grouping: Grouping) -> Vec<Line<'a>> {
        let mut topics = Vec::<(Oid, Topic)>::new();
        let mut lines = Vec::<(Topic, Line)>::new();
        while !tables.is_empty() {
            let waits = |offers: &Vec<&Offer>| {
                let mut open = tables.iter();
                open.any(|other| offers[0].parent() == Some(other[0].table.oid))
            };
            // In a cycle, each table waits for its parent.
            let next = tables.iter().position(|offers| !waits(offers));
            let offers = tables.remove(next.unwrap_or_default());

            let topic = topic(&offers, &topics, grouping);
            topics.push((offers[0].table.oid, topic.clone()));
            match lines.iter_mut().find(|(known, _)| *known == topic) {
                Some((_, line)) => line.0.push(offers),
                None => lines.push((topic, Line(vec![offers]))),
            }
        }
        lines.into_iter().map(|(_, line)| line).collect()
    }

    pub fn offers(&self) -> impl Iterator<Item = &'a Offer> {
        self.0.iter().flatten().copied()
    }

    pub fn tables(&self) -> Vec<String> {
        self.0
            .iter()
            .map(|one| one[0].table.name.to_string())
            .collect()
    }

    /// Returns the column for each table. It lists all keys to people if there are several, because
    /// the wrong one could tell a user who has blocked her.
    pub fn columns(&self) -> Vec<String> {
        let is_party = |offer: &&Offer| offer.kind == OfferKind::Party;
        let mut parties = Vec::new();
        for offers in self.0.iter().filter(|offers| is_party(&offers[0])) {
            parties.extend(offers.iter().copied().filter(is_party));
        }
        parties.sort_by_key(|offer| (offer.rank, &offer.column.name));
        let mut names: Vec<_> = parties.iter().map(|one| one.column.name.as_str()).collect();
        names.dedup();

        let column = |offers: &Vec<&Offer>| match offers[0].kind {
            OfferKind::Party => names.join(ALTERNATIVE),
            _ => offers[0].column_name(),
        };
        self.0.iter().map(column).collect()
    }

    /// Describes the keys, and lists the others that the reader may put in their place.
    pub fn note(&self) -> String {
        let first = &self.0[0];
        let mut notes = Vec::new();
        for offer in self.0.iter().map(|offers| offers[0]) {
            let is_below = self
                .offers()
                .any(|one| offer.parent() == Some(one.table.oid));
            if (notes.is_empty() || !is_below) && !notes.contains(&offer.note) {
                notes.push(offer.note.clone());
            }
        }
        if table_looks_secret(&first[0].table) {
            notes.push("looks secret".to_owned());
        }
        if first[0].kind == OfferKind::Party && parties(first).count() > 1 {
            notes.push("keep one column".to_owned());
        }

        for offers in &self.0 {
            for other in &offers[1..] {
                let name = other.column_name();
                match other.kind {
                    OfferKind::Party if offers[0].kind == OfferKind::Party => (),
                    _ if self.0.len() == 1 => notes.push(format!("or {name}")),
                    OfferKind::Party => notes.push(format!("or {name} of {}", other.table.name)),
                    _ => (),
                }
            }
        }
        notes.retain(|note| !note.is_empty());
        notes.join(", ")
    }
}

fn parties<'a>(offers: &[&'a Offer]) -> impl Iterator<Item = &'a Offer> {
    let offers = offers.iter().copied();
    offers.filter(|offer| offer.parent().is_none())
}

/// Decides with which tables this one shares its line. `known` has the topics of earlier tables.
fn topic(offers: &[&Offer], known: &[(Oid, Topic)], grouping: Grouping) -> Topic {
    let is_coarse = grouping == Grouping::Coarse;
    let proposed = offers[0];
    let table = &proposed.table;
    match proposed.kind {
        _ if table_looks_secret(table) => Topic::Table(table.oid),
        OfferKind::Referencing(other) if is_coarse => Topic::ReferencedBy(other),
        OfferKind::Referencing(_) => Topic::Table(table.oid),
        OfferKind::Party | OfferKind::Account => {
            // Tables with `created_by` share a line, whether their second key is `updated_by` or
            // `deleted_by`. But one with a single key has another line, which proposes that key.
            let best = parties(offers).filter(|offer| offer.rank == proposed.rank);
            let mut names: BTreeSet<_> = best.map(|offer| offer.column.name.clone()).collect();
            let is_usual = |name: &String| refers_plainly_to(name, "users");
            if is_coarse && names.iter().any(is_usual) {
                names.retain(is_usual);
            }
            let has_choice = parties(offers).count() > 1;
            Topic::Keys {
                names,
                has_choice,
                note: if has_choice {
                    String::new()
                } else {
                    proposed.note.clone()
                },
            }
        }
        OfferKind::Child(parent) => {
            let above = known.iter().find(|(other, _)| *other == parent);
            let is_subtype = table.primary_key() == [proposed.column.name.as_str()];
            let is_optional = proposed.rank.1 > 0;
            let is_secret = Table::of(parent).is_some_and(|parent| table_looks_secret(&parent));
            match above.map(|(_, topic)| topic.clone()) {
                Some(topic) if is_subtype && !is_secret => topic,
                Some(topic @ Topic::Below { .. }) if !is_optional => topic,
                above => Topic::Below {
                    parents: Box::new(match above {
                        _ if is_coarse && is_optional => Topic::AnyTable,
                        None if is_coarse && !is_secret => Topic::AnyTable,
                        above => above.unwrap_or(Topic::Table(parent)),
                    }),
                    is_optional,
                },
            }
        }
    }
}
