//! Formats the output of `doctor()`: a section for each problem, and a summary. A finding is a
//! health check's result for one object.

use super::check::StatusRow;
use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::{self, Fix, FixStatement};
use crate::text::sql_layout::{wrap_prose, wrap_sql};
use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

const INDENT: &str = "  ";

/// The findings that have the same fixes. The first one supplies the heading.
struct Section<'a> {
    level: Severity,
    findings: Vec<(&'a StatusRow, &'a Finding)>,
}

pub fn lines(rows: &[StatusRow]) -> Vec<String> {
    let sections = sections(rows);
    let mut lines: Vec<_> = sections.iter().flat_map(Section::lines).collect();
    lines.extend(wrap_prose(&verdict(&sections), ""));

    let skipped: Vec<_> = rows
        .iter()
        .filter(|row| row.finding.is_unchecked && row.finding.level == Severity::Ok)
        .map(|row| row.check.name)
        .collect();
    if !skipped.is_empty() {
        let names = skipped.join(", ");
        let sentence = format!("Skipped in part, because a table is locked: {names}.");
        lines.extend(wrap_prose(&sentence, ""));
    }
    lines
}

/// Returns the report for an unfinished restore, in which `table` of `community_state` still lacks
/// its primary key. The usual checks would offer to create triggers that the restore has yet to
/// create.
pub fn during_restore(table: &str) -> Vec<String> {
    let heading = "Error: A restore is running or has failed. [maintenance]";
    let fixes = super::remedy::during_restore(table);
    [wrap_prose(heading, ""), fix_lines(&fixes)].concat()
}

fn sections(rows: &[StatusRow]) -> Vec<Section<'_>> {
    let mut problems: Vec<_> = rows
        .iter()
        .filter(|row| row.finding.level != Severity::Ok)
        .collect();
    problems.sort_by_key(|row| (row.is_symptom, Reverse(row.finding.level)));

    let mut sections = Vec::new();
    let mut index_by_hint = HashMap::new();
    for row in problems {
        let findings = match &row.finding.parts {
            None => std::slice::from_ref(&row.finding),
            Some(parts) => parts,
        };
        for finding in findings {
            let index = *index_by_hint
                .entry(fix::hint(&finding.fixes))
                .or_insert_with(|| {
                    sections.push(Section {
                        level: finding.level,
                        findings: Vec::new(),
                    });
                    sections.len() - 1
                });
            let section = &mut sections[index];
            section.level = section.level.max(finding.level);
            section.findings.push((row, finding));
        }
    }

    sections.sort_by_key(|section| Reverse(section.level));
    sections
}

impl Section<'_> {
    fn lines(&self) -> Vec<String> {
        let (StatusRow { check, .. }, first) = self.findings[0];
        let level = match self.level {
            Severity::Error => "Error",
            Severity::Warn | Severity::Ok => "Warning",
        };
        let heading = first.heading.as_deref().unwrap_or(check.title);
        let mut lines = wrap_prose(&format!("{level}: {heading} [{}]", check.name), "");

        let mut explanations = vec![explanation(first)];
        let mut other_checks = BTreeSet::new();
        for (row, finding) in &self.findings[1..] {
            if !row.is_symptom {
                explanations.push(explanation(finding));
            }
            other_checks.insert(row.check.name);
        }
        explanations.dedup();
        other_checks.remove(check.name);
        if !other_checks.is_empty() {
            let names = Vec::from_iter(other_checks).join(", ");
            explanations.push(format!("The same fix applies to: {names}."));
        }

        lines.extend(
            explanations
                .iter()
                .flat_map(|text| wrap_prose(text, INDENT)),
        );
        lines.extend(fix_lines(&first.fixes));
        lines.push(String::new());
        lines
    }
}

fn explanation(finding: &Finding) -> String {
    match &finding.explanation {
        Some(explanation) => explanation.clone(),
        None => format!(
            "{}: {}.",
            finding.object,
            finding.detail.trim_end_matches('.')
        ),
    }
}

fn fix_lines(fixes: &[Fix]) -> Vec<String> {
    let mut lines = Vec::new();
    for fix in fixes {
        match fix {
            Fix::Repair(action) | Fix::Choice(action) | Fix::Alternative(action) => {
                lines.extend(action_lines(action))
            }
            Fix::Question(text, answers) => {
                lines.extend(wrap_prose(&format!("{text}."), INDENT));
                lines.extend(answers.iter().flat_map(action_lines));
            }
            Fix::Advice(text) => lines.extend(wrap_prose(text, INDENT)),
        }
    }
    lines
}

fn action_lines(action: &FixStatement) -> Vec<String> {
    let mut introduction = format!("{}:", action.condition);
    if let Some(initial) = introduction.get_mut(..1) {
        initial.make_ascii_uppercase();
    }
    [wrap_prose(&introduction, INDENT), wrap_sql(&action.sql)].concat()
}

fn verdict(sections: &[Section]) -> String {
    let mut counts = Vec::new();
    for (level, noun) in [(Severity::Error, "error"), (Severity::Warn, "warning")] {
        match sections.iter().filter(|one| one.level == level).count() {
            0 => (),
            1 => counts.push(format!("1 {noun}")),
            count => counts.push(format!("{count} {noun}s")),
        }
    }
    if counts.is_empty() {
        return "No problems found.".to_owned();
    }

    let mut findings = sections.iter().flat_map(|section| &section.findings);
    let closing = findings.find_map(|(_, finding)| finding.closing);
    let closing = closing.unwrap_or("The runbook explains each [check].");
    format!("{}. {closing}", counts.join(", "))
}
