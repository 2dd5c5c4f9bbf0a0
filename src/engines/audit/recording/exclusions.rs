//! Finds the columns that `audit_tables` keeps out of the audit log because they were excluded
//! before.
//!
//! Suppose that `users.pin` was excluded. It must stay excluded if auditing of `users` is stopped
//! and restarted, if a migration recreates the table, and in a copy such as `users_new`.
//!
//! A recording is a table's audit triggers, and [`Privacy`] holds its exclusions. These outlive the
//! triggers in `community_state.rule`, and in the note (metadata in the log) that is written when
//! the recording ends: when it is stopped, a trigger is disabled or dropped, or the table is
//! dropped.

use crate::attachment::table::Table;
use crate::attachment::{store, stored_rules};
use crate::engines::audit::log::OpenLog;
use crate::engines::audit::log::note::{Note, NoteEvent};
use crate::engines::audit::reading::names::{self, TableAlias};
use crate::engines::audit::spec::{Privacy, Recording};
use crate::pg::catalog::{Column, columns, lookup};
use std::cell::OnceCell;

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
        let logs = self.logs.iter();
        let switches = logs.filter_map(|notes| names::last_start_or_stop(notes, table));
        Some(&switches.max_by_key(|note| note.at)?.event)
    }

    /// Returns the exclusions with which a new recording of `table` starts: those stored under its
    /// name, and those of its own last recording. If it has had none, it counts as a copy of each
    /// table whose column names it all has, and gets their exclusions too.
    pub fn inherited(&self, table: &Table) -> Privacy {
        let mut all = under_name(self.logs.iter().map(Vec::as_slice), table);
        if let Some((_, own)) = self.last_start_or_stop(table).and_then(NoteEvent::privacy) {
            all.add(own);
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
            let exclude = match store::read::<Recording>(table.oid) {
                Some(recording) => recording.exclude,
                None => self
                    .last_start_or_stop(&table)?
                    .privacy()?
                    .1
                    .exclude
                    .clone(),
            };
            (!exclude.is_empty()).then(|| (columns::all(table.oid), exclude))
        });
        originals.collect()
    }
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
