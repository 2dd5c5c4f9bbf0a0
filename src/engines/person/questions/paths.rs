//! Makes `status()` ask about rows that foreign keys connect to a person, but that an erasure of
//! audit log entries would miss.

use super::wording::{Question, about, holds_call, holds_of_dismissal};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::{AuditedTable, is_unerasable_by_default};
use crate::engines::person::map::case::ErasureScope;
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::Holds;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{columns, quote_literal};
use pgrx::pg_sys::Oid;

/// Asks about child tables that have an erasable audit log while their parent has none. Once an
/// unaudited order is deleted, nothing shows whose items the log entries describe.
pub fn unaudited_parents(links: &[&Link], people: Oid) -> Vec<Question> {
    let audited = AuditedTable::tables();
    let mut erasing = links.to_vec();
    erasing.retain(|link| link.erasure_scope() != ErasureScope::Nothing && !link.is_acting());

    let mut questions = Vec::new();
    for child in &erasing {
        let Some(key) = &child.parent else {
            continue;
        };
        let Some(parent) = erasing.iter().find(|link| link.table.oid == key.table) else {
            continue;
        };
        // The table of people needs no log, because its DELETE trigger sees the person's row. A
        // parent that was audited without specifying `erasable` is reported by `unerasable.rs`
        // instead, if it leads to a table of `declare_people`.
        if !audited.contains(&child.table.oid)
            || audited.contains(&key.table)
            || key.table == people
            || !parent.people.is_empty() && is_unerasable_by_default(key.table)
        {
            continue;
        }

        let parent = &parent.table;
        let record = match AuditedTable::of(parent.oid) {
            Some(_) => (
                "to erase them, add your former arguments to this call",
                format!("audit_changes({}, erasable => true)", parent.literal()),
            ),
            None => (
                "if the parent's key is no secret",
                format!(
                    "audit_tables(ARRAY[{}], {})",
                    quote_literal(&parent.name.relation),
                    quote_literal(&parent.name.schema)
                ),
            ),
        };
        let Some(dismissal) = dismissal_of(child) else {
            continue;
        };

        let doubt = format!(
            "leads to its person through {}, which has no erasable recording, so entries behind a deleted parent stay",
            parent.name
        );
        let calls = vec![record, ("if the entries may stay", dismissal)];
        questions.push(Question::choice(about(child, &doubt), calls));
    }
    questions
}

/// Asks about a link if its column, or the column that it references, is excluded from the audit
/// log, for example because it is named like a secret. Erasures then cannot find deleted rows.
pub fn excluded_link(link: &Link, people: Oid) -> Option<Question> {
    if link.erasure_scope() == ErasureScope::Nothing || link.is_acting() {
        return None;
    }
    AuditedTable::erasable(link.table.oid)?;

    let mut ends: Vec<_> = link
        .columns()
        .into_iter()
        .map(|column| (link.table.oid, column.name))
        .collect();
    // The referenced columns must be logged too, unless they are in the table of people. Its DELETE
    // trigger reads them from the deleted row.
    if let Some(key) = link.parent.as_ref().filter(|key| key.table != people) {
        ends.extend(key.referenced.iter().map(|name| (key.table, name.clone())));
    }

    ends.iter().find_map(|(table, column)| {
        let audited = AuditedTable::of(*table)?;
        let calls = vec![
            ("if the column is no secret", audited.call_that_records(column)?),
            ("if the entries may stay", dismissal_of(link)?),
        ];
        let doubt = format!("needs \"{column}\", which the recording of {} excludes, so entries of deleted rows stay", audited.table.name);
        Some(Question::choice(about(link, &doubt), calls))
    })
}

/// Returns the call that declares a link to lead to no person. `holds => 'owned'` on
/// `orders.address_id` creates the reverse link `addresses.id`, whose call must be for
/// `orders.address_id`.
fn dismissal_of(link: &Link) -> Option<String> {
    let dismissal = |table: &Table, column: &str| {
        holds_call(table, column, &holds_of_dismissal(table, column).name())
    };
    Some(match &link.parent {
        Some(key) if link.is_owned() => dismissal(&Table::of(key.table)?, &key.referenced[0]),
        _ => dismissal(&link.table, &link.column.name),
    })
}

/// Checks whether the link is a person's id in a pure join table, such as `memberships`, which has
/// only foreign keys and its primary key. Dates and times are allowed too if the link is part of a
/// unique key. Otherwise they suggest that the rows are events, such as the views of a product.
pub fn is_in_join_table(link: &Link, keys: &ForeignKeys) -> bool {
    let table = link.table.oid;
    let primary_key = link.table.primary_key();
    let mut unique_keys = link.table.unique_keys(None).into_iter();
    let is_unique = unique_keys.any(|key| key.contains(&link.column.name));
    link.entry.holds == Holds::Person
        && primary_key != [link.column.name.as_str()]
        && columns::all(table).iter().all(|column| {
            primary_key == [column.name.as_str()]
                || keys.action(&ColumnRef::new(table, &column.name)).is_some()
                || is_unique && PgType::of(column.type_oid).category == b'D'
        })
}
