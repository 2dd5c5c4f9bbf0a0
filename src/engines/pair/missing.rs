//! Compares the choices with the side table once a day. It makes no match, which could reveal a contact that had ended.

use super::choice_rows::{ChoiceNames, unmatched_pairs, withdrawn_choices};
use super::spec::MutualChoice;
use crate::attachment::daily::DailyCheck;
use crate::attachment::feature::FeatureHooks;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::table::Table;
use crate::attachment::{check, store};
use crate::pg::catalog::{self};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use crate::pg::transaction::rewrite;
use serde::{Deserialize, Serialize};

pub static CHECK: DailyCheck = DailyCheck {
    name: "match_missing",
    subjects: || {
        store::all::<MutualChoice>()
            .into_iter()
            .map(|one| one.table)
            .collect::<Vec<_>>()
    },
    run: |choices| CHECK.store_finding(choices, &count(choices).unwrap_or_default()),
};

/// The choices that the triggers have missed.
#[derive(Default, Serialize, Deserialize)]
struct MissedChoices {
    /// The pairs with two yeses that neither the side table nor the matches know.
    unmatched: i64,
    /// The pairs in which the side table has a yes that the choices no longer have.
    withdrawn: i64,
}

/// Returns `None` for a damaged mutual choice, which `status()` names anyway.
fn count(choices: &Table) -> Option<MissedChoices> {
    let relation = catalog::open(choices.oid);
    let attachment = store::attachments::<MutualChoice>(choices.oid).pop()?;
    let choice = attachment.typed::<MutualChoice>()?;
    if check::problems_without_warnings(&attachment, None)
        .iter()
        .any(|problem| problem.refuses_migration())
    {
        return None;
    }
    let side = choice.side(choices)?;
    let tables = [
        choices.oid,
        side.oid,
        choice.partner_table(choices)?.find()?,
    ];
    let names = ChoiceNames::new(choice, &relation, side.name);
    let query = format!(
        "SELECT (SELECT count(*) FROM ({}) AS unmatched), (SELECT count(*) FROM ({}) AS withdrawn)",
        unmatched_pairs(&names),
        withdrawn_choices(&names)
    );
    let read = || {
        query::rows(&query, &[], |row| MissedChoices {
            unmatched: row.required(1),
            withdrawn: row.required(2),
        })
    };
    as_owner(choices.owner, || rewrite::lock_and_read(&tables, read)).pop()
}

/// Returns each warning with its number of pairs.
pub fn findings() -> Vec<Finding> {
    let findings = CHECK.findings().into_iter();
    findings
        .filter_map(|(choices, missed)| finding(&choices, &missed))
        .collect()
}

fn finding(choices: &Table, missed: &MissedChoices) -> Option<Finding> {
    let MissedChoices {
        unmatched,
        withdrawn,
    } = *missed;
    let choice = store::read::<MutualChoice>(choices.oid)?;
    let mut sentences = Vec::new();
    if unmatched > 0 {
        let matches = choice.partner_table(choices)?;
        sentences.push(format!(
            "in {unmatched} pairs both people say yes, but {matches} has no match"
        ));
    }
    if withdrawn > 0 {
        sentences.push(format!(
            "in {withdrawn} pairs a yes was taken back unseen, and could still make a match"
        ));
    }
    if sentences.is_empty() {
        return None;
    }
    let create = format!("SELECT community_core.{}", choice.create_call(choices)?);
    let rebuild = format!(
        "SELECT community_core.rebuild_mutual_choice({}, make_matches => false)",
        choices.literal()
    );
    let finding = Finding::warning(&choices.name, sentences.join("; "))
        .with_value(unmatched + withdrawn)
        .with_fix(Fix::choice("to make the missing matches", create))
        .with_fix(Fix::choice("to make none", rebuild));
    Some(finding)
}
