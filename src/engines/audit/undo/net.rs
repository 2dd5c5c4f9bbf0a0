//! Adds up the entries of one transaction to the net change of each row. Contains no calls to PostgreSQL.
//!
//! A nested statement writes its entries before the statement around it. So values are not replayed in order, but
//! counted: a value that one entry writes and another one replaces cancels out.

use crate::engines::audit::history::image::Image;
use std::collections::{BTreeMap, HashMap};

/// The net change of one row. If the row existed before and after, both images have its key and the changed columns.
#[derive(Debug, PartialEq)]
pub struct NetChange {
    pub before: Option<Image>,
    pub after: Option<Image>,
    /// Values that the row had only within the transaction.
    pub passed: Image,
    pub was_deleted: bool,
    /// Only an engine changed the row.
    pub is_rollup_write: bool,
}

#[derive(Default)]
struct Tally {
    key: Image,
    /// The number of old images less that of new ones.
    surplus: i32,
    /// The same number for each value of each column, unless it is 0.
    values: BTreeMap<String, Vec<(String, i32)>>,
    passed: Image,
    was_deleted: bool,
    has_own_change: bool,
    /// The row since it took another deferrable key. It tells the row from another that still has that key.
    moved: Option<Image>,
}

/// The rows of one table.
pub struct Tallies {
    key: Vec<String>,
    is_deferrable: bool,
    /// The rows that took each key, the latest last. Several rows can have a deferrable key at once.
    holders: HashMap<Image, Vec<usize>>,
    rows: Vec<Tally>,
}

/// Returns some columns of an image.
pub fn part(image: &Image, columns: &[String]) -> Image {
    let pair = |name: &String| Some((name.clone(), image.get(name)?.clone()));
    columns.iter().filter_map(pair).collect()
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

    /// Adds an entry. Each of its images has the key.
    pub fn add(&mut self, old: Option<Image>, new: Option<Image>, is_rollup_write: bool) {
        let key_of = |image: Option<&Image>| image.map(|image| part(image, &self.key));
        let (Some(from), Some(to)) = (
            key_of(old.as_ref().or(new.as_ref())),
            key_of(new.as_ref().or(old.as_ref())),
        ) else {
            return;
        };
        let leaving = old.as_ref().filter(|_| from != to || new.is_none());
        let is_moved = self.is_deferrable && from != to;
        let mut holders = self.holders.remove(&from).unwrap_or_default();
        let fits = |place: &usize| match (leaving, &self.rows[*place].moved) {
            (Some(old), Some(moved)) => old == moved,
            _ => true,
        };
        let place = match holders.iter().rposition(fits) {
            Some(found) => holders.remove(found),
            None => {
                self.rows.push(Tally::default());
                self.rows.len() - 1
            }
        };
        if self.is_deferrable {
            self.holders.insert(from, holders);
        }
        // A deleted row gives way to one that still has the key.
        let holders = self.holders.entry(to.clone()).or_default();
        holders.insert(if new.is_some() { holders.len() } else { 0 }, place);
        let row = &mut self.rows[place];
        if is_moved || row.moved.is_some() {
            row.moved
                .get_or_insert_default()
                .extend(new.clone().unwrap_or_default());
        }
        row.key = to;
        row.surplus += i32::from(old.is_some()) - i32::from(new.is_some());
        row.was_deleted |= new.is_none();
        row.has_own_change |= !is_rollup_write;
        let mut new = new.unwrap_or_default();
        for (column, value) in old.unwrap_or_default() {
            match new.get(&column) == Some(&value) {
                true => drop(new.remove(&column)),
                false => row.count(column, value, 1),
            }
        }
        for (column, value) in new {
            row.count(column, value, -1);
        }
    }

    /// Returns the rows that differ after the transaction, or the key of a row whose entries contradict each other.
    pub fn finish(self) -> Result<Vec<NetChange>, Image> {
        let rows = self.rows.into_iter();
        rows.filter_map(|row| row.finish().transpose()).collect()
    }
}

impl Tally {
    fn count(&mut self, column: String, value: String, sign: i32) {
        let values = self.values.entry(column.clone()).or_default();
        let Some(place) = values.iter().position(|(known, _)| *known == value) else {
            return values.push((value, sign));
        };
        values[place].1 += sign;
        if values[place].1 == 0 {
            values.swap_remove(place);
            self.passed.entry(column).or_insert(value);
        }
    }

    fn finish(mut self) -> Result<Option<NetChange>, Image> {
        let (mut before, mut after) = (Image::new(), Image::new());
        for (column, values) in self.values {
            for (value, count) in values {
                let side = if count > 0 { &mut before } else { &mut after };
                if count.abs() > 1 || side.insert(column.clone(), value).is_some() {
                    return Err(self.key);
                }
            }
        }
        let (before, after) = match self.surplus {
            1 => (Some(before), None),
            -1 => (None, Some(after)),
            0 => {
                before.retain(|column, _| after.contains_key(column));
                after.retain(|column, _| before.contains_key(column));
                if before.is_empty() {
                    return Ok(None);
                }
                self.passed.retain(|column, value| {
                    before.get(column).is_some_and(|first| first != value)
                        && after[column] != *value
                });
                let with_key = |changed| self.key.clone().into_iter().chain(changed).collect();
                (Some(with_key(before)), Some(with_key(after)))
            }
            _ => return Err(self.key),
        };
        Ok(Some(NetChange {
            before,
            after,
            passed: self.passed,
            was_deleted: self.was_deleted,
            is_rollup_write: !self.has_own_change,
        }))
    }
}
