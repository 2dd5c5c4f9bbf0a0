//! Chooses the entries to erase of the rows that outlive their person, such as public comments.
//!
//! Ada's comment is logged with her IP address. Her removal sets `ip` to NULL, which logs the
//! address again. Both entries are erased, because they have a value of a *personal column* that
//! the live row no longer has. A moderator's edit of the text in between is retained.
//!
//! Only entries from the person's time in the row are erased. That time continues while the row's
//! link, such as `user_id`, is NULL, and to the end of a transaction that hands the row over. A
//! *removal* is a transaction that deleted, marked or erased the person.

use super::attribution::{Attribution, RowOwner};
use super::discovery::{self, Discovery, Reason};
use super::fingerprints::{EntryFingerprints, Fingerprint, TransactionStamp};
use super::logged_rows::{self, LoggedRows};
use super::row_history::{self, HistoryVersion, RowHistory, RowStatus};
use crate::attachment::names::parse_expression;
use crate::engines::audit::log_copies::live;
use crate::engines::audit::log_copies::logged_table::NOW;
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::former;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::personal_columns::{finds_own_rows, has_staying_rows};
use crate::engines::person::map::search::{
    self, LinkValue, Person, Referenced, ValuesByLink, Visit,
};
use crate::pg::catalog::lookup;
use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};
use std::ops::RangeInclusive;

/// The personal columns of this many live rows are in memory at a time.
const BATCH_SIZE: usize = 1000;

type Period = RangeInclusive<i64>;

/// The removals of each person, by id.
pub type Removals = HashMap<String, Vec<TransactionStamp>>;

/// What an erasure does with one row that stays.
pub struct StayingRow<'a> {
    pub link: &'a Link,
    pub key: &'a str,
    pub to_erase: Vec<&'a HistoryVersion>,
    /// The other entries from the person's time.
    pub retained: Vec<&'a HistoryVersion>,
    /// When the person's time began, if the row is live and nobody else has got it since.
    pub own_since: Option<i64>,
}

/// The person's time in one row.
#[derive(Default)]
struct OwnTime {
    /// The indexes of the entries from that time among the row's versions.
    versions: Vec<usize>,
    periods: Vec<Period>,
    since: Option<i64>,
    /// The link's last value that led to the person.
    value: Option<LinkValue>,
}

/// A link such as `user_email`, from which a migration has filled a new column `user_id`, and which
/// it has then dropped. It shows whose the row was before that.
struct ReplacedLink {
    link_index: usize,
    /// The positions of its columns among those whose values the histories keep.
    indexes: Vec<usize>,
    /// The index of the UPDATE that filled the new column, among the row's versions.
    backfill: usize,
}

/// A staying row that has entries from the person's time.
struct Candidate {
    key: String,
    history_index: usize,
    time: OwnTime,
    /// The indexes of the personal columns among the table's compared columns.
    personal: Vec<usize>,
}

pub struct StayingRows<'a> {
    pub discovery: &'a Discovery<'a>,
    pub attribution: &'a Attribution<'a>,
    /// The values that `discovery` has searched each link for.
    pub searched: &'a ValuesByLink,
    pub removals: &'a Removals,
    /// One of the people still has their row, so foreign keys can still reference it.
    pub person_stays: bool,
    /// When each staying parent was the person's, by the index of its child link and by its key.
    /// `discovery` does not search for the children of such a row, as for a public post's images.
    pub parents: HashMap<(usize, LinkValue), Vec<Period>>,
}

/// Checks whether [`StayingRows`] looks for personal values in the rows of `link`.
pub fn is_visited(link: &Link) -> bool {
    has_staying_rows(link) && !link.lacks_answer() || former::is_dropped_personal_key(link)
}

impl<'a> StayingRows<'a> {
    /// Passes each staying row to `choose`, parents first. A row can be passed more than once.
    pub fn visit_all(mut self, mut choose: impl FnMut(StayingRow)) {
        let discovery = self.discovery;
        search::descend(discovery.links, &mut self.searched.clone(), |visit| {
            if !is_visited(visit.link) {
                return Vec::new();
            }
            let work = || self.visit(visit, &mut choose);
            discovery.reason.guard(&visit.link.table, work)
        });
    }

