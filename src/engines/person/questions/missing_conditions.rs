//! Warns about a polymorphic key that is declared without a condition. If `pages.owner_id` counts
//! whatever `owner_type` says, user 1 is exported and erased with the pages of team 1.

use super::unmet_conditions::calls;
use super::wording::{type_column, type_condition};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::table::Table;
use crate::attachment::{guard, store};
use crate::engines::person::map::column_names::refers_to;
use crate::engines::person::map::declare::link_of;
use crate::engines::person::map::link::Link;
use crate::engines::person::spec::{Entry, Holds, Id};
use crate::pg::catalog::quote_ident;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;

/// Returns the condition that a column without a foreign key lacks, if it has a type column.
pub(super) fn needed_by(link: &Link) -> Option<String> {
    if link.action.is_some() || link.entry.condition.is_some() {
        return None;
    }
    let mut referenced = match (link.entry.holds, &link.parent) {
        (Holds::Parent, Some(parent)) => vec![parent.table],
        (Holds::Person, _) => link.people.clone(),
        _ => return None,
    };
    referenced.retain(|table| can_be_confused(*table, &link.column.name));
    type_condition(link, &referenced)
}

/// A uuid cannot be the key of another table's row. And beside a column that is named after its
/// table, such as `post_id`, `post_type` more likely says what kind of post it is.
fn can_be_confused(referenced: Oid, column: &str) -> bool {
    Table::of(referenced).is_some_and(|table| {
        let is_uuid = |key: &String| {
            (table.column(key)).is_some_and(|key| Id::of(key.base_type) == Some(Id::Uuid))
        };
        !table.primary_key().iter().any(is_uuid) && !refers_to(column, &table.name.relation)
    })
}

pub fn findings() -> Vec<Finding> {
    let mut declared = store::all::<Entry>();
    declared.retain(|one| {
        let entry = one.typed::<Entry>();
        entry.is_some_and(|entry| type_column(&one.table, &entry.key()).is_some())
    });
    guard::each(declared, |one| finding(&one.table, one.typed()?))
}

fn finding(table: &Table, entry: &Entry) -> Option<Finding> {
    let type_column = quote_ident(&type_column(table, &entry.key())?);
    if !matches!(entry.holds, Holds::Person | Holds::Parent)
        || entry.stays && !entry.exported
        || !table.is_owned_by_caller()
        || module_tables::contains(&table.name)
    {
        return None;
    }
    let condition = needed_by(&link_of(table.oid, entry))?;

    let object = format!("{}.{}", table.name, quote_ident(&entry.key()));
    let detail = format!(
        "the declaration ignores {type_column}, so it takes the rows of every type that have the same id"
    );
    let choice = |case: String, condition| Fix::choice(case, calls(table, entry, condition));
    Some(Finding::warning(object, detail).with_fixes(vec![
        choice(format!("if {type_column} names a table"), condition),
        choice("if all rows count".to_owned(), "true".to_owned()),
    ]))
}
