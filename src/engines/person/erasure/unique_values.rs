//! Tracks which row had a unique value, such as an email address or a slug, at which time. A foreign key can refer to such a
//! value, and another row can take it after its row is deleted or renamed.

use super::discovery;
use super::logged_rows::{self, LoggedRows};
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, LinkValue};
use crate::engines::person::spec::Holds;
use std::collections::{BTreeSet, HashMap, HashSet};

/// A time span in which one row had a value.
pub struct ValuePeriod {
    pub key: String,
    pub history_index: usize,
    /// `None` if no entry shows how the row got the value.
    start: Option<i64>,
    pub end: i64,
}

/// Returns the periods of each value that the parent `rows` with these keys have had in the columns to which a link refers.
pub fn periods(
    rows: &LoggedRows,
    link: &Link,
    keys: &[String],
) -> HashMap<LinkValue, Vec<ValuePeriod>> {
    rows.read(keys);
    let indexes = rows.column_indexes(&logged_rows::referenced(link));
    let mut all = HashMap::<_, Vec<ValuePeriod>>::new();
    for key in keys {
        for (history_index, history) in rows.histories(key).iter().enumerate() {
            let mut previous = None;
            for (number, version) in history.versions.iter().enumerate() {
                for (side, value) in version.values(&indexes).into_iter().enumerate() {
                    let is_new = std::mem::replace(&mut previous, value.clone()) != value;
                    let Some(value) = value else { continue };
                    let periods = all.entry(value).or_default();
                    let is_start = side == 1 || number == 0 && history.has_logged_start;
                    match periods.last_mut() {
                        Some(period) if !is_new => period.end = version.moment,
                        _ => periods.push(ValuePeriod {
                            key: key.clone(),
                            history_index,
                            start: is_start.then_some(version.moment),
                            end: version.moment,
                        }),
                    }
                }
            }
        }
    }
    all
}

/// Returns the period of the row that had a value at a time, or else of the row that had it last. A cascade is logged after
/// the deletion of its parent. `noted_at` is a time at which no later row had the value yet.
pub fn period_at(
    periods: &[ValuePeriod],
    moment: i64,
    stored_at: Option<i64>,
) -> Option<&ValuePeriod> {
    let (ended, later): (Vec<_>, Vec<_>) = periods.iter().partition(|one| one.end < moment);
    let next = later.into_iter().min_by_key(|one| one.end);
    next.filter(|next| next.start.or(stored_at.filter(|at| *at < next.end)) <= Some(moment))
        .or_else(|| ended.into_iter().max_by_key(|one| one.end))
}

/// Returns the keys of the parent `rows` that have one of a link's values, in their table or in an entry.
pub fn keys_with(rows: &LoggedRows, link: &Link, values: &[LinkValue]) -> Vec<String> {
    let wanted = EntrySearch {
        logs: &rows.logs,
        column: logged_rows::referenced(link).into_iter().next(),
        values: search::texts(values, 0),
    };
    let logged = log_search::keys(&[wanted], None).remove(0);
    logged
        .union(&live_keys(rows, link, values))
        .cloned()
        .collect()
}

fn live_keys(rows: &LoggedRows, link: &Link, values: &[LinkValue]) -> BTreeSet<String> {
    let columns = logged_rows::referenced(link);
    let Some(column) = columns.first().and_then(|one| rows.table.column(&one.name)) else {
        return BTreeSet::new();
    };
    let referenced = Link::of_default(
        rows.table.clone(),
        &column.name,
        Holds::Parent,
        &ForeignKeys::default(),
    );
    discovery::live_keys(&referenced, values, rows)
}

/// Checks whether a link refers to the parent `rows` by another unique key than their primary key.
pub fn references_unique_value(rows: &LoggedRows, link: &Link) -> bool {
    let (Some(parent), Some(logged)) = (&link.parent, rows.logs.first()) else {
        return false;
    };
    !link.is_owned()
        && !logged
            .key_columns()
            .iter()
            .all(|name| parent.referenced.contains(name))
}

/// Returns the values that the `children` with these keys had before a live row of the `parent` took them. Scans no log.
pub fn reused_values(
    parent: &LoggedRows,
    link: &Link,
    children: &LoggedRows,
    keys: &[String],
) -> HashSet<LinkValue> {
    if !references_unique_value(parent, link) {
        return HashSet::new();
    }
    let mut used = children.values_of(keys, &link.columns());
    let values: Vec<_> = used.keys().cloned().collect();
    let holders: Vec<_> = live_keys(parent, link, &values).into_iter().collect();
    let periods = periods(parent, link, &holders);
    used.retain(|value, keys| {
        let start = periods
            .get(value)
            .and_then(|all| all.iter().filter_map(|one| one.start).max());
        keys.iter().any(|key| {
            children
                .histories(key)
                .iter()
                .any(|one| Some(one.end()) < start)
        })
    });
    used.into_keys().collect()
}
