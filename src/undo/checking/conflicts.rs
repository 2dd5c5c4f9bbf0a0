//! Collects the later changes that block the undo of a transaction, to report them in one error.
//!
//! The message is that of the first conflict. The DETAIL has a line for each table and reason. Its
//! last line, documented in `docs/details/undo.md`, has the arguments of `undo_changes` that
//! resolve the conflicts: `keep_later` retains later changes, and `skip` ignores whole tables.

use crate::attachment::literal::text_array;
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup::RelationName;
use crate::undo::arguments::UndoArguments;
use crate::undo::planning::stay::{Stay, StayCause, StayReason};
use crate::undo::planning::target::{UndoRowId, UndoTarget};
use crate::undo::reading::packed_row::PackedRow;
use pgrx::pg_sys::panic::ErrorReport;
use std::collections::{BTreeSet, HashMap};

/// The most rows that a line of the DETAIL lists.
const LISTED_ROWS: usize = 10;

/// The argument of `undo_changes` that resolves a conflict.
#[derive(PartialEq)]
pub enum Resolution {
    KeepLater(Vec<String>),
    /// Pass the table's name alone in `keep_later`, so that rows deleted since then stay deleted.
    KeepDeleted,
    /// Pass `table.*` in `keep_later`, so that the row stays as it is.
    KeepRow,
    /// Like `KeepRow`, but the hint also suggests undoing the later change.
    KeepChangedRow,
    /// Like `KeepRow`, because an unaudited table references a row to remove. The undone
    /// transaction itself may have added that reference, so the hint does not blame a later change.
    KeepForUnauditedChild,
    /// Pass the table in `skip`, because it is no longer audited.
    Skip,
}

struct Conflict {
    table: RelationName,
    reason: String,
    resolution: Resolution,
    keys: Vec<String>,
}

/// Describes a conflicting row without its `UndoWrite`. Conflicts such as a restored consent are
/// reported at the end of the call, when the writes of earlier steps are no longer in memory.
pub struct ConflictingRow {
    pub id: UndoRowId,
    pub table: RelationName,
    /// The primary key as text, if the table has one.
    pub key: Option<String>,
    /// The argument `keep_later` contains `table.*`, or the call is a revert.
    pub may_stay: bool,
}

impl ConflictingRow {
    pub fn new(target: &UndoTarget, row: &PackedRow) -> ConflictingRow {
        ConflictingRow {
            id: target.id_of(row),
            table: target.table.name.clone(),
            key: (!target.key.is_empty()).then(|| target.key_text(row)),
            may_stay: target.keeps_rows,
        }
    }
}

impl Conflict {
    fn offers_rows(&self) -> bool {
        match self.resolution {
            Resolution::KeepRow
            | Resolution::KeepChangedRow
            | Resolution::KeepForUnauditedChild => true,
            Resolution::KeepLater(_) | Resolution::KeepDeleted | Resolution::Skip => false,
        }
    }

    /// Stores one key more than the DETAIL lists, so that it can add "and more".
    fn add_key(&mut self, key: &String) {
        if self.keys.len() <= LISTED_ROWS && !self.keys.contains(key) {
            self.keys.push(key.clone());
        }
    }
}

#[derive(Default)]
pub struct Conflicts {
    first: Option<ErrorReport>,
    all: Vec<Conflict>,
    /// The conflicting rows that may stay as they are. They cause no error.
    staying: HashMap<UndoRowId, (StayReason, Vec<StayCause>)>,
}

impl Conflicts {
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Lets a conflicting row stay as it is, if `table.*` or a revert allows that. Returns false if
    /// not, and the caller must then [`add`](Self::add) the conflict.
    pub fn accept(
        &mut self,
        target: &UndoTarget,
        row: &PackedRow,
        reason: StayReason,
        cause: Option<StayCause>,
    ) -> bool {
        if target.keeps_rows {
            let known = self.staying.entry(target.id_of(row));
            let (first_reason, causes) = known.or_insert((reason, Vec::new()));
            if *first_reason == reason && target.is_reverted() {
                causes.extend(cause);
            }
        }
        target.keeps_rows
    }

    pub fn add(
        &mut self,
        report: fn(&str, &str) -> ErrorReport,
        target: &UndoTarget,
        row: &PackedRow,
        reason: &str,
        resolution: Resolution,
    ) {
        self.first
            .get_or_insert_with(|| report(&target.action(row), reason));

        let conflict = self.entry(&target.table.name, reason, resolution);
        if !target.key.is_empty() {
            conflict.add_key(&target.key_text(row));
        }
    }

    /// Adds a conflict that `table.*` resolves, and that has no error of its own. Report it with
    /// [`Self::offer`].
    pub fn add_row(&mut self, row: &ConflictingRow, reason: &str) {
        let conflict = self.entry(&row.table, reason, Resolution::KeepRow);
        if let Some(key) = &row.key {
            conflict.add_key(key);
        }
    }

    pub fn has_staying(&self) -> bool {
        !self.staying.is_empty()
    }

