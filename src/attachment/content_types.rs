//! Reads Django's table `django_content_type`. Each of its rows names a model, and a generic foreign
//! key references one of them to say in which table its `object_id` is.

use super::table::Table;
use crate::pg::catalog::{literal_list, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Record};
use crate::text::table_name::spellings;
use pgrx::pg_sys::Oid;

/// One model. Its names are in lower case, except for `label`.
pub struct ContentType {
    pub id: String,
    /// The name by which Django knows the model, such as `blog.post`.
    pub label: String,
    /// The model's table unless it sets `db_table`, such as `blog_post`.
    pub default_table: String,
    pub model: String,
}

pub struct ContentTypes(Table);

impl ContentTypes {
    /// Returns `None` if the table lacks one of Django's columns.
    pub fn of(table: Oid) -> Option<ContentTypes> {
        let table = Table::of(table)?;
        for name in ["id", "app_label", "model"] {
            table.column(name)?;
        }
        Some(ContentTypes(table))
    }

    /// Returns a query for the ids of the content types whose default table is `table`. A model
    /// without its default table has set `db_table`, and counts if it spells that of `table`.
    pub fn ids_query(&self, table: &Table) -> String {
        let default_table = "lower(concat(ct.app_label, '_', ct.model))";
        format!(
            "SELECT ct.id FROM {} ct WHERE {default_table} = lower({}) OR lower(ct.model) IN ({})
             AND to_regclass(format('%I.%I', {}, {default_table})) IS NULL",
            self.0.name,
            quote_literal(&table.name.relation),
            literal_list(spellings(&table.name.relation)),
            quote_literal(&table.name.schema)
        )
    }

    /// Reads all rows with the privileges of the table's owner.
    pub fn read(&self) -> Vec<ContentType> {
        let sql = format!(
            "SELECT id::text, concat(app_label, '.', model), lower(concat(app_label, '_', model)), lower(model)
             FROM {} t ORDER BY t.id",
            self.0.name
        );
        let read = |row: &Record| {
            Some(ContentType {
                id: row.text(1)?,
                label: row.text(2)?,
                default_table: row.text(3)?,
                model: row.text(4)?,
            })
        };
        let rows = as_owner(self.0.owner, || query::rows(&sql, &[], read));
        rows.into_iter().flatten().collect()
    }
}