    fn visit(&mut self, visit: &Visit, choose: &mut impl FnMut(StayingRow)) -> Referenced {
        let discovery = self.discovery;
        let link = visit.link;
        let mut referenced = vec![Vec::new(); visit.children.len()];
        let children = self.followed_children(visit);

        let Some(rows) = discovery.tables.get(&link.table.name) else {
            // Without a log, a live row counts as having always been the person's.
            if !children.is_empty() && link.erasure_scope() == ErasureScope::Deleted {
                let mut live = search::read_table(visit, &Person::default());
                for (place, child_index) in children {
                    referenced[place] = std::mem::take(&mut live[place]);
                    for value in &referenced[place] {
                        self.add_parent(child_index, value, vec![i64::MIN..=NOW]);
                    }
                }
            }
            return referenced;
        };

        let (keys, live) = self.keys(visit, rows, !children.is_empty());
        rows.read(keys.iter());
        let erased_whole = &discovery.found[visit.link_index].to_erase;
        let mut candidates = Vec::new();
        let always_personal = OnceCell::new();
        let condition = OnceCell::new();
        for key in keys.iter() {
            for (history_index, history) in rows.histories(key).iter().enumerate() {
                let is_live_match = history.status == RowStatus::Live && live.contains(key);
                let condition = condition.get_or_init(|| LinkCondition::of(link, rows));
                if history.status == RowStatus::Unpaired
                    || erased_whole.contains(&(key.clone(), history_index))
                    || (condition.as_ref()).is_some_and(|one| !one.is_met(history, is_live_match))
                {
                    continue;
                }

                let time = self.own_time(visit.link_index, rows, key, history_index);
                for (place, child_index) in &children {
                    let columns = logged_rows::referenced(&discovery.links[*child_index]);
                    let last = history.values(&rows.column_indexes(&columns)).next_back();
                    if let Some((value, _)) = last
                        && history.status != RowStatus::Moved
                        && !time.periods.is_empty()
                    {
                        self.add_parent(*child_index, &value, time.periods.clone());
                        referenced[*place].push(value);
                    }
                }

                if time.versions.is_empty() {
                    continue;
                }
                let always = always_personal.get_or_init(|| {
                    let columns = rows.compared().columns.iter();
                    columns
                        .map(|column| column.is_personal_for(link))
                        .collect::<Vec<_>>()
                });
                candidates.push(Candidate {
                    personal: self.personal_columns(link, rows, history, &time, always),
                    key: key.clone(),
                    history_index,
                    time,
                });
            }
            if candidates.len() >= BATCH_SIZE {
                compare_with_live_rows(link, rows, std::mem::take(&mut candidates), choose);
            }
        }
        compare_with_live_rows(link, rows, candidates, choose);
        referenced
    }

    fn add_parent(&mut self, child_index: usize, value: &LinkValue, periods: Vec<Period>) {
        let known = self.parents.entry((child_index, value.clone()));
        known.or_default().extend(periods);
    }

    /// Returns the child links whose rows belong to the person while their parent row does, as the
    /// images of her post do. Other people's replies to her post do not. Each link is returned as
    /// its position in `visit.children` and its index in `discovery.links`.
    ///
    /// A child that references `posts.slug` instead of the primary key is skipped, because another
    /// post may have had that slug before.
    fn followed_children(&self, visit: &Visit) -> Vec<(usize, usize)> {
        let link = visit.link;
        if visit.has_other_party() || !finds_own_rows(link) {
            return Vec::new();
        }

        let mut children: Vec<_> = visit.children.iter().copied().enumerate().collect();
        children.retain(|(place, child_index)| {
            let child = &self.discovery.links[*child_index];
            let mut primary_key = link.table.primary_key().into_iter();
            has_staying_rows(child)
                && child.entry.exported
                && !child.is_owned()
                && primary_key.all(|name| visit.keys[*place].contains(&name))
        });
        children
    }

