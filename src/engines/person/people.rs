//! Declares a table of people, and reports what that puts on the map.

use super::link::Link;
use super::spec::{People, Role};
use super::{erase, map};
use crate::attachment::table::Table;
use crate::attachment::{argument, check, store};
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, qualified_name};
use crate::pg::rows::row::Row;
use pgrx::pg_sys::Oid;
use pgrx::{PgLogLevel, PgTrigger};

/// Returns the entries that lead to the table's people.
pub fn declare(table: Oid) -> Vec<Link> {
    let name = qualified_name(&map::open_own(table));
    let Ok([key]) = <[String; 1]>::try_from(Table::existing(table).primary_key()) else {
        error::raise(errors::no_key_of_people(&name))
    };
    let people = People { key };
    check::require(table, &people);
    store::write(table, &people);
    let mut links = map::links();
    links.retain(|link| link.serves(Some(table)));
    links.iter().filter(|link| link.is_default).for_each(report);
    links
}

/// Tells the owner what a default leaves out, and the call that decides it.
fn report(link: &Link) {
    let (table, key) = (link.table.name.to_string(), &link.place.1);
    let (call, secrets) = (link.call(true), link.entry.columns_with(Role::Excluded));
    let notice = match link.withheld {
        Some(reason) => errors::rows_left_out(&table, key, reason, &call),
        None if secrets.is_empty() => return,
        None => errors::secrets_left_out(&table, &secrets.join(", "), &call),
    };
    notice.report(PgLogLevel::NOTICE);
}

pub fn undeclare(table: Oid) -> bool {
    drop(map::open_own(table));
    store::take::<People>(table).is_some()
}

/// Notes the person whose deletion fired the trigger.
pub fn note_deletion(trigger: &PgTrigger) {
    let People { key } = argument::of(trigger);
    let relation = catalog::trigger_identity(trigger).relation;
    let root = "SELECT pg_partition_root($1)::oid";
    let table = catalog::values::<Oid>(root, &[relation.oid().into()]).pop();
    let table = table.unwrap_or(relation.oid());
    let Some(old) = Row::old_and_new(trigger).0 else {
        return;
    };
    erase::note(((table, key), Some(table)), |column| {
        old.text(catalog::stored(&catalog::column(&relation, column)))
    });
}
