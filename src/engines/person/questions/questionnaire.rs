//! Arranges the open questions about the personal data map as one statement, with a *line* for each
//! table, such as `('public.letters', 'sender_id', NULL, 'or recipient_id')`. The user replaces
//! each NULL with an answer for `declare_rows`. Run unchanged, the statement does nothing.

use super::line::{Offer, OfferKind};
use super::open_questions::OpenQuestions;
use super::wording::Question;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use std::collections::{BTreeSet, HashMap};

const INSTRUCTION: &str = "replace each NULL with 'own' (exported, and erased from the log with the user), \
    with 'shared' (exported, but erased only once the row is deleted, except for its personal columns, as for a post that stays public), \
    or with 'no' (not exported). Change the column if another one leads to the user, and repeat the line if two do";

const MAY_ANSWER: &str =
    "SELECT has_function_privilege(to_regproc('community_core.declare_rows'), 'EXECUTE')";

/// Returns the fixes for the hint of `status()`: the statement, and in comments the calls for the
/// rare questions that it cannot answer.
pub fn fixes(questions: &[Question]) -> Vec<Fix> {
    let mut fixes = Vec::new();
    if let Some(sql) = statement(questions.iter()) {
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

    if let Some(sql) = statement(questions()) {
        let exported = list(all.iter().flat_map(|open| &open.exported))
            .map(|names| format!("Exported without a question: {names}."));
        let unlinked = list(all.iter().flat_map(|open| &open.unlinked)).map(|names| {
            format!(
                "No key leads to a user from {names}. \
                 Export and erasure ignore these audited tables, even if they have email addresses."
            )
        });
        sections.push(
            Finding::warning("", "")
                .with_heading("Are these rows a user's data?")
                .with_explanation("Until you answer, export_person_of fails, and erasures skip the live rows of these tables.")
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

fn statement<'a>(questions: impl Iterator<Item = &'a Question>) -> Option<String> {
    let mut lines = group_into_lines(questions.flat_map(|question| &question.offers));
    if lines.is_empty() {
        return None;
    }

    let parents: HashMap<_, _> = lines
        .iter()
        .filter_map(|line| Some((line[0].table.oid, line[0].parent()?)))
        .collect();
    // Count the ancestors of each line, so that parents come first. `take` ends a cycle.
    let depth = |offer: &Offer| {
        let ancestors = std::iter::successors(offer.parent(), |one| parents.get(one).copied());
        ancestors.take(parents.len()).count()
    };
    lines.sort_by_cached_key(|line| {
        let table = line[0].table.name.to_string();
        (depth(line[0]), line[0].column.name.clone(), table)
    });

    let rows: Vec<_> = lines.iter().map(|line| row(line)).collect();
    Some(format!(
        "SELECT community_core.declare_rows(t, c, answer) FROM (VALUES\n{}\n\
         ) AS answers (t, c, answer, note) WHERE answer IS NOT NULL",
        rows.join(",\n")
    ))
}

/// Returns the offers of each line, beginning with the one that it proposes.
fn group_into_lines<'a>(offers: impl Iterator<Item = &'a Offer>) -> Vec<Vec<&'a Offer>> {
    let mut lines = HashMap::<_, Vec<&Offer>>::new();
    for offer in offers {
        let own_line = (offer.kind == OfferKind::Unmapped).then_some(&offer.column);
        let line = lines.entry((offer.table.oid, own_line)).or_default();
        // Two tables of people can raise the same question.
        if line.iter().all(|other| other.column != offer.column) {
            line.push(offer);
        }
    }

    let mut lines: Vec<_> = lines.into_values().collect();
    for line in &mut lines {
        line.sort_by_cached_key(|offer| (offer.rank, offer.column_name()));
    }
    lines
}

fn row(line: &[&Offer]) -> String {
    let proposed = line[0];
    let mut notes = vec![proposed.note.clone()];
    for other in &line[1..] {
        notes.push(format!("or {}", other.column_name()));
    }
    notes.retain(|note| !note.is_empty());

    format!(
        "    ({}, {}, NULL, {})",
        proposed.table.literal(),
        quote_literal(&proposed.column_name()),
        quote_literal(&notes.join(", "))
    )
}
