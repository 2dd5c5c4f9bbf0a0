//! Warns during an upgrade about each column of the personal data map whose rows are now exported,
//! or erased from the audit logs, differently than in release 0.4.0 or 0.5.0.

use crate::pg::catalog::constraints::KeyAction;

use super::map;
use super::map::case::{ErasureScope, LinkCase};
use super::map::link::{Link, Withheld};
use super::spec::Holds;
use crate::engines::audit::log_copies::AuditedTable;
use crate::error::person as errors;
use crate::pg::catalog::quote_literal;
use pgrx::PgLogLevel;

/// Warns about the defaults that cover less than in release 0.5.0: tables that look secret, such as
/// `sessions`, are no longer exported, and a lone `created_by` no longer erases live rows' history.
pub fn warn_of_narrower_defaults() {
    if super::map::defaults::declared().is_empty() {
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
        errors::new_default(
            &link.table.name.to_string(),
            &link.column.name,
            change,
            &link.call(true),
        )
        .report(PgLogLevel::WARNING);
    }
}

/// Warns about each column that release 0.4.0 treated differently. For example, it exported the
/// rows of a table whose only foreign key to people is a non-cascading `updated_by`.
pub fn warn_of_new_defaults() {
    let audited = AuditedTable::tables();
    for link in map::links() {
        if let Some((change, call)) = change(
            &link,
            !link.people.is_empty() || audited.contains(&link.table.oid),
        ) {
            errors::new_default(
                &link.table.name.to_string(),
                &link.column.name,
                change,
                &call,
            )
            .report(PgLogLevel::WARNING);
        }
    }
}

/// Describes how the export or erasure through a column has changed since release 0.4.0, and
/// returns the `declare_personal_data` call that restores the old behaviour. `None` means no
/// change. `can_be_erased` is true if the column leads to a table of `declare_people`, or its table
/// is audited with `erasable => true`.
fn change(link: &Link, can_be_erased: bool) -> Option<(&'static str, String)> {
    const MORE: &str = "an erasure now takes the entries of its deleted rows";
    if !link.is_default() {
        let is_new = link.action.is_none()
            && link.entry.holds == Holds::Person
            && link.erasure_scope() == ErasureScope::Deleted;
        return (is_new && can_be_erased).then(|| (MORE, link.call_that_keeps()));
    }

    let refuses = link.action == Some(KeyAction::Refuse);
    match link.case {
        LinkCase::LoneActor => Some((
            "the export leaves out its rows, and an erasure takes no live row",
            link.call(true),
        )),
        LinkCase::FurtherActor if link.is_nullable && refuses => {
            Some(("an erasure leaves its rows", link.call(false)))
        }
        _ if link.erasure_scope() == ErasureScope::Named && link.is_nullable => Some((
            "an erasure leaves live rows that no longer name the person",
            link.call(true),
        )),
        LinkCase::Child if refuses => {
            let table = link.table.literal();
            let key = quote_literal(&link.column.name);
            Some((
                MORE,
                format!("declare_personal_data({table}, {key}, holds => 'nobody')"),
            ))
        }
        _ => None,
    }
}
