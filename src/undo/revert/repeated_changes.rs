//! Finds the changes that were corrected after the request, and then made again on purpose.
//!
//! A script hides a post, its author shows it again, and later hides it herself. The row is then as
//! the script left it, so only the audit log shows that a revert would overwrite her decision. The
//! same goes for a restored user who has since closed her account. A row's *original* is its state
//! before the request, and a *write* is the statement that reverts one row. If an *attempt* of the
//! revert has written such a row, it is rolled back, and the next attempt does not touch the row.
//!
//! If a script closes a repair, and a mechanic starts it and closes it again, the row never had its
//! original state. It is reverted with a warning, because reverting a later change first leaves
//! the same trace in the log. `undo_transaction` and `undo_changes` warn about both kinds of row.

use super::json_keys::{self, KeyPath, value_at};
use crate::engines::audit::{Operation, table_name};
use crate::error::undo as errors;
use crate::undo::checking::staying::StayingRows;
use crate::undo::planning::stay::{Stay, StayCause, StayReason};
use crate::undo::planning::target::UndoRowId;
use crate::undo::planning::write::{UndoWrite, by_table};
use crate::undo::reading::activity::{ChangeSource, LogActivity};
use crate::undo::reading::entries::{EntryPosition, LoggedTransaction, UndoEntry};
use crate::undo::reading::packed_row::PackedRow;
use crate::undo::warnings::SentWarnings;
use crate::undo::writing::writer::{UNDO_CONTEXT, UndoWriter};
use pgrx::pg_sys::{JSONBOID, Oid};
use std::collections::{BTreeSet, HashMap, HashSet};

/// The most rows that a warning lists.
const LISTED_ROWS: usize = 10;

/// The rows that one attempt of an undo has written, by table.
#[derive(Default)]
pub struct WrittenRows(HashMap<Oid, WrittenTable>);

#[derive(Default)]
struct WrittenTable {
    key: Vec<String>,
    /// The columns in which a restored row equals its original.
    exact_columns: Vec<String>,
    jsonb_columns: Vec<String>,
    /// By the primary key as text.
    rows: HashMap<String, WrittenRow>,
}

struct WrittenRow {
    id: UndoRowId,
    is_inserted_or_deleted: bool,
    updated_columns: Vec<String>,
}

impl WrittenRows {
    pub fn add(&mut self, writer: &UndoWriter) {
        for (index, writes) in by_table(&writer.writes) {
            let target = &writer.targets[index];
            if target.key.is_empty() {
                continue;
            }
            let table = self.0.entry(target.table.oid).or_default();
            table.key = target.key.clone();
            table.exact_columns = target.columns.keys().cloned().collect();
            table.exact_columns.retain(|name| {
                target.is_restored_exactly(name) && !writer.is_nulled_with_parent(index, name)
            });
            table.jsonb_columns = target.columns.keys().cloned().collect();
            table
                .jsonb_columns
                .retain(|name| target.columns[name].base_type == JSONBOID);

            // The entries under a row's former key may be about another row.
            let keeps_key = |write: &&UndoWrite| {
                write.operation != Operation::Update || !write.changes(&target.key)
            };
            for write in writes.iter().filter(keeps_key) {
                let row = table.rows.entry(target.key_text(write.row()));
                let row = row.or_insert_with(|| WrittenRow {
                    id: target.id_of(write.row()),
                    is_inserted_or_deleted: false,
                    updated_columns: Vec::new(),
                });
                if write.operation == Operation::Update {
                    let columns = write.columns.iter();
                    let exact = columns.filter(|name| target.is_restored_exactly(name));
                    row.updated_columns.extend(exact.cloned());
                } else {
                    row.is_inserted_or_deleted = true;
                }
            }
        }
    }

    /// Warns about the written rows to which a later transaction gave the request's values again.
    ///
    /// A revert passes `staying`, which gets each written row or value that had its original state
    /// again after the request. Whoever changed it from there did so knowingly.
    pub fn review(
        &self,
        log: &LogActivity,
        mut staying: Option<&mut StayingRows>,
        sent: &SentWarnings,
    ) {
        for (oid, table) in &self.0 {
            let mut keys = Vec::new();
            for (key, history) in table.histories(*oid, log) {
                let row = &table.rows[&key];
                if let Some(staying) = &mut staying {
                    table.leave_if_repeated(row, &history, staying);
                }
                if table.overwrites_edit(row, &history, staying.as_deref()) {
                    keys.push(key);
                }
            }

            if !keys.is_empty() {
                let count = keys.len();
                keys.sort_by_key(|key| (key.len(), key.clone()));
                keys.truncate(LISTED_ROWS);
                let name = table_name(*oid);
                sent.warn_once(errors::written_again(&name, count, &keys.join(", ")));
            }
        }
    }
}

