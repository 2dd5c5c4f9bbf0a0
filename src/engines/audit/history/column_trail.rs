//! Orders one transaction's changes to one row, even if the audit log stores only the changed
//! columns. Contains no calls to PostgreSQL.
//!
//! A nested statement is logged before the statement around it, so the log's ids do not give the
//! order. It is derived from the values instead: a change of `products.price` from 30 to 25 must
//! precede one from 25 to 20, while a change of only `name` fits anywhere.

use crate::engines::audit::reading::image::Image;
use std::collections::{BTreeMap, BTreeSet};

/// The logged values before and after a change. `None` means that the row does not exist, as before
/// an INSERT.
pub type ImagePair<'a> = [Option<&'a Image>; 2];

/// The JSON text of each column's value. Unknown columns are omitted.
pub type RowState<'a> = BTreeMap<&'a str, &'a str>;

/// The value of each column while the row does not exist. No JSON text is empty.
pub const ABSENT: &str = "";

/// A pseudo-column that is [`ABSENT`] or [`PRESENT`]. It orders changes whose values were erased.
/// No real column has an empty name.
pub const EXISTENCE: &str = "";
pub const PRESENT: &str = "true";

/// Limits the backtracking to this many steps times the number of changes. The search then gives up
/// and keeps the logged order, so that contradictory changes cannot take exponential time.
const TRIES: usize = 200;

/// What a row's changes reveal about it, whatever their order is.
#[derive(Default)]
pub struct NetChange<'a> {
    pub before: RowState<'a>,
    pub after: RowState<'a>,
    /// The columns that went from A to B and back, each with the values that it had. Any of them
    /// can have been the first, so `before` and `after` omit these columns.
    pub round_trips: BTreeMap<&'a str, Vec<&'a str>>,
}

impl<'a> NetChange<'a> {
    /// A column's first value is the one that the changes replace more often than they write it,
    /// and its last value is the one that they write more often.
    pub fn of(changes: &[ImagePair<'a>]) -> NetChange<'a> {
        let mut surplus = BTreeMap::<_, BTreeMap<_, i64>>::new();
        for (column, [from, to]) in changes.iter().copied().flat_map(moves) {
            let counts = surplus.entry(column).or_default();
            *counts.entry(from).or_default() += 1;
            *counts.entry(to).or_default() -= 1;
        }

        let mut net = NetChange::default();
        for (column, counts) in surplus {
            if counts.len() > 1 && counts.values().all(|more| *more == 0) {
                net.round_trips.insert(column, counts.into_keys().collect());
            } else {
                let count = |value: &&&str| counts[**value];
                net.before.extend(
                    counts
                        .keys()
                        .max_by_key(count)
                        .map(|value| (column, *value)),
                );
                net.after.extend(
                    counts
                        .keys()
                        .min_by_key(count)
                        .map(|value| (column, *value)),
                );
            }
        }
        net
    }
}

/// Returns each column of a change with its old and new value.
fn moves(images: ImagePair<'_>) -> impl Iterator<Item = (&str, [&str; 2])> {
    let columns = images[0].or(images[1]).into_iter().flat_map(Image::keys);
    let columns = columns.map(move |column| {
        let values = images.map(|image| image?.get(column));
        (
            column.as_str(),
            values.map(|value| value.map_or(ABSENT, String::as_str)),
        )
    });
    columns.chain([(
        EXISTENCE,
        images.map(|image| image.map_or(ABSENT, |_| PRESENT)),
    )])
}

/// Returns the indexes of the changes in an order in which each one's old values match the row, if
/// a depth-first search finds one. Prefers the given order. `state` is the row before the changes,
/// and a column that it lacks matches any old value.
pub fn column_trail<'a>(changes: &[ImagePair<'a>], mut state: RowState<'a>) -> Option<Vec<usize>> {
    let mut left = BTreeSet::from_iter(0..changes.len());
    // The index of each change chosen so far, with the values that it overwrote in `state`, which
    // backtracking restores.
    let mut path = Vec::<(usize, Vec<_>)>::new();
    let mut first = 0;

    for _ in 0..TRIES * changes.len() {
        if left.is_empty() {
            return Some(path.into_iter().map(|(index, _)| index).collect());
        }

        let Some(&index) = left.range(first..).next() else {
            let (index, replaced) = path.pop()?;
            for (column, value) in replaced {
                match value {
                    Some(value) => state.insert(column, value),
                    None => state.remove(column),
                };
            }
            left.insert(index);
            first = index + 1;
            continue;
        };

        first = index + 1;
        let change = changes[index];
        if moves(change).all(|(column, [from, _])| state.get(column).is_none_or(|now| *now == from))
        {
            let write = |(column, [_, to]): (_, [_; 2])| (column, state.insert(column, to));
            path.push((index, moves(change).map(write).collect()));
            left.remove(&index);
            first = 0;
        }
    }
    None
}
