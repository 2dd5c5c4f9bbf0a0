//! Stores and removes the *plain answers*, which spare the owner the questions about keys such as
//! `orders.user_id`. The first `declare_people` stores them, so a table of a later migration gets
//! none, and is not exported until it has its own answer.

use super::exclusions;
use crate::attachment::feature::Engine;
use crate::attachment::secrets::table_looks_secret;
use crate::attachment::table::Table;
use crate::attachment::{partitions, store, stored_rules};
use crate::engines::person::map;
use crate::engines::person::map::case::{ErasureScope, LinkCase};
use crate::engines::person::map::column_names::is_exact_name;
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::engines::person::questions::wording::is_hidden_from_person;
use crate::engines::person::spec::{Answer, Entry, Role};
use pgrx::pg_sys::Oid;

/// Returns the open keys whose rows plainly belong to the people of `people`.
pub fn keys(people: &Table, engines: &[&'static Engine]) -> Vec<Link> {
    let keys = ForeignKeys::read();
    let has_exact_name = |link: &Link| {
        let name = &link.column.name;
        keys.parent(&link.column).is_some_and(|parent| {
            let referenced = &parent.referenced[0];
            // `profiles.id` references `users.id` under the same name.
            is_exact_name(name, &people.name.relation, referenced)
                || parent.table == people.oid && name == referenced
        })
    };
    let is_plain = |link: &Link| {
        link.is_direct()
            && !link.is_one_of_several
            && link.erasure_scope() == ErasureScope::Deleted
            && has_exact_name(link)
            && !table_looks_secret(&link.table)
            && !is_hidden_from_person(link, engines)
    };

    let mut links = map::links();
    links.retain(|link| {
        link.case == LinkCase::Open
            && link.leads_to(Some(people.oid))
            && (link.table.oid == people.oid || is_plain(link))
    });
    links
}

/// Returns the [`keys`] to answer if a table of this name was declared before. A repair gets none.
/// If all answers are lost too, the migrations are being replayed after a reset. But a table that has
/// rows may have replaced the former one, so it only gets back the answers that it had.
pub fn keys_after_loss(people: &Table, engines: &[&'static Engine]) -> Vec<Link> {
    let is_plain = |link: &Link| link.case == LinkCase::Plain && link.leads_to(Some(people.oid));
    if map::links().iter().any(is_plain) {
        return Vec::new();
    }

    let mut keys = keys(people, engines);
    if !partitions::is_empty(people.oid) {
        keys.retain(|key| {
            let mut stored = stored_rules::definitions::<Entry>(&key.table.name).into_iter();
            stored.any(|old| old.is_plain && old.key() == key.column.name)
        });
    }
    keys
}

/// Stores the plain answer for the column `key`, with the secrets that its table has now.
pub fn store(table: &Table, key: &str) {
    let mut entry = Entry {
        trigger: map::free_name(table.oid, key),
        columns: [(key.to_owned(), vec![Role::Key])].into(),
        exported: true,
        answer: Some(Answer::Own),
        is_plain: true,
        ..Entry::default()
    };
    exclusions::inherit(table, &mut entry);
    exclusions::add_secrets(table, &mut entry);
    store::write(table.oid, &entry);
}

/// Moves the answer for the people's own row to their new primary key. The answer has no key if the
/// migration has dropped the `former` column.
pub fn move_own_row(people: &Table, former: &str, key: &str) {
    let is_former = |entry: &Entry| entry.is_plain && [former, ""].contains(&entry.key().as_str());
    if let Some(entry) = map::declarations(people.oid).into_iter().find(is_former) {
        if map::declared(people.oid, key).is_none() {
            store(people, key);
        }
        store::remove(people.oid, &entry);
    }
}

pub fn remove_from_table(table: Oid) {
    for entry in map::declarations(table).iter().filter(|one| one.is_plain) {
        map::lock_for_removal(table, &entry.key());
        store::remove(table, entry);
    }
}

/// Removes the plain answers of the keys that lead to no other table of people.
pub fn remove_for_people(people: Oid) {
    for link in map::links() {
        if link.case == LinkCase::Plain && link.people == [people] {
            map::lock_for_removal(link.table.oid, &link.column.name);
            map::remove(link.table.oid, &link.column.name);
        }
    }
}
