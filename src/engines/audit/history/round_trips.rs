//! Finds the value from which a *round trip* began: a column that one transaction changed, and then
//! changed back.
//!
//! Suppose that an UPDATE sets `baskets.needs_total`, and a trigger clears it again. The audit log
//! has one change from true to false, and one from false to true, and their values fit either
//! order. The flag was the same before and after the transaction, so any other transaction that
//! shows it decides the order, and so does the current row. Neither counts across a gap, in which
//! an unlogged write may have set the flag.

use super::column_trail::{ABSENT, EXISTENCE, NetChange, PRESENT};
use crate::engines::audit::reading::image::Image;
use crate::engines::audit::reading::timeline::Timeline;

/// A period of a table's history, identified by the numbers of events that precede it.
#[derive(Clone, Copy, PartialEq)]
pub struct Period {
    /// The migrations of the table's columns, which decide the names in the logged rows.
    pub version: usize,
    pub truncations: usize,
    /// The events after which changes may be missing from the log, such as disabled triggers.
    pub gaps: usize,
}

/// The changes of one row by one transaction within one period.
pub struct ChangeGroup<'a> {
    pub period: Period,
    pub net: NetChange<'a>,
    /// Some of their values were erased, so `net` only says whether the row existed.
    pub is_erased: bool,
}

impl ChangeGroup<'_> {
    /// Checks whether `start` has a value for each of the group's round trips.
    pub fn is_decided(&self, start: &Image) -> bool {
        self.net.round_trips.len() == start.len()
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Walk {
    Forwards,
    Backwards,
}

/// Returns the known starting values of the round trips of each group. `groups` are sorted oldest
/// first. `live` is called only if the earlier groups leave a value unknown.
pub fn starts(
    timeline: &Timeline,
    groups: &[ChangeGroup],
    present: Period,
    live: impl FnOnce() -> Image,
) -> Vec<Image> {
    // Earlier changes have priority over the current row. Otherwise `verify_recording` would accept
    // an unlogged write that sets the flag.
    let earlier = walk(
        timeline,
        groups.iter(),
        Image::new(),
        present,
        Walk::Forwards,
    );
    if groups
        .iter()
        .zip(&earlier)
        .all(|(group, start)| group.is_decided(start))
    {
        return earlier;
    }

    let mut live = live();
    if let Some(value) = live.values().next() {
        let existence = if value == ABSENT { ABSENT } else { PRESENT };
        live.insert(EXISTENCE.to_owned(), existence.to_owned());
    }

    let mut starts = walk(
        timeline,
        groups.iter().rev(),
        live,
        present,
        Walk::Backwards,
    );
    starts.reverse();
    for (start, earlier) in starts.iter_mut().zip(earlier) {
        start.extend(earlier);
    }
    starts
}

/// Follows `row`, the values known in `period`, through the groups. Returns for each group the
/// values that the columns of its round trips had when the walk reached it.
fn walk<'a>(
    timeline: &Timeline,
    groups: impl Iterator<Item = &'a ChangeGroup<'a>>,
    mut row: Image,
    mut period: Period,
    direction: Walk,
) -> Vec<Image> {
    let is_forwards = direction == Walk::Forwards;
    let columns = &timeline.columns;
    let gaps = timeline.gaps();
    let visit = |group: &ChangeGroup| {
        row = columns.convert(
            std::mem::take(&mut row),
            period.version,
            group.period.version,
        );
        // A row that was missing before a TRUNCATE is still missing. A row that exists after it was
        // in another partition, and so existed before. Nothing else is known across a TRUNCATE.
        if period.truncations != group.period.truncations {
            row.retain(|_, value| (value == ABSENT) == is_forwards);
        }
        for gap in &gaps[period.gaps.min(group.period.gaps)..period.gaps.max(group.period.gaps)] {
            if gap.converted.is_empty() {
                row.clear();
            }
            for name in &gap.converted {
                if let Some(name) =
                    columns.name(name.clone(), columns.version(gap.at), group.period.version)
                {
                    row.remove(&name);
                }
            }
        }
        period = group.period;

        if group.is_erased {
            row.retain(|column, _| column == EXISTENCE);
        }

        let net = &group.net;
        let mut start = Image::new();
        for (&column, values) in &net.round_trips {
            let Some(value) = row.get(column) else {
                continue;
            };
            // A value that the round trip never had shows that the row changed unnoticed. For
            // example, an erasure does not read TRUNCATE entries, and the key may have been reused.
            if !values.contains(&value.as_str()) {
                row.clear();
                start.clear();
                break;
            }
            start.insert(column.to_owned(), value.clone());
        }

        for (&column, &value) in if is_forwards { &net.after } else { &net.before } {
            row.insert(column.to_owned(), value.to_owned());
        }
        start
    };
    groups.map(visit).collect()
}
