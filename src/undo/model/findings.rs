//! Collects what an attempt of an undo finds out about its own result. An attempt can be rolled
//! back and repeated, so nothing is reported before the last one has ended.
//!
//! An *inexactness* is a reason why the written rows may differ from the earlier data, such as a
//! password that returns as NULL. The caller must confirm it. A warning needs no confirmation.

use super::outcome::{UndoneRow, absent_rows};
use super::stay::Stay;
use super::target::UndoTarget;
use super::write::UndoWrite;
use crate::engines::audit::table_name;
use crate::error::ErrorReport;
use crate::error::undo as errors;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

#[derive(Default)]
pub struct Findings {
    /// By the table's name and the report's message.
    inexact: BTreeMap<(String, String), Inexactness>,
    pub warnings: Warnings,
}

pub struct Inexactness {
    /// The table that the confirmation names. It is an audit log if the whole call is concerned.
    pub table: Oid,
    pub name: String,
    pub report: ErrorReport,
    pub column: Option<String>,
    /// The concerned rows by their keys, each with the later change that is responsible, if any.
    /// All rows of a table without a primary key have the key `None`.
    pub rows: BTreeMap<Option<String>, Option<Stay>>,
    pub is_of_whole_call: bool,
    /// It also applies to rows that the call removes.
    pub counts_removed_rows: bool,
    /// Disabling the application's triggers for the call would avoid it.
    pub is_by_trigger: bool,
    /// The table may be a ledger, an outbox, a queue or a counter, which an undo should leave alone.
    pub suggests_skip: bool,
}

impl Inexactness {
    pub fn in_column(&mut self, name: &str) -> &mut Self {
        self.column = Some(name.to_owned());
        self
    }

    pub fn by_trigger(&mut self) -> &mut Self {
        self.is_by_trigger = true;
        self
    }

    pub fn also_if_removed(&mut self) -> &mut Self {
        self.counts_removed_rows = true;
        self
    }

    pub fn add_keys(&mut self, keys: impl IntoIterator<Item = Option<String>>) {
        self.rows.extend(keys.into_iter().map(|key| (key, None)));
    }

    pub fn add_writes<'a>(
        &mut self,
        target: &UndoTarget,
        writes: impl IntoIterator<Item = &'a UndoWrite>,
    ) {
        self.add_keys(writes.into_iter().map(|one| target.result_key(one.row())));
    }
}

impl Findings {
    /// Returns the inexactness with this report, to which the caller must add the concerned rows.
    pub fn inexact(&mut self, table: Oid, report: ErrorReport) -> &mut Inexactness {
        let name = table_name(table);
        let key = (name.clone(), report.message().to_owned());
        self.inexact.entry(key).or_insert(Inexactness {
            table,
            name,
            report,
            column: None,
            rows: BTreeMap::new(),
            is_of_whole_call: false,
            counts_removed_rows: false,
            is_by_trigger: false,
            suggests_skip: false,
        })
    }

    pub fn set_by_trigger(&mut self, target: &UndoTarget, column: &str) -> &mut Inexactness {
        let report = errors::set_by_trigger(&target.name, column);
        self.inexact(target.table.oid, report)
            .by_trigger()
            .in_column(column)
    }

    /// Works like [`Self::inexact`] for one column of the rows of `writes`.
    pub fn in_writes<'a>(
        &mut self,
        target: &UndoTarget,
        column: &str,
        writes: impl IntoIterator<Item = &'a UndoWrite>,
        report: ErrorReport,
    ) {
        let inexact = self.inexact(target.table.oid, report);
        inexact.in_column(column).add_writes(target, writes);
    }

    /// Returns what is inexact in a call whose result has these `rows`. Normally a row does not count
    /// if it does not exist in the end, because the call removes it or does not restore it.
    pub fn take_inexact(&mut self, rows: &[UndoneRow]) -> Vec<Inexactness> {
        let mut all: Vec<_> = std::mem::take(&mut self.inexact).into_values().collect();
        if all.is_empty() {
            return all;
        }

        let absent = absent_rows(rows);
        let has_written = rows.iter().any(|row| row.is_written);
        all.retain_mut(|one| {
            if !one.counts_removed_rows {
                one.rows
                    .retain(|key, _| !absent.contains(&(one.table, key)));
            }
            !one.rows.is_empty() || one.is_of_whole_call && has_written
        });
        all
    }
}

/// An undo of many transactions would otherwise repeat the same message for each.
#[derive(Default)]
pub struct Warnings(Vec<ErrorReport>);

impl Warnings {
    pub fn add(&mut self, report: ErrorReport) {
        if self.0.iter().all(|one| one.message() != report.message()) {
            self.0.push(report);
        }
    }

    pub fn send(self) {
        for report in self.0 {
            report.report(PgLogLevel::WARNING);
        }
    }
}
