//! Builds the conditions of polymorphic keys, and recognizes a key without one. If `pages.owner_id`
//! counted whatever `owner_type` says, user 1 would be exported with the pages of team 1.

use super::column_names::refers_to;
use super::foreign_keys::{ColumnRef, ForeignKeys, Parent};
use super::link::{Link, type_column};
use crate::attachment::content_types::ContentTypes;
use crate::attachment::table::Table;
use crate::engines::person::spec::{Holds, Id};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{self, columns, quote_ident, quote_literal};
use crate::state::module_tables;
use crate::text::generic_key::{self, CONTENT_TYPES, is_content_type_of};
use crate::text::table_name;
use pgrx::pg_sys::Oid;

pub fn lacks_condition(link: &Link) -> bool {
    !link.is_owned()
        && !link.is_key_of_people()
        && (link.entry.exported || !link.entry.stays)
        && !confusable_tables(link).is_empty()
        && TypeColumn::of(&link.table, &link.column.name).is_some()
        && !module_tables::contains(&link.table.name)
}

/// Returns the tables that a link references, if it has neither a foreign key nor a condition, and
/// their ids can be mistaken for those of other tables.
pub fn confusable_tables(link: &Link) -> Vec<Oid> {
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

/// If `key` is polymorphic, as `owner_id` is, returns the condition that `owner_type`
/// spells one of the tables `people`. It accepts `AdminUser`, `admin_users` and `Admin::User`,
/// and Laravel's `App\Models\AdminUser`. Any other namespace may have a model of the same name.
pub fn type_condition(table: &Table, key: &str, people: &[Oid]) -> Option<String> {
    let column = quote_ident(&type_column(table, key)?);
    let values = people
        .iter()
        .filter_map(|table| Table::of(*table))
        .flat_map(|table| table_name::spellings(&table.name.relation))
        .flat_map(|name| ["", r"app\", r"app\models\"].map(|prefix| format!("{prefix}{name}")))
        .map(|value| quote_literal(&value))
        .reduce(|all, one| format!("{all}, {one}"))?;
    Some(format!(
        "translate(lower({column}::text), '_:- .', '') IN ({values})"
    ))
}

/// Returns the link from the polymorphic `key` to the rows of `parent`, whose condition requires
/// that the type column names this table. Returns `None` if the key cannot hold its ids.
pub fn typed_link(key: &Link, parent: &Table) -> Option<Link> {
    let table = &key.table;
    let name = &key.column.name;
    let [referenced] = <[String; 1]>::try_from(parent.primary_key()).ok()?;
    let id = Id::of(table.column(name)?.base_type)?;
    let fits = id == Id::Text || Some(id) == Id::of(parent.column(&referenced)?.base_type);
    if !fits || parent.owner != table.owner {
        return None;
    }

    let type_column = TypeColumn::of(table, name)?;
    let condition = match type_column.content_types {
        Some(types) => format!("t.{} IN ({})", type_column.name, types.ids_query(parent)),
        None => type_condition(table, name, &[parent.oid])?,
    };
    let mut link = key.clone();
    link.people.clear();
    link.is_of_accounts = false;
    link.entry.holds = Holds::Parent;
    link.entry.condition = Some(condition);
    link.parent = Some(Parent {
        table: parent.oid,
        own: vec![name.clone()],
        referenced: vec![referenced],
    });
    Some(link)
}

/// The column that says to which table a polymorphic key refers.
pub struct TypeColumn {
    /// Quoted for SQL.
    pub name: String,
    /// Set if the column has the id of one of Django's content types. Otherwise it has the name of
    /// a model, as `owner_type` does.
    pub content_types: Option<ContentTypes>,
}

impl TypeColumn {
    pub fn of(table: &Table, key: &str) -> Option<TypeColumn> {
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
}
