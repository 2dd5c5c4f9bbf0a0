//! Determines from the audit log which row had a unique value, such as an email address, at which
//! time.
//!
//! Suppose that the link `pages.team_slug` references `teams.slug`. After Ann's team `acme` is
//! deleted or renamed, Bob's team can take that slug. Erasing Ann must not erase the log entries of
//! Bob's pages.

use super::discovery;
use super::logged_rows::{self, LoggedRows};
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, LinkValue};
use crate::engines::person::spec::Holds;
use std::collections::{BTreeSet, HashMap, HashSet};

/// A time span in which one parent row, with the primary key `key`, had a unique value.
pub struct ValuePeriod {
    pub key: String,
    pub history_index: usize,
    /// When the row got the value. `None` if no entry shows that, as for a row from before
    /// auditing.
    start: Option<i64>,
    pub end: i64,
}

/// Maps each value of the referenced columns, such as a slug, to the periods in which a parent row
/// had it. Considers only the parent `rows` with these primary `keys`.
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

/// Returns the period that contains `moment`, or else the last one before it, because a cascaded
/// DELETE is logged after the period of its parent has ended.
///
/// `stored_at` is the time when Ann was erased, at which `acme` was still hers. If Bob's team has
/// the slug later, and no entry shows since when, its period is assumed to begin at `stored_at`.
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

/// Returns the primary keys of the parent `rows` that have one of the referenced `values` now, or
/// had it in any log entry.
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

pub fn live_keys(rows: &LoggedRows, link: &Link, values: &[LinkValue]) -> BTreeSet<String> {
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

/// Checks whether a link references the parent `rows` by a unique key other than their primary key.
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

/// Returns the link's values, such as `acme`, that a live `parent` row took only after a child with
/// that value was deleted. Considers the `children` with these primary `keys`. Scans no log.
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
