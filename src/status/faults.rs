//! The checks whose rows carry the causes of an engine's problems.

use super::row::{self, Row, Severity, Subject};
use crate::attachment::cause::Cause;
use crate::attachment::store::Attachment;
use crate::attachment::{cause, listing};
use crate::engines;
use crate::engines::audit::log::proof::verify;
use crate::engines::audit::spec::Recording;
use crate::engines::rollup::spec::Rollups;
use crate::pg::catalog::lookup::Name;

pub fn attachments() -> Vec<Row> {
    let broken = |one: listing::Listed| {
        let problems = cause::line(&one.causes)?;
        let arguments = [
            one.table.into(),
            one.engine.into(),
            one.name.into(),
            problems.into(),
            one.detach_call.into(),
        ];
        let mut row = row::query(include_str!("attachments.sql"), &arguments).pop()?;
        if one.causes.iter().all(|one| matches!(one, Cause::Doubt(_))) {
            row.level = Severity::Warn;
        }
        Some(Row {
            causes: one.causes,
            subject: one.part.as_ref().and_then(subject),
            ..row
        })
    };
    listing::all(&engines::all())
        .into_iter()
        .filter_map(broken)
        .collect()
}

fn subject(part: &Attachment) -> Option<Subject> {
    if part.typed::<Recording>().is_some() {
        return Some(Subject::Recording(part.table.name.to_string()));
    }
    let rollup = part.typed::<Rollups>()?.counters.first()?;
    Some(Subject::Rollup(format!(
        "{}.{}",
        rollup.parent, rollup.column
    )))
}

pub fn logs() -> Vec<Row> {
    let mut rows = row::query(include_str!("audit_protection.sql"), &[]);
    for row in rows.iter_mut().filter(|row| row.level != Severity::Ok) {
        let log = row
            .object
            .as_deref()
            .and_then(Name::parse)
            .and_then(|name| name.find());
        row.causes = log.map(verify::weaknesses).unwrap_or_default();
    }
    rows
}
