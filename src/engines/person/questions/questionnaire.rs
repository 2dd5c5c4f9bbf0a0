//! Arranges the open questions about the personal data map as one statement, with a *line* for each
//! decision, such as `('public.items', 'order_id', NULL, 'child of orders')`. The user replaces
//! each NULL with an answer for `declare_rows`. Run unchanged, the statement does nothing.

use super::line::Line;
use super::open_questions::OpenQuestions;
use super::wording::Question;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use std::collections::BTreeSet;

const INSTRUCTION: &str = "replace each NULL with 'own' (exported, and erased from the log with the user), \
    with 'shared' (exported, but erased only once the row is deleted, except for its personal columns, as for a post that stays public), \
    or with 'no' (not exported). Where columns are joined by the word or, keep the one that leads to the user. \
    Copy a line to give some of its tables another answer";

const MAY_ANSWER: &str =
    "SELECT has_function_privilege(to_regproc('community_core.declare_rows'), 'EXECUTE')";

/// Returns the fixes for the hint of `status()`: the statement, and in comments the calls for the
/// rare questions that it cannot answer.
pub fn fixes(questions: &[Question]) -> Vec<Fix> {
    fixes_for(&lines(questions.iter()), questions)
}

pub(super) fn lines<'a>(questions: impl Iterator<Item = &'a Question>) -> Vec<Line<'a>> {
    Line::all(questions.flat_map(|question| &question.offers))
}

pub(super) fn fixes_for(lines: &[Line], questions: &[Question]) -> Vec<Fix> {
    let mut fixes = Vec::new();
    if let Some(sql) = statement(lines) {
        // A hint must run unchanged, but the function is missing before ALTER EXTENSION UPDATE.
        if query::is_true(MAY_ANSWER, &[]) {
            fixes.push(Fix::repair(INSTRUCTION, sql));
            fixes.push(Fix::advice(format!("To answer, {INSTRUCTION}.")));
        } else {
            fixes.push(Fix::choice("once you may call declare_rows", sql));
        }
    }

    for question in questions {
        let answers: Vec<_> = question.calls().chain(question.exclusion()).collect();
        if !answers.is_empty() {
            fixes.push(Fix::Question(question.text.clone(), answers));
        }
    }
    fixes
}

/// Returns the sections of `doctor()` for all tables of people together.
pub fn sections(all: &[OpenQuestions]) -> Vec<Finding> {
    let questions = || all.iter().flat_map(|open| &open.questions);
    let mut sections = Vec::new();

    if let Some(sql) = statement(&lines(questions())) {
        let exported = list(all.iter().flat_map(|open| &open.exported))
            .map(|names| format!("Answered by declare_people: {names}."));
        let unlinked = list(all.iter().flat_map(|open| &open.unlinked)).map(|names| {
            format!(
                "No key leads to a user from {names}. \
                 Export and erasure ignore these audited tables, even if they have email addresses."
            )
        });
        sections.push(
            Finding::warning("", "")
                .with_heading("Are these rows a user's data?")
                .with_explanation("Until you answer, export_person_of fails for a user with such rows, and erasures skip the live rows of these tables.")
                .with_fix(Fix::repair(INSTRUCTION, sql))
                .with_fixes(exported.into_iter().chain(unlinked).map(Fix::advice)),
        );
    }

    let exclusions: Vec<_> = questions().filter_map(Question::exclusion).collect();
    if !exclusions.is_empty() {
        sections.push(
            Finding::warning("", "")
                .with_heading("Should these copies stay out of the log?")
                .with_explanation("The columns seem to copy a user's name or address.")
                .with_fixes(exclusions.into_iter().map(Fix::Choice)),
        );
    }

    // Two tables of people can raise the same question.
    let mut asked = BTreeSet::new();
    for question in questions().filter(|one| !one.choices.is_empty() && asked.insert(&one.choices))
    {
        sections.push(
            Finding::warning("", "")
                .with_explanation(format!("Choose one answer, because {}.", question.text))
                .with_fixes(question.calls().map(Fix::Choice)),
        );
    }

    if let Some(last) = sections.last_mut() {
        last.closing = Some("Put your answers into a migration.");
    }
    sections
}

fn list<'a>(names: impl Iterator<Item = &'a String>) -> Option<String> {
    let sorted: BTreeSet<_> = names.cloned().collect();
    sorted
        .into_iter()
        .reduce(|all, one| format!("{all}, {one}"))
}

fn statement(lines: &[Line]) -> Option<String> {
    if lines.is_empty() {
        return None;
    }

    // A quoted name can contain a comma.
    let names: Vec<_> = lines
        .iter()
        .flat_map(|line| [line.tables(), line.columns()].concat())
        .collect();
    let mut separator = ", ".to_owned();
    while names.iter().any(|name| name.contains(&separator)) {
        separator.insert(0, ',');
    }

    let mut rows = Vec::new();
    for line in lines {
        let mut columns = line.columns();
        if columns.iter().all(|column| *column == columns[0]) {
            columns.truncate(1);
        }
        rows.push(format!(
            "    ({}, {}, NULL, {})",
            quote_literal(&line.tables().join(&separator)),
            quote_literal(&columns.join(&separator)),
            quote_literal(&line.note())
        ));
    }

    let rows = rows.join(",\n");
    if lines.iter().all(|line| line.tables().len() == 1) {
        return Some(format!(
            "SELECT community_core.declare_rows(t, c, answer) FROM (VALUES\n{rows}\n\
             ) AS answers (t, c, answer, note) WHERE answer IS NOT NULL"
        ));
    }
    Some(format!(
        "SELECT community_core.declare_rows(t, coalesce(c, cs), answer) FROM (VALUES\n{rows}\n\
         ) AS answers (ts, cs, answer, note),\n\
         unnest(string_to_array(ts, '{separator}'), string_to_array(cs, '{separator}')) AS keys (t, c)\n\
         WHERE answer IS NOT NULL"
    ))
}