    /// Returns the keys of the rows in which the link has ever had one of the visit's values, and
    /// those of the live rows that have one now.
    fn keys(
        &self,
        visit: &Visit,
        rows: &LoggedRows,
        has_children: bool,
    ) -> (Cow<'a, BTreeSet<String>>, Cow<'a, BTreeSet<String>>) {
        let link = visit.link;
        let found = &self.discovery.found[visit.link_index];
        let (searched, of_staying_parents): (Vec<_>, Vec<_>) = (visit.values.iter().cloned())
            .partition(|value| self.searched[visit.link_index].contains(value));

        let mut keys = Cow::<BTreeSet<_>>::default();
        let mut live = Cow::<BTreeSet<_>>::default();
        if !searched.is_empty() {
            keys = Cow::Borrowed(&found.keys);
            live = Cow::Borrowed(&found.live);
            // After a deletion, `discovery` has not read the live rows of a link that erases only
            // deleted rows. Read them now, because the log may not show the `user_id` of a comment
            // that is older than auditing. That is unnecessary if the person's row is gone and the
            // link is a direct foreign key, since no live row can reference it then.
            if self.discovery.reason == Reason::Deletion
                && link.ended.is_none()
                && link.erasure_scope() == ErasureScope::Deleted
                && (self.person_stays || link.action.is_none() || !link.is_direct())
            {
                live = Cow::Owned(discovery::live_keys(link, &searched, rows));
                keys.to_mut().extend(live.iter().cloned());
            }
        }

        if !of_staying_parents.is_empty() {
            let children = discovery::live_keys(link, &of_staying_parents, rows);
            let columns = &rows.compared().columns;
            let mut wanted = EntrySearch {
                logs: &rows.logs,
                column: link.columns().into_iter().next(),
                values: search::texts(&of_staying_parents, 0),
            };
            if let Some(written) = self
                .discovery
                .written_keys(visit.link_index, &of_staying_parents)
            {
                keys.to_mut().extend(written);
                live.to_mut().extend(children);
                return (keys, live);
            }

            let mut since = None;
            if has_children || columns.iter().any(|one| one.is_personal_for(link)) {
                keys.to_mut().extend(children.iter().cloned());
            } else {
                // No column of this table is always personal, so a row matters only if a removal
                // has overwritten one of its values. Search the log by the live children's primary
                // keys, which it indexes, and only from the start of the first removal.
                wanted.column = None;
                wanted.values = children.iter().cloned().collect();
                let starts = self
                    .removals
                    .values()
                    .flatten()
                    .map(|removal| removal.start);
                since = starts
                    .min()
                    .flatten()
                    .and_then(|start| start.try_into().ok());
            }
            keys.to_mut()
                .extend(log_search::keys(&[wanted], since).remove(0));
            live.to_mut().extend(children);
        }
        (keys, live)
    }

    fn own_time(
        &self,
        link_index: usize,
        rows: &LoggedRows,
        key: &String,
        history_index: usize,
    ) -> OwnTime {
        let histories = rows.histories(key);
        let history = &histories[history_index];
        let link = &self.discovery.links[link_index];
        let indexes = rows.column_indexes(&link.columns());
        let until = self.discovery.until.min(link.until());
        let stored_since = self.discovery.surviving[link_index].get(key).copied();
        let replaced = self.replaced_link(link_index, rows, history);

        let mut time = OwnTime::default();
        let mut handover = None;
        for (index, version) in history.versions.iter().enumerate() {
            let transaction = version.fingerprints.as_ref().map(|own| own.transaction);
            let (link_index, indexes) = match &replaced {
                Some(former) if index < former.backfill => (former.link_index, &former.indexes),
                _ => (link_index, &indexes),
            };
            let [old, new] = version.values(indexes);
            let is_own = |value: &LinkValue| self.leads_to_person(link_index, value, version);

            // An erased entry no longer shows `user_id`, so it may have given the row to somebody
            // else. Assume that it ends the person's time, unless an earlier erasure of this person
            // has stored that the row was hers at that entry.
            let (was_own, stays_own) = if version.is_erased {
                let begun = history.versions[0].moment..=version.moment;
                let is_stored = stored_since.is_some_and(|since| begun.contains(&since));
                (is_stored, is_stored)
            } else {
                let was_own = old.as_ref().map_or(time.since.is_some(), is_own);
                match &new {
                    Some(value) if new != old => (was_own, is_own(value)),
                    _ => (was_own, was_own),
                }
            };

            if was_own || stays_own {
                time.since.get_or_insert(version.moment);
                time.value = if stays_own { new.or(old) } else { old }.or(time.value);
            }
            if was_own && !stays_own {
                handover = transaction;
            }
            let is_in_handover = handover
                .zip(transaction)
                .is_some_and(|(one, other)| one.is_same(other));
            if (was_own || stays_own || is_in_handover)
                && version.keeps_values()
                && version.moment <= until
            {
                time.versions.push(index);
            }
            if !stays_own && let Some(since) = time.since.take() {
                time.periods.push(since..=version.moment);
            }
        }

        // The children of a deleted row are logged after it, and those of a row that is older than
        // auditing can be logged before its first entry.
        if let Some(since) = time.since {
            let end = row_history::end_of_key(&histories, history_index);
            time.periods.push(since..=end);
        }
        if let Some(first) = time.periods.first_mut()
            && history_index == 0
            && *first.start() == history.versions[0].moment
        {
            *first = i64::MIN..=*first.end();
        }
        time
    }

