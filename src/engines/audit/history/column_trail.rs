//! Orders the changes of one row and transaction whose images hold only some columns. A nested statement writes its entries
//! before the statement around it, so their numbers do not tell the order. Contains no calls to PostgreSQL.

use crate::engines::audit::reading::image::Image;
use std::collections::{BTreeMap, BTreeSet};

/// The images before and after a change. `None` means that the row does not exist.
pub type ImagePair<'a> = [Option<&'a Image>; 2];

/// The value of each column, or `None` while the row does not exist.
pub type RowState<'a> = BTreeMap<&'a str, Option<&'a str>>;

/// The search gives up after this many tries for each change. Only entries that contradict each other need more.
const TRIES: usize = 200;

/// Returns the places of the changes in an order in which each finds its old values, and moves `state` behind them.
/// Prefers the given order, and keeps it if no order fits.
pub fn column_trail<'a>(changes: &[ImagePair<'a>], state: &mut RowState<'a>) -> Vec<usize> {
    let order = if changes.len() > 1
        && let Some(found) = search(changes, start(changes, state))
    {
        found
    } else {
        (0..changes.len()).collect()
    };
    for index in &order {
        state.extend(moves(changes[*index]).map(|(column, [_, to])| (column, to)));
    }
    order
}

/// Returns the values with which the changes begin, if they end with the row `end`.
pub fn state_before<'a>(changes: &[ImagePair<'a>], end: Option<&'a Image>) -> RowState<'a> {
    let columns = changes.iter().copied().flat_map(moves);
    let last = columns.filter_map(|(column, _)| match end {
        Some(row) => Some((column, Some(row.get(column)?.as_str()))),
        None => Some((column, None)),
    });
    start(changes, &last.collect())
}

/// Returns each column of a change with its old and new value.
fn moves(images: ImagePair<'_>) -> impl Iterator<Item = (&str, [Option<&str>; 2])> {
    let columns = images[0].or(images[1]).into_iter().flat_map(Image::keys);
    columns.map(move |column| {
        let values = images.map(|image| Some(image?.get(column)?.as_str()));
        (column.as_str(), values)
    })
}

/// Returns the values that the changes replace more often than they write them. A column that returns to its first value
/// has none, and begins as in `before` if a change replaces that value.
fn start<'a>(changes: &[ImagePair<'a>], before: &RowState<'a>) -> RowState<'a> {
    let mut start = RowState::new();
    let mut surplus = BTreeMap::<_, i64>::new();
    for (column, [from, to]) in changes.iter().copied().flat_map(moves) {
        *surplus.entry((column, from)).or_default() += 1;
        *surplus.entry((column, to)).or_default() -= 1;
        if before.get(column) == Some(&from) {
            start.insert(column, from);
        }
    }
    surplus.retain(|_, more| *more > 0);
    start.extend(surplus.into_keys());
    start
}

/// Searches depth first. A column that `state` lacks fits any old value.
fn search<'a>(changes: &[ImagePair<'a>], mut state: RowState<'a>) -> Option<Vec<usize>> {
    let mut left = BTreeSet::from_iter(0..changes.len());
    // Each taken change, with the part of the state that it replaced.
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
