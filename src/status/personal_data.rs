//! The health checks of the personal data map, which lists the columns that reference a person and
//! how export and erasure handle each. A *table of people*, such as `users`, has one row per
//! person.

use super::check::Inspection;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::Fix;
use crate::engines::person::checks::indexes::missing_indexes;
use crate::engines::person::questions::questionnaire;

/// Returns one warning for each table of people whose map needs decisions by the owner, such as
/// whether a column without a foreign key references a person.
pub fn questions(run: &Inspection) -> Vec<Finding> {
    // `doctor()` prints one statement for all tables of people, so the first finding has all parts.
    let mut sections = questionnaire::sections(run.open_questions());
    let open = run
        .open_questions()
        .iter()
        .filter(|one| !one.questions.is_empty());
    open.map(|one| {
        let texts: Vec<_> = one
            .questions
            .iter()
            .map(|question| question.text.as_str())
            .collect();
        Finding {
            fixes: questionnaire::fixes(&one.questions),
            parts: Some(std::mem::take(&mut sections)),
            ..Finding::warning(&one.people, texts.join("; ")).with_value(texts.len() as i64)
        }
    })
    .collect()
}

/// Returns an informational finding (level `ok`) for each table of people whose export or erasure
/// excludes some tables by default.
pub fn left_out(run: &Inspection) -> Vec<Finding> {
    let partial = run
        .open_questions()
        .iter()
        .filter(|one| !one.left_out.is_empty());
    partial
        .map(|one| {
            Finding::new(Severity::Ok, &one.people, one.left_out.join("; "))
                .with_value(one.left_out.len() as i64)
        })
        .collect()
}

/// Returns one warning for each large audit log that erasing a person would read in full, for lack
/// of an index.
pub fn indexes() -> Vec<Finding> {
    let logs = missing_indexes().into_iter();
    logs.map(|(log, statements)| {
        Finding::warning(log, "each erasure of a person reads the whole log")
            .with_value(statements.len() as i64)
            .with_fix(Fix::repair(
                "to create the indexes",
                Vec::from_iter(statements).join("; "),
            ))
    })
    .collect()
}
