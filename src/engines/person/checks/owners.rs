//! Reports the audited tables whose log entries are not erased with a person because of table
//! ownership. An erasure follows an undeclared foreign key only if its table has the same owner as
//! the table of people. It changes a log with the privileges of the audited table's owner.

use crate::attachment::finding::Finding;
use crate::attachment::fix::{self, Fix};
use crate::attachment::table::Table;
use crate::attachment::trigger;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::erasure::job;
use crate::engines::person::map::case::{ErasureScope, LinkCase};
use crate::engines::person::map::link::Link;
use crate::engines::person::map::{self, defaults};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{self, lookup};
use crate::pg::query;
use std::collections::HashSet;

pub fn findings() -> Vec<Finding> {
    // Reading the personal data map is slow. Skip it in the usual case that one role owns all
    // tables with this extension's triggers.
    let owners: HashSet<_> = trigger::tables().into_iter().map(lookup::owner).collect();
    if owners.len() < 2 || defaults::declared().is_empty() {
        return Vec::new();
    }

    let mut findings = Vec::new();
    for link in map::links() {
        // An undeclared key in another role's table erases nothing. Report it anyway, because it
        // could erase entries if both tables had the same owner.
        let is_demoted =
            link.case == LinkCase::OtherOwner && !(link.is_acting() && link.is_nullable);
        if link.erasure_scope() != ErasureScope::Nothing || is_demoted {
            findings.extend(
                link.people
                    .iter()
                    .find_map(|people| finding(&link, &Table::of(*people)?)),
            );
        }
    }

    findings.dedup_by(|one, other| one.object == other.object);
    findings
}

fn finding(link: &Link, people: &Table) -> Option<Finding> {
    let table = &link.table;
    let log = AuditedTable::erasable(table.oid)?.log()?;
    let owns_log = catalog::has_privileges_of(table.owner, log.owner);
    if owns_log && job::follows(link, Some(people.oid))
        || !table.is_owned_by_caller() && !people.is_owned_by_caller()
    {
        return None;
    }

    let other = if owns_log { people } else { &log };
    let owner = query::values::<String>("SELECT $1::regrole::text", &[other.owner.into()]).concat();
    let choice = |condition, call: String| Fix::choice(condition, fix::select(&call));
    let detail = format!(
        "deleting a person from {} does not erase this table's log entries, because {} has another owner",
        people.name, other.name
    );

    let can_declare = owns_log && link.action != Some(KeyAction::Reset);
    let finding = Finding::warning(&table.name, detail)
        .with_fix(Fix::choice(
            "to give both the same owner",
            format!("ALTER TABLE {} OWNER TO {owner}", table.name),
        ))
        .with_fixes(can_declare.then(|| {
            choice(
                "to erase the entries of deleted rows, as the table's owner",
                link.call(false),
            )
        }))
        .with_fix(choice(
            "to retain the entries, as the table's owner",
            link.call_that_keeps(),
        ));
    Some(finding)
}
