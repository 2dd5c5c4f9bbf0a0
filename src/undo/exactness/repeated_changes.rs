//! Finds the changes that were corrected after the request, and then made again on purpose.
//!
//! A script hides a post, its author shows it again, and later hides it herself. The row is then as
//! the script left it, so only the audit log shows that a revert would overwrite her decision. The
//! same goes for a restored user who has since closed her account. A row's *original* is its state
//! before the request, and a *write* is the statement that reverts one row. If an *attempt* of the
//! revert has written such a row, it is rolled back, and the next attempt does not touch the row.
//!
//! If a script closes a repair, and a mechanic starts it and closes it again, the row never had its
//! original state. Reverting it needs a confirmation. A later change does not count at all if an
//! undo has taken it back.

use crate::engines::audit::{Operation, table_name};
use crate::error::undo as errors;
use crate::pg::catalog::constraints;
use crate::undo::checking::staying::StayingRows;
use crate::undo::model::column::is_hash;
use crate::undo::model::findings::Findings;
use crate::undo::model::json_keys;
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::plan::UndoPlan;
use crate::undo::model::stay::{Stay, StayCause, StayReason};
use crate::undo::model::target::UndoRowId;
use crate::undo::model::write::{UndoWrite, by_table};
use crate::undo::reading::activity::{ChangeSource, LogActivity};
use crate::undo::reading::entries::{EntryPosition, LoggedTransaction, UndoEntry};
use pgrx::pg_sys::{JSONBOID, Oid};
use std::collections::{BTreeSet, HashMap, HashSet};

/// The most rows that a refusal lists.
const LISTED_ROWS: usize = 10;

/// The rows that one attempt of an undo has written, by table.
#[derive(Default)]
pub struct WrittenRows(HashMap<Oid, WrittenTable>);

