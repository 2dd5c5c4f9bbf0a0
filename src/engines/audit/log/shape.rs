//! The shape of a log: its columns, their types, and the values with which columns were added.
//!
//! An entry's digest covers the columns and types of its time. In each later column it must hold that column's fill.
//! Notes seal the fills, and the types for entries of release 0.2.0, whose digests cover none.

use super::Log;
use super::hash::{Hash, from_bytes, typed};
use super::note::{self, Fill, Note, NoteEvent};
use super::personal::{ColumnBytes, Secret, digest, types};
use super::proof::pruned_ranges::PruningHistory;
use super::statements;
use super::stored_secrets;
use crate::pg::catalog::columns;
use crate::pg::catalog::defaults;
use crate::pg::catalog::quote_ident;
use crate::pg::query;
use std::cmp::Reverse;
use std::collections::BTreeMap;

#[derive(Clone, Default)]
pub struct LogShape {
    /// The places of the columns, the latest first.
    pub latest: Vec<usize>,
    /// The fill of each column, by its place.
    pub fills: Vec<Option<Fill>>,
    /// The columns and types that notes have sealed.
    pub sealed: BTreeMap<String, String>,
    /// Columns that no note covers although the oldest entries lack them, with the value in these entries.
    pub unsealed: BTreeMap<usize, Option<Fill>>,
    /// The log began under release 0.2.0.
    pub has_untyped_entries: bool,
    /// Differences between the table and its notes, in words.
    pub faults: Vec<String>,
    pub pruning: PruningHistory,
    /// The hash of the types without the latest 0, 1, 2 … columns.
    types: Vec<Hash>,
}

impl LogShape {
    pub fn of(log: &Log) -> LogShape {
        let mut latest: Vec<_> = (0..log.columns.len()).collect();
        latest.sort_by_key(|index| Reverse(log.columns[*index].number));
        let mut shape = LogShape {
            types: (0..=latest.len())
                .map(|count| types(&log.columns, &latest[..count]))
                .collect(),
            fills: vec![None; latest.len()],
            latest,
            ..LogShape::default()
        };
        let notes = note::all(log);
        shape.pruning = PruningHistory::of(&notes);
        shape.read_notes(log, notes);
        log.owner_switch().run(|| shape.read_oldest_entries(log));
        shape
    }

    fn read_notes(&mut self, log: &Log, notes: Vec<Note>) {
        for note in notes {
            let (columns, mut fills) = match note.event {
                NoteEvent::Shape { columns, fills } => (columns, fills),
                NoteEvent::Cut { fills, .. } => {
                    self.update_fills_after_pruning(log, fills);
                    continue;
                }
                _ => continue,
            };
            for (name, type_name) in columns {
                if self.sealed.contains_key(&name) {
                    continue;
                }
                match log
                    .place(&name)
                    .filter(|index| log.columns[*index].type_name == type_name)
                {
                    Some(index) => self.fills[index] = fills.remove(&name),
                    None => self.faults.push(format!(
                        "the sealed column {name} of type {type_name} is gone"
                    )),
                }
                self.sealed.insert(name, type_name);
            }
        }
    }

    /// Takes the hashes that volatile fills have in the entries that a cut has left.
    fn update_fills_after_pruning(
        &mut self,
        log: &Log,
        fills: BTreeMap<String, BTreeMap<String, Option<String>>>,
    ) {
        for (name, chains) in fills {
            if let Some(Some(Fill::Each(hashes))) =
                log.place(&name).map(|index| &mut self.fills[index])
            {
                hashes.retain(|chain, _| !chains.contains_key(chain));
                hashes.extend(
                    chains
                        .into_iter()
                        .filter_map(|(chain, hash)| Some((chain, hash?))),
                );
            }
        }
    }

    /// Finds columns that were added without a note: under release 0.2.0, or while the event triggers were off. A value
    /// counts as their fill if the catalog agrees with the oldest entries.
    fn read_oldest_entries(&mut self, log: &Log) {
        let mut lacking_in_typed = 0;
        query::for_each(
            &log.sql(statements::OLDEST),
            &self.pruning.arguments(),
            |row| {
                let Some(secrets) = stored_secrets::read(row.get(2)) else {
                    return;
                };
                let values = log.values(row, 3);
                let sealed = from_bytes(row.bytes(1));
                let Some((count, is_typed)) = self.find(log, &values, &secrets, &sealed, |_| true)
                else {
                    return;
                };
                if is_typed {
                    lacking_in_typed = lacking_in_typed.max(count)
                } else {
                    self.has_untyped_entries = true
                }
                for &index in &self.latest[..count] {
                    let value = values[index]
                        .as_ref()
                        .map(|value| Fill::Same(hex::encode(value)));
                    let is_first = !self.unsealed.contains_key(&index);
                    if !self.sealed.contains_key(&log.columns[index].name)
                        && (is_first || value.is_none())
                    {
                        self.unsealed.insert(index, value);
                    }
                }
            },
        );
        for (&index, value) in &self.unsealed {
            if value.is_none() || *value != fill_in_catalog(log, index) {
                continue;
            }
            self.fills[index] = value.clone();
            if !self.sealed.is_empty() || self.latest[..lacking_in_typed].contains(&index) {
                let name = &log.columns[index].name;
                self.faults.push(format!(
                    "no note seals the value with which column {name} was added"
                ));
            }
        }
    }

    /// Returns the places of the columns that are younger than the entry, or None if the entry is not what was sealed.
    pub fn younger_columns(
        &self,
        log: &Log,
        values: &ColumnBytes,
        secrets: &[Secret],
        sealed: &Hash,
    ) -> Option<&[usize]> {
        let has_fill = |index: usize| match (&self.fills[index], &values[index]) {
            (None, None) | (Some(Fill::Each(_)), _) => true,
            (Some(Fill::Same(fill)), Some(value)) => *fill == hex::encode(value),
            _ => false,
        };
        let (count, _) = self.find(log, values, secrets, sealed, has_fill)?;
        Some(&self.latest[..count])
    }

    /// Returns how many of the latest columns the digest lacks, and whether it covers types.
    fn find(
        &self,
        log: &Log,
        values: &ColumnBytes,
        secrets: &[Secret],
        sealed: &Hash,
        may_lack: impl Fn(usize) -> bool,
    ) -> Option<(usize, bool)> {
        let mut counts = (0..self.latest.len())
            .take_while(|count| *count == 0 || may_lack(self.latest[count - 1]));
        counts.find_map(|count| {
            let plain = digest(&log.columns, values, secrets, &self.latest[..count]);
            (plain == *sealed || typed(&plain, &self.types[count]) == *sealed)
                .then_some((count, plain != *sealed))
        })
    }
}

/// PostgreSQL knows with which value a column was added until it rewrites the table. Afterwards the default tells.
fn fill_in_catalog(log: &Log, index: usize) -> Option<Fill> {
    let name = &log.columns[index].name;
    let missing = defaults::added_value(log.table, name);
    let value = missing.or_else(|| constant_defaults(log).remove(name))?;
    let sql = format!(
        "SELECT {} FROM (SELECT {value} AS {}) l",
        log.sent[index],
        quote_ident(name)
    );
    Some(Fill::Same(hex::encode(query::value::<Vec<u8>>(&sql, &[])?)))
}

/// Returns the defaults that are constants, as SQL by the name of the column.
pub fn constant_defaults(log: &Log) -> BTreeMap<String, String> {
    let all = columns::all(log.table).into_iter();
    all.filter_map(|column| defaults::constant(log.table, &column).map(|sql| (column.name, sql)))
        .collect()
}
