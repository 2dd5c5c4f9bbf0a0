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
        let auth_users_id =
            ColumnRef::new(catalog::find("auth", "users").unwrap_or_default(), "id");
        let mut links = Vec::new();
        let mut people = Vec::new();
        for table in defaults::all_people() {
            links.extend(job::links(table));
            let person_key = table
                .and_then(defaults::key_of)
                .unwrap_or(auth_users_id.clone());
            people.resize(links.len(), person_key);
        }

        let mut audit_stopped_at = FxHashMap::default();
        for (link, person_key) in links.iter().zip(&people) {
            if link.column == *person_key
                && let Some(ended) = &link.ended
            {
                audit_stopped_at.insert(person_key.table, ended.at);
            }
        }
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
    let mut times = FxHashMap::default();

    for erasure in pending::read(None) {
        let person = Person {
            ids: vec![erasure.id],
            ..Person::default()
        };
        let mut values_by_link = search::start(links, &person);
        erasure
            .parents
            .with(&erasure.shared)
            .pass_to(links, &mut values_by_link);

        for (link_index, values) in values_by_link.into_iter().enumerate() {
            if people[link_index].table == erasure.people {
                for value in values {
                    times.insert((link_index, value), erasure.searched_at);
                }
            }
        }
    }

    times
}

