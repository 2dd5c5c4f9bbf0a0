//! Warns about a polymorphic key that is declared without a condition. If `pages.owner_id` counts
//! whatever `owner_type` says, user 1 is exported and erased with the pages of team 1.

use super::unmet_conditions::calls;
use super::wording::type_condition;
use crate::attachment::content_types::{ContentType, ContentTypes};
use crate::attachment::finding::Finding;
use crate::attachment::fix::Fix;
use crate::attachment::table::Table;
use crate::attachment::{guard, store};
use crate::engines::person::map::column_names::refers_to;
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::{Link, type_column};
use crate::engines::person::map::link_of;
use crate::engines::person::spec::{Entry, Holds, Id};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, columns, quote_ident};
use crate::state::module_tables;
use crate::text::generic_key::{self, CONTENT_TYPES, is_content_type_of};
use crate::text::table_name::spells_table;
use pgrx::pg_sys::Oid;

/// Returns the condition that a column without a foreign key lacks, if it has a type column.
pub fn needed_by(link: &Link) -> Option<String> {
    type_condition(&link.table, &link.column.name, &confusable_tables(link))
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
struct TypeColumn {
    /// Quoted for SQL.
    name: String,
    /// Set if the column has the id of one of Django's content types. Otherwise it has the name of
    /// a model, as `owner_type` does.
    content_types: Option<ContentTypes>,
}

impl TypeColumn {
    fn of(table: &Table, key: &str) -> Option<TypeColumn> {
        if let Some(name) = type_column(table, key) {
            return Some(TypeColumn {
                name: quote_ident(&name),
                content_types: None,
            });
        }

        let keys = ForeignKeys::of_table(table.oid);
        let mut ids = Vec::new();
        let mut types = Vec::new();
        for name in columns::all(table.oid).into_iter().map(|one| one.name) {
            let Some(stem) = generic_key::stem(&name) else {
                continue;
            };
            match keys.parent(&ColumnRef::new(table.oid, &name)) {
                Some(parent) if RelationName::of(parent.table)?.relation == CONTENT_TYPES => {
                    types.push((name, parent.table))
                }
                Some(_) => (),
                None if generic_key::names_content_type(&stem) => {
                    types.push((name, catalog::find(&table.name.schema, CONTENT_TYPES)?))
                }
                None => ids.push(name),
            }
        }

        // Django allows any two names, such as `content_type_id` and `item_id`. So a content type
        // that belongs to no other id counts too.
        let is_free = |name: &str| !ids.iter().any(|id| is_content_type_of(name, id));
        let (name, content_types) = (types.iter().find(|(name, _)| is_content_type_of(name, key)))
            .or_else(|| types.iter().find(|(name, _)| is_free(name)))
            .filter(|_| ids.iter().any(|id| id == key))?;
        Some(TypeColumn {
            name: quote_ident(name),
            content_types: Some(ContentTypes::of(*content_types)?),
        })
    }

    /// Returns the conditions that may select the rows of the `referenced` tables, each after the
    /// case in which it is right. Returns none if no content type fits one of these tables.
    fn conditions(&self, link: &Link, referenced: &[Oid]) -> Vec<(String, String)> {
        let column = &self.name;
        let Some(types) = &self.content_types else {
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
    let declared = store::all::<Entry>();
    let polymorphic = declared.iter().filter_map(|one| {
        let entry = one.typed::<Entry>()?;
        Some((&one.table, entry, TypeColumn::of(&one.table, &entry.key())?))
    });
    guard::each(polymorphic, |(table, entry, type_column)| {
        finding(table, entry, &type_column)
    })
}

fn finding(table: &Table, entry: &Entry, type_column: &TypeColumn) -> Option<Finding> {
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

    let column = &type_column.name;
    let choice = |(case, condition)| Fix::choice(case, calls(table, entry, condition));
    let conditions = type_column.conditions(&link, &referenced);
    let mut fixes = Vec::from_iter(conditions.into_iter().map(choice));
    if fixes.is_empty() {
        fixes.push(Fix::advice(format!(
            "Pass a condition on {column} to declare_personal_data."
        )));
    }
    fixes.push(choice(("if all rows count".to_owned(), "true".to_owned())));

    let object = format!("{}.{}", table.name, quote_ident(&entry.key()));
    let detail = format!(
        "the declaration ignores {column}, so it takes the rows of every type that have the same id"
    );
    Some(Finding::warning(object, detail).with_fixes(fixes))
}
