//! Builds the result of `revert_changes`.
//!
//! A row has a *line* for each reason why something of it stays, and one for what was written. If a
//! mistake changed `visibility` and `language` of a note, and the language has changed again, one
//! line has `{language}` and `changed since`, and another `{visibility}` and `partly reverted`.

use super::attempt::UndoResult;
use crate::engines::audit::Operation;
use crate::undo::checking::consent::ConsentEffect;
use crate::undo::model::confirmation::Confirmation;
use crate::undo::model::findings::Inexactness;
use crate::undo::model::outcome::UndoneRow;
use crate::undo::model::request::{INEXACT, PARTIAL};
use crate::undo::model::stay::{Stay, StayReason};
use crate::undo::reading::responsible::ResponsibleEntry;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::rc::Rc;

#[derive(Clone)]
pub struct RevertLine {
    pub table: String,
    pub key: Option<String>,
    pub action: &'static str,
    pub columns: Vec<String>,
    pub outcome: &'static str,
    pub later: Option<Rc<ResponsibleEntry>>,
    pub confirm_with: Option<String>,
}

impl RevertLine {
    /// Returns a line that describes no write, and carries the item `inexact <table>`.
    fn asking(table: &str, outcome: &'static str) -> RevertLine {
        RevertLine {
            table: table.to_owned(),
            key: None,
            action: "update",
            columns: Vec::new(),
            outcome,
            later: None,
            confirm_with: Some(format!("{INEXACT}{table}")),
        }
    }

    fn new(row: &UndoneRow, columns: Vec<String>, outcome: &'static str) -> RevertLine {
        RevertLine {
            table: row.table.clone(),
            key: row.key.clone(),
            action: match row.operation {
                Operation::Insert => "restore",
                Operation::Update => "update",
                Operation::Delete | Operation::Truncate => "remove",
            },
            columns,
            outcome,
            later: None,
            confirm_with: None,
        }
    }
}

/// Returns what stays first, then what was already reverted, then the writes in their order, and last
/// the tables that can be skipped.
pub fn of(result: &UndoResult) -> Vec<RevertLine> {
    let mut staying = Vec::new();
    let mut already_reverted = Vec::new();
    for row in &result.rows {
        pgrx::check_for_interrupts();
        let mut by_reason = BTreeMap::<StayReason, Vec<&Stay>>::new();
        for stay in &row.stays {
            by_reason.entry(stay.reason).or_default().push(stay);
        }

        for (reason, stays) in by_reason {
            let columns: BTreeSet<_> = stays.iter().flat_map(|stay| &stay.columns).collect();
            let mut line = RevertLine::new(
                row,
                columns.into_iter().cloned().collect(),
                reason.outcome(),
            );
            if reason == StayReason::AlreadyReverted {
                already_reverted.push(line);
                continue;
            }
            line.later = result.responsible.last_of(&stays);
            line.confirm_with = Some(match reason {
                StayReason::Coincidence => format!("{INEXACT}{}", row.table),
                _ => PARTIAL.to_owned(),
            });
            staying.push(line);
        }
    }

    staying.append(&mut already_reverted);
    staying.append(&mut written_lines(result));
    let offers = result.skippable.iter();
    staying.extend(offers.map(|table| RevertLine::asking(table, "can be skipped")));
    staying
}

/// Each written row carries the first confirmation that concerns it. If that leaves a confirmation
/// without a line, as when a single row restores a consent and breaks a tree, a line is repeated.
fn written_lines(result: &UndoResult) -> Vec<RevertLine> {
    let rows: Vec<_> = result.rows.iter().filter(|row| row.is_written).collect();
    let describe = |row: &&UndoneRow| {
        let outcome = if row.keeps_something() {
            "partly reverted"
        } else {
            "reverted"
        };
        RevertLine::new(row, row.columns.clone(), outcome)
    };
    let mut lines: Vec<_> = rows.iter().map(describe).collect();

    let consenting: HashSet<_> = result
        .consents
        .iter()
        .filter(|change| change.effect != ConsentEffect::StillMissing)
        .map(|change| (change.row.table, &change.row_key))
        .collect();
    let mut shown = HashSet::new();
    for confirmation in &result.confirmations {
        let item = confirmation.item();
        let is_concerned = |row: &UndoneRow| match confirmation {
            Confirmation::Consents(_) => consenting.contains(&(row.table_id, &row.key)),
            Confirmation::Tree { table, .. } => row.table_id == *table,
            Confirmation::Inexact(one) => {
                one.is_of_whole_call || row.table_id == one.table && one.rows.contains_key(&row.key)
            }
        };

        let mut first = None;
        for (index, row) in rows.iter().enumerate().filter(|(_, row)| is_concerned(row)) {
            pgrx::check_for_interrupts();
            first.get_or_insert(index);
            let line = &mut lines[index];
            if *line.confirm_with.get_or_insert_with(|| item.clone()) == item
                && !shown.contains(&item)
            {
                shown.insert(item.clone());
            }
            if let Confirmation::Inexact(one) = confirmation
                && let Some(Some(stay)) = one.rows.get(&row.key)
            {
                line.later = result.responsible.last_of(&[stay]);
            }
        }

        if let Some(index) = first.filter(|_| shown.insert(item.clone())) {
            lines.push(RevertLine {
                confirm_with: Some(item.clone()),
                ..lines[index].clone()
            });
        }
        if let Confirmation::Inexact(one) = confirmation {
            lines.extend(unwritten_lines(one, &result.rows));
        }
    }
    lines
}

/// Returns a line for each inexact row that was not written, such as one whose only changed column
/// was dropped, or one that a trigger changes.
fn unwritten_lines(inexact: &Inexactness, rows: &[UndoneRow]) -> Vec<RevertLine> {
    let has_line = |row: &&UndoneRow| {
        let mut reasons = row.stays.iter().map(|stay| stay.reason);
        row.table_id == inexact.table
            && (row.is_written || reasons.any(|one| one == StayReason::Coincidence))
    };
    let listed: HashSet<_> = rows.iter().filter(has_line).map(|row| &row.key).collect();
    let keys = inexact.rows.keys().filter(|key| !listed.contains(key));
    keys.map(|key| RevertLine {
        key: key.clone(),
        columns: inexact.column.iter().cloned().collect(),
        ..RevertLine::asking(&inexact.name, "inexact")
    })
    .collect()
}

/// Describes what stays for a DETAIL, as in `public.notes (language): changed since, 2 rows`.
pub fn summary(lines: &[RevertLine]) -> Vec<String> {
    let mut counts = BTreeMap::<_, usize>::new();
    for line in lines
        .iter()
        .filter(|line| line.confirm_with.as_deref() == Some(PARTIAL))
    {
        *counts
            .entry((&line.table, &line.columns, line.outcome))
            .or_default() += 1;
    }

    let mut texts = Vec::new();
    for ((table, columns, outcome), count) in counts {
        let rows = if count == 1 { "row" } else { "rows" };
        if columns.is_empty() {
            texts.push(format!("{table}: {outcome}, {count} {rows}"));
        } else {
            texts.push(format!(
                "{table} ({}): {outcome}, {count} {rows}",
                columns.join(", ")
            ));
        }
    }
    texts
}