impl LinkGraph<'_> {
    fn links_of<'l>(&'l self, rows: &'l LoggedRows) -> impl Iterator<Item = (usize, &'l Link)> {
        self.discovery
            .links
            .iter()
            .enumerate()
            .filter(|(_, link)| link.table.name == rows.table.name)
    }

    fn referenced_rows(&self, link_index: usize) -> Option<&LoggedRows> {
        self.discovery.referenced_rows(
            &self.discovery.links[link_index],
            self.people[link_index].table,
        )
    }

    /// Judges the id that an entry of a time has in the link with this index.
    fn classify_missing_person(&self, link_index: usize, id: &String, entry_time: i64) -> Lead {
        let person_key = &self.people[link_index];

        let rows = match self.referenced_rows(link_index) {
            Some(rows) if self.has_audit_gap_after(rows, person_key.table, entry_time) => rows,
            _ if is_valid_id(person_key, id) => return Lead::Departed,
            _ => return Lead::Nobody,
        };

        let has_foreign_key = self.discovery.links[link_index].action.is_some();
        let may_be_former_id = has_foreign_key || Id::Integer.accepts(id) || Id::Uuid.accepts(id);
        match history_at(&rows.histories(id), entry_time) {
            Some(history) if rows.ends_with(history, |last| last.has_logged_end) => Lead::Departed,
            None if !may_be_former_id && !is_valid_id(person_key, id) => Lead::Nobody,
            _ => Lead::Unknown,
        }
    }

    fn has_audit_gap_after(&self, rows: &LoggedRows, table: Oid, time: i64) -> bool {
        rows.logs
            .iter()
            .filter_map(|log| log.timeline().last_start())
            .chain(self.audit_stopped_at.get(&table).copied())
            .any(|changed_at| changed_at > time)
    }

    /// Reads some rows, and level by level the people and parents that they have named.
    pub fn read_parents(&self, rows: &LoggedRows, keys: &[String]) -> DeletedParents<'_> {
        let mut deleted = FxHashMap::default();
        let mut seen = FxHashSet::default();
        let mut worklist = vec![(rows, keys.to_vec())];

        while let Some((child_rows, child_keys)) = worklist.pop() {
            for (link_index, link) in self.links_of(child_rows) {
                let mut values: Vec<_> = child_rows
                    .values_of(&child_keys, &link.columns())
                    .into_keys()
                    .collect();
                values.retain(|value| seen.insert((link_index, value.clone())));

                let parent_rows = self.referenced_rows(link_index);
                let reused = match parent_rows {
                    Some(rows) => unique_values::reused_values(rows, link, child_rows, &child_keys),
                    None => HashSet::new(),
                };

                let mut parent_keys = Vec::new();
                for (value, keys) in self.find_deleted_parents(link_index, values, &reused) {
                    parent_keys.extend(keys.iter().cloned());
                    deleted.insert((link_index, value), keys);
                }

                if let Some(parent_rows) = parent_rows
                    && !parent_keys.is_empty()
                {
                    worklist.push((parent_rows, parent_keys));
                }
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
        link_index: usize,
        values: Vec<LinkValue>,
        reused: &HashSet<LinkValue>,
    ) -> Vec<(LinkValue, Vec<String>)> {
        let link = &self.discovery.links[link_index];
        let person_key = &self.people[link_index];
        let (table, columns) = match &link.parent {
            Some(parent) => (parent.table, parent.referenced.clone()),
            None => (person_key.table, vec![person_key.name.clone()]),
        };

        let texts: Vec<_> = values
            .iter()
            .map(|value| match &value[..] {
                [single_column] => single_column.clone(),
                _ => argument::write(value),
            })
            .collect();
        let is_live = match Table::of(table) {
            Some(table) => live::has_keys(&table, &columns, &texts),
            None => vec![false; texts.len()],
        };
        let mut deleted: Vec<_> = values
            .into_iter()
            .zip(is_live)
            .filter(|(value, is_live)| !is_live || reused.contains(value))
            .map(|(value, _)| (value, Vec::new()))
            .collect();

        let Some(parent_rows) = self.referenced_rows(link_index) else {
            return deleted;
        };

        if parent_rows.has_new_key_since(i64::MIN) {
            parent_rows.read(&texts);
        }

        let mut unresolved = Vec::new();
        for (value, keys) in &mut deleted {
            match key_of(parent_rows, link, value) {
                Some(key) => keys.push(key),
                None => unresolved.push(value[0].clone()),
            }
        }

        if !unresolved.is_empty() {
            let columns = logged_rows::referenced(link);
            let search = EntrySearch {
                logs: &parent_rows.logs,
                column: columns.first().cloned(),
                values: unresolved,
            };
            let candidates: Vec<_> = log_search::keys(&[search], None)
                .remove(0)
                .into_iter()
                .collect();
            let mut keys_by_value = parent_rows.values_of(&candidates, &columns);
            for (value, keys) in &mut deleted {
                keys.extend(keys_by_value.remove(value).into_iter().flatten());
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
        let mut link_leads = Vec::new();
        for (link_index, link) in self.graph.links_of(rows) {
            let lead = match self.last_value(rows, history, link, NOW) {
                Ok(value) => {
                    self.follow(vec![(link_index, value)], history.end(), ParentValues::Last)
                }
                Err(lead) => lead,
            };
            link_leads.push((link_index, lead));
        }
        let row_lead = link_leads
            .iter()
            .map(|(_, lead)| *lead)
            .max()
            .unwrap_or(Lead::Nobody);
        if !row_lead.is_leftover() || rows.lives_on(history) {
            return Vec::new();
        }

        let mut leftovers = Vec::new();
        for (link_index, link_lead) in link_leads {
            if link_lead != row_lead {
                continue;
            }
            let link = &self.graph.discovery.links[link_index];
            let columns = rows.column_indexes(&link.columns());

            for version in &history.versions {
                if !version.keeps_values() || version.moment > link.until() {
                    continue;
                }

                if !rows.applies(link, version.moment) {
                    let lead = self.follow_former_links(rows, version);
                    if lead.is_leftover() {
                        leftovers.push((version, lead));
                    }
                    continue;
                }

                let old_and_new = version.values(&columns).into_iter().flatten();
                let references = old_and_new.map(|value| (link_index, value)).collect();
                match self.follow(references, version.moment, ParentValues::AtEntryTime) {
                    Lead::Living => (),
                    Lead::Unknown => leftovers.push((version, Lead::Unknown)),
                    _ => leftovers.push((version, row_lead)),
                }
            }
        }

        leftovers
    }

    /// Judges a version from before a foreign key moved to another parent, by the links of that time.
    fn follow_former_links(&self, rows: &LoggedRows, version: &HistoryVersion) -> Lead {
        let mut references = Vec::new();
        for (link_index, link) in self.graph.links_of(rows) {
            if rows.applies(link, version.moment) {
                let values = version.values(&rows.column_indexes(&link.columns()));
                references.extend(
                    values
                        .into_iter()
                        .flatten()
                        .map(|value| (link_index, value)),
                );
            }
        }

        self.follow(references, version.moment, ParentValues::AtEntryTime)
    }

    /// Returns the last value of a link for an entry of a time, or else the lead that its absence gives.
    fn last_value(
        &self,
        rows: &LoggedRows,
        history: &RowHistory,
        link: &Link,
        entry_time: i64,
    ) -> Result<LinkValue, Lead> {
        let columns = rows.column_indexes(&link.columns());
        let Some(last) = history
            .versions
            .iter()
            .rfind(|version| version.knows(&columns))
        else {
            return Err(Lead::NotLogged);
        };
        let [_, Some(value)] = last.values(&columns) else {
            return Err(Lead::Nobody);
        };

        let is_superseded = self
            .graph
            .links_of(rows)
            .filter(|(_, other)| other.until() > link.until() && rows.since(other) <= entry_time)
            .any(|(_, other)| {
                history
                    .values(&rows.column_indexes(&other.columns()))
                    .any(|(other_value, _)| other_value == value)
            });
        if is_superseded {
            return Err(Lead::Nobody);
        }

        if let Some(condition) = &link.entry.condition
            && !discovery::meets(link, history, condition)
        {
            return Err(Lead::Nobody);
        }

        Ok(value)
    }

    /// Follows the references of an entry to any depth, and around any circle.
    fn follow(
        &self,
        mut worklist: Vec<LinkReference>,
        entry_time: i64,
        version: ParentValues,
    ) -> Lead {
        let mut lead = Lead::NotLogged;
        let mut seen = FxHashSet::default();

        while let Some(reference) = worklist.pop() {
            pgrx::check_for_interrupts!();
            if !seen.contains(&reference) {
                lead = lead.max(self.follow_one(&reference, entry_time, version, &mut worklist));
                seen.insert(reference);
            }
        }

        lead
    }

    /// Judges one reference, and adds those of a parent that is gone to `open`.
    fn follow_one(
        &self,
        reference: &LinkReference,
        entry_time: i64,
        version: ParentValues,
        worklist: &mut Vec<LinkReference>,
    ) -> Lead {
        let (link_index, value) = reference;
        let link = &self.graph.discovery.links[*link_index];
        let parent_rows = self.graph.referenced_rows(*link_index);

        let is_rekeyed = parent_rows.is_some_and(|rows| rows.has_new_key_since(entry_time));
        if is_rekeyed
            && let Some(rows) = parent_rows
            && let Some(key) = key_of(rows, link, value)
            && rows.may_have_meant_another_row(&key, entry_time)
        {
            return Lead::Unknown;
        }

        let Some(parent_keys) = self.deleted.get(reference) else {
            return Lead::Living;
        };
        if let Some(searched_at) = self.graph.last_searched_at.get(reference)
            && *searched_at <= entry_time
        {
            return Lead::Pending;
        }

        let mut lead = Lead::NotLogged;
        let mut references = Vec::new();
        if let Some(rows) = parent_rows {
            for key in keys_at(rows, link, value, parent_keys, entry_time) {
                let histories = rows.histories(&key);
                let Some(history) = history_at(&histories, entry_time) else {
                    continue;
                };
                if rows.lives_on(history) {
                    return Lead::Living;
                }
                if is_erased_from(history, entry_time) {
                    continue;
                }
                lead = lead.max(self.collect_references(
                    rows,
                    history,
                    entry_time,
                    version,
                    &mut references,
                ));
            }
        }

        if link.parent.is_none() {
            if is_rekeyed {
                return Lead::Unknown;
            }
            return self
                .graph
                .classify_missing_person(*link_index, &value[0], entry_time);
        }

        if references.is_empty() && lead == Lead::NotLogged && !link.is_owned() {
            return Lead::Unknown;
        }

        worklist.extend(references);
        lead
    }

    fn collect_references(
        &self,
        rows: &LoggedRows,
        history: &RowHistory,
        entry_time: i64,
        version: ParentValues,
        references: &mut Vec<LinkReference>,
    ) -> Lead {
        let mut lead = Lead::NotLogged;

        for (link_index, link) in self.graph.links_of(rows) {
            if entry_time < rows.since(link) {
                continue;
            }

            let values = match version {
                ParentValues::Last => Vec::new(),
                ParentValues::AtEntryTime => {
                    history.values_at(&rows.column_indexes(&link.columns()), entry_time)
                }
            };
            match self.last_value(rows, history, link, entry_time) {
                Ok(last) if values.is_empty() => references.push((link_index, last)),
                Ok(_) => references.extend(values.into_iter().map(|value| (link_index, value))),
                Err(link_lead) => lead = lead.max(link_lead),
            }
        }

        lead
    }
}

fn keys_at(
    rows: &LoggedRows,
    link: &Link,
    value: &LinkValue,
    candidates: &[String],
    time: i64,
) -> Vec<String> {
    let mut keys = candidates.to_vec();

    if unique_values::references_unique_value(rows, link)
        && let Some(periods) = unique_values::periods(rows, link, candidates).get(value)
    {
        match unique_values::period_at(periods, time, None) {
            Some(period) => keys.retain(|key| *key == period.key),
            None => keys.retain(|key| {
                !periods
                    .iter()
                    .any(|period| period.key == *key && period.end == NOW)
            }),
        }
    }

    keys
}

fn is_erased_from(history: &RowHistory, time: i64) -> bool {
    let first_erased = history
        .versions
        .iter()
        .rev()
        .take_while(|version| version.is_erased)
        .last();
    first_erased.is_some_and(|version| version.moment <= time)
}

/// A declared column may also hold texts such as `system`, which are no person's id.
fn is_valid_id(person_key: &ColumnRef, text: &str) -> bool {
    catalog::columns::named(person_key.table, &person_key.name)
        .and_then(|column| Id::of(catalog::base_type(column.type_oid)))
        .is_some_and(|id_type| id_type.accepts(text))
}
