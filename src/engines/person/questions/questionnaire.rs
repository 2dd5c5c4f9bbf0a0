//! Arranges the open questions about the personal data map for `doctor()`: in two rounds, and with
//! one statement for each kind of question.

use super::form::Form;
use super::mentions;
use super::wording::Question;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, FixStatement, select};

/// Returns the questions about direct keys to people, such as `letters.sender_id`. Only when none
/// is left does it return the others, such as those about child tables, which depend on the first
/// answers.
pub fn next_round(questions: &[Question]) -> Vec<Finding> {
    let (direct, others): (Vec<_>, Vec<_>) =
        questions.iter().partition(|question| question.is_direct);
    let closing = if direct.is_empty() || others.is_empty() {
        "Put your answers into a migration."
    } else {
        "Put your answers into a migration. More questions follow them."
    };
    let round = if direct.is_empty() { others } else { direct };

    let mut forms: Vec<(&Form, Vec<_>)> = Vec::new();
    let mut single = Vec::new();
    for question in round {
        let Some((form, _)) = question.form else {
            single.push(with_own_calls(question));
            continue;
        };
        match forms.iter_mut().find(|(known, _)| *known == form) {
            Some((_, questions)) => questions.push(question),
            None => forms.push((form, vec![question])),
        }
    }

    let mut findings: Vec<_> = forms
        .iter()
        .map(|(form, questions)| with_shared_statement(form, questions))
        .chain(single)
        .collect();
    if let Some(last) = findings.last_mut() {
        last.closing = Some(closing);
    }
    findings
}

fn with_shared_statement(form: &Form, questions: &[&Question]) -> Finding {
    let mut columns = Vec::new();
    let mut copies = Vec::new();
    for question in questions {
        columns.extend(question.form.clone().map(|(_, column)| column));
        copies.extend(&question.copies);
    }
    Finding::warning("", "")
        .with_heading(form.heading)
        .with_explanation(form.explanation)
        .with_fix(Fix::choice(form.instruction, form.statement(&columns)))
        .with_fixes(mentions::exclusions(&copies))
}

fn with_own_calls(question: &Question) -> Finding {
    let confirmation = question
        .confirming_call
        .iter()
        .map(|call| FixStatement::new("to confirm that", select(call)));
    Finding::warning("", "")
        .with_explanation(format!("Choose one answer, because {}.", question.text))
        .with_fixes(confirmation.chain(question.answers()).map(Fix::Choice))
        .with_fixes(mentions::exclusions(question.copies.as_ref().as_slice()))
}
