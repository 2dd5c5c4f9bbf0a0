//! Implements `declare_people('users')`, `undeclare_people`, and the DELETE trigger on such a
//! table.
//!
//! A *link* is a column of the personal data map that references a person, directly
//! (`orders.user_id`) or through parent rows (`items.order_id`).

use super::foreign_keys::ColumnRef;
use super::link::Link;
use super::{former, migrations};
use crate::attachment::feature::Engine;
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{argument, check, store};
use crate::engines::person::erasure::deletion::{self, DeletedFrom};
use crate::engines::person::map;
use crate::engines::person::questions::open_questions;
use crate::engines::person::spec::People;
use crate::error::{self, person as errors};
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::rows::row::TriggerTuple;
use pgrx::pg_sys::Oid;
use pgrx::{PgLogLevel, PgTrigger};

/// Marks `table` as a table of people, and returns the links that lead to it, except those of owned
/// rows (`holds => 'owned'`). Sends one notice if `doctor()` has questions about them. Raises an
/// error unless the table has a single-column primary key.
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

    let all_open = open_questions::all(engines).into_iter();
    let open = all_open.filter(|open| open.people == name);
    let count: usize = open.map(|open| open.questions.len()).sum();
    if count > 0 {
        errors::open_questions(&name, count).report(PgLogLevel::NOTICE);
    }
    links
}

pub fn undeclare(table: Oid) -> bool {
    catalog::require_own_table(table);
    SetupLocks::default()
        .for_removal(table, &People::default())
        .acquire();

    former::forget_people(table);
    store::take::<People>(table).is_some()
}

/// Queues the person in the trigger's OLD row, whose audit log entries are then erased at the
/// commit.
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
