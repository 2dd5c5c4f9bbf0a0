//! Decides which audit log entries of a row belong to the person who is being erased.
//!
//! A row's entries are erased with its last owner, except those from a time when it belonged to
//! another person who still exists. If Ann transfers an order to Bob, and Bob is deleted, the
//! entries from Ann's time are retained. An item's entry belongs to whoever owned its order at that
//! time.
//!
//! A *version* is one entry of a row, or the live row.

use super::discovery::Discovery;
use super::logged_rows::LoggedRows;
use super::queued::QueuedErasure;
use super::row_history::{HistoryVersion, RowHistory, history_at};
use super::unique_values::{self, ValuePeriod};
use crate::attachment::argument;
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::person::map;
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, LinkValue, Person, ValuesByLink};
use crate::engines::person::spec::{Holds, Id};
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use std::cell::{OnceCell, RefCell};
use std::collections::{HashMap, HashSet};

/// Who a link's value leads to: nobody, another person, or the `Person` being erased. If several
/// values give different results, the last variant wins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RowOwner {
    /// The value is NULL or was not logged, or it is the id of another person who no longer exists.
    Nobody,
    Other,
    Person,
}

/// Who owned a parent row at some time: either the answer, or the foreign keys to follow next.
enum ParentState {
    Known(RowOwner),
    /// The parent's own links must be followed, such as an order's `user_id`. Each element is the
    /// index of a link and its value at that time.
    Refers(Vec<(usize, LinkValue)>),
}

pub struct Attribution<'a> {
    discovery: &'a Discovery<'a>,
    values: &'a ValuesByLink,
    /// The primary key column of the table of people, such as `users.id`.
    people: &'a ColumnRef,
    existing: RefCell<HashMap<String, bool>>,
    /// A cache per link, for rows that are erased with the row that references them
    /// (`holds => 'owned'`), such as an order's address. It has the keys of those that another
    /// person's live row references too. Their entries are retained.
    shared: Vec<OnceCell<HashSet<LinkValue>>>,
    /// A cache per link of which parent row had each referenced value at which time. For example,
    /// two teams may have had the slug `acme` in turn.
    periods: Vec<OnceCell<HashMap<LinkValue, Vec<ValuePeriod>>>>,
    /// If `maintain()` repeats or resumes an erasure: the time at which the person was deleted or
    /// erased, for each of their stored parent keys, such as their team's slug. A team that took
    /// the slug afterwards is a different parent. Keyed by the link's index and the value.
    stored_at: HashMap<(usize, &'a LinkValue), i64>,
}

impl<'a> Attribution<'a> {
    pub fn new(
        discovery: &'a Discovery<'a>,
        values: &'a ValuesByLink,
        people: &'a ColumnRef,
        erasures: &[&'a QueuedErasure],
    ) -> Attribution<'a> {
        let mut stored_at = HashMap::new();
        for (link_index, link) in discovery.links.iter().enumerate() {
            for erasure in erasures {
                let at = erasure
                    .stamp
                    .as_ref()
                    .map_or(erasure.searched_at, |stamp| stamp.at);
                for value in erasure.parents.for_link(link).into_iter().flatten() {
                    let latest = stored_at.entry((link_index, value)).or_insert(at);
                    *latest = at.max(*latest);
                }
            }
        }

        Attribution {
            discovery,
            values,
            people,
            existing: RefCell::default(),
            shared: values.iter().map(|_| OnceCell::new()).collect(),
            periods: values.iter().map(|_| OnceCell::new()).collect(),
            stored_at,
        }
    }