    /// Returns the removed links that led to the person during her `time` in this row. A dropped
    /// key such as `user_email` is personal only in those rows, because it may name somebody else.
    fn removed_own_links(
        &self,
        rows: &LoggedRows,
        history: &RowHistory,
        time: &OwnTime,
    ) -> Vec<&Link> {
        let mut found = Vec::new();
        for (link_index, link) in self.discovery.links.iter().enumerate() {
            if link.ended.is_none() || link.table.name != rows.table.name {
                continue;
            }
            let indexes = rows.column_indexes(&link.columns());
            let is_own = |version: &HistoryVersion| {
                let mut values = version.values(&indexes).into_iter().flatten();
                rows.applies(link, version.moment)
                    && values.any(|value| self.leads_to_person(link_index, &value, version))
            };
            if (time.versions.iter()).any(|index| is_own(&history.versions[*index])) {
                found.push(link);
            }
        }
        found
    }

    /// Returns a removed link that led to the person when the link `successor` began to do so, with
    /// its first value in this row.
    fn replaced_link(
        &self,
        successor: usize,
        rows: &LoggedRows,
        history: &RowHistory,
    ) -> Option<ReplacedLink> {
        let links = self.discovery.links;
        let indexes_of = |link_index: usize| rows.column_indexes(&links[link_index].columns());
        let indexes = indexes_of(successor);
        let mut versions = history.versions.iter();
        let backfill = versions.position(|version| version.values(&indexes) != [None, None])?;
        if backfill == 0 {
            return None;
        }

        let version = &history.versions[backfill];
        let is_own = |link_index: usize| {
            let [_, new] = version.values(&indexes_of(link_index));
            new.is_some_and(|value| self.leads_to_person(link_index, &value, version))
        };
        for (link_index, link) in links.iter().enumerate() {
            if link.ended.is_some()
                && link.table.name == rows.table.name
                && rows.applies(link, version.moment)
                && is_own(link_index)
                && is_own(successor)
            {
                return Some(ReplacedLink {
                    link_index,
                    indexes: indexes_of(link_index),
                    backfill,
                });
            }
        }
        None
    }

    /// Checks whether a link's value led to the person when `version` was written.
    fn leads_to_person(
        &self,
        link_index: usize,
        value: &LinkValue,
        version: &HistoryVersion,
    ) -> bool {
        let led_at = |moment: i64| {
            let periods = self.parents.get(&(link_index, value.clone()));
            periods.is_some_and(|all| all.iter().any(|period| period.contains(&moment)))
                || self.attribution.owner_at(link_index, value.clone(), moment) == RowOwner::Person
        };

        // A child stays the person's to the end of the transaction that hands its parent over.
        let start = version
            .fingerprints
            .as_ref()
            .and_then(|own| own.transaction.start);
        led_at(version.moment)
            || !self.discovery.links[link_index].is_direct() && start.is_some_and(led_at)
    }

    /// Returns the indexes of the compared columns that are personal in one row, and of which its
    /// entries from the person's time have a value.
    fn personal_columns(
        &self,
        link: &Link,
        rows: &LoggedRows,
        history: &RowHistory,
        time: &OwnTime,
        always_personal: &[bool],
    ) -> Vec<usize> {
        // One erasure can cover several people. `comments.user_id` shows whose row this is, so only
        // that person's removals count. `attachments.comment_id` does not, so the removals of all
        // the people count.
        let id = time.value.as_ref().filter(|_| link.parent.is_none());
        let own_removals = id.and_then(|id| self.removals.get(&id.concat()));
        let any_removal = |test: &dyn Fn(&TransactionStamp) -> bool| match own_removals {
            Some(own) => own.iter().any(test),
            None => self.removals.values().flatten().any(test),
        };

        let versions = time.versions.iter().map(|index| &history.versions[*index]);
        let entries = versions.filter_map(|version| version.fingerprints.as_deref());
        let removed_links = self.removed_own_links(rows, history, time);
        let mut personal = Vec::new();
        for (index, column) in rows.compared().columns.iter().enumerate() {
            let has_value =
                |entry: &EntryFingerprints| entry.values[index].iter().any(|one| one.is_value());
            let overwrites = || entries.clone().filter(|entry| entry.overwrites(index));
            let is_removal =
                |entry: &EntryFingerprints| any_removal(&|one| one.is_same(entry.transaction));

            // A dropped key makes only itself personal, because the row may have a new owner.
            let is_personal = if link.ended.is_some() {
                column.name == link.column.name
            } else {
                always_personal[index]
                    || removed_links.iter().any(|link| column.is_copy_for(link))
                    || column.is_personal_if_removed(link) && overwrites().any(is_removal)
            };
            if is_personal && entries.clone().any(has_value) {
                personal.push(index);
            }
        }
        personal
    }
}

