//! Follows the links of rows that are gone up to their people, through parents that only the logs still have.

use super::sources::{logs_of, resume_links};
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::live;
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::erasure::attribution::key_of;
use crate::engines::person::erasure::discovery::{self, Discovery, Reason};
use crate::engines::person::erasure::logged_rows::{self, LoggedRows};
use crate::engines::person::erasure::row_history::{HistoryVersion, RowHistory, history_at};
use crate::engines::person::erasure::{job, pending, unique_values};
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, LinkValue, Person};
use crate::engines::person::spec::Id;
use crate::pg::catalog;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use pgrx::pg_sys::Oid;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::HashSet;

/// The place to which a link leads. Of several, the greatest counts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lead {
    /// No entry has the link. The row is unknown unless another link says more.
    NotLogged,
    Nobody,
    /// A person or a parent that exists.
    Living,
    /// A parent that is gone, and tells nothing.
    Unknown,
    Departed,
    /// A person whose next search is still to read the entry.
    Pending,
}

impl Lead {
    fn is_leftover(self) -> bool {
        matches!(self, Lead::NotLogged | Lead::Unknown | Lead::Departed)
    }
}

/// The index of a link, and a row's value in it.
type LinkReference = (usize, LinkValue);

/// The erasing links of all tables of people.
pub struct LinkGraph<'a> {
    pub discovery: Discovery<'a>,
    /// For each link, the key of its people.
    pub people: Vec<ColumnRef>,
    /// The time of the last search for each value of a noted person.
    last_searched_at: FxHashMap<LinkReference, i64>,
    /// The time at which the recording of a table of people last ended.
    audit_stopped_at: FxHashMap<Oid, i64>,
}

pub fn with_link_graph<T>(work: impl FnOnce(&LinkGraph) -> T) -> T {
    let settings = [SAFE_SEARCH_PATH, (c"cursor_tuple_fraction", "1")];
    with_settings(&settings, || {
        let accounts = ColumnRef::new(catalog::find("auth", "users").unwrap_or_default(), "id");
        let mut links = Vec::new();
        let mut people = Vec::new();
        for table in defaults::all_people() {
            links.extend(job::links(table));
            people.resize(
                links.len(),
                table.and_then(defaults::key_of).unwrap_or(accounts.clone()),
            );
        }
        let own_rows = links
            .iter()
            .zip(&people)
            .filter(|(link, key)| link.column == **key);
        let audit_stopped_at = own_rows
            .filter_map(|(link, key)| Some((key.table, link.ended.as_ref()?.at)))
            .collect();
        resume_links(&mut links);
        work(&LinkGraph {
            discovery: Discovery::new(&links, Reason::Verification, logs_of),
            last_searched_at: last_search_times(&links, &people),
            people,
            audit_stopped_at,
        })
    })
}

fn last_search_times(links: &[Link], people: &[ColumnRef]) -> FxHashMap<LinkReference, i64> {
    let mut last_searched_at = FxHashMap::default();
    for erasure in pending::read(None) {
        let mut values = search::start(
            links,
            &Person {
                ids: vec![erasure.id],
                ..Person::default()
            },
        );
        erasure
            .parents
            .with(&erasure.shared)
            .pass_to(links, &mut values);
        for (index, values) in values.into_iter().enumerate() {
            if people[index].table == erasure.people {
                last_searched_at.extend(
                    values
                        .into_iter()
                        .map(|value| ((index, value), erasure.searched_at)),
                );
            }
        }
    }
    last_searched_at
}

