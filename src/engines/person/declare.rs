//! Checks and stores an entry that an owner declares.

use super::foreign_keys::ForeignKeys;
use super::link::Link;
use super::spec::{Entry, Holds};
use super::{defaults, export, map};
use crate::attachment::table::Table;
use crate::attachment::{module_script, secrets};
use crate::error::person as errors;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;

pub fn declare(table: Oid, mut entry: Entry) {
    if entry.exported {
        // A module's entries are about accounts, so their check needs none of the application's foreign keys.
        let people = match module_script::is_running() {
            true => Vec::new(),
            false => defaults::declared(),
        };
        let keys = match people.is_empty() {
            true if entry.holds == Holds::Parent => ForeignKeys::of_table(table),
            true => ForeignKeys::default(),
            false => ForeignKeys::read(),
        };
        let mut links = vec![Link::new(Table::existing(table), entry.clone(), &keys)];
        if !people.is_empty() {
            defaults::assign(&mut links, &people, &keys);
        }
        export::rehearse(&links[0]);
    }
    let (target, suspects) = (Table::existing(table), entry.suspects(table));
    if !suspects.is_empty() {
        errors::secrets_exported(&target.name.to_string(), &suspects.join(", "))
            .report(PgLogLevel::WARNING);
    }
    entry.accepted = secrets::to_accept(&target, suspects);
    map::store(table, entry);
}