    /// Returns the versions to erase of a row that the link has found. Returns none if the row last
    /// belonged to another person who still exists.
    pub fn versions_to_erase<'l>(
        &self,
        link_index: usize,
        rows: &LoggedRows,
        history: &'l RowHistory,
    ) -> Vec<&'l HistoryVersion> {
        let link = &self.discovery.links[link_index];
        let last = history
            .values(&rows.column_indexes(&link.columns()))
            .next_back();
        let is_others = last.is_some_and(|(value, moment)| {
            self.owner_at(link_index, value, moment) == RowOwner::Other
        });
        if is_others || self.was_transferred(link, rows, history) {
            return Vec::new();
        }

        // The person's own row in `users` was always theirs. If the table's primary key was
        // replaced, erase all its versions, although the older ones have a different id.
        if link.column == *self.people
            && link.ended.is_none()
            && history.versions[0].earlier_key.is_some()
        {
            return history.versions.iter().collect();
        }

        // A migration may have replaced `user_id` by `owner_id`. For a version in which `owner_id`
        // was still empty, determine the owner from the removed links that were valid then.
        let replaced = |version: &HistoryVersion| {
            let former = self
                .links_of(rows)
                .filter(|(_, one)| one.ended.is_some() && rows.applies(one, version.moment));
            former
                .map(|(other, _)| self.owner_of_version(other, rows, version))
                .max()
        };
        let should_erase =
            |version: &&HistoryVersion| match self.owner_of_version(link_index, rows, version) {
                RowOwner::Nobody => match replaced(version) {
                    Some(owner) => owner != RowOwner::Other,
                    None => rows.applies(link, version.moment),
                },
                owner => owner == RowOwner::Person,
            };

        history
            .versions
            .iter()
            .filter(|version| version.moment <= link.until())
            .filter(should_erase)
            .collect()
    }

    /// Returns the owner according to the link's old and new value in one entry. If either leads to
    /// the person being erased, that person wins: the UPDATE from Ann to Bob is erased with Bob.
    pub fn owner_of_version(
        &self,
        link_index: usize,
        rows: &LoggedRows,
        version: &HistoryVersion,
    ) -> RowOwner {
        let indexes = rows.column_indexes(&self.discovery.links[link_index].columns());
        let mut values: Vec<_> = version.values(&indexes).into_iter().flatten().collect();
        values.dedup();
        let owners = values
            .into_iter()
            .map(|value| self.owner_at(link_index, value, version.moment));
        owners.max().unwrap_or(RowOwner::Nobody)
    }

    /// Checks whether the row was transferred after a migration removed `link`. The dropped
    /// `user_id` may last have been Bob, while its replacement `owner_id` changed from Bob to Ann.
    /// Deleting Bob must not erase that row's entries.
    fn was_transferred(&self, link: &Link, rows: &LoggedRows, history: &RowHistory) -> bool {
        let mut successors = self
            .links_of(rows)
            .filter(|(_, other)| other.until() > link.until());
        successors.any(|(link_index, successor)| {
            let indexes = rows.column_indexes(&successor.columns());
            let mut values = history.values(&indexes).map(|(value, _)| value);
            values
                .next_back()
                .is_some_and(|last| self.references_other(link_index, &last))
                && values.any(|value| self.is_found(link_index, &value))
        })
    }

    fn references_other(&self, link_index: usize, value: &LinkValue) -> bool {
        !self.is_found(link_index, value)
            && self.owner_of_unmatched(&self.discovery.links[link_index], value) == RowOwner::Other
    }

    fn links_of(&self, rows: &LoggedRows) -> impl Iterator<Item = (usize, &Link)> {
        let links = self.discovery.links.iter().enumerate();
        links.filter(|(_, link)| {
            link.table.name == rows.table.name && link.erasure_scope() != ErasureScope::Nothing
        })
    }

    fn is_found(&self, link_index: usize, value: &LinkValue) -> bool {
        self.values[link_index].contains(value)
            || self.discovery.found[link_index].spellings.contains(value)
            || self
                .discovery
                .was_own_id(&self.discovery.links[link_index], value, NOW)
                .is_some()
    }

    /// Returns who a link's value led to at `moment`. For an item's `order_id`, that is whoever was
    /// in the order's `user_id` at that time, provided that the search found the order to be the
    /// person's. Any other order gives `Other`.
    pub fn owner_at(&self, link_index: usize, value: LinkValue, moment: i64) -> RowOwner {
        let mut owner = RowOwner::Nobody;
        let mut seen = HashSet::new();
        let mut open = vec![(link_index, value)];

        while let Some((link_index, value)) = open.pop() {
            if owner == RowOwner::Person {
                break;
            }
            pgrx::check_for_interrupts();

            let link = &self.discovery.links[link_index];
            let state = match self.is_found(link_index, &value) {
                false => Some(ParentState::Known(self.owner_of_unmatched(link, &value))),
                true if self.discovery.was_own_id(link, &value, moment) == Some(false)
                    || self.meant_another_row(link, &value, moment) =>
                {
                    Some(ParentState::Known(RowOwner::Other))
                }
                true if link.is_owned() => self
                    .is_shared(link_index, &value)
                    .then_some(ParentState::Known(RowOwner::Other)),
                true => self.parent_at(link_index, &value, moment),
            };
            match state.unwrap_or(ParentState::Known(RowOwner::Person)) {
                ParentState::Known(known) => owner = owner.max(known),
                ParentState::Refers(values) => {
                    open.extend(values.into_iter().filter(|one| seen.insert(one.clone())))
                }
            }
        }
        owner
    }

    /// Checks whether `value` may have identified a different row at `moment`, because the
    /// referenced table has got a new primary key since. Order 7 of that time need not be today's
    /// order 7.
    fn meant_another_row(&self, link: &Link, value: &LinkValue, moment: i64) -> bool {
        let rows = self.discovery.referenced_rows(link, self.people.table);
        rows.filter(|rows| rows.has_new_key_since(moment))
            .is_some_and(|rows| {
                key_of(rows, link, value)
                    .is_some_and(|key| rows.may_have_meant_another_row(&key, moment))
            })
    }

    /// Classifies a value that does not lead to the person being erased. The key of a parent row is
    /// always `Other`. A person's id is `Other` if that person exists, and otherwise `Nobody`.
    fn owner_of_unmatched(&self, link: &Link, value: &LinkValue) -> RowOwner {
        let exists = || {
            let mut known = self.existing.borrow_mut();
            *known
                .entry(value.concat())
                .or_insert_with(|| !search::existing_ids(self.people, value.clone()).is_empty())
        };
        if link.parent.is_some() || exists() {
            RowOwner::Other
        } else {
            RowOwner::Nobody
        }
    }

    /// Looks up who owned the parent row that `value` referenced at `moment`. Returns `None` if the
    /// link has no parent, or the logs do not show it. The caller then assumes the person being
    /// erased, who is the parent's last owner.
    fn parent_at(&self, link_index: usize, value: &LinkValue, moment: i64) -> Option<ParentState> {
        let link = &self.discovery.links[link_index];
        link.parent.as_ref()?;
        let mut unlogged = self.discovery.unlogged.values();
        let rows = self
            .discovery
            .referenced_rows(link, self.people.table)
            .or_else(|| unlogged.find(|rows| link.is_child_of(&rows.table)))?;

        // If the parent table is no longer audited, its rows may have changed since, so trust its
        // log only until auditing stopped. The last entries of a dropped table remain valid.
        let is_dropped = rows.table.oid == pgrx::pg_sys::InvalidOid;
        let is_logged = rows
            .logs
            .iter()
            .any(|logged| is_dropped || moment <= logged.until);
        if is_logged && let Some(key) = key_of(rows, link, value) {
            return self.state_at(rows, history_at(&rows.histories(&key), moment)?, moment);
        }

        let stored_at = self.stored_at.get(&(link_index, value)).copied();
        if !is_logged && stored_at.is_none_or(|at| moment <= at) {
            return None;
        }

        let periods = self.periods[link_index].get_or_init(|| {
            let spellings = &self.discovery.found[link_index].spellings;
            let values: Vec<_> = self.values[link_index].union(spellings).cloned().collect();
            unique_values::periods(rows, link, &unique_values::keys_with(rows, link, &values))
        });
        let period = unique_values::period_at(periods.get(value)?, moment, stored_at)?;
        if !is_logged && period.end != NOW {
            return None;
        }
        // The row with this slug can be anybody's, such as a team without an owner that took the
        // slug after the person's team had given it up.
        let history = &rows.histories(&period.key)[period.history_index];
        if self.never_led_to_person(rows, history) {
            return Some(ParentState::Known(RowOwner::Other));
        }
        self.state_at(rows, history, moment)
    }

    /// Checks whether the row's entries show the values of all its links, and none of these values
    /// leads to the person.
    fn never_led_to_person(&self, rows: &LoggedRows, history: &RowHistory) -> bool {
        let is_foreign = |(link_index, link): (usize, &Link)| {
            let indexes = rows.column_indexes(&link.columns());
            let mut values = history.values(&indexes);
            history.versions.iter().all(|one| one.knows(&indexes))
                && !values.any(|(value, _)| self.is_found(link_index, &value))
        };
        history.versions[0].keeps_values() && self.links_of(rows).all(is_foreign)
    }

    fn state_at(
        &self,
        rows: &LoggedRows,
        history: &RowHistory,
        moment: i64,
    ) -> Option<ParentState> {
        let last_end = self.links_of(rows).map(|(_, link)| link.until()).max()?;
        let mut links: Vec<_> = self.links_of(rows).collect();
        links.retain(|(_, link)| rows.applies(link, moment.min(last_end)));
        // None of the parent's links was valid yet: its foreign key still referenced another table,
        // such as `admins` instead of `users`. So the row was somebody else's.
        if links.is_empty() {
            return Some(ParentState::Known(RowOwner::Other));
        }

        let mut leading = Vec::new();
        let mut others = Vec::new();
        for (link_index, link) in links {
            let indexes = rows.column_indexes(&link.columns());
            let then = history.values_at(&indexes, moment).into_iter();
            match history
                .values(&indexes)
                .next_back()
                .is_some_and(|(last, _)| self.is_found(link_index, &last))
            {
                true if self.was_transferred(link, rows, history) => {
                    return Some(ParentState::Known(RowOwner::Other));
                }
                true => leading.push(then.map(|value| (link_index, value)).collect::<Vec<_>>()),
                // Another user's row is never the person's, even if that user was deleted. The
                // user may have taken the person's former name, and can still be restored.
                false if link.column == *self.people => others.extend(then.map(|_| true)),
                false => others.extend(then.map(|value| self.references_other(link_index, &value))),
            }
        }

        match (leading.concat(), leading.is_empty()) {
            (values, _) if !values.is_empty() => Some(ParentState::Refers(values)),
            (_, true) if !others.is_empty() && !others.contains(&false) => {
                Some(ParentState::Known(RowOwner::Other))
            }
            _ => None,
        }
    }

    fn is_shared(&self, link_index: usize, value: &LinkValue) -> bool {
        self.shared[link_index]
            .get_or_init(|| self.read_shared(link_index))
            .contains(value)
    }

    /// For a link declared with `holds => 'owned'`, such as from orders to their addresses, returns
    /// the keys of the person's addresses that a live row of another person references too.
    /// Searches only the tables in which this erasure follows a link, and those through which
    /// another table of people owns the addresses.
    fn read_shared(&self, link_index: usize) -> HashSet<LinkValue> {
        let links = self.discovery.links;
        let owned = &links[link_index];
        let condition = |link: &Link, link_index: usize| {
            search::condition(
                link,
                &self.values[link_index].iter().cloned().collect::<Vec<_>>(),
                &Person::default(),
            )
        };

        let keys = ForeignKeys::read();
        let mut shared = HashSet::new();
        for key in keys.iter().filter(|key| key.parent == owned.column) {
            let own = links.iter().enumerate().filter(|(_, link)| {
                link.table.oid == key.child.table && link.ended.is_none() && !link.is_acting()
            });
            let mut to_people: Vec<_> = own.clone().map(|(_, link)| link.clone()).collect();
            if to_people.is_empty() {
                to_people = self.links_to_other_owners(&key.child);
            }
            let Some(first) = to_people.first() else {
                continue;
            };

            let referring =
                Link::of_default(first.table.clone(), &key.child.name, Holds::Parent, &keys);
            let columns = referring
                .columns()
                .into_iter()
                .map(|column| format!("t.{}::text", quote_ident(&column.name)));
            let sql = format!(
                "SELECT ARRAY[{}] FROM {} t WHERE {} AND ({}) AND ({}) IS NOT TRUE",
                Vec::from_iter(columns).join(", "),
                first.table.name,
                condition(&referring, link_index),
                search::any_of(
                    to_people
                        .iter()
                        .map(|link| format!("t.{} IS NOT NULL", quote_ident(&link.column.name)))
                ),
                search::any_of(own.map(|(link_index, link)| condition(link, link_index))),
            );
            shared.extend(as_owner(first.table.owner, || {
                query::values::<LinkValue>(&sql, &[])
            }));
        }
        shared
    }

    /// If `key`, such as `employees.address_id`, is declared with `holds => 'owned'`, returns the
    /// links from its table to other tables of people. An undeclared key does not count, because
    /// deleting the employee would not erase the address either, so its entries would stay forever.
    fn links_to_other_owners(&self, key: &ColumnRef) -> Vec<Link> {
        if map::declared(key.table, &key.name).is_none_or(|entry| entry.holds != Holds::Owned) {
            return Vec::new();
        }

        let mut links = map::links();
        links.retain(|link| {
            link.table.oid == key.table
                && !link.people.is_empty()
                && !link.leads_to(Some(self.people.table))
                && !link.is_acting()
                && link.erasure_scope() != ErasureScope::Nothing
        });
        links
    }
}

/// Converts a link's value to the primary key of the referenced row, as the log writes it. Returns
/// `None` if the link references another unique key, such as a slug, or the value has the wrong
/// type.
pub fn key_of(rows: &LoggedRows, link: &Link, value: &LinkValue) -> Option<String> {
    let Some(parent) = &link.parent else {
        return Some(value.concat());
    };
    let logged = rows.logs.first()?;
    let part = |name: &String| {
        let text = value.get(parent.referenced.iter().position(|other| other == name)?)?;
        let kind = rows
            .table
            .column(name)
            .and_then(|column| Id::of(column.base_type));
        kind.is_none_or(|kind| kind.accepts(text)).then_some(text)
    };

    let key = match &Option::<Vec<_>>::from_iter(logged.key_columns().iter().map(part))?[..] {
        [] => return None,
        [text] => (*text).clone(),
        texts => argument::write(&texts),
    };
    logged.spellings(&key).into_iter().next()
}
