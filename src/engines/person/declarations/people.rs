//! Implements `declare_people('users')`, `undeclare_people`, and the row trigger on such a table.

use super::{migrations, plain};
use crate::attachment::call::CallKind;
use crate::attachment::feature::Engine;
use crate::attachment::locks::SetupLocks;
use crate::attachment::table::Table;
use crate::attachment::{check, store};
use crate::engines::audit::log_copies::queue;
use crate::engines::person::map;
use crate::engines::person::map::foreign_keys::ColumnRef;
use crate::engines::person::map::former;
use crate::engines::person::map::link::Link;
use crate::engines::person::questions::{open_questions, unerasable};
use crate::engines::person::spec::People;
use crate::engines::person::starts::deletion::{self, DeletedFrom, Removal};
use crate::engines::person::starts::discards;
use crate::engines::person::starts::marks::{self, WatchedTable};
use crate::engines::person::starts::reloads;
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, qualified_name};
use crate::pg::rows::moved_rows;
use crate::pg::rows::row::TriggerTuple;
use pgrx::pg_sys::Oid;
use pgrx::{PgLogLevel, PgTrigger};

/// Marks `table` as a table of people, and stores the plain answers unless the call is a repetition.
/// Returns the links that export its people's rows, and sends a notice if `doctor()` has questions.
pub fn declare(table: Oid, engines: &[&'static Engine]) -> Vec<Link> {
    let name = qualified_name(&map::open_own(table));
    let Ok([key]) = <[String; 1]>::try_from(Table::existing(table).primary_key()) else {
        error::raise(errors::no_key_of_people(&name))
    };
    let target = Table::existing(table);
    let old = store::read::<People>(table);
    let people = People {
        key,
        deleted_if: old.as_ref().and_then(|old| old.deleted_if.clone()),
        has_plain_answers: old.as_ref().is_none_or(|old| old.has_plain_answers),
    };
    let call = CallKind::of::<People>(table, |_| true);
    check::require_valid_in(call, table, &people);
    unerasable::check_declaration(table, call, || {
        store::write(table, &people);
        if old.is_none() {
            let keys = match call {
                CallKind::Recreated => plain::keys_after_loss(&target, engines),
                _ => plain::keys(&target, engines),
            };
            let tables = keys.iter().map(|key| key.table.oid);
            SetupLocks::default().block_writers(tables).acquire();
            for key in keys {
                plain::store(&key.table, &key.column.name);
            }
        } else if let Some(old) = old.as_ref().filter(|old| old.key != people.key) {
            plain::move_own_row(&target, &old.key, &people.key);
        }
    });

    let mut links = map::links();
    links.retain(|link| link.leads_to(Some(table)));
    migrations::store_stopped_links(&links);
    links.retain(|link| link.entry.exported && !link.is_owned() && !link.is_typed());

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

    discards::refuse_for_all(table);
    former::forget_people(table);
    plain::remove_for_people(table);
    store::take::<People>(table).is_some()
}

/// Queues the erasure of a person whom the trigger's statement has deleted, or has *marked* by
/// making the option `deleted_if` true. Cancels the erasure if an UPDATE has removed the mark.
pub fn queue_erasure(trigger: &PgTrigger) {
    let table = WatchedTable::of(trigger);
    let (Some(old), new) = TriggerTuple::old_and_new(trigger) else {
        return;
    };
    if new
        .as_ref()
        .is_some_and(|new| !table.is_affected(&old, new))
    {
        return;
    }

    let source = DeletedFrom {
        key: ColumnRef::new(table.people, &table.key_name),
        people: Some(table.people),
    };
    let Some(new) = new else {
        let relation = catalog::trigger_identity(trigger).relation.oid();
        let removal = match table.is_marked(&old) {
            true => Removal::DeletionOfMarked,
            false if moved_rows::is_move(trigger) => return,
            false => Removal::Deletion,
        };
        deletion::queue_erasure(source, removal, |column| {
            old.text(catalog::stored_column(&catalog::columns::named(
                relation, column,
            )?))
        });
        if let Some(id) = table.id(&old) {
            deletion::add_row_hash(&id, || reloads::hash(table.people, relation, &old));
        }
        return;
    };

    let Some((old_id, new_id)) = table.id(&old).zip(table.id(&new)) else {
        return;
    };
    match (table.is_marked(&old), table.is_marked(&new)) {
        (false, true) => deletion::queue_erasure(source, Removal::Mark, |_| Some(new_id.clone())),
        (true, false) => marks::cancel(table.people, vec![old_id]),
        (true, true) if old_id != new_id => {
            queue::people::change_id(table.people, &old_id, &new_id);
            deletion::change_id_of_mark(&source, &old_id, &new_id);
        }
        (true, true) | (false, false) => (),
    }
}
