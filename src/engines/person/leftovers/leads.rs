//! Determines which person the audit entries of a deleted row belonged to.
//!
//! Suppose that `order_items` references `orders`, which references `users`. To classify the
//! entries of a deleted item, we read its `order_id` from the log. If that order still exists, the
//! entries are not leftovers. Otherwise we read the order's `user_id` from the log, and so on up to
//! the table of people. If the user has been deleted too, an erasure has missed the item.
//!
//! A [`Link`] is one such step: a foreign key, or a column declared to hold a person's id. It may
//! be valid for a limited time, because migrations drop and redirect foreign keys.
//!
//! 1. [`with_link_graph`] loads the links, once per search.
//! 2. [`LinkGraph::read_parents`] finds the deleted ancestors of a batch of rows.
//! 3. [`DeletedParents::leftovers`] classifies the entries of each row in that batch.
//!
//! *Leftovers* are entries with values of deleted rows that no automatic erasure will remove. A
//! *version* is one entry of a row. All times are timestamps in microseconds.

use super::sources::{logs_of, resume_links};
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::live;
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::erasure::attribution::key_of;
use crate::engines::person::erasure::discovery::{self, Discovery, Reason};
use crate::engines::person::erasure::logged_rows::{self, LoggedRows};
use crate::engines::person::erasure::row_history::{
    HistoryVersion, RowHistory, RowStatus, history_at,
};
use crate::engines::person::erasure::{job, queued, unique_values};
use crate::engines::person::map::defaults;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, LinkValue, Person};
use crate::engines::person::spec::Id;
use crate::engines::person::starts::deadlines;
use crate::engines::person::starts::marks;
use crate::pg::catalog;
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use pgrx::pg_sys::Oid;
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::HashSet;

/// The result of following a link towards a person.
///
/// The order of the variants matters: if a row has several links, the last variant wins. A letter
/// between a `Living` and a `Departed` person counts as `Departed`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Lead {
    /// No audit entry contains the link's columns.
    NotLogged,
    /// The value is NULL or not a person's id, or the link does not apply to this row, for example
    /// because of its condition `owner_type = 'User'`.
    Nobody,
    /// The referenced person or parent row still exists.
    Living,
    /// The logs do not show who the referenced row belonged to, or whether that person was deleted.
    Unknown,
    /// The person has been deleted, or was erased and is still marked as deleted.
    Departed,
    /// The person has been erased, but the entry was written after the last search for their data.
    /// The next search will read it.
    Queued,
}

impl Lead {
    fn is_leftover(self) -> bool {
        matches!(self, Lead::NotLogged | Lead::Unknown | Lead::Departed)
    }
}

/// A foreign key value: an index into `Discovery::links`, and the value of that link's columns.
type LinkReference = (usize, LinkValue);

/// The links that erasures follow, for all tables of people.
pub struct LinkGraph<'a> {
    pub discovery: Discovery<'a>,
    /// Parallel to `discovery.links`: the key column of the table of people that each link leads
    /// to.
    pub people: Vec<ColumnRef>,
    /// When the logs were last searched for each recently erased person, keyed by the references to
    /// that person or their rows. Newer entries are left to the next search by `maintain()`.
    last_searched_at: FxHashMap<LinkReference, i64>,
    /// When auditing was last stopped for each table of people.
    audit_stopped_at: FxHashMap<Oid, i64>,
}

/// Loads the links, and runs `work` with them under a safe search path.
pub fn with_link_graph<T>(work: impl FnOnce(&LinkGraph) -> T) -> T {
    let settings = [SAFE_SEARCH_PATH, (c"cursor_tuple_fraction", "1")];
    with_settings(&settings, || {
        let auth_users_id =
            ColumnRef::new(catalog::find("auth", "users").unwrap_or_default(), "id");
        let mut links = Vec::new();
        let mut people = Vec::new();
        for table in defaults::all_people() {
            links.extend(job::links(table));
            // `None` stands for `auth.users`.
            let person_key = table
                .and_then(defaults::key_of)
                .unwrap_or(auth_users_id.clone());
            people.resize(links.len(), person_key);
        }

        // The link on `users.id` itself ends when auditing of `users` stops. Read these end times
        // first, because `resume_links` resets them for the links that it treats as current again.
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

/// Maps each reference to a person in `community_state.erasure`, or to one of that person's rows,
/// to the time at which the logs were last searched for the person.
fn last_search_times(links: &[Link], people: &[ColumnRef]) -> FxHashMap<LinkReference, i64> {
    let mut times = FxHashMap::default();

    // The last search has skipped the shared rows that were deleted less than `erase_after` before.
    let delay = deadlines::delay_of_shared_rows(links).unwrap_or(0);

    for erasure in queued::all() {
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
                    times.insert(
                        (link_index, value),
                        erasure.searched_at.saturating_sub(delay),
                    );
                }
            }
        }
    }

    times
}

