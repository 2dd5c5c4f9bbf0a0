//! Collects the later changes that block an undo, so that one error reports them all.
//!
//! The message is that of the first conflict. The DETAIL has a line for each table and reason, and a last line from which
//! programs read the arguments of `undo_changes`. `docs/undo.md` documents that line.

use super::arguments::UndoArguments;
use super::packed_row::PackedRow;
use super::target::UndoTarget;
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup::Name;
use pgrx::pg_sys::panic::ErrorReport;
use std::collections::BTreeSet;

/// The most rows that a line of the DETAIL lists.
const LISTED_ROWS: usize = 10;

/// The argument of `undo_changes` that resolves a conflict.
#[derive(PartialEq)]
pub enum Resolution {
    KeepLater(Vec<String>),
    Skip,
}

struct Conflict {
    table: Name,
    reason: String,
    resolution: Resolution,
    keys: Vec<String>,
}

#[derive(Default)]
pub struct Conflicts {
    first: Option<ErrorReport>,
    all: Vec<Conflict>,
}

impl Conflicts {
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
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
        let keys = self.keys(&target.table.name, reason, resolution);
        if keys.len() <= LISTED_ROWS && !target.key.is_empty() {
            keys.push(target.key_text(row));
        }
    }

    pub fn add_unrecorded(&mut self, table: &Name, logged_name: &str) {
        self.first
            .get_or_insert_with(|| errors::refused_table(logged_name, errors::UNRECORDED));
        self.keys(table, errors::UNRECORDED, Resolution::Skip);
    }

    /// Checks whether a further row with this conflict would add nothing to the error.
    pub fn is_full(&self, table: &Name, reason: &str, resolution: &Resolution) -> bool {
        self.find(table, reason, resolution)
            .is_some_and(|place| self.all[place].keys.len() > LISTED_ROWS)
    }

    fn find(&self, table: &Name, reason: &str, resolution: &Resolution) -> Option<usize> {
        self.all.iter().position(|one| {
            one.table == *table && one.reason == reason && one.resolution == *resolution
        })
    }

    fn keys(&mut self, table: &Name, reason: &str, resolution: Resolution) -> &mut Vec<String> {
        let place = self.find(table, reason, &resolution).unwrap_or_else(|| {
            self.all.push(Conflict {
                table: table.clone(),
                reason: reason.to_owned(),
                resolution,
                keys: Vec::new(),
            });
            self.all.len() - 1
        });
        &mut self.all[place].keys
    }

    /// Raises the first conflict, if there is one. `restore_row` has no `arguments`, and its error no DETAIL.
    pub fn raise_any(&mut self, arguments: Option<&UndoArguments>) {
        if let Some(first) = self.first.take() {
            error::raise(match arguments {
                Some(arguments) => self.describe(first.set_hint(errors::CONFLICT_HINT), arguments),
                None => first,
            });
        }
    }

    /// Adds the DETAIL to a report.
    pub fn describe(&self, report: ErrorReport, arguments: &UndoArguments) -> ErrorReport {
        if self.is_empty() {
            return report;
        }
        let names = arguments.table_names();
        let spell = |table: &Name, column: &String| format!("{}.{column}", names.spell(table));
        let kept = arguments.keep_later.iter();
        let mut keep_later: BTreeSet<_> =
            kept.map(|(table, column)| spell(table, column)).collect();
        let mut skip: BTreeSet<_> = arguments.skip.iter().map(|one| names.spell(one)).collect();
        let mut lines = Vec::new();
        for one in &self.all {
            match &one.resolution {
                Resolution::KeepLater(columns) => {
                    keep_later.extend(columns.iter().map(|column| spell(&one.table, column)))
                }
                Resolution::Skip => skip.extend([names.spell(&one.table)]),
            }
            let rows = match one.keys.len() {
                0 => String::new(),
                1 => format!(", row {}", one.keys[0]),
                2..=LISTED_ROWS => format!(", rows {}", one.keys.join(", ")),
                _ => format!(", rows {} and more", one.keys[..LISTED_ROWS].join(", ")),
            };
            lines.push(format!("{}{rows}: {}", one.table, one.reason));
        }
        let json = serde_json::json!({"keep_later": keep_later, "skip": skip});
        lines.push(format!("Arguments for undo_changes: {json}"));
        report.set_detail(lines.join("\n"))
    }
}