impl WrittenTable {
    /// Returns the histories of the rows that others have changed too. It reads the log twice, so
    /// that the entries of all other rows need not be held in memory.
    fn histories(&self, table: Oid, log: &LogActivity) -> Vec<(String, RowHistory)> {
        let mut columns = BTreeSet::new();
        for row in self.rows.values() {
            columns.extend(self.written_columns(row));
        }
        let columns: Vec<_> = columns.into_iter().cloned().collect();
        let read = |keys: &HashSet<String>, take: &mut dyn FnMut(String, SourcedEntry)| {
            let mut with_key = |entry, source| {
                if let Some(key) = self.key_of(&entry).filter(|key| keys.contains(key)) {
                    take(key, (entry, source));
                }
            };
            if !keys.is_empty() {
                log.each_change(table, &columns, Some(keys), log.since, &mut with_key);
            }
        };

        let mut changed = HashSet::new();
        read(
            &self.rows.keys().cloned().collect(),
            &mut |key, (_, source)| {
                if source == ChangeSource::Other {
                    changed.insert(key);
                }
            },
        );
        let mut entries = HashMap::<_, Vec<_>>::new();
        read(&changed, &mut |key, entry| {
            entries.entry(key).or_default().push(entry)
        });
        entries
            .into_iter()
            .map(|(key, own)| (key, RowHistory::of(own)))
            .collect()
    }

    fn written_columns<'a>(&'a self, row: &'a WrittenRow) -> impl Iterator<Item = &'a String> {
        let whole_row = self.exact_columns.iter();
        let whole_row = whole_row.filter(|_| row.is_inserted_or_deleted);
        row.updated_columns.iter().chain(whole_row)
    }

    /// Checks whether a later transaction has set a written value to that of the request. In a
    /// `jsonb` column, only the keys count that the request changed and that do not stay.
    fn overwrites_edit(
        &self,
        row: &WrittenRow,
        history: &RowHistory,
        staying: Option<&StayingRows>,
    ) -> bool {
        let Some(wrong) = &history.after_request else {
            // The request deleted the row, so look for a later deletion.
            let is_deletion = |[old, new]: &[PackedRow; 2]| !old.is_empty() && new.is_empty();
            return history.edits.iter().any(is_deletion);
        };
        let kept = staying.map_or(&[][..], |staying| staying.json_keys_of(&row.id));
        self.written_columns(row).any(|name| {
            let mut edits = history.edits.iter();
            if !self.jsonb_columns.contains(name) {
                let is_wrong = |state: &PackedRow| state.get(name) == wrong.get(name);
                return wrong.has(name) && edits.any(|[old, new]| !is_wrong(old) && is_wrong(new));
            }

            let document = |state: &PackedRow| json_keys::parse(state.get(name)?);
            let original = history.original.as_ref().and_then(document);
            let mut paths = json_keys::changed_paths(original.as_ref(), document(wrong).as_ref());
            paths.retain(|path| !kept.contains(&(name.clone(), path.clone())));
            paths.iter().any(|path| {
                let value = |state| Some(value_at(&document(state)?, path).cloned());
                let is_wrong = |state| value(state) == value(wrong);
                history
                    .later
                    .last()
                    .and_then(Option::as_ref)
                    .is_some_and(is_wrong)
                    && edits
                        .clone()
                        .any(|[old, new]| !is_wrong(old) && is_wrong(new))
            })
        })
    }

    /// An entry that logs only the changed columns has no key in its old and new row.
    fn key_of(&self, entry: &UndoEntry) -> Option<String> {
        let in_image = |image: &PackedRow| image.key_text(&self.key);
        let mut images = entry.old.iter().chain(&entry.new);
        images.find_map(in_image).or_else(|| entry.key.clone())
    }