impl LinkGraph<'_> {
    fn links_of<'l>(&'l self, rows: &'l LoggedRows) -> impl Iterator<Item = (usize, &'l Link)> {
        let links = self.discovery.links.iter().enumerate();
        links.filter(|(_, link)| link.table.name == rows.table.name)
    }

    fn referenced_rows(&self, index: usize) -> Option<&LoggedRows> {
        self.discovery
            .referenced_rows(&self.discovery.links[index], self.people[index].table)
    }

    /// Judges the id that an entry of a time has in the link with this index.
    fn classify_missing_person(&self, index: usize, id: &String, moment: i64) -> Lead {
        let people = &self.people[index];
        let interrupted = self.referenced_rows(index).filter(|rows| {
            let starts = rows
                .logs
                .iter()
                .filter_map(|one| one.timeline().last_start());
            starts
                .chain(self.audit_stopped_at.get(&people.table).copied())
                .any(|at| at > moment)
        });
        let Some(rows) = interrupted else {
            return if is_valid_id(people, id) {
                Lead::Departed
            } else {
                Lead::Nobody
            };
        };
        // People may have got other ids, even of another type, while their table was not audited.
        let was_id = self.discovery.links[index].action.is_some()
            || Id::Integer.accepts(id)
            || Id::Uuid.accepts(id);
        match history_at(&rows.histories(id), moment) {
            Some(history) if rows.ends_with(history, |last| last.has_logged_end) => Lead::Departed,
            None if !was_id && !is_valid_id(people, id) => Lead::Nobody,
            _ => Lead::Unknown,
        }
    }

    /// Reads some rows, and level by level the people and parents that they have named.
    pub fn read_parents(&self, rows: &LoggedRows, keys: &[String]) -> DeletedParents<'_> {
        let mut deleted = FxHashMap::default();
        let mut seen = FxHashSet::default();
        let mut open = vec![(rows, keys.to_vec())];
        while let Some((rows, keys)) = open.pop() {
            for (index, link) in self.links_of(rows) {
                let mut values: Vec<_> =
                    rows.values_of(&keys, &link.columns()).into_keys().collect();
                values.retain(|value| seen.insert((index, value.clone())));
                let reused = self
                    .referenced_rows(index)
                    .map_or_else(HashSet::new, |parent| {
                        unique_values::reused_values(parent, link, rows, &keys)
                    });
                let mut parent_keys = Vec::new();
                for (value, keys) in self.find_deleted_parents(index, values, &reused) {
                    parent_keys.extend(keys.iter().cloned());
                    deleted.insert((index, value), keys);
                }
                let above = self
                    .referenced_rows(index)
                    .filter(|_| !parent_keys.is_empty());
                open.extend(above.map(|rows| (rows, parent_keys)));
            }
        }
        DeletedParents {
            graph: self,
            deleted,
        }
    }

    /// Returns the values of a link that no live row has or that are `reused`, each with the keys under which the logs may have its row.
    fn find_deleted_parents(
        &self,
        index: usize,
        values: Vec<LinkValue>,
        reused: &HashSet<LinkValue>,
    ) -> Vec<(LinkValue, Vec<String>)> {
        let link = &self.discovery.links[index];
        let (table, columns) = match &link.parent {
            Some(parent) => (parent.table, parent.referenced.clone()),
            None => (
                self.people[index].table,
                vec![self.people[index].name.clone()],
            ),
        };
        let texts: Vec<_> = values
            .iter()
            .map(|value| match &value[..] {
                [one] => one.clone(),
                _ => argument::write(value),
            })
            .collect();
        let is_live = Table::of(table).map_or(vec![false; texts.len()], |table| {
            live::has_keys(&table, &columns, &texts)
        });
        let missing = values
            .into_iter()
            .zip(is_live)
            .filter(|(value, is_live)| !is_live || reused.contains(value));
        let mut deleted: Vec<_> = missing.map(|(value, _)| (value, Vec::new())).collect();
        let Some(rows) = self.referenced_rows(index) else {
            return deleted;
        };
        if rows.has_new_key_since(i64::MIN) {
            rows.read(&texts);
        }
        let mut unkeyed = Vec::new();
        for (value, keys) in &mut deleted {
            match key_of(rows, link, value) {
                Some(key) => keys.push(key),
                None => unkeyed.push(value[0].clone()),
            }
        }
        if !unkeyed.is_empty() {
            let columns = logged_rows::referenced(link);
            let wanted = EntrySearch {
                logs: &rows.logs,
                column: columns.first().cloned(),
                values: unkeyed,
            };
            let found = Vec::from_iter(log_search::keys(&[wanted], None).remove(0));
            let mut by_value = rows.values_of(&found, &columns);
            for (value, keys) in &mut deleted {
                keys.extend(by_value.remove(value).into_iter().flatten());
            }
        }
        deleted
    }
}

