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
use crate::pg::catalog::{self, columns, quote_ident};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Record};
use crate::state::module_tables;
use crate::text::generic_key::{CONTENT_TYPES, is_content_type_of};
use crate::text::table_name::spells_table;
use pgrx::pg_sys::Oid;

/// Returns the condition that a column without a foreign key lacks, if it has a type column.
pub(super) fn needed_by(link: &Link) -> Option<String> {
    type_condition(link, &confusable_tables(link))
}

/// Returns the tables that a link references, if it has neither a foreign key nor a condition, and
/// their ids can be mistaken for those of other tables.
fn confusable_tables(link: &Link) -> Vec<Oid> {
    if link.action.is_some() || link.entry.condition.is_some() {
        return Vec::new();
    }
    let mut referenced = match (link.entry.holds, &link.parent) {
        (Holds::Parent, Some(parent)) => vec![parent.table],
        (Holds::Person, _) => link.people.clone(),
        _ => Vec::new(),
    };
    referenced.retain(|table| can_be_confused(*table, &link.column.name));
    referenced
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

/// The column that says to which table a polymorphic key refers.
enum TypeColumn {
    /// Has the name of a model, as `owner_type` does.
    ModelName(String),
    /// Has the id of a row in this table of Django's content types.
    ContentType(String, Table),
}

impl TypeColumn {
    fn of(table: &Table, key: &str) -> Option<TypeColumn> {
        if let Some(name) = type_column(table, key) {
            return Some(TypeColumn::ModelName(name));
        }
        let mut names = columns::all(table.oid).into_iter().map(|one| one.name);
        let name = names.find(|other| is_content_type_of(other, key))?;
        let types = Table::of(catalog::find(&table.name.schema, CONTENT_TYPES)?)?;
        let needed = ["id", "app_label", "model"];
        (needed.iter().all(|one| types.column(one).is_some()))
            .then_some(TypeColumn::ContentType(name, types))
    }
}

/// Returns the id and the label, such as `auth.user`, of each content type that can stand for
/// `table`. Unless one has it as its default table, a model has set `db_table`, and its name decides.
fn content_types_of(table: &Table, types: &Table) -> Vec<(i64, String)> {
    let sql = format!(
        "SELECT id::bigint, app_label::text, model::text FROM {} ORDER BY 1",
        types.name
    );
    let read = |row: &Record| Some((row.required::<i64>(1), row.text(2)?, row.text(3)?));
    let rows = as_owner(types.owner, || query::rows(&sql, &[], read));

    let name = &table.name.relation;
    let (mut found, others): (Vec<_>, Vec<_>) = (rows.into_iter().flatten())
        .partition(|(_, app, model)| format!("{app}_{model}").eq_ignore_ascii_case(name));
    if found.is_empty() {
        found = others;
        found.retain(|(_, _, model)| spells_table(model, name));
    }
    let labelled = |(id, app, model)| (id, format!("{app}.{model}"));
    found.into_iter().map(labelled).collect()
}

pub fn findings() -> Vec<Finding> {
    let mut declared = store::all::<Entry>();
    declared.retain(|one| {
        let entry = one.typed::<Entry>();
        entry.is_some_and(|entry| TypeColumn::of(&one.table, &entry.key()).is_some())
    });
    guard::each(declared, |one| finding(&one.table, one.typed()?))
}

fn finding(table: &Table, entry: &Entry) -> Option<Finding> {
    if !matches!(entry.holds, Holds::Person | Holds::Parent)
        || entry.stays && !entry.exported
        || !table.is_owned_by_caller()
        || module_tables::contains(&table.name)
    {
        return None;
    }
    let link = link_of(table.oid, entry);
    let referenced = confusable_tables(&link);
    if referenced.is_empty() {
        return None;
    }

    let choice = |case: String, condition| Fix::choice(case, calls(table, entry, condition));
    let mut fixes = Vec::new();
    let type_column = match TypeColumn::of(table, &entry.key())? {
        TypeColumn::ModelName(name) => {
            let column = quote_ident(&name);
            let condition = type_condition(&link, &referenced)?;
            fixes.push(choice(format!("if {column} names a table"), condition));
            column
        }
        TypeColumn::ContentType(name, types) => {
            let column = quote_ident(&name);
            for parent in referenced.into_iter().filter_map(Table::of) {
                for (id, label) in content_types_of(&parent, &types) {
                    let case = format!("if {label} is the model of {}", parent.name);
                    fixes.push(choice(case, format!("{column} = {id}")));
                }
            }
            if fixes.is_empty() {
                fixes.push(Fix::advice(format!(
                    "Pass a condition on {column} to declare_personal_data."
                )));
            }
            column
        }
    };
    fixes.push(choice("if all rows count".to_owned(), "true".to_owned()));

    let object = format!("{}.{}", table.name, quote_ident(&entry.key()));
    let detail = format!(
        "the declaration ignores {type_column}, so it takes the rows of every type that have the same id"
    );
    Some(Finding::warning(object, detail).with_fixes(fixes))
}
