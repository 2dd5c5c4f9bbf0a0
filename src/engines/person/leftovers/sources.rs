//! Selects the audit logs and links for the search for *leftovers*: log entries of deleted rows
//! that an erasure has missed. The search covers more entries than an erasure does.

use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{LoggedTable, NOW};
use crate::engines::audit::log_copies::{AuditedTable, key_columns};
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::pg::owner_rights::as_owner;

/// Returns the logs of a table that is audited with `erasable => true`, each to be read as its
/// owner. Returns none if the table has no [`key_columns`], because all its rows would seem to be
/// deleted.
pub fn logs_of(table: &Table) -> Vec<LoggedTable> {
    let Some(audited) = AuditedTable::erasable(table.oid) else {
        return Vec::new();
    };
    if key_columns(table.oid).is_empty() {
        return Vec::new();
    }
    let mut logs = as_owner(table.owner, || audited.searchable());
    for logged in &mut logs {
        logged.role = logged.log().owner;
    }
    logs
}

/// Treats a removed link as current if its column still exists, has been audited ever since, and
/// has been neither mapped again nor redirected to another table. After the foreign key of
/// `orders.user_id` is dropped, erasures ignore new entries of `orders` and `items`. The columns
/// still lead to users, so the search can report these entries.
pub fn resume_links(links: &mut [Link]) {
    let keys = ForeignKeys::read();
    let present: Vec<_> = links
        .iter()
        .filter(|link| link.ended.is_none())
        .map(|link| link.column.clone())
        .collect();

    for link in links {
        let column = &link.column;
        let Some(ended) = &mut link.ended else {
            continue;
        };
        let has_same_meaning = match keys.parent(column) {
            None => !present.contains(column),
            Some(now) => {
                link.parent
                    .as_ref()
                    .is_some_and(|then| then.table == now.table)
                    && present.iter().all(|other| other.table != column.table)
            }
        };

        if has_same_meaning
            && link.table.column(&column.name).is_some()
            && logs_of(&link.table)
                .first()
                .is_some_and(|logged| logged.has_recorded(&column.name, ended.at))
        {
            ended.at = NOW;
        }
    }
}
