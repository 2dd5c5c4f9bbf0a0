//! Checks and stores an entry that an owner declares.

use super::foreign_keys::ForeignKeys;
use super::link::Link;
use super::spec::{Entry, Holds, Role};
use super::{defaults, export, map};
use crate::attachment::table::Table;
use crate::error::person as errors;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

pub fn declare(table: Oid, entry: Entry) {
    if entry.exported {
        let people = defaults::declared();
        let keys = match people.is_empty() && entry.holds != Holds::Parent {
            true => ForeignKeys(Vec::new()),
            false => ForeignKeys::read(),
        };
        let mut links = vec![Link::new(Table::existing(table), entry.clone(), &keys)];
        if !people.is_empty() {
            defaults::assign(&mut links, &people, &keys);
            warn_of_secrets(&links[0]);
        }
        export::rehearse(&links[0]);
    }
    map::store(table, entry);
}

/// An entry replaces a default whole. An owner who only decides about rows would export the secrets unawares.
fn warn_of_secrets(link: &Link) {
    let is_default = |other: &Link| other.place == link.place && other.is_default;
    let Some(default) = map::links().into_iter().find(is_default) else {
        return;
    };
    let excluded = link.entry.columns_with(Role::Excluded);
    let mut secrets = default.entry.columns_with(Role::Excluded);
    secrets.retain(|name| !excluded.contains(name));
    if !secrets.is_empty() {
        errors::secrets_exported(&link.table.name.to_string(), &secrets.join(", "))
            .report(PgLogLevel::WARNING);
    }
}