#[derive(Default)]
struct WrittenTable {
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
    pub fn add(&mut self, plan: &UndoPlan) {
        for (index, writes) in by_table(&plan.writes) {
            let target = &plan.targets[index];
            if target.key.is_empty() {
                continue;
            }
            let table = self.0.entry(target.table.oid).or_default();
            table.exact_columns = target.columns.keys().cloned().collect();
            table.exact_columns.retain(|name| {
                target.is_restored_exactly(name) && !plan.is_nulled_with_parent(index, name)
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

    /// Adds to `staying` each written row or value that had its original state again after the
    /// request, because whoever changed it from there did so knowingly. Reports the other rows to
    /// which a later transaction gave the request's values again.
    pub fn review(&self, log: &LogActivity, staying: &mut StayingRows, findings: &mut Findings) {
        for (oid, table) in &self.0 {
            let mut rows = Vec::new();
            let keys = table.rows.keys().cloned().collect();
            let columns = table
                .rows
                .values()
                .flat_map(|row| table.written_columns(row));
            for (key, history) in RowHistory::read(*oid, &keys, columns.collect(), log) {
                let row = &table.rows[&key];
                let mut columns: Vec<_> = table.written_columns(row).cloned().collect();
                columns.sort();
                columns.dedup();
                columns.retain(|name| table.review_column(row, name, &history, staying));
                if table.review_existence(row, &history, staying) || !columns.is_empty() {
                    rows.push((key, row.stay(StayReason::Changed, &columns)));
                }
            }
            if rows.is_empty() {
                continue;
            }

            rows.sort_by_cached_key(|(key, _)| (key.len(), key.clone()));
            let listed: Vec<_> = rows
                .iter()
                .take(LISTED_ROWS)
                .map(|(key, _)| key.as_str())
                .collect();
            let report = errors::written_again(&table_name(*oid), rows.len(), &listed.join(", "));
            let rows = rows.into_iter().map(|(key, stay)| (Some(key), Some(stay)));
            findings
                .inexact(*oid, report)
                .also_if_removed()
                .rows
                .extend(rows);
        }
    }
}

impl WrittenRow {
    fn stay(&self, reason: StayReason, columns: &[String]) -> Stay {
        let cause = StayCause {
            table: self.id.table,
            row: self.id.key.clone(),
            columns: columns.to_vec(),
        };
        Stay::caused_by(reason, cause).of_columns(columns.to_vec())
    }
}

impl WrittenTable {
    fn written_columns<'a>(&'a self, row: &'a WrittenRow) -> impl Iterator<Item = &'a String> {
        let whole_row = self.exact_columns.iter();
        let whole_row = whole_row.filter(|_| row.is_inserted_or_deleted);
        row.updated_columns.iter().chain(whole_row)
    }

    /// Lets the column stay if it had its original value in between. Returns whether it had only
    /// other values, and then that of the request again. Each key of a `jsonb` object counts alone.
    fn review_column(
        &self,
        row: &WrittenRow,
        name: &String,
        history: &RowHistory,
        staying: &mut StayingRows,
    ) -> bool {
        let Some(wrong) = history.after_request.as_ref().and_then(|row| row.get(name)) else {
            return false;
        };
        let original = history.original.as_ref().and_then(|row| row.get(name));
        if original == Some(wrong) {
            return false;
        }
        let may_stay = original.is_some() && row.updated_columns.contains(name);
        let states = history.later.iter();
        let later =
            states.map(|(row, is_undo)| (row.as_ref().and_then(|row| row.get(name)), *is_undo));

        if self.jsonb_columns.contains(name)
            && wrong.starts_with('{')
            && let Some(after) = json_keys::parse(wrong)
            && original.is_none_or(|text| !is_hash(text))
        {
            let before = original.and_then(json_keys::parse);
            let parse =
                |(text, is_undo): (Option<&str>, bool)| (text.and_then(json_keys::parse), is_undo);
            let documents: Vec<_> = later.map(parse).collect();
            let later = documents
                .iter()
                .map(|(one, is_undo)| (one.as_ref(), *is_undo));

            let mut is_repeated = false;
            json_keys::each_changed_again(
                &mut Vec::new(),
                [before.as_ref(), Some(&after)],
                later.collect(),
                &mut |path, [original, wrong], later| match course(original, wrong, later) {
                    Course::PutBack if may_stay => {
                        staying.add_json_key(row.id.clone(), name, path.clone())
                    }
                    Course::PutBack | Course::Repeated => is_repeated = true,
                    Course::Other => (),
                },
            );
            return is_repeated;
        }

        match course(original, Some(wrong), later) {
            Course::PutBack if may_stay => {
                let stay = row.stay(StayReason::Changed, std::slice::from_ref(name));
                staying.add_values(row.id.clone(), stay);
                false
            }
            Course::PutBack | Course::Repeated => true,
            Course::Other => false,
        }
    }

    /// Lets the row stay if the request deleted it and it has been back, or inserted it and it has
    /// been gone. Returns whether it was deleted and inserted again in another way.
    fn review_existence(
        &self,
        row: &WrittenRow,
        history: &RowHistory,
        staying: &mut StayingRows,
    ) -> bool {
        let later = history
            .later
            .iter()
            .map(|(row, is_undo)| (row.as_ref(), *is_undo));
        let states = surviving(history.after_request.as_ref(), later, |one, other| {
            one.is_some() == other.is_some()
        });

        match (&history.original, &history.after_request) {
            (Some(original), None) if row.is_inserted_or_deleted => {
                let is_original = |later: &&PackedRow| {
                    let mut names = self.exact_columns.iter().filter(|name| original.has(name));
                    names.all(|name| later.get(name) == original.get(name))
                };
                if states.iter().flatten().any(is_original) {
                    staying.add([(row.id.clone(), row.stay(StayReason::Deleted, &[]))]);
                }
            }
            (None, Some(_)) if row.is_inserted_or_deleted && states.len() > 1 => {
                staying.add([(row.id.clone(), row.stay(StayReason::Changed, &[]))]);
            }
            _ => (),
        }
        states.len() > 2 || history.was_replaced
    }
}

type SourcedEntry = (UndoEntry, ChangeSource);

/// The states of one row, as far as the log has their columns. `None` means that it did not exist.
pub struct RowHistory {
    original: Option<PackedRow>,
    after_request: Option<PackedRow>,
    /// The later states, each with whether an undo wrote it. Of any other transaction, only the last
    /// state counts, because some applications delete a row's links and insert them at each save.
    later: Vec<(Option<PackedRow>, bool)>,
    /// Such a transaction has deleted the row and inserted it again.
    was_replaced: bool,
}

impl RowHistory {
    /// Returns the histories of those rows among `keys` whose `columns` others have changed too. It
    /// reads the log twice, so that the entries of all other rows need not be held in memory.
    pub fn read(
        table: Oid,
        keys: &HashSet<String>,
        columns: BTreeSet<&String>,
        log: &LogActivity,
    ) -> HashMap<String, RowHistory> {
        let key_columns = constraints::key_columns(table);
        let columns: Vec<_> = columns.into_iter().cloned().collect();
        let read = |keys: &HashSet<String>, take: &mut dyn FnMut(String, SourcedEntry)| {
            let mut with_key = |entry: UndoEntry, source| {
                if let Some(key) = entry.row_key(&key_columns).filter(|key| keys.contains(key)) {
                    take(key, (entry, source));
                }
            };
            if !keys.is_empty() {
                log.each_change(table, &columns, Some(keys), log.since, &mut with_key);
            }
        };

        let mut changed = HashSet::new();
        read(keys, &mut |key, (_, source)| {
            if source == ChangeSource::Other {
                changed.insert(key);
            }
        });
        let mut entries = HashMap::<_, Vec<_>>::new();
        read(&changed, &mut |key, entry| {
            entries.entry(key).or_default().push(entry)
        });
        entries
            .into_iter()
            .map(|(key, own)| (key, RowHistory::of(own, log)))
            .collect()
    }

    /// Checks whether an undo has given the column its original value, or changed its JSON object.
    /// The undo of a later change only returns to an earlier state, and does not count.
    pub fn was_undone(&self, name: &str) -> bool {
        let value = |row: &Option<PackedRow>| Some(row.as_ref()?.get(name)?.to_owned());
        let later = self
            .later
            .iter()
            .map(|(row, is_undo)| ((value(row), *is_undo), *is_undo));
        let first = (value(&self.after_request), false);
        let states = surviving(first, later, |one, other| one.0 == other.0);
        states.into_iter().any(|(state, is_undo)| {
            is_undo
                && (state == value(&self.original)
                    || state.is_some_and(|json| json.starts_with('{')))
        })
    }

    fn of(mut entries: Vec<SourcedEntry>, log: &LogActivity) -> RowHistory {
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
        let mut was_replaced = false;
        let is_same_edit = |one: &SourcedEntry, next: &SourcedEntry| {
            transaction(one) == transaction(next)
                && !log.is_of_undo(&one.0)
                && !log.is_of_undo(&next.0)
        };
        for own in later.chunk_by(is_same_edit) {
            let is_insert = |(entry, _): &SourcedEntry| entry.operation == Operation::Insert;
            let existed = row.is_some();
            row = own.iter().fold(row, redo);
            was_replaced |= existed && row.is_some() && own.iter().any(is_insert);
            states.push((row.clone(), log.is_of_undo(&own[0].0)));
        }
        RowHistory {
            original,
            after_request,
            later: states,
            was_replaced,
        }
    }
}

/// What has happened to a value since the request.
enum Course {
    /// It had its original state, and was then changed again.
    PutBack,
    /// It had other states, and then that of the request again.
    Repeated,
    Other,
}

fn course<T: PartialEq + Copy>(
    original: Option<T>,
    wrong: Option<T>,
    later: impl IntoIterator<Item = (Option<T>, bool)>,
) -> Course {
    match &surviving(wrong, later, PartialEq::eq)[..] {
        [_, between @ .., last] if *last != original && between.contains(&original) => {
            Course::PutBack
        }
        [_, .., last] if *last == wrong => Course::Repeated,
        _ => Course::Other,
    }
}

/// Returns `first` and the `later` states, without those that an undo has taken back. Each later
/// state says whether an undo wrote it. An edit from `closed` to `lost` and its undo leave `closed`.
fn surviving<T>(
    first: T,
    later: impl IntoIterator<Item = (T, bool)>,
    is_same: impl Fn(&T, &T) -> bool,
) -> Vec<T> {
    let mut states = vec![first];
    for (state, is_undo) in later {
        pgrx::check_for_interrupts();
        let earliest = if is_undo { 0 } else { states.len() - 1 };
        match states[earliest..]
            .iter()
            .rposition(|one| is_same(one, &state))
        {
            Some(index) => states.truncate(earliest + index + 1),
            None => states.push(state),
        }
    }
    states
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
