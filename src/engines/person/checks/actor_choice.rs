//! Makes the owner choose one table of people as the actors of each audit log. The health check
//! `erasure_actor` asks for the option `is_actor`, and `set_option` refuses a second table.

use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::table::Table;
use crate::attachment::{guard, options};
use crate::engines::audit::log_copies::actors;
use crate::engines::person::erasure::actors::{ActorTables, is_actor};
use crate::engines::person::erasure::job;
use crate::engines::person::map::defaults::{self, Declared};
use crate::engines::person::map::{self, link::Link};
use crate::engines::person::spec::IS_ACTOR;
use crate::error::{self, person as errors};
use pgrx::pg_sys::Oid;

impl ActorTables {
    /// Returns another table with the option and similar ids, whose erasures reach `log`.
    fn rival_in(&self, log: &Table, people: &Declared, links: &[Link]) -> Option<&Declared> {
        self.with_similar_ids(people).find(|other| {
            let logs = job::current_logs(links, other.table.oid);
            logs.iter().any(|one| one.oid == log.oid)
        })
    }
}

/// Raises 55000 if `table` has got the option, and another table with it uses one of its logs.
pub fn refuse_second_table(table: Oid) {
    let actors = ActorTables::read();
    let Some(own) = actors.0.iter().find(|one| one.table.oid == table) else {
        return;
    };
    if actors.with_similar_ids(own).next().is_none() {
        return;
    }

    let links = map::links();
    for log in job::current_logs(&links, table) {
        if let Some(other) = actors.rival_in(&log, own, &links) {
            let [own, other] = [own, other].map(|one| one.table.name.to_string());
            error::raise(errors::second_actor_table(
                &own,
                &other,
                &log.name.to_string(),
            ));
        }
    }
}

/// Asks once for each log with actors which table of people they are from.
pub fn findings() -> Vec<Finding> {
    let actors = ActorTables::read();
    let accounts = map::accounts().map(|table| table.oid);
    let mut open = defaults::declared();
    // Deleting an account from `auth.users` erases its actor without the option.
    open.retain(|people| {
        let is_unset = options::stored(people.table.oid, IS_ACTOR).is_none();
        let has_rival =
            || is_actor(people.table.oid) && actors.with_similar_ids(people).count() > 0;
        people.table.is_owned_by_caller()
            && Some(people.table.oid) != accounts
            && (is_unset || has_rival())
    });
    if open.is_empty() {
        return Vec::new();
    }

    let links = map::links();
    let mut by_log = Vec::<(Table, Vec<&Declared>)>::new();
    for people in &open {
        for log in job::current_logs(&links, people.table.oid) {
            // Ask about a table in two cases: neither it nor another table of this log has
            // `is_actor`, or both have it and the owner must choose one. If only `employees` has
            // the option, do not ask about `customers`, for which `set_option` would refuse it.
            let has_rival = actors.rival_in(&log, people, &links).is_some();
            if has_rival != is_actor(people.table.oid) {
                continue;
            }
            match by_log.iter_mut().find(|(known, _)| known.oid == log.oid) {
                Some((_, tables)) => tables.push(people),
                None => by_log.push((log, vec![people])),
            }
        }
    }

    let mut findings = guard::each(by_log, |(log, tables)| {
        (log.is_owned_by_caller() && actors::exist_in(&log)).then(|| question(&tables))
    });
    findings.sort_by(|one, other| one.object.cmp(&other.object));
    findings.dedup_by(|one, other| one.object == other.object);
    findings
}

fn question(tables: &[&Declared]) -> Finding {
    let detail = if tables.iter().any(|people| is_actor(people.table.oid)) {
        "several tables of one audit log have the option is_actor, so erased people stay its actors"
    } else {
        "the option is_actor is not set, so erased people stay the actors of their changes in the audit log"
    };
    let mut finding =
        Finding::warning(&tables[0].table.name, detail).with_value(tables.len() as i64);

    for Declared { table, key, .. } in tables {
        let call = |value| {
            select(&format!(
                "set_option({}, '{IS_ACTOR}', '{value}')",
                table.literal()
            ))
        };
        if !is_actor(table.oid) {
            let condition = format!("if your application sets {}.{key} as the actor", table.name);
            finding = finding.with_fix(Fix::choice(condition, call("on")));
        }
        let condition = format!("if the actors are not the people of {}", table.name);
        finding = finding.with_fix(Fix::choice(condition, call("off")));
    }
    finding
}
