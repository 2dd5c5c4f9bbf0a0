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

/// The value of each column, or `None` while the row does not exist. Unknown columns are absent.
pub type RowState<'a> = BTreeMap<&'a str, Option<&'a str>>;

/// Limits the backtracking to this many steps times the number of changes. The search then gives up
/// and keeps the logged order, so that contradictory changes cannot take exponential time.
const TRIES: usize = 200;

/// Returns the indexes of the changes in an order in which each one's old values match the row.
/// Prefers the given order, and keeps it if none is found. Advances `state` from the row before the
/// changes to the row after them.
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

/// Returns the values of the changed columns before all `changes`, given the row `end` after them.
/// `end` is `None` if the row was deleted.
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

/// Returns each column's initial value: the one that the changes replace more often than they write
/// it. A column that goes from A to B and back has no such value. It gets its value in `before` if
/// a change replaces that, and is omitted otherwise.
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

/// Searches depth first for an order in which each change's old values match the row, starting from
/// `state`. A column that `state` lacks matches any old value.
fn search<'a>(changes: &[ImagePair<'a>], mut state: RowState<'a>) -> Option<Vec<usize>> {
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