/// The condition of a polymorphic link, such as `owner_type = 'User'`.
struct LinkCondition<'a> {
    link: &'a Link,
    sql: &'a str,
    /// The indexes of the columns that it reads, among the table's compared columns. `None` if it
    /// no longer parses, so that no row meets it.
    columns: Option<Vec<usize>>,
}

impl<'a> LinkCondition<'a> {
    fn of(link: &'a Link, rows: &LoggedRows) -> Option<LinkCondition<'a>> {
        let sql = link.entry.condition.as_ref()?;
        let parsed = parse_expression(&link.table, || sql.clone());
        let columns = parsed.ok().map(|expression| {
            let names = lookup::column_names(link.table.oid, &expression.columns);
            let compared = rows.compared().columns.iter().enumerate();
            let read = compared.filter(|(_, column)| names.contains(&column.name));
            read.map(|(index, _)| index).collect()
        });
        Some(LinkCondition { link, sql, columns })
    }

    /// The condition can be evaluated only for the row's last values, so a row whose type has
    /// changed does not count: its former `owner_id` may be that of a team.
    fn is_met(&self, history: &RowHistory, is_live_match: bool) -> bool {
        let Some(columns) = &self.columns else {
            return false;
        };
        for index in columns {
            let entries = history
                .versions
                .iter()
                .filter_map(|one| one.fingerprints.as_ref());
            let mut values = entries
                .flat_map(|entry| entry.values[*index])
                .filter(|one| one.is_value());
            if let Some(first) = values.next()
                && values.any(|other| other != first)
            {
                return false;
            }
        }
        is_live_match || discovery::meets(self.link, history, self.sql)
    }
}

/// Chooses the entries that have a personal value which the live row lacks. A deleted row lacks all.
fn compare_with_live_rows(
    link: &Link,
    rows: &LoggedRows,
    candidates: Vec<Candidate>,
    choose: &mut impl FnMut(StayingRow),
) {
    let live_key = |candidate: &Candidate| rows.live_key(&candidate.key, candidate.history_index);
    let compared = candidates.iter().filter(|one| !one.personal.is_empty());
    let keys: Vec<_> = compared.filter_map(live_key).collect();
    let indexes: BTreeSet<_> = candidates.iter().flat_map(|one| &one.personal).collect();
    let name = |index: usize| &rows.compared().columns[index].name;
    let names = indexes.into_iter().map(|index| name(*index).clone());
    let mut live_rows = HashMap::new();
    if !keys.is_empty() {
        live_rows = live::rows(&rows.table, &keys, names.collect());
    }

    for candidate in &candidates {
        let live_row = live_key(candidate).and_then(|key| live_rows.get(&key));
        let live_values: Vec<_> = (candidate.personal.iter())
            .map(|index| {
                (
                    *index,
                    Fingerprint::of(live_row.and_then(|row| row.get(name(*index)))),
                )
            })
            .collect();
        let has_former_value = |version: &&HistoryVersion| {
            version.fingerprints.as_ref().is_some_and(|entry| {
                live_values.iter().any(|(index, live)| {
                    let mut logged = entry.values[*index].iter();
                    logged.any(|value| value.is_value() && value != live)
                })
            })
        };

        let history = &rows.histories(&candidate.key)[candidate.history_index];
        let versions = candidate
            .time
            .versions
            .iter()
            .map(|index| &history.versions[*index]);
        let (to_erase, retained) = versions.partition(has_former_value);
        choose(StayingRow {
            link,
            key: &candidate.key,
            to_erase,
            retained,
            own_since: candidate
                .time
                .since
                .filter(|_| history.status == RowStatus::Live && link.ended.is_none()),
        });
    }
}
