//! Finds the columns that `audit_tables` keeps out of the audit log because they were excluded
//! before.
//!
//! Suppose that `users.pin` was excluded. It must stay excluded if auditing of `users` is stopped
//! and restarted, if a migration recreates the table, and in a copy such as `users_new`.
//!
//! A recording is a table's audit triggers, and [`Privacy`] holds its exclusions. These outlive the
//! triggers in `community_state.rule`, and in the note (metadata in the log) that is written when
//! the recording ends: when it is stopped, a trigger is disabled or dropped, or the table is
//! dropped. If `pin` is renamed after that, the table's trigger `community_core_options` stores the
//! new name until auditing restarts.

use crate::attachment::table::Table;
use crate::attachment::{options, secrets, store, stored_rules};
use crate::engines::audit::log::OpenLog;
use crate::engines::audit::log::note::{Note, NoteEvent};
use crate::engines::audit::reading::names::{self, TableAlias};
use crate::engines::audit::spec::{Privacy, Recording, add_missing};
use crate::pg::catalog::{Column, columns, lookup};
use pgrx::pg_sys::Oid;
use std::cell::OnceCell;

/// The internal option that has the new names of excluded columns, as a JSON array.
const RENAMED: &str = "renamed_exclusions";

pub struct EarlierRecordings {
    logs: Vec<Vec<Note>>,
    /// The tables of which a new table may be a copy: for each currently or previously audited
    /// table with exclusions, all its columns and the names of the excluded ones.
    originals: OnceCell<Vec<(Vec<Column>, Vec<String>)>>,
}

impl EarlierRecordings {
    pub fn of(logs: impl IntoIterator<Item = (OpenLog, Vec<Note>)>) -> EarlierRecordings {
        EarlierRecordings {
            logs: logs.into_iter().map(|(_, notes)| notes).collect(),
            originals: OnceCell::new(),
        }
    }

    /// Returns the latest note in the current user's logs that the table's recording was started,
    /// stopped or disabled.
    pub fn last_start_or_stop(&self, table: &Table) -> Option<&NoteEvent> {
        last_start_or_stop(&self.logs, table)
    }

    /// Returns the exclusions with which a new recording of `table` starts, which are the
    /// [`remembered`] ones. If it has had no recording, it counts as a copy of each table whose
    /// column names it all has, and gets their exclusions too.
    pub fn inherited(&self, table: &Table) -> Privacy {
        let mut all = remembered(&self.logs, table);
        let last = self.last_start_or_stop(table);
        if last.and_then(NoteEvent::privacy).is_some() {
            return all;
        }

        let has = |column: &Column| lookup::column_number(table.oid, &column.name).is_some();
        for (columns, exclude) in self.originals.get_or_init(|| self.read_originals()) {
            if columns.iter().all(has) {
                all.add(&Privacy {
                    exclude: exclude.clone(),
                    ..Privacy::default()
                });
            }
        }
        all
    }

    fn read_originals(&self) -> Vec<(Vec<Column>, Vec<String>)> {
        let recorded = store::all::<Recording>().into_iter().map(|one| one.table);
        let noted = self
            .logs
            .iter()
            .flat_map(|notes| names::noted_tables(notes));
        let originals = recorded.chain(noted).filter_map(|table| {
            let mut exclude = match store::read::<Recording>(table.oid) {
                Some(recording) => recording.exclude,
                None => {
                    let (_, ended) = self.last_start_or_stop(&table)?.privacy()?;
                    [ended.exclude.clone(), renamed(table.oid)].concat()
                }
            };
            exclude.retain(|name| secrets::is_confidential(table.oid, name));
            (!exclude.is_empty()).then(|| (columns::all(table.oid), exclude))
        });
        originals.collect()
    }
}

fn last_start_or_stop<'n>(logs: &'n [impl AsRef<[Note]>], table: &Table) -> Option<&'n NoteEvent> {
    let logs = logs.iter().map(AsRef::as_ref);
    let switches = logs.filter_map(|notes| names::last_start_or_stop(notes, table));
    Some(&switches.max_by_key(|note| note.at)?.event)
}

/// Returns the exclusions of a table without audit triggers: those stored under its name, those of
/// its own last recording, and the names that these columns have been given since.
pub fn remembered(logs: &[impl AsRef<[Note]>], table: &Table) -> Privacy {
    let mut all = under_name(logs.iter().map(AsRef::as_ref), table);
    if let Some((_, own)) = last_start_or_stop(logs, table).and_then(NoteEvent::privacy) {
        all.add(own);
    }
    add_missing(&mut all.exclude, &renamed(table.oid));
    all
}

fn renamed(table: Oid) -> Vec<String> {
    let stored = options::stored(table, RENAMED);
    stored.map_or_else(Vec::new, |text| {
        serde_json::from_str(&text).unwrap_or_default()
    })
}

pub fn remember_renamed(table: Oid, column: &str) {
    let mut names = renamed(table);
    names.push(column.to_owned());
    options::store_without_hook(table, RENAMED, Some(serde_json::json!(names).to_string()));
}

/// Call this once the table has audit triggers again, which follow renames themselves.
pub fn forget_renamed(table: Oid) {
    options::store_without_hook(table, RENAMED, None);
}

/// Merges the exclusions of tables that have had the name of `table`, such as a dropped `users`:
/// those in `community_state.rule`, and those of the recording that ended last.
pub fn under_name<'n>(logs: impl IntoIterator<Item = &'n [Note]>, table: &Table) -> Privacy {
    let mut all = Privacy::default();
    let rules = stored_rules::definitions::<Recording>(&table.name);
    let ends = logs.into_iter().filter_map(|notes| last_end(notes, table));
    if let Some((_, ended)) = ends.max_by_key(|(at, _)| *at) {
        all.add(ended);
    }
    for recording in rules {
        all.add(&recording.privacy());
    }
    all
}

/// Returns the end time and the exclusions of the last ended recording whose table has ever had the
/// name of `table`. For `users`, that includes a table renamed to `users_old` and then dropped.
pub fn last_end<'n>(notes: &'n [Note], table: &Table) -> Option<(i64, &'n Privacy)> {
    let wanted = TableAlias::present(table);
    notes.iter().enumerate().rev().find_map(|(index, note)| {
        let (identity, privacy) = note.event.privacy()?;
        let ended = TableAlias {
            identity: identity.clone(),
            ..wanted
        };
        let aliases = names::aliases(&notes[..index], vec![ended]);
        let had_name = |alias: &TableAlias| alias.identity.has_name_of(&wanted.identity);
        aliases.iter().any(had_name).then_some((note.at, privacy))
    })
}
