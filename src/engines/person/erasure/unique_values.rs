//! Tracks which row had a unique value, such as an email address or a slug, at which time. A foreign key can refer to such a
//! value, and another row can take it after its row is deleted or renamed.

use super::discovery;
use super::logged_rows::{self, LoggedRows};
use crate::engines::audit::log_copies::search::{self as log_search, EntrySearch};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, Value};
use crate::engines::person::spec::Holds;
use std::collections::HashMap;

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
) -> HashMap<Value, Vec<ValuePeriod>> {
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
    noted_at: Option<i64>,
) -> Option<&ValuePeriod> {
    let (ended, later): (Vec<_>, Vec<_>) = periods.iter().partition(|one| one.end < moment);
    let next = later.into_iter().min_by_key(|one| one.end);
    next.filter(|next| next.start.or(noted_at.filter(|at| *at < next.end)) <= Some(moment))
        .or_else(|| ended.into_iter().max_by_key(|one| one.end))
}

/// Returns the keys of the parent `rows` that have one of a link's values, in their table or in an entry.
pub fn keys_with(rows: &LoggedRows, link: &Link, values: &[Value]) -> Vec<String> {
    let column = logged_rows::referenced(link).into_iter().next();
    let wanted = EntrySearch {
        logs: &rows.logs,
        column: column.clone(),
        values: search::texts(values, 0),
    };
    let mut keys = log_search::keys(&[wanted], None).remove(0);
    if let Some(column) = column.and_then(|column| rows.table.column(&column.name)) {
        let referenced = Link::of_default(
            rows.table.clone(),
            &column.name,
            Holds::Parent,
            &ForeignKeys::default(),
        );
        keys.extend(discovery::live_keys(&referenced, values, rows));
    }
    keys.into_iter().collect()
}
