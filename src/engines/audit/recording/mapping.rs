//! Parses and validates a mapping, which gives the source of each column of an audit log.
//!
//! With `{"who": "user", "record_id": "key", "tenant": "row.tenant_id"}`, each entry (row of the
//! log) gets the acting user, the changed row's primary key, and a copy of its `tenant_id`. The
//! mapping is part of a recording, the configuration of one table's audit triggers.

use crate::engines::audit::log::Log;
use crate::engines::audit::log::insert_columns::{InsertColumn, fields};
use crate::engines::audit::log::note::TableIdentity;
use crate::engines::audit::log::personal::ValueFormat;
use crate::engines::audit::operation::Operation;
use crate::engines::audit::source::Source;
use crate::engines::audit::spec::{Mapping, Recording};
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::lookup;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, Column, columns, quote_ident, quote_literal};
use crate::pg::query;
use pgrx::pg_sys::{self, Oid};
use serde_json::Value;
use std::collections::BTreeMap;

pub fn invalid(reason: &str) -> ! {
    error::raise(error::audit::wrong_mapping(reason))
}

/// Parses the argument `mapping` of `audit_changes`. Returns `None` for NULL, JSON null or `{}`,
/// which all mean that no mapping was given.
pub fn parse(mapping: Option<Value>) -> Option<Mapping> {
    let pair = |(column, source)| match source {
        Value::String(source) => (
            column,
            Source::try_from(source).unwrap_or_else(|reason| invalid(&reason)),
        ),
        _ => invalid(&format!("{column} has no text as its source")),
    };
    match mapping? {
        Value::Null => None,
        Value::Object(mapping) if mapping.is_empty() => None,
        Value::Object(mapping) => Some(mapping.into_iter().map(pair).collect::<BTreeMap<_, _>>()),
        other => invalid(&format!("{other} is not an object")),
    }
}

/// Rejects a mapping that would fail for ordinary rows, for example because it fills an unknown
/// column or omits a NOT NULL one. Planning the INSERT would not detect most of these mistakes.
pub fn check(table: &OpenRelation, log: &Log, recording: &Recording) {
    if recording.mapping.is_empty() {
        invalid("it fills no column of the log");
    }

    let fields = fields(log);
    let key = logged_key(table, recording);

    for (column, source) in &recording.mapping {
        let Some(field) = fields.iter().find(|field| field.name == *column) else {
            error::raise(error::undefined_column(&log.name(), column))
        };
        check_source(table, recording, &key, field, source);
        match source {
            Source::Operation => {
                for operation in Operation::ON_ROWS {
                    check_constant(log, field, operation.name());
                }
            }
            Source::Table => check_constant(log, field, &table.name()),
            _ => (),
        }
    }

    if let Some(field) = fields
        .iter()
        .find(|field| field.is_required() && !recording.mapping.contains_key(&field.name))
    {
        invalid(&format!(
            "nothing fills column {}, which is NOT NULL",
            field.name
        ));
    }
    if recording.erasable
        && let Some(reason) = obstacle_to_erasure(table, log, recording)
    {
        error::raise(error::audit::records_not_erasable(&log.name(), &reason));
    }
}

/// Returns the columns of the primary key, or none if one of them is excluded.
fn logged_key(table: &OpenRelation, recording: &Recording) -> Vec<String> {
    let mut key = TableIdentity::of(table).key;
    if key.iter().any(|column| recording.exclude.contains(column)) {
        key.clear();
    }
    key
}

/// Checks for `text`, `varchar`, `char` or a domain over them. They need special checks, because a
/// cast from a string to any type can be planned, and only fails later for a value like 'abc'.
pub fn is_string(type_oid: Oid) -> bool {
    [pg_sys::TEXTOID, pg_sys::VARCHAROID, pg_sys::BPCHAROID].contains(&catalog::base_type(type_oid))
}

/// Returns a non-string log column, such as `tenant_id bigint`, that receives the audited table's
/// `column`, and would fail for a value like 'abc'.
pub fn unfit_for_string(
    table: &OpenRelation,
    log: &Log,
    recording: &Recording,
    column: &str,
) -> Option<InsertColumn> {
    let is_key = TableIdentity::of(table).key == [column];
    fields(log).into_iter().find(|field| {
        let copies = |source: &Source| match source {
            Source::Key | Source::OldKey => is_key && !field.is_json(),
            _ => source.column() == Some(column),
        };
        !field.is_text && recording.mapping.get(&field.name).is_some_and(copies)
    })
}

fn check_source(
    table: &OpenRelation,
    recording: &Recording,
    key: &[String],
    field: &InsertColumn,
    source: &Source,
) {
    let takes = |column: &str| field.is_text || !is_string(catalog::column(table, column).type_oid);
    let takes_json = field.is_text || field.is_json();
    let fit = match source {
        Source::Row(name) if recording.exclude.iter().any(|excluded| excluded == name) => {
            invalid(&format!("column {name} is excluded"))
        }
        Source::Row(name) if catalog::column(table, name).is_virtual() => invalid(&format!(
            "column {name} is virtual, so no trigger sees its value"
        )),
        Source::Row(name) => (takes(name), false),
        Source::Key | Source::OldKey => match key {
            [] => (true, true),
            [column] => (field.is_json() || takes(column), *source == Source::OldKey),
            _ => (takes_json, *source == Source::OldKey),
        },
        _ => fit_without_table(field, source),
    };

    if let Some(reason) = misfit(field, source, fit) {
        invalid(&reason);
    }
}

