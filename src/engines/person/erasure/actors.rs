//! Implements the option `is_actor`, with which the erasure of a person also removes their id from
//! the changes that they made.
//!
//! The option is never inferred. If employees are the actors, erasing customer 1 as an actor would
//! remove employee 1 from the log for good.

use super::discovery::{self, Discovery};
use crate::attachment::options;
use crate::engines::audit::log_copies::{AuditedTable, actors};
use crate::engines::person::map::defaults::{self, Declared};
use crate::engines::person::spec::{IS_ACTOR, Id};
use crate::error::person as errors;
use crate::pg::transaction::advisory_lock::{self, LockTarget};
use pgrx::PgLogLevel;
use pgrx::pg_sys::{self, Oid};

pub fn is_actor(people: Oid) -> bool {
    options::stored(people, IS_ACTOR).as_deref() == Some("on")
}

/// The tables of people that have `is_actor`.
pub struct ActorTables(pub Vec<Declared>);

impl ActorTables {
    pub fn read() -> ActorTables {
        let mut tables = defaults::declared();
        tables.retain(|people| is_actor(people.table.oid));
        ActorTables(tables)
    }

    /// Lets one transaction at a time erase people from the logs of `discovery`. An erasure locks
    /// the entries of the person's rows, and then those that they wrote as the actor. If Ada and
    /// Bob have edited each other's rows, their erasures would otherwise deadlock.
    pub fn lock_logs(&self, discovery: &Discovery) {
        if self.0.is_empty() {
            return;
        }
        for (_, logged) in discovery.logs() {
            let target = LockTarget::Erasure(logged.log().oid);
            advisory_lock::acquire(target, pg_sys::ExclusiveLock);
        }
    }

    /// Erases `ids`, and the people's former ids, as actors, if the table `people` has the option.
    /// `only_log` limits that to one of the erasure's logs.
    pub fn erase(&self, people: Oid, ids: &[String], discovery: &Discovery, only_log: Option<Oid>) {
        let Some(own) = self.0.iter().find(|one| one.table.oid == people) else {
            return;
        };

        for (table, logged) in discovery.logs() {
            let log = logged.log();
            if only_log.is_some_and(|only| only != log.oid) {
                continue;
            }
            // `set_option` refuses `is_actor` for a second table of the same log. But `customers`
            // and `employees` can both get the option first, and be audited in one log afterwards.
            // Actor 1 could then be either person, so warn and leave this log's actors unchanged.
            let is_in_log = |other: &&Declared| {
                let other_log = AuditedTable::of(other.table.oid).and_then(|audited| audited.log());
                other_log.is_some_and(|other_log| other_log.oid == log.oid)
            };
            if let Some(other) = self.with_similar_ids(own).find(is_in_log) {
                discovery::note_skipped_table();
                let [own, other] = [own, other].map(|one| one.table.name.to_string());
                errors::actor_is_ambiguous(&own, &other, &log.name.to_string())
                    .report(PgLogLevel::WARNING);
                continue;
            }

            discovery.reason.guard(table, || {
                for id in ids.iter().chain(&discovery.ids.former_ids) {
                    for period in discovery.ids.of(id) {
                        let end = discovery.until.min(*period.end());
                        actors::erase(logged, id, *period.start()..=end);
                    }
                }
            });
        }
    }

    /// Returns the other tables in which one of the ids of `people` can exist too.
    pub fn with_similar_ids(&self, people: &Declared) -> impl Iterator<Item = &Declared> {
        self.0.iter().filter(|other| {
            other.table.oid != people.table.oid && ![people.id, other.id].contains(&Some(Id::Uuid))
        })
    }
}
