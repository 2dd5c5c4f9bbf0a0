//! The health check `erasure_waiting`, which counts the deleted or marked people whose erasure waits
//! for its deadline. It warns if they are a large share of their table, as after an UPDATE without
//! WHERE, because that mistake can only be reverted until the deadline. It also warns if a legal hold
//! keeps an erasure past its deadline.

use crate::attachment::finding::{Finding, Severity};
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::waiting::{self, WaitingPerson};
use crate::engines::person::map::{defaults, search};
use crate::engines::person::starts::deadlines;
use crate::pg::catalog::quote_ident;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::prelude::ToIsoString;

/// The check warns if at least this many people wait, and if they are more than a tenth of all.
const FEWEST_FOR_WARNING: usize = 20;

/// Returns a finding for each of the caller's tables of people that has waiting people.
pub fn findings() -> Vec<Finding> {
    let all = waiting::all();
    let by_table = all.chunk_by(|one, other| one.people == other.people);
    guard::each(by_table, |own| {
        let table = Table::of(own[0].people).filter(Table::is_owned_by_caller)?;
        let overdue = own.iter().filter(|person| person.is_due).count();
        if overdue > 0
            && let Some(log) = deadlines::held_log(table.oid)
        {
            let detail = format!(
                "the legal hold on {log} defers the erasure of deleted people past its deadline: {overdue} overdue, the first since {}",
                own[0].due_at.to_iso_string()
            );
            let advice =
                "Lift the hold when it is no longer needed. maintain() then erases these people.";
            let finding = Finding::warning(&table.name, detail).with_fix(Fix::advice(advice));
            let finding = finding.with_fixes(fixes_if_many(&table, own).into_iter().flatten());
            return Some(finding.with_value(own.len() as i64));
        }

        let detail = format!(
            "the option {} delays the erasure of deleted people: {} waiting, the first until {}",
            deadlines::delaying_option(table.oid, None),
            own.len(),
            own[0].due_at.to_iso_string()
        );

        let mut finding = Finding::new(Severity::Ok, &table.name, detail);
        if let Some(fixes) = fixes_if_many(&table, own) {
            finding.level = Severity::Warn;
            finding.fixes = fixes;
        }
        Some(finding.with_value(own.len() as i64))
    })
}

fn fixes_if_many(table: &Table, people: &[WaitingPerson]) -> Option<Vec<Fix>> {
    let before_deadline = people.iter().filter(|person| !person.is_due);
    let ids: Vec<_> = before_deadline.map(|person| person.id.clone()).collect();
    let count = ids.len();
    if count < FEWEST_FOR_WARNING {
        return None;
    }

    let key = defaults::key_of(table.oid)?;
    let deleted = count - search::existing_ids(&key, ids).len();
    let limit = 10 * count - deleted;
    let has_few_rows = format!(
        "SELECT count(*) < {limit} FROM (SELECT FROM {} LIMIT {limit}) t",
        table.name
    );
    if !as_owner(table.owner, || query::is_true(&has_few_rows, &[])) {
        return None;
    }

    let advice = "These are more than a tenth of the table's people. If they have left, do nothing. \
                  Otherwise revert their deletion or remove their marks before the deadline.";
    let cancel = format!(
        "DELETE FROM community_state.erasure e USING {} t WHERE e.people = {}::regclass \
         AND e.id = concat(t.{}) AND e.searched_at = '-infinity' AND NOT e.row_stays",
        table.name,
        table.literal(),
        quote_ident(&key.name)
    );
    let after_reload =
        "if a reload has deleted these people and inserted them again, to cancel their erasure";
    Some(vec![Fix::advice(advice), Fix::choice(after_reload, cancel)])
}
