//! Arranges the open questions for `doctor()`: in two rounds, and with one statement for each kind of question.

use super::form::Form;
use super::mentions;
use super::wording::Question;
use crate::attachment::finding::Finding;
use crate::attachment::fix::{Action, Fix, select};

/// Returns the questions about direct keys to people, or else the others, which depend on those answers.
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
    for question in &round {
        let Some((form, column)) = question.form.clone() else {
            single.push(with_own_calls(question));
            continue;
        };
        match forms.iter_mut().find(|(known, _)| *known == form) {
            Some((_, columns)) => columns.push(column),
            None => forms.push((form, vec![column])),
        }
    }
    let mut findings: Vec<_> = forms
        .iter()
        .map(|(form, columns)| {
            Finding::warning("", "")
                .with_heading(form.heading)
                .with_explanation(form.explanation)
                .with_fix(Fix::choice(form.instruction, form.statement(columns)))
        })
        .chain(single)
        .collect();
    let copies: Vec<_> = round
        .iter()
        .filter_map(|question| question.copies.as_ref())
        .collect();
    if let Some(last) = findings.last_mut() {
        last.fixes.extend(mentions::exclusions(&copies));
        last.closing = Some(closing);
    }
    findings
}

fn with_own_calls(question: &Question) -> Finding {
    let confirmation = question
        .harmless
        .iter()
        .map(|call| Action::new("to confirm that", select(call)));
    Finding::warning("", "")
        .with_explanation(format!("Choose one answer, because {}.", question.text))
        .with_fixes(confirmation.chain(question.answers()).map(Fix::Choice))
}
