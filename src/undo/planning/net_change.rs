//! Adds up the audit entries of one transaction to the net change of each row. Contains no calls to
//! PostgreSQL.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. A nested statement, such as one in a trigger, writes its entries before the
//! statement around it. So values are not replayed in order, but counted: +1 as an old value, and
//! -1 as a new one. If `products.price` goes from 30 to 25 to 20, the 25 cancels out in either
//! order, and the net change is from 30 to 20.

use crate::undo::model::packed_row::PackedRow;
use std::collections::{BTreeMap, HashMap};

/// The net change of one row. `before` is `None` for an inserted row, and `after` for a deleted
/// one. For an updated row, both have the primary key and the changed columns.
#[derive(Debug, PartialEq)]
pub struct NetChange {
    pub before: Option<PackedRow>,
    pub after: Option<PackedRow>,
    /// Values that cancelled out, at most one per column: 25 if a price went from 30 to 25 to 20.
    pub intermediate_values: PackedRow,
    /// Every entry of the row came from the update of a rollup, such as a counter cache.
    pub is_rollup_write: bool,
}

#[derive(Default)]
struct RowTally {
    key: PackedRow,
    /// The row's old images with the sign 1, and its new ones with -1. Those of an UPDATE have only
    /// the changed columns.
    images: Vec<(PackedRow, i32)>,
    was_deleted: bool,
    has_own_change: bool,
    /// The row's latest values, once its deferrable primary key has changed. If rows 1 and 2 swap
    /// keys, both briefly have key 2, and these values tell which of them the next entry is about.
    moved: Option<PackedRow>,
}

/// Collects the entries of one table by row, and follows each row through changes of its primary
/// key.
pub struct Tallies {
    key: Vec<String>,
    is_deferrable: bool,
    /// For each primary key, the indexes in `rows` of the rows that took it, the latest last.
    /// Several rows can have a deferrable key at once.
    holders: HashMap<PackedRow, Vec<usize>>,
    rows: Vec<RowTally>,
}

impl Tallies {
    pub fn new(key: &[String], is_deferrable: bool) -> Tallies {
        Tallies {
            key: key.to_vec(),
            is_deferrable,
            holders: HashMap::new(),
            rows: Vec::new(),
        }
    }

    /// Adds the images of one entry, which must contain the primary key. `old` is `None` for an
    /// INSERT, and `new` for a DELETE.
    pub fn add(&mut self, old: Option<PackedRow>, new: Option<PackedRow>, is_rollup_write: bool) {
        let key_of = |image: Option<&PackedRow>| image.map(|image| image.project(&self.key));
        let (Some(from), Some(to)) = (
            key_of(old.as_ref().or(new.as_ref())),
            key_of(new.as_ref().or(old.as_ref())),
        ) else {
            return;
        };

        let leaves_key = from != to || new.is_none();
        let is_moved = self.is_deferrable && from != to;
        let mut holders = self.holders.remove(&from).unwrap_or_default();
        let fits = |index: &usize| match (&old, &self.rows[*index].moved) {
            (Some(old), Some(moved)) if leaves_key => old == moved,
            _ => true,
        };
        let index = match holders.iter().rposition(fits) {
            Some(found) => holders.remove(found),
            None => {
                // Most rows have one entry. A growing vector would begin with room for four images.
                let images = Vec::with_capacity(old.iter().chain(&new).count());
                self.rows.push(RowTally {
                    images,
                    ..RowTally::default()
                });
                self.rows.len() - 1
            }
        };
        if self.is_deferrable {
            self.holders.insert(from, holders);
        }

        // The rows with a key are searched from the end. Put a deleted row first, so that the next
        // entry for this key is attributed to a row that still exists.
        let holders = self.holders.entry(to.clone()).or_default();
        holders.insert(if new.is_some() { holders.len() } else { 0 }, index);

        let row = &mut self.rows[index];
        if is_moved || row.moved.is_some() {
            let moved = row.moved.get_or_insert_default();
            *moved = moved.with(&new.clone().unwrap_or_default());
        }
        row.key = to;
        row.was_deleted |= new.is_none();
        row.has_own_change |= !is_rollup_write;

        let differing = |image: &PackedRow, other: &PackedRow| {
            image.filter(|name, value| other.get(name) != Some(value))
        };
        match (old, new) {
            (Some(old), Some(new)) => row
                .images
                .extend([(differing(&old, &new), 1), (differing(&new, &old), -1)]),
            (Some(old), None) => row.images.push((old, 1)),
            (None, Some(new)) => row.images.push((new, -1)),
            (None, None) => (),
        }
    }

