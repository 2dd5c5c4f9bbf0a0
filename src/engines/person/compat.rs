//! Warns during an upgrade about each column of the personal data map whose rows are now exported,
//! or erased from the audit logs, differently than in an earlier release.

use super::map;
use super::map::case::{ErasureScope, LinkCase};
use super::map::defaults;
use super::map::link::{Link, Withheld};
use super::map::personal_columns::{ValueColumn, has_staying_rows};
use super::questions::wording::call_for_people;
use super::spec::Holds;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::AuditedTable;
use crate::engines::person::erasure::job;
use crate::error::person as errors;
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::owner_rights::as_state_owner;
use crate::state::{self, module_tables};
use pgrx::PgLogLevel;

/// Warns about the links through which release 0.12.0 erased or exported more, by a guess.
pub fn warn_of_dropped_guesses() {
    let had_personal_columns = as_state_owner(state::compat::finish_upgrade_from_0_12_0);
    if defaults::declared().len() < 2 && !had_personal_columns {
        return;
    }

    let audited = AuditedTable::tables();
    for link in map::links() {
        if !link.is_default() && !module_tables::contains(&link.table.name) {
            warn_of_lost_people(&link);
        }
        if had_personal_columns
            && audited.contains(&link.table.oid)
            && has_staying_rows(&link)
            && !module_tables::contains(&link.table.name)
        {
            warn_of_fewer_personal_columns(&link);
        }
    }
}

/// Warns if release 0.12.0 chose a table of people for a declared column only by another table's
/// foreign key of the same name. Returns whether it did.
pub fn warn_of_lost_people(link: &Link) -> bool {
    if link.entry.holds != Holds::Person
        || link.action.is_some()
        || link.is_key_of_people()
        || link.entry.stays && !link.entry.exported
    {
        return false;
    }

    let mut before = defaults::people_before_0_13_0(link).into_iter();
    let lost = before.find(|people| !link.people.contains(people));
    let Some(people) = lost.and_then(Table::of) else {
        return false;
    };
    errors::people_no_longer_guessed(
        &link.table.name.to_string(),
        &link.column.name,
        &people.name.to_string(),
        &call_for_people(link, &people),
    )
    .report(PgLogLevel::WARNING);
    true
}

/// In release 0.12.0, each text that a removal overwrote was personal, and a declared personal
/// column counted for the keys of other parties too.
fn warn_of_fewer_personal_columns(link: &Link) {
    let mut columns = ValueColumn::all(&link.table);
    columns.retain(|column| {
        !column.is_personal_for(link)
            && (column.is_content && !column.is_personal_if_removed(link)
                || column.is_personal_if_blanked(link))
    });
    if columns.is_empty() {
        return;
    }

    let names: Vec<_> = columns.into_iter().map(|column| column.name).collect();
    let mut for_key = String::new();
    if link.has_other_party && !link.people.contains(&link.table.oid) {
        for_key = format!(
            " The answer shared for \"{}\" restores the former effect on all, and exports the rows.",
            link.column.name
        );
    }
    let table = link.table.name.to_string();
    errors::fewer_personal_columns(&table, &link.column.name, &names.join(", "), &for_key)
        .report(PgLogLevel::WARNING);
}

/// Warns about the columns that erased until release 0.10.0, because a nullable key such as
/// `forums.last_post_id` made a default child. These include descendants such as `rules.forum_id`.
pub fn warn_of_lost_children() {
    if defaults::declared().is_empty() {
        return;
    }

    let present = map::links();
    for link in map::links_before_0_11_0() {
        let is_lost = |people: &_| {
            let erases = |link: &Link| {
                job::follows(link, Some(*people)) && link.erasure_scope() != ErasureScope::Nothing
            };
            let mut same = present.iter().filter(|now| now.column == link.column);
            erases(&link) && !same.any(erases)
        };
        if link.people.iter().any(is_lost) {
            errors::no_longer_erases(&link.table.name.to_string(), &link.column.name)
                .report(PgLogLevel::WARNING);
        }
    }
}

/// Warns about the defaults that cover less than in release 0.5.0: tables that look secret, such as
/// `sessions`, are no longer exported, and a lone `created_by` no longer erases live rows' history.
pub fn warn_of_narrower_defaults() {
    if defaults::declared().is_empty() {
        return;
    }

    for link in map::links() {
        let change = match link.withheld {
            Some(Withheld::Secret) => {
                "the export leaves out its rows, because the table seems to hold secrets"
            }
            None if link.case == LinkCase::LoneCreator => {
                "an erasure leaves the entries of live rows"
            }
            _ => continue,
        };
        errors::new_default(&link.table.name.to_string(), &link.column.name, change)
            .report(PgLogLevel::WARNING);
    }
}

const ERASES_MORE: &str = "an erasure now takes the entries of its deleted rows";

/// Warns about each column that release 0.4.0 treated differently. For example, it exported the
/// rows of a table whose only foreign key to people is a non-cascading `updated_by`.
pub fn warn_of_new_defaults() {
    let audited = AuditedTable::tables();
    for link in map::links() {
        let table = link.table.name.to_string();
        let column = &link.column.name;
        if link.is_default() {
            if let Some(change) = change_of_default(&link) {
                errors::new_default(&table, column, change).report(PgLogLevel::WARNING);
            }
        } else if link.action.is_none()
            && link.entry.holds == Holds::Person
            && link.erasure_scope() == ErasureScope::Deleted
            && (!link.people.is_empty() || audited.contains(&link.table.oid))
        {
            // `doctor()` does not ask about a declared column, so print the call. It exports nothing.
            errors::new_meaning(&table, column, ERASES_MORE, &link.call_that_keeps())
                .report(PgLogLevel::WARNING);
        }
    }
}

/// Describes how the export or erasure through an undeclared column has changed since release 0.4.0.
fn change_of_default(link: &Link) -> Option<&'static str> {
    let refuses = link.action == Some(KeyAction::Refuse);
    match link.case {
        LinkCase::LoneActor => {
            Some("the export leaves out its rows, and an erasure takes no live row")
        }
        LinkCase::FurtherActor if link.is_nullable && refuses => Some("an erasure leaves its rows"),
        _ if link.erasure_scope() == ErasureScope::Named && link.is_nullable => {
            Some("an erasure leaves live rows that no longer name the person")
        }
        LinkCase::Child if refuses => Some(ERASES_MORE),
        _ => None,
    }
}