/// The values by which a parent row is followed.
#[derive(Clone, Copy)]
enum ParentValues {
    Last,
    /// Those at the time of the child's entry.
    AtEntryTime,
}

pub struct DeletedParents<'a> {
    graph: &'a LinkGraph<'a>,
    /// The references that no live row answers, with the keys of their rows in the logs.
    deleted: FxHashMap<LinkReference, Vec<String>>,
}

impl DeletedParents<'_> {
    /// Returns a row's leftover versions. As in an erasure, those from the time of another, living person are left out.
    pub fn leftovers<'h>(
        &self,
        rows: &LoggedRows,
        history: &'h RowHistory,
    ) -> Vec<(&'h HistoryVersion, Lead)> {
        let mut leads = Vec::new();
        for (index, link) in self.graph.links_of(rows) {
            let lead = match self.last_value(rows, history, link, NOW) {
                Ok(value) => self.follow(vec![(index, value)], history.end(), ParentValues::Last),
                Err(lead) => lead,
            };
            leads.push((lead, index));
        }
        let lead = leads
            .iter()
            .map(|(lead, _)| *lead)
            .max()
            .unwrap_or(Lead::Nobody);
        if !lead.is_leftover() || rows.lives_on(history) {
            return Vec::new();
        }
        let mut leftovers = Vec::new();
        for (_, index) in leads.into_iter().filter(|(own, _)| *own == lead) {
            let link = &self.graph.discovery.links[index];
            let indexes = rows.column_indexes(&link.columns());
            for version in history
                .versions
                .iter()
                .filter(|one| one.keeps_values() && one.moment <= link.until())
            {
                if !rows.applies(link, version.moment) {
                    leftovers.extend(
                        self.follow_former_links(rows, version)
                            .map(|lead| (version, lead)),
                    );
                    continue;
                }
                let values = version.values(&indexes).into_iter().flatten();
                match self.follow(
                    values.map(|value| (index, value)).collect(),
                    version.moment,
                    ParentValues::AtEntryTime,
                ) {
                    Lead::Living => (),
                    Lead::Unknown => leftovers.push((version, Lead::Unknown)),
                    _ => leftovers.push((version, lead)),
                }
            }
        }
        leftovers
    }

    /// Judges a version from before a foreign key moved to another parent, by the links of that time.
    fn follow_former_links(&self, rows: &LoggedRows, version: &HistoryVersion) -> Option<Lead> {
        let mut references = Vec::new();
        for (index, link) in self.graph.links_of(rows) {
            if rows.applies(link, version.moment) {
                let values = version.values(&rows.column_indexes(&link.columns()));
                references.extend(values.into_iter().flatten().map(|value| (index, value)));
            }
        }
        let lead = self.follow(references, version.moment, ParentValues::AtEntryTime);
        lead.is_leftover().then_some(lead)
    }

    /// Returns the last value of a link for an entry of a time, or else the lead that its absence gives.
    fn last_value(
        &self,
        rows: &LoggedRows,
        history: &RowHistory,
        link: &Link,
        moment: i64,
    ) -> Result<LinkValue, Lead> {
        let indexes = rows.column_indexes(&link.columns());
        let last = history
            .versions
            .iter()
            .rfind(|version| version.knows(&indexes));
        let [_, value] = last.ok_or(Lead::NotLogged)?.values(&indexes);
        let value = value.ok_or(Lead::Nobody)?;
        // A column that has taken over the value says whose the row was afterwards.
        let mut later = self
            .graph
            .links_of(rows)
            .filter(|(_, other)| other.until() > link.until() && rows.since(other) <= moment);
        let is_replaced = later.any(|(_, other)| {
            history
                .values(&rows.column_indexes(&other.columns()))
                .any(|(one, _)| one == value)
        });
        let mut conditions = link.entry.condition.iter();
        if is_replaced || conditions.any(|sql| !discovery::meets(link, history, sql)) {
            Err(Lead::Nobody)
        } else {
            Ok(value)
        }
    }

    /// Follows the references of an entry to any depth, and around any circle.
    fn follow(&self, mut open: Vec<LinkReference>, moment: i64, basis: ParentValues) -> Lead {
        let mut lead = Lead::NotLogged;
        let mut seen = FxHashSet::default();
        while let Some(reference) = open.pop() {
            pgrx::check_for_interrupts!();
            if !seen.contains(&reference) {
                lead = lead.max(self.follow_one(&reference, moment, basis, &mut open));
                seen.insert(reference);
            }
        }
        lead
    }

    /// Judges one reference, and adds those of a parent that is gone to `open`.
    fn follow_one(
        &self,
        reference: &LinkReference,
        moment: i64,
        basis: ParentValues,
        open: &mut Vec<LinkReference>,
    ) -> Lead {
        let (index, value) = reference;
        let link = &self.graph.discovery.links[*index];
        let above = self.graph.referenced_rows(*index);
        let rekeyed = above.filter(|rows| rows.has_new_key_since(moment));
        if rekeyed.is_some_and(|rows| {
            key_of(rows, link, value)
                .is_some_and(|key| rows.may_have_meant_another_row(&key, moment))
        }) {
            return Lead::Unknown;
        }
        let Some(keys) = self.deleted.get(reference) else {
            return Lead::Living;
        };
        if self
            .graph
            .last_searched_at
            .get(reference)
            .is_some_and(|last_searched_at| *last_searched_at <= moment)
        {
            return Lead::Pending;
        }
        let mut lead = Lead::NotLogged;
        let mut references = Vec::new();
        let mut keys = keys.clone();
        if let Some(rows) = above.filter(|rows| unique_values::references_unique_value(rows, link))
            && let Some(periods) = unique_values::periods(rows, link, &keys).get(value)
        {
            match unique_values::period_at(periods, moment, None) {
                Some(period) => keys.retain(|key| *key == period.key),
                // A live row that took the value later says nothing about this entry.
                None => {
                    keys.retain(|key| !periods.iter().any(|one| one.key == *key && one.end == NOW))
                }
            }
        }
        for (rows, key) in above.into_iter().cycle().zip(&keys) {
            let histories = rows.histories(key);
            let Some(history) = history_at(&histories, moment) else {
                continue;
            };
            if rows.lives_on(history) {
                return Lead::Living;
            }
            // The entries that an erasure has left are from an earlier person's time.
            let erased = history
                .versions
                .iter()
                .rev()
                .take_while(|one| one.is_erased);
            if erased.last().is_some_and(|first| first.moment <= moment) {
                continue;
            }
            for (index, link) in self.graph.links_of(rows) {
                if moment < rows.since(link) {
                    continue;
                }
                let then = match basis {
                    ParentValues::Last => Vec::new(),
                    ParentValues::AtEntryTime => {
                        history.values_at(&rows.column_indexes(&link.columns()), moment)
                    }
                };
                match self.last_value(rows, history, link, moment) {
                    Ok(last) if then.is_empty() => references.push((index, last)),
                    Ok(_) => references.extend(then.into_iter().map(|value| (index, value))),
                    Err(other) => lead = lead.max(other),
                }
            }
        }
        match link.parent {
            // The person may live on under the new key.
            None if rekeyed.is_some() => Lead::Unknown,
            None => self
                .graph
                .classify_missing_person(*index, &value[0], moment),
            Some(_) if references.is_empty() && lead == Lead::NotLogged && !link.is_owned() => {
                Lead::Unknown
            }
            Some(_) => {
                open.extend(references);
                lead
            }
        }
    }
}

/// A declared column may also hold texts such as `system`, which are no person's id.
fn is_valid_id(people: &ColumnRef, text: &str) -> bool {
    let column = catalog::columns::named(people.table, &people.name);
    let kind = column.and_then(|column| Id::of(catalog::base_type(column.type_oid)));
    kind.is_some_and(|kind| kind.accepts(text))
}
