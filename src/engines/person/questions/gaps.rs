//! Implements `map::gaps`.
//!
//! It tells exports and erasures whether the schema leaves a question open about a person's rows. An
//! export then fails, because its caller could not tell that rows are missing. An erasure does what
//! is certain, and stays queued for the rest.

use super::wording::{OTHERWISE, about, dismissal};
use super::{missing_conditions, open_questions, questionnaire};
use crate::attachment::feature::Engine;
use crate::attachment::fix::{self, Fix, select};
use crate::attachment::table::Table;
use crate::engines::person::map::condition::changed_comparison;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::{self, defaults};
use crate::engines::person::spec::Holds;
use crate::error::{self, person as errors};
use crate::pg::owner_rights::as_owner;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;
use ring::digest::{self, SHA256};

/// Returns the declared keys that cannot be followed: those without their condition, and those that
/// have lost the foreign key to their parent. It is unknown to which people the latter led.
fn broken_links(people: &Table) -> Vec<Link> {
    let mut links = map::links();
    links.retain(|link| {
        let has_lost_key = match link.entry.holds {
            Holds::Parent => link.parent.is_none(),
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

pub fn require_complete_export(engines: &[&'static Engine], people: &Table) {
    as_owner(people.owner, || {
        let mut open = open_questions::gaps(engines, people.oid);
        open.retain(|question| !question.concerns_only_erasure);
        let mut texts: Vec<_> = open.iter().map(|question| question.text.clone()).collect();
        let mut fixes = questionnaire::fixes(&open);

        for link in broken_links(people).iter().filter(|one| one.entry.exported) {
            if let Some(comparison) = changed_comparison(&link.table, link.entry.condition.as_ref())
            {
                texts.push(about(
                    link,
                    "has a condition that has become case-sensitive",
                ));
                let refusal = comparison.refusal();
                fixes.push(Fix::advice(format!(
                    "Repeat declare_personal_data with another condition. {}",
                    refusal.hint().unwrap_or_default()
                )));
            } else if link.lacks_condition {
                texts.push(about(link, "is polymorphic, and has no condition"));
                fixes.extend(
                    missing_conditions::finding(link)
                        .into_iter()
                        .flat_map(|one| one.fixes),
                );
            } else {
                texts.push(about(link, "has lost its foreign key"));
                fixes.push(Fix::advice(
                    "If its rows still belong to people, add the foreign key again.",
                ));
                let call = dismissal(&link.table, &link.column.name);
                fixes.push(Fix::choice(OTHERWISE, select(&call)));
            }
        }

        if let Some(hint) = fix::hint(&fixes) {
            let people = people.name.to_string();
            error::raise(errors::incomplete_export(&people, &texts.join("; "), &hint));
        }
    });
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