    /// Returns the keys of the rows that were deleted and inserted again, even with the same values.
    pub fn reinserted(&self) -> Vec<PackedRow> {
        let is_reinserted = |row: &&RowTally| {
            let mut signs = row.images.iter().map(|(_, sign)| *sign);
            row.was_deleted && signs.next() == Some(1) && signs.sum::<i32>() == -1
        };
        let rows = self.rows.iter().filter(is_reinserted);
        rows.map(|row| row.key.clone()).collect()
    }

    /// Returns the net change of each row that differs after the transaction. Yields `Err` with the
    /// row's key if its entries contradict each other, for example by replacing a value twice.
    pub fn finish(self) -> impl Iterator<Item = Result<NetChange, PackedRow>> {
        self.rows
            .into_iter()
            .filter_map(|row| row.finish().transpose())
    }
}

impl RowTally {
    fn finish(&self) -> Result<Option<NetChange>, PackedRow> {
        let mut counts = BTreeMap::<(&str, &str), i32>::new();
        let mut intermediate_values = BTreeMap::new();
        for (image, sign) in &self.images {
            for (column, value) in image.iter() {
                let count = counts.entry((column, value)).or_default();
                *count += sign;
                if *count == 0 {
                    intermediate_values.entry(column).or_insert(value);
                }
            }
        }

        let mut before = BTreeMap::new();
        let mut after = BTreeMap::new();
        for ((column, value), count) in counts.into_iter().filter(|(_, count)| *count != 0) {
            let side = if count > 0 { &mut before } else { &mut after };
            if count.abs() > 1 || side.insert(column, value).is_some() {
                return Err(self.key.clone());
            }
        }

        // The signs add up to 1 for a deleted row, -1 for an inserted one, and 0 otherwise.
        let (before, after) = match self.images.iter().map(|(_, sign)| sign).sum() {
            1_i32 => (Some(PackedRow::from_iter(before)), None),
            -1 => (None, Some(PackedRow::from_iter(after))),
            0 => {
                before.retain(|column, _| after.contains_key(column));
                after.retain(|column, _| before.contains_key(column));
                if before.is_empty() {
                    return Ok(None);
                }
                intermediate_values.retain(|column, value| {
                    before.get(column).is_some_and(|first| first != value)
                        && after[column] != *value
                });
                let with_key = |changed| self.key.with(&PackedRow::from_iter(changed));
                (Some(with_key(before)), Some(with_key(after)))
            }
            _ => return Err(self.key.clone()),
        };

        Ok(Some(NetChange {
            before,
            after,
            intermediate_values: PackedRow::from_iter(intermediate_values),
            is_rollup_write: !self.has_own_change,
        }))
    }
}

/// Returns the deleted rows of a table without a primary key, including duplicates. Returns `None`
/// if an inserted or updated row remains, because the undo could not identify it.
pub fn without_key(images: impl Iterator<Item = [Option<PackedRow>; 2]>) -> Option<Vec<NetChange>> {
    let mut counts = BTreeMap::<PackedRow, i64>::new();
    for (image, sign) in images.flat_map(|[old, new]| [(old, 1), (new, -1)]) {
        if let Some(image) = image {
            *counts.entry(image).or_default() += sign;
        }
    }

    let mut changes = Vec::new();
    for (row, count) in counts {
        let rows = std::iter::repeat_n(row, usize::try_from(count).ok()?);
        changes.extend(rows.map(|row| NetChange {
            before: Some(row),
            after: None,
            intermediate_values: PackedRow::default(),
            is_rollup_write: false,
        }));
    }
    Some(changes)
}