impl LinkGraph<'_> {
    /// Returns the links that start in the table of `rows`, with their indexes.
    fn links_of<'l>(&'l self, rows: &'l LoggedRows) -> impl Iterator<Item = (usize, &'l Link)> {
        self.discovery
            .links
            .iter()
            .enumerate()
            .filter(|(_, link)| link.table.name == rows.table.name)
    }

    /// Returns the logged rows of the table that a link references, or `None` if it has no log.
    fn referenced_rows(&self, link_index: usize) -> Option<&LoggedRows> {
        self.discovery.referenced_rows(
            &self.discovery.links[link_index],
            self.people[link_index].table,
        )
    }

    /// Classifies an `id` that an entry contains, but the table of people does not. It is normally
    /// `Departed`, but `Nobody` for a value that is no valid id, such as `system`. If auditing of
    /// that table was interrupted after the entry, it is `Unknown` unless the deletion was logged.
    fn classify_missing_person(&self, link_index: usize, id: &String, entry_time: i64) -> Lead {
        let person_key = &self.people[link_index];

        // Unless auditing was interrupted, a missing id means that the person was deleted.
        let rows = match self.referenced_rows(link_index) {
            Some(rows) if self.has_audit_gap_after(rows, person_key.table, entry_time) => rows,
            _ if is_valid_id(person_key, id) => return Lead::Departed,
            _ => return Lead::Nobody,
        };

        // While the table of people was not audited, a migration may have changed the ids, or even
        // their type. Only a logged deletion proves that the person was deleted.
        let has_foreign_key = self.discovery.links[link_index].action.is_some();
        let may_be_former_id = has_foreign_key || Id::Integer.accepts(id) || Id::Uuid.accepts(id);
        match history_at(&rows.histories(id), entry_time) {
            Some(history) if rows.ends_with(history, |last| last.has_logged_end) => Lead::Departed,
            None if !may_be_former_id && !is_valid_id(person_key, id) => Lead::Nobody,
            _ => Lead::Unknown,
        }
    }

    /// Returns true if auditing of a table of people was started or stopped after `time`.
    fn has_audit_gap_after(&self, rows: &LoggedRows, table: Oid, time: i64) -> bool {
        rows.logs
            .iter()
            .filter_map(|log| log.timeline().last_start())
            .chain(self.audit_stopped_at.get(&table).copied())
            .any(|changed_at| changed_at > time)
    }

    /// Finds the deleted parents and people that the rows with these primary keys have ever
    /// referenced, directly or through other deleted rows.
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

                // A live row with the referenced email address or slug need not be the original
                // parent. Treat the parent as deleted if the live row took the value later.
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

    /// Returns the foreign key `values` that match no live row, or that another row has `reused`,
    /// as can happen to a slug. Each comes with the primary keys under which the original parent
    /// may have been logged.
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

        // Look up the values in the referenced table, unless it has been dropped.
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
        // A marked person keeps their row, but has departed once they are erased.
        let mut departed = HashSet::new();
        if link.parent.is_none() {
            let erased = queue::people::remaining_ids(table, Some(texts.clone()));
            departed = marks::marked_ids(table, erased);
        }
        let mut deleted: Vec<_> = values
            .into_iter()
            .zip(is_live)
            .filter(|(value, is_live)| {
                !is_live || reused.contains(value) || departed.contains(&value[0])
            })
            .map(|(value, _)| (value, Vec::new()))
            .collect();

        let Some(parent_rows) = self.referenced_rows(link_index) else {
            return deleted;
        };

        // If a migration replaced the parent's primary key, `follow_one` checks in the log whether
        // the live order 7 is the old order 7. Prefetch these entries in one batch.
        if parent_rows.has_new_key_since(i64::MIN) {
            parent_rows.read(&texts);
        }

        // Most foreign keys reference the primary key, which is also the key of the audit entries.
        let mut unresolved = Vec::new();
        for (value, keys) in &mut deleted {
            match key_of(parent_rows, link, value) {
                Some(key) => keys.push(key),
                None => unresolved.push(value[0].clone()),
            }
        }

        // If the link references another unique key, such as a slug, search the parent's log by the
        // first column of that key, and then compare all columns.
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

/// Selects which `user_id` of a deleted order is followed for an item's entry: the order's last
/// one, or the one that it had when the entry was written.
#[derive(Clone, Copy)]
enum ParentValues {
    Last,
    /// The version that was current when the child's audit entry was written.
    AtEntryTime,
}

/// The deleted ancestors of one batch of rows.
pub struct DeletedParents<'a> {
    graph: &'a LinkGraph<'a>,
    /// Maps each reference to a deleted row to the primary keys under which it may have been
    /// logged.
    deleted: FxHashMap<LinkReference, Vec<String>>,
}