    fn leave_if_repeated(&self, row: &WrittenRow, history: &RowHistory, staying: &mut StayingRows) {
        let stay = |reason, columns: &[String]| {
            let cause = StayCause {
                table: row.id.table,
                row: row.id.key.clone(),
                columns: columns.to_vec(),
            };
            Stay::caused_by(reason, cause).of_columns(columns.to_vec())
        };
        let mut later_rows = history.later.iter().flatten();

        match (&history.original, &history.after_request) {
            (Some(original), Some(after)) => {
                for name in &row.updated_columns {
                    if self.jsonb_columns.contains(name)
                        && let Some(paths) = history.repeated_json_keys(name)
                    {
                        for path in paths {
                            staying.add_json_key(row.id.clone(), name, path);
                        }
                        continue;
                    }

                    let value = original.get(name);
                    if value.is_some()
                        && value != after.get(name)
                        && later_rows.clone().any(|later| later.get(name) == value)
                    {
                        let columns = std::slice::from_ref(name);
                        staying.add_values(row.id.clone(), stay(StayReason::Changed, columns));
                    }
                }
            }
            (Some(original), None) if row.is_inserted_or_deleted => {
                let is_original = |later: &PackedRow| {
                    let mut names = self.exact_columns.iter().filter(|name| original.has(name));
                    names.all(|name| later.get(name) == original.get(name))
                };
                if later_rows.any(is_original) {
                    staying.add([(row.id.clone(), stay(StayReason::Deleted, &[]))]);
                }
            }
            (None, Some(_)) if row.is_inserted_or_deleted && history.later.contains(&None) => {
                staying.add([(row.id.clone(), stay(StayReason::Changed, &[]))]);
            }
            _ => (),
        }
    }
}

type SourcedEntry = (UndoEntry, ChangeSource);

/// The states of one row, as far as the log has their columns. `None` means that it did not exist.
struct RowHistory {
    original: Option<PackedRow>,
    after_request: Option<PackedRow>,
    /// The state at the end of each later transaction. States within one do not count, because some
    /// applications delete a row's links and insert them again at each save.
    later: Vec<Option<PackedRow>>,
    /// The states before and after each later transaction that was no undo. The first is empty if
    /// the transaction inserted the row, and the second if it deleted the row.
    edits: Vec<[PackedRow; 2]>,
}

impl RowHistory {
    fn of(mut entries: Vec<SourcedEntry>) -> RowHistory {
        entries.sort_by_cached_key(|(entry, _)| EntryPosition::of(entry));
        let is_undone = |(_, source): &SourcedEntry| *source == ChangeSource::Undone;
        let end = entries.iter().rposition(is_undone).map_or(0, |at| at + 1);
        let (request, later) = entries.split_at(end);
        let request = request.iter().filter(|entry| is_undone(entry));

        let backwards = request.clone().rev();
        let original = backwards.fold(None, |row, (entry, _)| apply(row, entry, &entry.old));
        let redo = |row, (entry, _): &SourcedEntry| apply(row, entry, &entry.new);
        let after_request = request.fold(None, redo);

        let transaction = |(entry, _): &SourcedEntry| LoggedTransaction::of(&entry.origin);
        let mut row = after_request.clone();
        let mut states = Vec::new();
        let mut edits = Vec::new();
        for own in later.chunk_by(|one, other| transaction(one) == transaction(other)) {
            let is_insert = |(entry, _): &SourcedEntry| entry.operation == Operation::Insert;
            let before = row.clone().filter(|_| !own.iter().any(is_insert));
            row = own.iter().fold(row, redo);
            states.push(row.clone());

            let context = own[0].0.origin.context.as_deref();
            if !context.is_some_and(|context| context.starts_with(UNDO_CONTEXT)) {
                edits.push([before, row.clone()].map(Option::unwrap_or_default));
            }
        }
        RowHistory {
            original,
            after_request,
            later: states,
            edits,
        }
    }

    /// Returns the keys of the `jsonb` column `name` that the request changed, a later transaction
    /// put back, and another changed again. Returns `None` if the document before or after the
    /// request is missing or cannot be parsed, so that the column must be decided as a whole.
    fn repeated_json_keys(&self, name: &str) -> Option<Vec<KeyPath>> {
        let document = |row: &PackedRow| json_keys::parse(row.get(name)?);
        let original = document(self.original.as_ref()?)?;
        let after_request = document(self.after_request.as_ref()?)?;
        let later: Vec<_> = self.later.iter().flatten().filter_map(document).collect();

        let mut paths = json_keys::changed_paths(Some(&original), Some(&after_request));
        paths.retain(|path| {
            let is_original = |state| value_at(state, path) == value_at(&original, path);
            later.iter().any(is_original) && !later.last().is_some_and(is_original)
        });
        Some(paths)
    }
}

/// Returns `row` with the values of `image`, which is the old or the new one of `entry`.
fn apply(
    row: Option<PackedRow>,
    entry: &UndoEntry,
    image: &Option<PackedRow>,
) -> Option<PackedRow> {
    match entry.operation {
        Operation::Update => Some(
            row.unwrap_or_default()
                .with(&image.clone().unwrap_or_default()),
        ),
        Operation::Insert | Operation::Delete | Operation::Truncate => image.clone(),
    }
}
