//! Stores a row's values in only two allocations, because an undo keeps all rows of a transaction
//! in memory.
//!
//! Nearly every loop over an undo's rows reads or builds a row in each round. So these two
//! operations check for interrupts, and the loops need not.

use super::check_for_interrupts;
use crate::engines::audit::image::{self, Image};
use crate::engines::audit::key;
use std::sync::Arc;

/// Column names with their values as JSON text, sorted by name. The same data takes about five
/// times as much memory in an [`Image`], which is a map of strings.
///
/// Clones share their memory. Unlike an empty `Rc`, an empty `Arc` needs no allocation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct PackedRow {
    text: Arc<str>,
    /// For each column, the byte offsets in `text` of its name, of its value, and of the value's
    /// end.
    spans: Arc<[[u32; 3]]>,
}

/// Of several values for one name, the last one counts.
impl<N: AsRef<str>, V: AsRef<str>> FromIterator<(N, V)> for PackedRow {
    fn from_iter<I: IntoIterator<Item = (N, V)>>(pairs: I) -> PackedRow {
        let pairs = Vec::from_iter(pairs);
        let borrowed = pairs
            .iter()
            .map(|(name, value)| (name.as_ref(), value.as_ref()));
        PackedRow::pack(borrowed.rev().collect())
    }
}

impl PackedRow {
    /// Of several values for one name, the first one counts.
    fn pack(mut pairs: Vec<(&str, &str)>) -> PackedRow {
        check_for_interrupts();
        if pairs.is_empty() {
            return PackedRow::default();
        }
        pairs.sort_by_key(|(name, _)| *name);
        pairs.dedup_by_key(|(name, _)| *name);

        let size = pairs.iter().map(|(name, value)| name.len() + value.len());
        let mut text = String::with_capacity(size.sum());
        let spans = pairs.iter().map(|(name, value)| {
            let start = text.len();
            text.extend([*name, *value]);
            // The offsets fit into `u32`, because PostgreSQL limits a row's JSON text to 1 GB.
            [start, start + name.len(), text.len()].map(|index| index as u32)
        });
        PackedRow {
            spans: spans.collect(),
            text: text.into(),
        }
    }

    /// Parses the text of a `jsonb`. Returns `None` unless it is a non-empty object. A column
    /// that has JSON's null gets the value [`image::JSON_NULL`].
    pub fn parse(text: &str) -> Option<PackedRow> {
        let mut image = image::parse_exactly(text)?;
        let unlogged = image::unlogged_changes(text);
        if !unlogged.is_empty() {
            image.insert(String::new(), serde_json::Value::from(unlogged).to_string());
        }
        Some(PackedRow::from_iter(image))
    }

    /// Returns the excluded columns that an UPDATE changed, if this is its new row. They are stored
    /// under the empty name, which no column can have.
    pub fn unlogged_changes(&self) -> Vec<String> {
        let names = self
            .get("")
            .and_then(|list| serde_json::from_str(list).ok());
        names.unwrap_or_default()
    }

    pub fn unpack(&self) -> Image {
        self.iter()
            .map(|(name, value)| (name.into(), value.into()))
            .collect()
    }

    fn pair(&self, &[name, value, end]: &[u32; 3]) -> (&str, &str) {
        self.text[name as usize..end as usize].split_at((value - name) as usize)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.spans.iter().map(|span| self.pair(span))
    }

    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.iter().map(|(name, _)| name)
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        check_for_interrupts();
        let index = self
            .spans
            .binary_search_by_key(&name, |span| self.pair(span).0);
        Some(self.pair(&self.spans[index.ok()?]).1)
    }

    pub fn has(&self, name: &str) -> bool {
        self.get(name).is_some()
    }

    /// Returns the values of `columns` as the log spells a key, or `None` if one is missing.
    pub fn key_text(&self, columns: &[String]) -> Option<String> {
        let values: Option<Vec<_>> = columns.iter().map(|name| self.get(name)).collect();
        values.map(|values| key::text_of(&values))
    }

    pub fn is_empty(&self) -> bool {
        self.spans.is_empty()
    }

    /// Returns a copy with only the given `columns`. Those that the row lacks are ignored.
    pub fn project(&self, columns: &[String]) -> PackedRow {
        let pairs = columns
            .iter()
            .filter_map(|name| Some((name.as_str(), self.get(name)?)));
        PackedRow::pack(pairs.collect())
    }

    pub fn filter(&self, is_kept: impl Fn(&str, &str) -> bool) -> PackedRow {
        PackedRow::pack(
            self.iter()
                .filter(|(name, value)| is_kept(name, value))
                .collect(),
        )
    }

    /// Returns the columns of both rows. Where both have a column, the value of `other` wins.
    pub fn with(&self, other: &PackedRow) -> PackedRow {
        PackedRow::pack(other.iter().chain(self.iter()).collect())
    }

    pub fn set(&mut self, name: &str, value: &str) {
        *self = self.with(&PackedRow::pack(vec![(name, value)]));
    }
}
