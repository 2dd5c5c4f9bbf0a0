//! Asks for the condition of a polymorphic key, such as `owner_type = 'User'`. Until it has one, the
//! key exports and erases nothing.

use super::unmet_conditions::calls;
use crate::attachment::content_types::ContentType;
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::guard;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::person::map;
use crate::engines::person::map::link::Link;
use crate::engines::person::map::polymorphic::{TypeColumn, confusable_tables, type_condition};
use crate::engines::person::spec::Entry;
use crate::pg::catalog::quote_ident;
use crate::text::table_name::spells_table;
use pgrx::pg_sys::Oid;

/// Returns the condition that a column without a foreign key lacks, if it has a type column.
pub fn needed_by(link: &Link) -> Option<String> {
    type_condition(&link.table, &link.column.name, &confusable_tables(link))
}

/// Returns the conditions that may select the rows of the `referenced` tables, each after the
/// case in which it is right. Returns none if no content type fits one of these tables.
fn conditions(type_column: &TypeColumn, link: &Link, referenced: &[Oid]) -> Vec<(String, String)> {
    let column = &type_column.name;
    let Some(types) = &type_column.content_types else {
        let case = format!("if {column} names a table");
        let condition = type_condition(&link.table, &link.column.name, referenced);
        return Vec::from_iter(condition.map(|sql| (case, sql)));
    };

    let types = types.read();
    let mut conditions = Vec::new();
    for parent in referenced.iter().filter_map(|table| Table::of(*table)) {
        for one in content_types_of(&parent, &types) {
            // The id is written into SQL, so it must be a number.
            if let Ok(id) = one.id.parse::<i64>() {
                let case = format!("if {} is the model of {}", one.label, parent.name);
                conditions.push((case, format!("{column} = {id}")));
            }
        }
    }
    conditions
}

/// Returns the content types whose default table is `table`. If there is none, its model has set
/// `db_table`, so returns those whose model spells the table, as `team` does `teams`.
fn content_types_of<'a>(table: &Table, types: &'a [ContentType]) -> Vec<&'a ContentType> {
    let name = table.name.relation.to_lowercase();
    let mut found = Vec::from_iter(types.iter().filter(|one| one.default_table == name));
    if found.is_empty() {
        found.extend(types.iter().filter(|one| spells_table(&one.model, &name)));
    }
    found
}

pub fn findings() -> Vec<Finding> {
    // Reading the map is slow, so first look for a declared column that has a type column.
    let is_polymorphic = |one: &store::Attachment| {
        let entry = one.typed::<Entry>();
        entry.is_some_and(|entry| TypeColumn::of(&one.table, &entry.key()).is_some())
    };
    if !store::all::<Entry>().iter().any(is_polymorphic) {
        return Vec::new();
    }

    let mut links = map::shared_links().to_vec();
    links.retain(|link| {
        link.lacks_condition && link.entry.condition.is_none() && link.table.is_owned_by_caller()
    });
    guard::each(links, |link| finding(&link))
}

pub(super) fn finding(link: &Link) -> Option<Finding> {
    let table = &link.table;
    let entry = &map::declared(table.oid, &link.column.name)?;
    let type_column = TypeColumn::of(table, &link.column.name)?;
    let referenced = confusable_tables(link);

    let column = &type_column.name;
    let choice = |(case, condition)| Fix::choice(case, calls(table, entry, condition));
    let conditions = conditions(&type_column, link, &referenced);
    let mut fixes = Vec::from_iter(conditions.into_iter().map(choice));
    if fixes.is_empty() {
        fixes.push(Fix::advice(format!(
            "Pass a condition on {column} to declare_personal_data."
        )));
    }
    fixes.push(choice(("if all rows count".to_owned(), "true".to_owned())));

    let object = format!("{}.{}", table.name, quote_ident(&entry.key()));
    let detail = format!("the declaration ignores {column}, so the key exports and erases nothing");
    Some(Finding::warning(object, detail).with_fixes(fixes))
}
