//! Finds the transactions of a list of *entries* (rows of the audit log), such as `{7,8,12}`, which
//! a revert treats as one request. The entries are read with the caller's privileges.

use super::entries::{self, LoggedTransaction};
use crate::engines::audit::layout::EntryLayout;
use crate::error::{self, undo as errors};
use crate::pg::query::{self, Unpinned};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::datum::DatumWithOid;
use std::collections::{BTreeSet, HashMap};

const LISTED: &str = "FROM ONLY <log> l WHERE <entry_id> <is> ANY ($1::<id_type>[])";

const OF_TRANSACTION: &str = "FROM ONLY <log> l WHERE <is_of_transaction>";

/// Returns the id of the last entry of each listed transaction, newest first. Raises an error if an
/// entry is unknown, because a revert of the others would be incomplete.
pub fn last_entries(layout: &EntryLayout, list: &str) -> Vec<String> {
    let unknown = |id: &str| -> ! { error::raise(errors::unknown_entry(&layout.log.name(), id)) };
    let ids = parse(list);
    if let Some(id) = ids.iter().find(|id| !layout.is_entry_id(id)) {
        unknown(id);
    }

    let arguments = [DatumWithOid::from(ids.iter().cloned().collect::<Vec<_>>())];
    let sql = layout.sql(&format!("SELECT <facts>, NULL, NULL {LISTED}"));
    let mut missing = ids;
    let mut by_transaction = HashMap::new();
    for entry in entries::read(layout, Unpinned(&sql), &arguments) {
        let Some(transaction) = LoggedTransaction::of(&entry.origin) else {
            error::raise(errors::no_transaction(&layout.log.name(), &entry.id));
        };
        missing.remove(&entry.id);
        by_transaction.insert(transaction, entry.id);
    }
    // An id can be spelled differently than the log prints it, as a uuid in upper case is.
    for id in missing {
        if entries::by_id(layout, &id).is_none() {
            unknown(&id);
        }
    }

    // The order depends on the last entry of each transaction, which the list need not contain.
    // Each is looked up alone. If the statistics show few transactions, as after a large import, a
    // join would compare each entry of the log with each listed one.
    let mut last = Vec::new();
    for id in by_transaction.into_values() {
        let arguments = [id.into()];
        last.extend(entries::last_of_each_transaction(
            layout,
            OF_TRANSACTION,
            &arguments,
        ));
    }
    let last = entries::last_of_each_transaction(layout, LISTED, &[last.into()]);
    if last.is_empty() {
        unknown(list);
    }
    last
}

fn parse(list: &str) -> BTreeSet<String> {
    let sql = "SELECT unnest($1::text[])";
    let read = || query::rows(sql, &[list.into()], |row| row.text(1));
    let items = attempt_unless_locked(read).ok();
    let ids: Option<BTreeSet<_>> = items.and_then(|items| items.into_iter().collect());
    ids.filter(|ids| !ids.is_empty())
        .unwrap_or_else(|| error::raise(errors::invalid_entry_list()))
}
