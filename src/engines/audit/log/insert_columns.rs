//! Describes the columns of an audit log as an INSERT sees them, and recognizes them by their
//! conventional names. Audit triggers use this to fill a log, and readers to interpret a log that
//! only the application writes.

use super::Log;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::Mapping;
use crate::pg::OpenRelation;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, Column, columns, defaults, triggers};
use pgrx::pg_sys::{self, Oid};
use std::collections::BTreeMap;

/// A log column, with the properties that decide whether an INSERT must fill it, and with what.
#[derive(Clone)]
pub struct InsertColumn {
    pub name: String,
    pub type_name: String,
    pub base_type: Oid,
    pub is_text: bool,
    pub is_nullable: bool,
    pub has_default: bool,
    pub is_indexed: bool,
    /// The n of `varchar(n)`.
    pub length: Option<i32>,
    /// A BEFORE INSERT trigger on the log may fill the column, so it needs no source even if it is
    /// NOT NULL.
    pub may_be_set: bool,
}

impl InsertColumn {
    pub fn is_required(&self) -> bool {
        !self.is_nullable && !self.has_default && !self.may_be_set
    }

    /// Describes one element of this `text[]` column as an indexed `text` column, so that a long
    /// key in `bulk_record_ids` is hashed as it is in `record_id`.
    pub fn of_elements(&self) -> InsertColumn {
        InsertColumn {
            base_type: pg_sys::TEXTOID,
            is_text: true,
            is_indexed: true,
            ..self.clone()
        }
    }

    pub fn is_json(&self) -> bool {
        [pg_sys::JSONOID, pg_sys::JSONBOID].contains(&self.base_type)
    }

    /// Checks whether the source `default.<text>` is evaluated as SQL for this column. For example,
    /// `default.now()` is a call for a timestamp column, but a literal string for a text column.
    pub fn evaluates(&self, text: &str) -> bool {
        let types = [
            pg_sys::TIMESTAMPTZOID,
            pg_sys::TIMESTAMPOID,
            pg_sys::DATEOID,
            pg_sys::UUIDOID,
        ];
        types.contains(&self.base_type) && CALLS.contains(&text)
    }

    pub fn greatest_number(&self) -> Option<i64> {
        greatest_number(self.base_type)
    }
}

/// The calls that a source `default.<text>` may evaluate. If a migration drops one as the default
/// of a NOT NULL log column, the mapping supplies it instead. They depend on no droppable object.
pub const CALLS: [&str; 8] = [
    "now()",
    "transaction_timestamp()",
    "statement_timestamp()",
    "clock_timestamp()",
    "CURRENT_TIMESTAMP",
    "LOCALTIMESTAMP",
    "CURRENT_DATE",
    "gen_random_uuid()",
];

/// Returns the greatest value of an integer type.
pub fn greatest_number(base_type: Oid) -> Option<i64> {
    match base_type {
        pg_sys::INT2OID => Some(i16::MAX.into()),
        pg_sys::INT4OID => Some(i32::MAX.into()),
        pg_sys::INT8OID => Some(i64::MAX),
        _ => None,
    }
}

pub fn fields(log: &Log) -> Vec<InsertColumn> {
    fields_of(log.table, &log.spec.times)
}

/// Describes the log's columns without locking it. `times` lists the timestamp columns that the
/// log's own trigger fills, and which therefore need no source.
pub fn fields_of(log: Oid, times: &[String]) -> Vec<InsertColumn> {
    let indexed = columns::indexed(log);
    let has_trigger = triggers::may_fill_new_rows(&[log]);
    let field = |column: Column| {
        let of_type = PgType::of(column.type_oid);
        let is_limited = column.type_oid == pg_sys::VARCHAROID && column.type_mod > 0;
        InsertColumn {
            type_name: catalog::short_type_name(column.type_oid, column.type_mod),
            base_type: catalog::base_type(column.type_oid),
            is_text: of_type.category == pg_sys::TYPCATEGORY_STRING,
            is_nullable: !column.refuses_null(),
            has_default: column.fills_itself(),
            is_indexed: indexed.contains(&column.number),
            length: is_limited.then_some(column.type_mod - pg_sys::VARHDRSZ),
            may_be_set: has_trigger || times.contains(&column.name),
            name: column.name,
        }
    };
    columns::all(log).into_iter().map(field).collect()
}

/// Returns the default of a log's column as SQL.
pub fn default_of(log: Oid, field: &InsertColumn) -> Option<String> {
    defaults::own(log, &columns::named(log, &field.name)?)
}

/// Returns the default mapping, which recognizes log columns by name: `old_data` gets the old row,
/// `record_id` its key, and so on. Columns with unknown names get no source.
pub fn by_column_names(table: &OpenRelation, log: &Log, exclude: &[String]) -> Mapping {
    let source = |field: InsertColumn| {
        let name = &field.name;
        let is_recorded = catalog::has_column(table, name)
            && !catalog::column(table, name).is_virtual()
            && !exclude.contains(name);
        let source = match name.as_str() {
            _ if *name == log.spec.key => return None,
            "action" | "operation" => Source::Operation,
            "table_name" => Source::Table,
            "table_schema" | "schema_name" => Source::Schema,
            "old_data" | "old_record" | "old_row" => Source::Old,
            "new_data" | "new_record" | "new_row" => Source::New,
            "user_id" | "actor_id" => Source::User,
            "actor_role" | "role" => Source::Role,
            "record_id" | "entity_id" => Source::Key,
            "transaction_id" if field.base_type == pg_sys::XID8OID => Source::Transaction,
            "old_record_id" if field.is_nullable => Source::OldKey,
            _ if is_recorded && (name.ends_with("_id") || log.spec.chain_by.contains(name)) => {
                Source::Row(name.clone())
            }
            "context" if field.is_text && field.is_nullable && !field.has_default => {
                Source::Context
            }
            _ => return None,
        };
        Some((name.clone(), source))
    };

    fields(log)
        .into_iter()
        .filter_map(source)
        .collect::<BTreeMap<_, _>>()
}
