//! Implements `erase_audit_record`, which removes the values of one row from its audit entries
//! (rows of the log). It covers the table's current log, and the logs that it used before.

use crate::attachment::table::Table;
use crate::engines::audit::history::audited_row::AuditedRow;
use crate::engines::audit::history::reader::HistoryReader;
use crate::engines::audit::history::{former_logs, spelling};
use crate::engines::audit::log::access;
use crate::engines::audit::log::audited_tables;
use crate::engines::audit::log::note::GapCause;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::removal::{erase::erase_subjects, queue::postponed};
use crate::engines::audit::log::sealing::{seal, stamps};
use crate::engines::audit::log::{Log, personal};
use crate::engines::audit::log_copies::last_rows::LastRows;
use crate::engines::audit::log_copies::logged_table::{LoggedTable, NOW};
use crate::engines::audit::log_copies::repetition;
use crate::engines::audit::log_copies::{earlier, entries, live};
use crate::engines::audit::reading::entry::LogEntry;
use crate::engines::audit::reading::names::TableAlias;
use crate::engines::audit::reading::timeline::Timeline;
use crate::pg::catalog;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::rc::Rc;

/// Which of the rows that have had a key are erased.
#[derive(Clone, Copy, PartialEq)]
pub enum KeyHolders {
    /// All rows under this key, and the last of them under its former keys.
    All,
    /// Only the last row, but also under its former keys.
    Last,
}

/// Which of the rows' entries are erased.
#[derive(Clone, Copy)]
pub enum EntryChoice<'a> {
    All,
    /// Those with these ids, and those that the rows had under an earlier primary key.
    Listed(&'a [String]),
    /// Those in which one of these columns has a value that the live row lacks. Entries from a time
    /// when whole rows were logged stay, because each of them has such a value.
    WithFormerValues(&'a [String]),
}

impl EntryChoice<'_> {
    /// Returns the ids of the entries under `keys` that `WithFormerValues` spares.
    fn others(self, logged: &LoggedTable, table: Oid, keys: &[String]) -> HashSet<String> {
        let mut others = HashSet::new();
        let EntryChoice::WithFormerValues(columns) = self else {
            return others;
        };
        let live = live::rows(&Table::existing(table), keys, columns.to_vec());
        let has_former_value = |key: &String, entry: &LogEntry, column: &String| {
            let present = live.get(key).and_then(|row| row.get(column));
            let names = logged.timeline().columns.all_names(column, NOW);
            let images = entry.old.iter().chain(&entry.new);
            let mut values =
                images.flat_map(|image| names.iter().filter_map(|name| image.get(name)));
            values.any(|value| value != "null" && Some(value) != present)
        };

        for batch in keys.chunks(200) {
            let mut by_key = entries::read(logged, batch);
            for (key, own) in batch.iter().filter_map(|key| by_key.remove_entry(key)) {
                let is_chosen = |entry: &LogEntry| {
                    entry.moment >= logged.timeline().whole_until
                        && columns
                            .iter()
                            .any(|column| has_former_value(&key, entry, column))
                };
                let unchosen = own.iter().filter(|entry| !is_chosen(entry));
                others.extend(unchosen.map(|entry| entry.id.clone()));
            }
        }
        others
    }
}

/// Erases those of a row's entries in `log` whose ids are listed, and returns their number. The hint
/// for expired values uses this, because a new row may take the key while it runs.
pub fn erase_listed(table: Oid, key: &str, log: Oid, ids: &[String]) -> i64 {
    catalog::require_own_table(log);
    let reader = HistoryReader::of(table, Some(log));
    if postponed::postpones_erasures(&reader.log) {
        postponed::refuse(&reader.log);
    }
    let choice = EntryChoice::Listed(ids);
    erase_records(&[reader], &[key.to_owned()], KeyHolders::All, choice).0
}