    pub fn take_staying(&mut self) -> HashMap<UndoRowId, Stay> {
        let rows = self.staying.drain();
        rows.map(|(row, (reason, causes))| (row, Stay::sharing(reason, causes.into())))
            .collect()
    }

    pub fn add_unaudited_table(&mut self, table: &RelationName, logged_name: &str) {
        self.first
            .get_or_insert_with(|| errors::refused_table(logged_name, errors::UNRECORDED));
        self.entry(table, errors::UNRECORDED, Resolution::Skip);
    }

    fn entry(
        &mut self,
        table: &RelationName,
        reason: &str,
        resolution: Resolution,
    ) -> &mut Conflict {
        let known = self.all.iter().position(|one| {
            one.table == *table && one.reason == reason && one.resolution == resolution
        });
        let index = known.unwrap_or_else(|| {
            self.all.push(Conflict {
                table: table.clone(),
                reason: reason.to_owned(),
                resolution,
                keys: Vec::new(),
            });
            self.all.len() - 1
        });
        &mut self.all[index]
    }

    /// Raises the first conflict, if there is one. `restore_row` passes `None`, and gets an error
    /// without the DETAIL and without suggested arguments.
    pub fn raise_any(&mut self, arguments: Option<&UndoArguments>) {
        if let Some(first) = self.first.take() {
            error::raise(match arguments {
                Some(arguments) => self.offer(first, arguments),
                None => first,
            });
        }
    }

    /// Gives `report` the conflicts as its DETAIL, and a hint with the arguments that resolve them.
    pub fn offer(&self, report: ErrorReport, arguments: &UndoArguments) -> ErrorReport {
        let [keep_later, skip] = self.resolution(arguments).map(|items| text_array(&items));
        let mut resolutions = self.all.iter().map(|one| &one.resolution);
        let hint = if resolutions.clone().all(|one| *one == Resolution::KeepRow) {
            errors::staying_rows_hint(&keep_later, &skip)
        } else if resolutions.any(|one| *one == Resolution::KeepForUnauditedChild) {
            errors::conflict_hint(&keep_later, &skip, errors::REMOVE_UNAUDITED_ROWS)
        } else {
            errors::conflict_hint(&keep_later, &skip, errors::UNDO_LATER_CHANGES)
        };
        self.describe(report.set_hint(hint), arguments)
    }

    /// Returns the values of `keep_later` and `skip` that resolve the conflicts, including those
    /// that the caller has already passed.
    fn resolution(&self, arguments: &UndoArguments) -> [BTreeSet<String>; 2] {
        let names = arguments.table_names();
        let spell =
            |table: &RelationName, column: &String| format!("{}.{column}", names.spell(table));
        let kept = arguments.keep_later.iter();
        let mut keep_later: BTreeSet<_> =
            kept.map(|(table, column)| spell(table, column)).collect();
        let mut skip: BTreeSet<_> = arguments.skip.iter().map(|one| names.spell(one)).collect();
        keep_later.extend(arguments.keep_deleted.iter().map(|one| names.spell(one)));
        keep_later.extend(
            arguments
                .keep_rows
                .iter()
                .filter_map(|one| names.spell_rows(one)),
        );

        for one in &self.all {
            let table = names.spell(&one.table);
            let offers_rows = self
                .all
                .iter()
                .any(|other| other.table == one.table && other.offers_rows());
            match &one.resolution {
                Resolution::KeepLater(columns) => {
                    keep_later.extend(columns.iter().map(|column| spell(&one.table, column)))
                }
                // `keep_later` would read the table name `mail.jobs` as a column, if a table `mail`
                // has a column `jobs`.
                Resolution::KeepDeleted if !offers_rows && names.column(&table).is_none() => {
                    keep_later.extend([table])
                }
                Resolution::Skip => skip.extend([table]),
                // A table that has a column named `*` can only be skipped.
                _ => match names.spell_rows(&one.table) {
                    Some(rows) => keep_later.extend([rows]),
                    None => skip.extend([table]),
                },
            }
        }
        [keep_later, skip]
    }

    /// Sets the DETAIL of `report` to the list of conflicts, if there are any.
    pub fn describe(&self, report: ErrorReport, arguments: &UndoArguments) -> ErrorReport {
        if self.is_empty() {
            return report;
        }

        let mut lines = Vec::new();
        for one in &self.all {
            let rows = match one.keys.len() {
                0 => String::new(),
                1 => format!(", row {}", one.keys[0]),
                2..=LISTED_ROWS => format!(", rows {}", one.keys.join(", ")),
                _ => format!(", rows {} and more", one.keys[..LISTED_ROWS].join(", ")),
            };
            let remark = match one.resolution {
                Resolution::KeepForUnauditedChild => errors::UNAUDITED_CHILD,
                _ => "",
            };
            lines.push(format!("{}{rows}: {}{remark}", one.table, one.reason));
        }

        let [keep_later, skip] = self.resolution(arguments);
        let json = serde_json::json!({"keep_later": keep_later, "skip": skip});
        lines.push(format!("Arguments for undo_changes: {json}"));
        report.set_detail(lines.join("\n"))
    }
}
