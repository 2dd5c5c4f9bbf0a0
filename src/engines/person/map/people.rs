//! Declares a table of people, and reports what that puts on the map.

use super::foreign_keys::ColumnRef;
use super::link::{Link, Withheld};
use super::{former, migrations};
use crate::attachment::feature::Engine;
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{argument, check, store};
use crate::engines::person::erasure::deletion::{self, DeletedFrom};
use crate::engines::person::map;
use crate::engines::person::questions::wording;
use crate::engines::person::spec::People;
use crate::error::{self, person as errors};
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::rows::row::TriggerTuple;
use pgrx::pg_sys::Oid;
use pgrx::{PgLogLevel, PgTrigger};

/// Returns the entries that lead to the table's people.
pub fn declare(table: Oid, engines: &[&'static Engine]) -> Vec<Link> {
    let name = qualified_name(&map::open_own(table));
    let Ok([key]) = <[String; 1]>::try_from(Table::existing(table).primary_key()) else {
        error::raise(errors::no_key_of_people(&name))
    };
    let people = People { key };
    check::require_valid(table, &people);
    store::write(table, &people);
    let mut links = map::links();
    links.retain(|link| link.leads_to(Some(table)));
    migrations::store_stopped_links(&links);
    links.retain(|link| !link.is_owned());
    for link in &links {
        report_withheld(link, engines);
    }
    links
}

/// Tells the owner of a key to the people whose rows the export leaves out, and gives the call that adds them.
fn report_withheld(link: &Link, engines: &[&'static Engine]) {
    if let Some(withheld) = link
        .withheld
        .filter(|withheld| *withheld != Withheld::Indirect)
        && !wording::is_hidden_from_person(link, engines)
    {
        errors::rows_left_out(
            &link.table.name.to_string(),
            &link.column.name,
            withheld.reason(),
            &link.call(true),
        )
        .report(PgLogLevel::NOTICE);
    }
}

pub fn undeclare(table: Oid) -> bool {
    catalog::require_own_table(table);
    SetupLocks::default()
        .for_removal(table, &People::default())
        .acquire();

    former::forget_people(table);
    store::take::<People>(table).is_some()
}

/// Notes the person whose deletion fired the trigger.
pub fn queue_erasure(trigger: &PgTrigger) {
    let People { key } = argument::of(trigger);
    let relation = catalog::trigger_identity(trigger).relation;
    let table = lookup::ancestors(relation.oid()).pop();
    let table = table.unwrap_or(relation.oid());
    let Some(old) = TriggerTuple::old_and_new(trigger).0 else {
        return;
    };
    let source = DeletedFrom {
        key: ColumnRef::new(table, &key),
        people: Some(table),
    };
    deletion::queue_erasure(source, |column| {
        old.text(catalog::stored_column(&catalog::columns::named(
            relation.oid(),
            column,
        )?))
    });
}
