//! Validates and stores a call of `declare_personal_data` or `declare_parent`, which says how a
//! column links its rows to a person. An [`Entry`] contains the call's arguments.

use super::{exclusions, migrations, plain};
use crate::attachment::call::CallKind;
use crate::attachment::module_script;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::queue;
use crate::engines::audit::log_copies::stopped;
use crate::engines::person::map::foreign_keys::ForeignKeys;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::polymorphic::TypeColumn;
use crate::engines::person::map::{defaults, former, search};
use crate::engines::person::questions::look_alikes::is_look_alike;
use crate::engines::person::questions::{unerasable, unmet_conditions};
use crate::engines::person::spec::{Entry, Holds};
use crate::engines::person::{export, map};
use crate::error::{self, person as errors};
use crate::state::module_tables;
use pgrx::pg_sys::Oid;

pub fn declare(table: Oid, mut entry: Entry) {
    if entry.holds == Holds::Person && !module_script::is_running() {
        entry.people = earlier_people(table, &entry);
    }
    let link = map::link_of(table, &entry);
    if let [people] = link.people[..]
        && link.action.is_none()
        && !link.is_key_of_people()
    {
        entry.people = Some(Table::existing(people).name.to_string());
    }

    refuse_ambiguous_id(&link);
    if entry.exported || link.is_owned() {
        export::require_exportable(&link);
    }

    let call = CallKind::of(table, |stored: &Entry| stored.key() == entry.key());
    if !module_script::is_running() {
        entry.confirmed = link.may_hold_values() && confirm_id(&link, !call.is_first());
        refuse_second_target(&link);
        let own = Table::existing(table);
        if !module_tables::contains(&own.name) {
            exclusions::inherit(&own, &mut entry);
            exclusions::add_secrets(&own, &mut entry);
        }
        entry.accepts_unmet_condition = unmet_conditions::is_accepted_by_repeating(&link);
        if link.ignores_table() {
            plain::remove_from_table(table);
            entry.known_keys = Some(
                ForeignKeys::of_table(table)
                    .iter()
                    .map(|key| key.child.name.clone())
                    .collect(),
            );
        }
        // A first answer `no` of `declare_rows` only confirms the default, under which a dropped
        // foreign key still erases the older entries.
        let confirms_default = entry.answer.is_some()
            && map::declared(table, &entry.key()).is_none_or(|old| old.is_plain);
        if (entry.stays || entry.holds == Holds::Nobody) && !confirms_default {
            former::forget(table, (!link.ignores_table()).then_some(&entry.key()));
        }
    }

    unerasable::check_declaration(table, call, || map::store(table, entry));
    if !module_script::is_running() {
        queue::people::wake_unfinished();
    }
    if !module_script::is_running() && !stopped::recordings(&link.table).is_empty() {
        let mut links = map::links();
        links.retain(|other| other.column == link.column);
        migrations::store_stopped_links(&links);
    }
}

/// Checks whether the owner has confirmed that a column such as `host` contains ids. Raises 22023 if
/// not, unless the call only restores a lost declaration, about which `status()` goes on asking.
fn confirm_id(link: &Link, is_repair: bool) -> bool {
    let column = &link.column;
    let former = map::declared(column.table, &column.name);
    if link.entry.confirmed
        || former
            .as_ref()
            .is_some_and(|old| old.holds == Holds::Person || old.parent.is_some())
        || is_look_alike(column)
    {
        return true;
    }
    if !is_repair || former.is_some() {
        let table = link.table.name.to_string();
        error::raise(errors::not_an_id(&table, &column.name));
    }
    false
}

/// Returns the table of people that the column's present declaration has resolved, or that
/// `declare_parent` has named. A new condition, such as `owner_type = 'Admin'`, may name another.
pub fn earlier_people(table: Oid, entry: &Entry) -> Option<String> {
    let old = map::declared(table, &entry.key())?;
    let name = old.parent.or(old.people)?;
    defaults::key_of(Table::parse(&name)?.oid)?;

    let is_named_anew = || {
        let people = map::link_of(table, entry).people;
        entry.condition.is_some() && entry.condition != old.condition && people.len() == 1
    };
    (!is_named_anew()).then_some(name)
}

/// Refuses an `author_id` that fits both `users` and `admins`. A text column is accepted if there
/// are accounts, because it can contain their uuids.
fn refuse_ambiguous_id(link: &Link) {
    let has_effect = link.entry.exported || !link.entry.stays;
    if !has_effect || !link.may_be_ambiguous() || module_script::is_running() {
        return;
    }
    let fits_accounts = search::holds_uuids(link) && map::accounts().is_some();
    if !fits_accounts && !defaults::candidates(link, &defaults::declared()).is_empty() {
        let table = link.table.name.to_string();
        error::raise(errors::ambiguous_id(&table, &link.column.name));
    }
}

/// Refuses to declare a polymorphic `owner_id` for `admins` if it is declared for `users`. The caller
/// probably wants both, but the second declaration would replace the first.
fn refuse_second_target(link: &Link) {
    let table = &link.table;
    let Some(old) = map::declared(table.oid, &link.column.name) else {
        return;
    };
    if link.action.is_some()
        || !matches!(old.holds, Holds::Person | Holds::Parent)
        || TypeColumn::of(table, &link.column.name).is_none()
    {
        return;
    }

    let target = |link: &Link| match (&link.parent, &link.people[..]) {
        (Some(parent), _) => Some(parent.table),
        (None, [people]) => Some(*people),
        (None, _) => None,
    };
    // A key without a condition exports and erases nothing yet.
    if old.condition.is_some()
        && let Some(former) = target(&map::link_of(table.oid, &old))
        && target(link).is_some_and(|new| new != former)
    {
        let former = Table::existing(former).name.to_string();
        error::raise(errors::second_target(
            &table.name.to_string(),
            &link.column.name,
            &former,
        ));
    }
}
