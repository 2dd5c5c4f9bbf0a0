//! Finds and erases the actors of a log's entries, who are the users that made the changes.

use super::AuditedTable;
use super::logged_table::{LoggedTable, NOW};
use crate::attachment::table::Table;
use crate::engines::audit::log::removal::erase::erase_subjects;
use crate::engines::audit::log::removal::subjects::ErasureSubjects;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::{Log, personal};
use crate::engines::audit::reading::entry::timestamp;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::pg_sys;
use std::ops::RangeInclusive;

/// The actor column has no index, so [`exist_in`] reads only this many entries.
const LATEST_ENTRIES: usize = 100_000;

/// Checks whether one of the log's latest entries has an erasable actor.
pub fn exist_in(log: &Table) -> bool {
    let is_document = |name: &String| {
        let column = log.column(name);
        column.is_none_or(|column| [pg_sys::JSONOID, pg_sys::JSONBOID].contains(&column.base_type))
    };
    let Some(actor) = AuditedTable::actor_columns(log)
        .pop()
        .filter(|name| !is_document(name))
    else {
        return false;
    };

    let sql = format!(
        "SELECT true FROM (SELECT l.{} FROM ONLY {} l ORDER BY {} DESC LIMIT {LATEST_ENTRIES}) latest (actor)
         WHERE actor IS NOT NULL LIMIT 1",
        quote_ident(&actor),
        log.name,
        Log::open(log.oid).key()
    );
    as_owner(log.owner, || query::is_true(&sql, &[]))
}

/// Erases the actor `id` from the entries that were written within `period`, in the whole log of
/// `logged`. Outside that period, the id was another person's.
pub fn erase(logged: &LoggedTable, id: &str, period: RangeInclusive<i64>) {
    let log = &logged.layout.log;
    let actor = personal::person(id);
    as_owner(logged.role, || {
        catalog::require_own_table(log.table);
        let everywhere = ErasureSubjects::Everywhere(&actor);
        if period == (i64::MIN..=NOW) {
            seal::record_erased_person(log.table, &actor);
            erase_subjects(log, &everywhere);
            return;
        }

        let sealed = everywhere.seals(log).into_iter();
        let entries: Vec<_> = sealed.map(|seal| seal.entry).collect();
        let sql = logged.layout.sql(
            "SELECT <entry_id>::text FROM ONLY <log> l
             WHERE <entry_id> = ANY ($1::<id_type>[]) AND <happened_at> BETWEEN $2 AND $3",
        );
        let [start, end] = [period.start(), period.end()].map(|at| timestamp(Some(*at)));
        let entries = query::values::<String>(&sql, &[entries.into(), start.into(), end.into()]);
        let records = [(actor.clone(), entries)];
        erase_subjects(log, &ErasureSubjects::chosen(records, None));
    });
}
