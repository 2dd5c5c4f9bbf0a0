//! Finds the later entries that are responsible for what a revert leaves as it is.
//!
//! An *entry* is a row of the audit log. If an imported question stays because somebody has voted
//! on it, the *cause* is that row of `votes`, and the responsible entry is its INSERT. The search
//! runs as the log's owner, but the caller gets only what they may select from the log.

use super::activity::{ChangeSource, LogActivity};
use super::entries::{EntryPosition, UndoEntry};
use super::log_tables;
use crate::engines::audit::layout::EntryLayout;
use crate::pg::catalog::constraints;
use crate::pg::limited::in_scratch_memory;
use crate::pg::query::{self, Record, Unpinned};
use crate::undo::model::packed_row::PackedRow;
use crate::undo::model::stay::{Stay, StayCause, address_of};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::rc::Rc;

/// Runs as the caller and under the caller's search path, so it qualifies every name.
const VISIBLE: &str = "
SELECT <entry_id>, <actor>, <context> FROM ONLY <log> l WHERE <entry_id> <is> ANY ($1::<id_type>[])";

const MAY_SELECT: &str = "
SELECT attname::text FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND has_column_privilege(attrelid, attnum, 'SELECT')";

pub struct ResponsibleEntry {
    pub id: String,
    pub actor: Option<String>,
    pub context: Option<String>,
}

/// A cause, with the [`address_of`] the list that contains it.
type ListedCause<'a> = (usize, &'a StayCause);

#[derive(Default)]
pub struct ResponsibleEntries {
    /// The last entry for each list of causes, by its [`address_of`].
    latest: HashMap<usize, EntryPosition>,
    /// Those of the entries that the caller may select, by id.
    visible: HashMap<String, Rc<ResponsibleEntry>>,
}

impl ResponsibleEntries {
    /// Reads the log once for each table that has a cause. The `stays` must outlive the result,
    /// which knows their causes by address.
    pub fn find<'a>(stays: impl Iterator<Item = &'a Stay>, log: &LogActivity) -> Self {
        let mut seen = HashSet::new();
        let mut by_table = HashMap::<(Oid, Vec<&str>), Vec<ListedCause>>::new();
        for stay in stays.filter(|stay| seen.insert(address_of(&stay.causes))) {
            for cause in stay.causes.iter().filter(|cause| !cause.row.is_empty()) {
                let own = by_table.entry((cause.table, cause.row.names().collect()));
                own.or_default().push((address_of(&stay.causes), cause));
            }
        }

        let mut found = ResponsibleEntries::default();
        for ((table, identifying), causes) in by_table {
            found.search(table, &identifying, &causes, log);
        }
        if !found.latest.is_empty() {
            found.read_visible(log.layout);
        }
        found
    }

    /// Returns the last entry that is responsible for one of the `stays`, if the caller may see it.
    pub fn last_of(&self, stays: &[&Stay]) -> Option<Rc<ResponsibleEntry>> {
        let last = stays
            .iter()
            .filter_map(|stay| self.latest.get(&address_of(&stay.causes)))
            .max()?;
        self.visible.get(&last.id).cloned()
    }

    /// Finds the entries of the `causes` in one table, whose rows all have the columns
    /// `identifying`. The log has an index only for the primary key, so a foreign key to other
    /// columns makes this read all later entries of the table.
    fn search(
        &mut self,
        table: Oid,
        identifying: &[&str],
        causes: &[ListedCause],
        log: &LogActivity,
    ) {
        let mut key_columns = constraints::key_columns(table);
        let is_primary = key_columns.len() == identifying.len()
            && key_columns
                .iter()
                .all(|name| identifying.contains(&name.as_str()));
        if !is_primary {
            key_columns = identifying.iter().map(|name| name.to_string()).collect();
        }
        let key_of = |row: &PackedRow| row.key_text(&key_columns);

        let mut by_key = HashMap::<String, Vec<ListedCause>>::new();
        let mut columns = BTreeSet::new();
        for (list, cause) in causes {
            columns.extend(&cause.columns);
            if let Some(key) = key_of(&cause.row) {
                by_key.entry(key).or_default().push((*list, cause));
            }
        }
        let columns: Vec<_> = columns.into_iter().cloned().collect();
        let keys = is_primary.then(|| by_key.keys().cloned().collect());

        let mut add = |entry: UndoEntry, source| {
            if source == ChangeSource::Undone {
                return;
            }
            // An entry that has only the changed columns, or was erased, has no key in its images.
            let images = entry.old.iter().chain(&entry.new);
            let logged_key = entry.key.clone().filter(|_| is_primary);
            let keys: BTreeSet<_> = images.filter_map(key_of).chain(logged_key).collect();
            for (list, cause) in keys.iter().filter_map(|key| by_key.get(key)).flatten() {
                if changes_any(&entry, &cause.columns) {
                    self.add(*list, &entry);
                }
            }
        };
        log.each_change(table, &columns, keys.as_ref(), log.since, &mut add);
    }

    fn add(&mut self, list: usize, entry: &UndoEntry) {
        let position = EntryPosition::of(entry);
        if self.latest.get(&list) < Some(&position) {
            self.latest.insert(list, position);
        }
    }

    /// Reads the entries as the caller, with NULL for the columns that the caller may not select.
    fn read_visible(&mut self, layout: &EntryLayout) {
        let readable: Vec<String> = query::values(MAY_SELECT, &[layout.log.table.into()]);
        let mut mappings = Vec::new();
        for table in log_tables::all(&layout.log) {
            mappings.extend(table.recording.iter().map(|one| one.mapping.clone()));
        }
        for mapping in &mut mappings {
            mapping.retain(|column, _| readable.contains(column));
        }
        let sql = EntryLayout::new(layout.log.clone(), mappings).sql(VISIBLE);

        let ids: HashSet<_> = self.latest.values().map(|one| one.id.as_str()).collect();
        let ids: Vec<_> = ids.into_iter().collect();
        let mut add = |row: &Record| {
            let entry = ResponsibleEntry {
                id: row.text(1).unwrap_or_default(),
                actor: row.text(2),
                context: row.text(3),
            };
            self.visible.insert(entry.id.clone(), Rc::new(entry));
        };
        // The planner needs memory for each element of the array.
        for batch in ids.chunks(1000) {
            in_scratch_memory(|| {
                query::for_each(Unpinned(&sql), &[batch.to_vec().into()], &mut add)
            });
        }
    }
}

/// Checks whether an entry changed one of the `columns`. An INSERT or a DELETE changes all, and an
/// erased entry may have changed any.
fn changes_any(entry: &UndoEntry, columns: &[String]) -> bool {
    match (&entry.old, &entry.new) {
        (Some(old), Some(new)) => columns.iter().any(|name| old.get(name) != new.get(name)),
        _ => true,
    }
}
