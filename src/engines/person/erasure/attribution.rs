//! Decides whose an entry is. A row's entries go with its last person, but for those from a time when it named another person
//! who still exists. A child follows its parent of that time.

use super::discovery::Discovery;
use super::found;
use super::logged_rows::LoggedRows;
use super::pending::PendingErasure;
use super::row_history::{HistoryVersion, RowHistory, history_at};
use super::unique_values::{self, ValuePeriod};
use crate::attachment::argument;
use crate::engines::audit::log_copies::logged_table::NOW;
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

/// The one to whom a value leads. Of several, the greatest counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RowOwner {
    /// The value is NULL or unknown, or its person no longer exists.
    Nobody,
    Other,
    Person,
}

/// The answer of a parent row on whose it was at a time.
enum ParentState {
    Known(RowOwner),
    /// It had these values in these links.
    Refers(Vec<(usize, LinkValue)>),
}

pub struct Attribution<'a> {
    discovery: &'a Discovery<'a>,
    values: &'a ValuesByLink,
    /// The key of the table of people.
    people: &'a ColumnRef,
    existing: RefCell<HashMap<String, bool>>,
    /// For each link to owned rows, the values to which another person's row refers too.
    shared: Vec<OnceCell<HashSet<LinkValue>>>,
    /// For each link, the parent rows that have had its values.
    periods: Vec<OnceCell<HashMap<LinkValue, Vec<ValuePeriod>>>>,
    /// The time at which each value of a link was noted, if the erasure runs later than the deletion.
    stored_at: HashMap<(usize, &'a LinkValue), i64>,
}

impl<'a> Attribution<'a> {
    pub fn new(
        discovery: &'a Discovery<'a>,
        values: &'a ValuesByLink,
        people: &'a ColumnRef,
        erasures: &[&'a PendingErasure],
    ) -> Attribution<'a> {
        let mut stored_at = HashMap::new();
        for (link_index, link) in discovery.links.iter().enumerate() {
            if erasures.is_empty() {
                break;
            }
            let Some(origin) = found::origin(link) else {
                continue;
            };
            for erasure in erasures {
                let at = erasure
                    .stamp
                    .as_ref()
                    .map_or(erasure.searched_at, |stamp| stamp.at);
                for value in erasure.parents.0.get(&origin).into_iter().flatten() {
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

    /// Returns the versions that the erasure takes of a row that a link has found.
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
        // The person's own row was the person's under each former primary key too.
        if link.column == *self.people
            && link.ended.is_none()
            && history.versions[0].earlier_key.is_some()
        {
            return history.versions.iter().collect();
        }
        // While a new column was still empty, the column that it replaced said whose the row was.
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

    /// Returns the one whom a link names before or after a change. So the entry that hands a row to the person is the person's.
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

    /// Checks whether a column that outlasted the link has named the person, and last another one.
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
    }

    /// Follows a value up through its parents, as they were at a time.
    fn owner_at(&self, link_index: usize, value: LinkValue, moment: i64) -> RowOwner {
        let mut owner = RowOwner::Nobody;
        let mut seen = HashSet::new();
        let mut open = vec![(link_index, value)];
        while let Some((link_index, value)) = open.pop() {
            if owner == RowOwner::Person {
                break;
            }
            pgrx::check_for_interrupts!();
            let link = &self.discovery.links[link_index];
            let state = match self.is_found(link_index, &value) {
                false => Some(ParentState::Known(self.owner_of_unmatched(link, &value))),
                true if self.meant_another_row(link, &value, moment) => {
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

    /// Checks whether a new primary key of the parent or the people may have given the value to another row since a time.
    fn meant_another_row(&self, link: &Link, value: &LinkValue, moment: i64) -> bool {
        let rows = self.discovery.referenced_rows(link, self.people.table);
        rows.filter(|rows| rows.has_new_key_since(moment))
            .is_some_and(|rows| {
                key_of(rows, link, value)
                    .is_some_and(|key| rows.may_have_meant_another_row(&key, moment))
            })
    }

    /// Judges a value that does not lead to the person.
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

    /// Returns `None` if the logs say nothing of the parent at that time. It then counts as its last person's.
    fn parent_at(&self, link_index: usize, value: &LinkValue, moment: i64) -> Option<ParentState> {
        let link = &self.discovery.links[link_index];
        link.parent.as_ref()?;
        let mut unlogged = self.discovery.unlogged.values();
        let rows = self
            .discovery
            .referenced_rows(link, self.people.table)
            .or_else(|| unlogged.find(|rows| link.is_child_of(&rows.table)))?;
        // The last entries of a dropped table are still its last state. Those of a stopped recording are not.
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
        self.state_at(
            rows,
            &rows.histories(&period.key)[period.history_index],
            moment,
        )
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
        // The row's foreign key led to another table of people then.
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

    /// Returns the keys of the owned rows to which a live row of another person refers.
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
            let Some((_, first)) = own.clone().next() else {
                continue;
            };
            let referring =
                Link::of_default(first.table.clone(), &key.child.name, Holds::Parent, &keys);
            let columns = referring
                .columns()
                .into_iter()
                .map(|column| format!("t.{}::text", quote_ident(&column.name)));
            let sql =
                format!(
                    "SELECT ARRAY[{}] FROM {} t WHERE {} AND ({}) AND ({}) IS NOT TRUE",
                    Vec::from_iter(columns).join(", "),
                    first.table.name,
                    condition(&referring, link_index),
                    search::any_of(own.clone().map(|(_, link)| format!(
                        "t.{} IS NOT NULL",
                        quote_ident(&link.column.name)
                    ))),
                    search::any_of(own.map(|(link_index, link)| condition(link, link_index))),
                );
            shared.extend(as_owner(first.table.owner, || {
                query::values::<LinkValue>(&sql, &[])
            }));
        }
        shared
    }
}

/// Returns the key that the entries of the person or the parent have, if the link refers to the primary key.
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
