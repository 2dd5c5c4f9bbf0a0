//! Implements `map::gaps`.
//!
//! It tells exports and erasures whether the schema leaves a question open about a person's rows. An
//! export fails if it would lack rows because of one, which its caller could not tell. An erasure
//! does what is certain, and stays queued for the rest.

use super::line::Offer;
use super::wording::{OTHERWISE, Question, about, dismissal};
use super::{missing_conditions, open_questions, questionnaire};
use crate::attachment::feature::Engine;
use crate::attachment::fix::{self, Fix, select};
use crate::attachment::table::Table;
use crate::engines::person::map::condition::changed_comparison;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::search::{self, Person};
use crate::engines::person::map::{self, defaults};
use crate::engines::person::spec::Holds;
use crate::error::{self, person as errors};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;
use ring::digest::{self, SHA256};

/// Returns the declared keys that cannot be followed: those without their condition, and those that
/// have lost the foreign key to their parent. It is unknown to which people the latter led.
fn broken_links(people: &Table) -> Vec<Link> {
    let mut links = map::links();
    links.retain(|link| {
        let has_lost_key = match link.entry.holds {
            Holds::Parent => link.parent.is_none() && !link.entry.follows_types,
            Holds::Owned => link.action.is_none(),
            _ => false,
        };
        link.lacks_condition && link.leads_to(Some(people.oid))
            || has_lost_key
                && link.entry.exported
                && link.table.owner == people.owner
                && !module_tables::contains(&link.table.name)
    });
    links
}

/// Returns the index of the first candidate that finds a row of `person` which the `exported` links
/// do not find. A candidate that has lost its foreign key may find any row of its table.
fn first_with_rows(exported: &[Link], candidates: &[&Link], person: &Person) -> Option<usize> {
    let mut links = exported.to_vec();
    links.extend(candidates.iter().copied().cloned());
    let mut values = search::start(&links, person);
    search::descend(&links, &mut values, |visit| {
        if visit.link_index < exported.len() {
            search::read_table(visit, person)
        } else {
            Vec::new()
        }
    });
    let condition = |index: usize| {
        let values: Vec<_> = values[index].iter().cloned().collect();
        search::condition(&links[index], &values, person)
    };

    let has_rows = |index: usize| {
        let Link {
            table,
            entry,
            parent,
            ..
        } = &links[index];
        let found = if entry.holds != Holds::Person && parent.is_none() {
            "true".to_owned()
        } else if values[index].is_empty() {
            return false;
        } else {
            condition(index)
        };
        let own = (0..exported.len()).filter(|other| links[*other].table.oid == table.oid);
        let known = match entry.holds {
            Holds::Owned => "false".to_owned(),
            _ => search::any_of(own.map(condition)),
        };
        let sql = format!(
            "SELECT true FROM {} t WHERE {found} AND ({known}) IS NOT TRUE LIMIT 1",
            table.name
        );
        as_owner(table.owner, || query::is_true(&sql, &[]))
    };
    (exported.len()..links.len()).position(has_rows)
}

pub fn require_complete_export(
    engines: &[&'static Engine],
    people: &Table,
    person: &Person,
    exported: &[Link],
) {
    as_owner(people.owner, || {
        let open = open_questions::gaps(engines, people.oid);
        let mut broken = broken_links(people);
        broken.retain(|link| link.entry.exported);
        let mut unconditional = broken.clone();
        for link in &mut unconditional {
            link.entry.condition = None;
        }

        let mut candidates: Vec<_> = unconditional.iter().collect();
        let mut questions = Vec::new();
        for question in &open {
            candidates.extend(&question.candidates);
            questions.extend(question.candidates.iter().map(|_| question));
        }
        if candidates.is_empty() {
            return;
        }
        let Some(index) = first_with_rows(exported, &candidates, person) else {
            return;
        };

        let (text, fixes) = match broken.get(index) {
            Some(link) => describe_broken(link),
            None => describe_open(questions[index - broken.len()], &open),
        };
        let hint = fix::hint(&fixes).unwrap_or_default();
        error::raise(errors::incomplete_export(
            &people.name.to_string(),
            &text,
            &hint,
        ));
    });
}

/// Returns the question's text, and of all lines only its own.
fn describe_open(question: &Question, all: &[Question]) -> (String, Vec<Fix>) {
    let mut lines = questionnaire::lines(all.iter());
    let is_own = |offer: &Offer| question.offers.iter().any(|own| own.column == offer.column);
    lines.retain(|line| line.offers().any(is_own));
    let fixes = questionnaire::fixes_for(&lines, std::slice::from_ref(question));
    (question.text.clone(), fixes)
}

fn describe_broken(link: &Link) -> (String, Vec<Fix>) {
    if let Some(comparison) = changed_comparison(&link.table, link.entry.condition.as_ref()) {
        let advice = format!(
            "Repeat declare_personal_data with another condition. {}",
            comparison.refusal().hint().unwrap_or_default()
        );
        let text = about(link, "has a condition that has become case-sensitive");
        return (text, vec![Fix::advice(advice)]);
    }
    if link.lacks_condition {
        let fixes = missing_conditions::finding(link).map(|finding| finding.fixes);
        return (
            about(link, "is polymorphic, and has no condition"),
            fixes.unwrap_or_default(),
        );
    }

    let fixes = vec![
        Fix::advice("If its rows still belong to people, add the foreign key again."),
        Fix::choice(
            OTHERWISE,
            select(&dismissal(&link.table, &link.column.name)),
        ),
    ];
    (about(link, "has lost its foreign key"), fixes)
}

pub fn digest(engines: &[&'static Engine], people: Oid) -> Option<String> {
    defaults::key_of(people)?;
    let people = Table::of(people)?;
    let mut texts: Vec<_> = as_owner(people.owner, || {
        let broken = broken_links(&people)
            .into_iter()
            .map(|link| about(&link, ""));
        let open = open_questions::gaps(engines, people.oid)
            .into_iter()
            .map(|question| question.text);
        open.chain(broken).collect()
    });
    if texts.is_empty() {
        return None;
    }

    texts.sort();
    let hash = digest::digest(&SHA256, texts.join("\n").as_bytes());
    Some(
        hash.as_ref()[..8]
            .iter()
            .map(|byte| format!("{byte:02x}"))
            .collect(),
    )
}
