//! The daily check `match_missing`, which detects choices that were written without the triggers of
//! a mutual choice, as in a bulk load. It compares the choices with the internal side table, which
//! records who says yes in each pair.
//!
//! It only reports. Creating a match could reconnect two people who had ended their contact.

use super::choice_sql::{ChoiceNames, unmatched_pairs, unseen_pairs, withdrawn_choices};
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

/// The check's stored result for one choices table. Both numbers are 0 if the triggers have seen
/// every write.
#[derive(Default, Serialize, Deserialize)]
struct MissedChoices {
    /// The number of pairs in which both say yes, but which have neither a match nor both yeses in
    /// the side table.
    unmatched: i64,
    /// The number of pairs for which the side table has a yes that the choices no longer have.
    withdrawn: i64,
}

/// Returns `None` if the mutual choice is broken, for example by a missing table. Another check of
/// `status()` reports that.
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
        unmatched_pairs(&names, &unseen_pairs(&names, &names.state)),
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

/// Returns a warning for each choices table in which the latest check found a missing match or a
/// withdrawn yes that is still recorded. A single unrecorded yes causes no warning.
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
        "SELECT community_core.rebuild_mutual_choice({})",
        choices.literal()
    );
    let finding = Finding::warning(&choices.name, sentences.join("; "))
        .with_value(unmatched + withdrawn)
        .with_fix(Fix::choice("to make the missing matches", create))
        .with_fix(Fix::choice("to make none", rebuild));
    Some(finding)
}