/// Returns the number of the row's entries that were erased, and the number that still have values,
/// which is unknown if another role's log was skipped. `log` limits the erasure to one log. Raises an error if a log defers erasures for a legal hold.
pub fn erase_record(table: Oid, key: &str, log: Option<Oid>) -> (i64, Option<i64>) {
    audited_tables::refuse_partition(table, log);
    let readers = match log {
        Some(_) => vec![HistoryReader::of(table, log)],
        None => all_readers(table),
    };
    if let Some(log) = log {
        catalog::require_own_table(log);
    }
    if let Some(reader) = readers
        .iter()
        .find(|reader| postponed::postpones_erasures(&reader.log))
    {
        postponed::refuse(&reader.log);
    }
    let logs: Vec<_> = readers.iter().map(|reader| reader.log.table).collect();
    access::require_any_owned(&logs);
    let (erased, kept) = erase_records(
        &readers,
        &[key.to_owned()],
        KeyHolders::All,
        EntryChoice::All,
    );
    let is_complete = logs.into_iter().all(access::owns);

    if let Some(reader) = readers.into_iter().find(|reader| reader.is_current_log) {
        let row = spelling::as_in_table(AuditedRow::new(reader, key));
        repetition::erase_rows_at_commit(table, row.key.ids);
    }
    (erased, is_complete.then_some(kept))
}

/// Erases the rows with these `keys` from each reader's log. Returns the numbers of erased entries
/// and of entries that still have values. If a log defers erasures for a legal hold, they are
/// queued until the hold is lifted, and not counted. An earlier log that the current user does not
/// own is skipped with a warning.
pub fn erase_records(
    readers: &[Rc<HistoryReader>],
    keys: &[String],
    holders: KeyHolders,
    choice: EntryChoice,
) -> (i64, i64) {
    let mut keys = keys.to_vec();
    let mut sum = (0, 0);
    for reader in readers {
        if reader.is_current_log {
            catalog::require_own_table(reader.log.table);
        } else if !access::owns(reader.log.table) {
            access::warn_of_erasure(reader.log.table);
            continue;
        }

        let records = keys.iter().map(|key| AuditedRow::new(reader.clone(), key));
        let records = records
            .map(spelling::as_in_table)
            .flat_map(spelling::as_in_log);
        let records: Vec<_> = records.collect();
        let logged = LoggedTable::of(reader.clone());
        let mut ids: Vec<_> = records.iter().flat_map(|row| row.key.ids.clone()).collect();
        let last = match holders {
            // The key's last holder may be a new row, whose former keys must keep their entries.
            KeyHolders::All if matches!(choice, EntryChoice::Listed(_)) => LastRows::default(),
            KeyHolders::All => LastRows {
                of_earlier_rows: HashSet::new(),
                begun: HashSet::new(),
                ..LastRows::read(&logged, &ids)
            },
            KeyHolders::Last => LastRows::read(&logged, &ids),
        };
        let mut spared = choice.others(&logged, reader.table, &ids);
        spared.extend(last.of_earlier_rows);
        // A row that began in this log has no entries under a previous primary key or in older logs.
        ids.retain(|id| !last.begun.contains(id));
        keys.retain(|key| !last.begun.contains(key));
        let mut earlier = earlier_entries(&logged, reader.table, &ids);
        for (key, entries) in last.under_former_keys {
            earlier.entry(key).or_default().extend(entries);
        }
        let former_keys: Vec<_> = earlier.keys().cloned().collect();
        let unchosen = choice.others(&logged, reader.table, &former_keys);
        for entries in earlier.values_mut() {
            entries.retain(|id| !unchosen.contains(id));
        }
        let only = match choice {
            EntryChoice::Listed(ids) => Some(HashSet::<_>::from_iter(ids)),
            _ => None,
        };
        let is_chosen =
            &|id: &String| !spared.contains(id) && only.as_ref().is_none_or(|ids| ids.contains(id));
        // An UPDATE of the key is listed under both keys, but must be counted once.
        if !earlier.is_empty() {
            let mut counted: BTreeSet<_> = records
                .iter()
                .flat_map(|row| own_entries(row, is_chosen))
                .collect();
            for entries in earlier.values_mut() {
                entries.retain(|id| counted.insert(id.clone()));
            }
        }

        if postponed::postpones_erasures(&reader.log) {
            records.iter().for_each(|row| postpone(row, is_chosen));
            for (key, entries) in &earlier {
                postponed::add(&reader.log, &personal::record(key), Some(entries));
            }
            continue;
        }

        let (erased, kept) = erase(reader, &records, is_chosen);
        sum = (sum.0 + erased, sum.1 + kept + last.uncertain.len() as i64);
        if !earlier.is_empty() {
            let (erased, kept) = entries::erase(&logged, earlier);
            sum = (sum.0 + erased, sum.1 + kept);
        }
    }
    sum
}