/// Returns whether the log column's type can hold `source`, and whether the column must be
/// nullable, as for `old`, which an INSERT lacks. Sources that are not checked here, such as `key`,
/// whose type depends on the audited table, give `(true, false)`.
pub fn fit_without_table(field: &InsertColumn, source: &Source) -> (bool, bool) {
    let takes_json = field.is_text || field.is_json();
    match source {
        Source::User => (
            field.is_text
                || field.base_type == pg_sys::UUIDOID
                || field.greatest_number().is_some(),
            false,
        ),
        Source::Role => (
            field.is_text
                || field.base_type.to_u32() >= pg_sys::FirstNormalObjectId
                || field.base_type == pg_sys::REGROLEOID,
            false,
        ),
        Source::Context => (field.is_text, false),
        Source::Transaction => (
            field.is_text
                || [pg_sys::XID8OID, pg_sys::INT8OID, pg_sys::NUMERICOID]
                    .contains(&field.base_type),
            false,
        ),
        Source::Old | Source::New | Source::OldChanged | Source::NewChanged => (takes_json, true),
        _ => (true, false),
    }
}

/// Returns an error message if the log column has the wrong type for `source` (`fits` is false), or
/// is NOT NULL although the source is sometimes NULL and no trigger can fill it.
pub fn misfit(
    field: &InsertColumn,
    source: &Source,
    (fits, is_null_at_times): (bool, bool),
) -> Option<String> {
    let name = &field.name;
    let type_name = &field.type_name;
    if !fits {
        return Some(format!(
            "column {name} of type {type_name} cannot hold every value of {source}"
        ));
    }
    (is_null_at_times && !field.is_nullable && !field.may_be_set)
        .then(|| format!("column {name} is NOT NULL, and some entries have no {source}"))
}

/// Raises 22023 if a `varchar(n)` or `char(n)` log column is known to be too short for the key, a
/// uuid, or the table or schema name. Columns that have the same source in `kept`, the table's
/// previous mapping, are not checked, so that an existing recording stays valid.
pub fn check_lengths(table: &OpenRelation, log: &Log, recording: &Recording, kept: &Mapping) {
    let key = TableIdentity::of(table).key;
    let uuid = |column: &str| {
        (catalog::base_type(catalog::column(table, column).type_oid) == pg_sys::UUIDOID)
            .then_some(36)
    };

    for (column, source) in &recording.mapping {
        let needed = match (source, &key[..]) {
            _ if kept.get(column) == Some(source) => None,
            (Source::Table, _) => Some(table.name().chars().count()),
            (Source::Schema, _) => Some(table.namespace().chars().count()),
            (Source::Key | Source::OldKey, [one]) => uuid(one).or_else(|| length(table.oid(), one)),
            // A composite key is logged as a JSON array such as `[1, 2]`. Each value needs at least
            // one character plus two of punctuation, and a uuid also needs two quotes.
            (Source::Key | Source::OldKey, _) => Some(
                key.iter()
                    .map(|part| uuid(part).map_or(3, |length| length + 4))
                    .sum(),
            ),
            _ => source.column().and_then(uuid),
        };

        if let Some((needed, length)) = needed.zip(length(log.table, column))
            && length < needed
        {
            invalid(&format!(
                "column {column} is too short for {source}, which needs {needed} characters"
            ));
        }
    }
}

/// Returns the n of a column of type varchar(n) or char(n), or of a domain over these.
fn length(table: Oid, column: &str) -> Option<usize> {
    let Column {
        mut type_oid,
        mut type_mod,
        ..
    } = columns::named(table, column)?;
    while let PgType {
        base: Some(base),
        base_mod,
        ..
    } = PgType::of(type_oid)
    {
        (type_oid, type_mod) = (base, base_mod);
    }
    if ![pg_sys::VARCHAROID, pg_sys::BPCHAROID].contains(&type_oid) {
        return None;
    }
    usize::try_from(type_mod)
        .ok()?
        .checked_sub(pg_sys::VARHDRSZ as usize)
}

/// Rejects the mapping if a single-column CHECK on `field` refuses a constant that the triggers
/// will write, as `CHECK (action IN ('create', 'update'))` refuses `INSERT`.
fn check_constant(log: &Log, field: &InsertColumn, value: &str) {
    let checks = "SELECT pg_get_expr(conbin, conrelid) FROM pg_constraint WHERE conrelid = $1 AND contype = 'c' AND conkey = ARRAY[$2]";
    let number = lookup::column_number(log.table, &field.name);
    let name = quote_ident(&field.name);
    let value = quote_literal(value);
    for check in query::values::<String>(checks, &[log.table.into(), number.into()]) {
        let sql = format!(
            "SELECT {check} FROM (SELECT {value}::{} AS {name}) l",
            field.type_name
        );
        if log.owner_switch().run(|| query::values::<bool>(&sql, &[])) == [false] {
            invalid(&format!("a constraint of column {name} refuses {value}"));
        }
    }
}

/// Returns the reason why the entries of `recording` cannot be erasable, if there is one.
pub fn obstacle_to_erasure(
    table: &OpenRelation,
    log: &Log,
    recording: &Recording,
) -> Option<String> {
    let kind = recording
        .column_of(&[Source::Key])
        .and_then(|column| log.kind(column));
    if logged_key(table, recording).is_empty()
        || !matches!(
            kind,
            Some(ValueFormat::Uuid | ValueFormat::Text | ValueFormat::Integer)
        )
    {
        return Some("no column records the primary key of the row".to_owned());
    }

    let mut fields = recording.mapping.iter();
    let (column, _) =
        fields.find(|(column, source)| source.is_image() && !log.spec.erasable.contains(column))?;
    Some(format!("column {column} is not erasable"))
}
