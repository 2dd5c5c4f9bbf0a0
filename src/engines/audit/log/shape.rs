//! Keeps an audit log's rows (entries) verifiable after columns are added to the log.
//!
//! An entry's hash (digest) covers only the columns that existed when it was written. After
//! `ALTER TABLE audit_log ADD region text DEFAULT 'eu'`, older entries are therefore hashed without
//! `region`, and must contain `'eu'`. That value is the column's fill.
//!
//! Notes, which are metadata in the log's hash chain `~notes`, record the fills. They also record
//! the column types, which the digests of release 0.2.0 do not cover. A column's index is its
//! position in `Log::columns`.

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
    /// The indexes of all columns, the most recently added first.
    pub latest: Vec<usize>,
    /// The fill of each column, by index. `None` means that any older entries must contain NULL.
    pub fills: Vec<Option<Fill>>,
    /// The type name of each column that a note has recorded, by column name.
    pub sealed: BTreeMap<String, String>,
    /// The indexes of columns that were added without a note, each with its value in the oldest
    /// entries.
    pub unsealed: BTreeMap<usize, Option<Fill>>,
    /// Whether some of the oldest entries have digests without column types, as release 0.2.0 wrote
    /// them.
    pub has_untyped_entries: bool,
    /// Messages for `verify_audit` about columns that contradict the notes, such as a dropped one.
    pub faults: Vec<String>,
    pub pruning: PruningHistory,
    /// Element `n` is the hash of the column names and types without the `n` most recently added
    /// columns.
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
                    .column_index(&name)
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

    /// Applies a note about pruned entries. The fill of a volatile default is one hash over a
    /// chain's older entries, so it is replaced by the note's hash over the remaining ones.
    fn update_fills_after_pruning(
        &mut self,
        log: &Log,
        fills: BTreeMap<String, BTreeMap<String, Option<String>>>,
    ) {
        for (name, chains) in fills {
            if let Some(Some(Fill::Each(hashes))) =
                log.column_index(&name).map(|index| &mut self.fills[index])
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

    /// Finds columns that were added without a note, under release 0.2.0 or while the event
    /// triggers were disabled. Their value in the oldest entries is used as the fill if it equals
    /// the default in the catalog. The missing note is then still reported in `faults`, unless the
    /// column may date from release 0.2.0.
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

    /// Checks an entry against its stored digest `sealed`, and returns the indexes of the columns
    /// that were added after it. Returns `None` if the entry was changed, or if an added column no
    /// longer has its NULL or constant fill.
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

    /// Hashes an entry without its 0, 1, 2 … newest columns until the result equals `sealed`,
    /// omitting only columns that `may_lack` allows. Returns the number of omitted columns, and
    /// whether the digest covers the types.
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

/// Returns the value with which a column was added, from `pg_attribute.attmissingval`. A table
/// rewrite clears that, so the fallback is the column's current default, if it is a constant.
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

/// Returns the SQL of each constant column default of the log, by column name.
pub fn constant_defaults(log: &Log) -> BTreeMap<String, String> {
    let all = columns::all(log.table).into_iter();
    all.filter_map(|column| defaults::constant(log.table, &column).map(|sql| (column.name, sql)))
        .collect()
}