impl DeletedParents<'_> {
    /// Returns the versions of a deleted row that an erasure may have missed.
    ///
    /// If an order passed from Ann to Bob, and only Bob was deleted, the entries from Ann's time
    /// are excluded. An erasure preserves them too.
    pub fn leftovers<'h>(
        &self,
        rows: &LoggedRows,
        history: &'h RowHistory,
    ) -> Vec<(&'h HistoryVersion, Lead)> {
        // Classify the row as a whole, by the last values of its links.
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

        // Check each entry separately, because it may be from a previous owner's time. Follow only
        // the links that determined the result for the whole row.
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

                // When this entry was written, the column still referenced a different table.
                // Classify it by the links that were valid then.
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

    /// Classifies an entry by the links that were valid when it was written. If `author_id`
    /// referenced `users` then and references `authors` now, its value is looked up in `users`.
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

    /// Returns the last logged value of a link's columns. If there is no value to follow, `Err`
    /// contains the result for this link: [`Lead::NotLogged`] or [`Lead::Nobody`].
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

        // A migration may have copied `user_id` to `owner_id` and dropped `user_id`. Ignore the old
        // column then, because only the new one shows later changes of ownership.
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

        if !discovery::meets_condition(link, history) {
            return Err(Lead::Nobody);
        }

        Ok(value)
    }

    /// Follows foreign key values through deleted parents. If they lead to different results,
    /// returns the greatest [`Lead`], so a deleted person outranks a living one. Each value is
    /// visited once, so cyclic foreign keys are safe.
    fn follow(
        &self,
        mut worklist: Vec<LinkReference>,
        entry_time: i64,
        version: ParentValues,
    ) -> Lead {
        let mut lead = Lead::NotLogged;
        let mut seen = FxHashSet::default();

        while let Some(reference) = worklist.pop() {
            pgrx::check_for_interrupts();
            if !seen.contains(&reference) {
                lead = lead.max(self.follow_one(&reference, entry_time, version, &mut worklist));
                seen.insert(reference);
            }
        }

        lead
    }

    /// Classifies one reference. If it points to a deleted parent, adds that parent's own
    /// references to `worklist`.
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

        // If the parent table has a new primary key, the value may now identify a different row.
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
            return Lead::Queued;
        }

        // Read the parent's own foreign keys from its audit entries.
        let mut lead = Lead::NotLogged;
        let mut references = Vec::new();
        if let Some(rows) = parent_rows {
            for key in keys_at(rows, link, value, parent_keys, entry_time) {
                let histories = rows.histories(&key);
                let Some(history) = history_at(&histories, entry_time) else {
                    continue;
                };
                // A person who has a row with this id is in `deleted` only as an erased, marked one.
                let is_marked = link.parent.is_none() && history.status == RowStatus::Live;
                if rows.lives_on(history) && !is_marked {
                    return Lead::Living;
                }
                // Skip a parent whose entries from the child's time onwards are erased. Its
                // remaining entries describe a previous owner.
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

        // A link without a parent references the table of people, where the path ends.
        if link.parent.is_none() {
            if is_rekeyed {
                // The id is missing, but a migration has replaced the primary key of the table of
                // people. The person may still exist under a new id.
                return Lead::Unknown;
            }
            return self
                .graph
                .classify_missing_person(*link_index, &value[0], entry_time);
        }

        // The parent was deleted, and the logs contain none of its foreign keys, so its owner
        // cannot be determined.
        if references.is_empty() && lead == Lead::NotLogged && !link.is_owned() {
            return Lead::Unknown;
        }

        worklist.extend(references);
        lead
    }

    /// Appends a deleted parent's foreign key values, such as an order's `user_id`, to
    /// `references`. Returns `Nobody` if one of its links is NULL or does not apply, and otherwise
    /// `NotLogged`, which every other result outranks.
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

/// Narrows `candidates` to the parent that had `value` at `time`. This matters if the link
/// references a unique column, such as an email address, that several rows have had in turn.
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
            // No row is known to have had the unique value at `time`. Exclude the live row that has
            // it now, because that row took it later.
            None => keys.retain(|key| {
                !periods
                    .iter()
                    .any(|period| period.key == *key && period.end == NOW)
            }),
        }
    }

    keys
}

/// Returns true if the version that was current at `time` and all later versions are erased.
fn is_erased_from(history: &RowHistory, time: i64) -> bool {
    let first_erased = history
        .versions
        .iter()
        .rev()
        .take_while(|version| version.is_erased)
        .last();
    first_erased.is_some_and(|version| version.moment <= time)
}

/// Returns true if `text` is valid for the type of `person_key`. A column without a foreign key can
/// also contain values such as `system`.
fn is_valid_id(person_key: &ColumnRef, text: &str) -> bool {
    catalog::columns::named(person_key.table, &person_key.name)
        .and_then(|column| Id::of(catalog::base_type(column.type_oid)))
        .is_some_and(|id_type| id_type.accepts(text))
}