/// Returns a reader for the table's current log, and one for each log in which its auditing was
/// stopped. Dropping the audit triggers counts as a stop only in a log that the extension created.
/// It does not save the column mapping, without which reading a custom log could fail the erasure.
pub fn all_readers(table: Oid) -> Vec<Rc<HistoryReader>> {
    let present = audited_tables::current_log(table);
    let mut readers = Vec::new();
    if present.is_some() {
        readers.push(HistoryReader::of(table, None));
    }
    let names = readers
        .first()
        .map(|reader| reader.timeline.aliases.clone())
        .unwrap_or_default();
    let former = stopped_logs(table, &names).into_iter();
    readers.extend(former.map(|log| HistoryReader::new(table, Some(log), &names).into()));

    if readers.is_empty() {
        // No log knows the table, so this call raises the error that it is not audited.
        vec![HistoryReader::of(table, None)]
    } else {
        readers
    }
}

/// Returns the table's current log, if any, and the logs in which its auditing was stopped.
pub fn all_logs(table: Oid) -> Vec<Oid> {
    let present = audited_tables::current_log(table).into_iter();
    present.chain(stopped_logs(table, &[])).collect()
}

/// Returns the logs that the table used before. `names` are its former names.
fn stopped_logs(table: Oid, names: &[TableAlias]) -> Vec<Oid> {
    let present = audited_tables::current_log(table);
    let tables = audited_tables::with_partitions(table);

    // Skip a damaged log, so that it does not prevent erasure from the others. A lock timeout or a
    // deadlock is raised, because that log may contain the values to erase.
    let has_left = |log: &Oid| {
        attempt_unless_locked(|| {
            let log = Log::open(*log);
            let timeline = Timeline::read(&log, &tables, names);
            let mut breaks = timeline.breaks.iter();
            let lost_triggers = breaks.any(|one| one.cause == Some(GapCause::TriggersOff));
            timeline.left.is_some() || (lost_triggers && stamps::is_default_log(&log))
        })
        .unwrap_or(false)
    };
    former_logs::all()
        .into_iter()
        .filter(|log| Some(*log) != present)
        .filter(has_left)
        .collect()
}

/// Returns the ids of the row's entries. An erasure is limited to them, because rows of other
/// tables in the same log can have the same key.
fn own_entries(audited_row: &AuditedRow, is_chosen: &dyn Fn(&String) -> bool) -> BTreeSet<String> {
    audited_row
        .unparsed_changes()
        .into_iter()
        .map(|change| change.id)
        .filter(|id| is_chosen(id))
        .collect()
}

/// Returns the ids of the rows' entries from before a migration replaced the table's primary key,
/// grouped by the key under which they were logged. Omits those that cannot be traced, as when the
/// migration recomputed the key.
fn earlier_entries(
    logged: &LoggedTable,
    table: Oid,
    keys: &[String],
) -> BTreeMap<String, BTreeSet<String>> {
    let mut by_key = BTreeMap::<_, BTreeSet<_>>::new();
    let present = logged.timeline().former_keys.len();
    let found = earlier::entries(logged, &Table::existing(table), keys).into_values();
    for entry in found.flat_map(|mut periods| periods.remove(&present).unwrap_or_default()) {
        by_key
            .entry(entry.key.unwrap_or_default())
            .or_default()
            .insert(entry.id);
    }
    by_key
}

fn postpone(audited_row: &AuditedRow, is_chosen: &dyn Fn(&String) -> bool) {
    let own = own_entries(audited_row, is_chosen);
    for id in &audited_row.key.ids {
        postponed::add(&audited_row.reader.log, &personal::record(id), Some(&own));
    }
}

fn erase(
    reader: &Rc<HistoryReader>,
    rows: &[AuditedRow],
    is_chosen: &dyn Fn(&String) -> bool,
) -> (i64, i64) {
    let log = &reader.log;
    seal::with_changes_allowed(log, || {
        let mut records = BTreeMap::new();
        for row in rows {
            let own = own_entries(row, is_chosen);
            for id in &row.key.ids {
                records.insert(personal::record(id), own.clone());
            }
        }

        let table = Some(LoggedTable::of(reader.clone()).entries());
        let erased = erase_subjects(log, &ErasureSubjects::chosen(records, table));

        let changes = rows.iter().flat_map(AuditedRow::unparsed_changes);
        let changes = changes.filter(|change| is_chosen(&change.id));
        let kept = changes.filter(|change| change.old.is_some() || change.new.is_some());
        (
            erased,
            kept.map(|change| change.id).collect::<BTreeSet<_>>().len() as i64,
        )
    })
}
