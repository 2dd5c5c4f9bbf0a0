//! Converts primary keys and actors to the text that an audit log's entries (its rows) store, so
//! that they can be searched for.
//!
//! For example, `audit_history('orders', '007')` must search for `record_id = '7'`. A composite key
//! is a JSON array, such as `[7, "a"]`. An image is a row's logged values as JSON.

use super::image;
use crate::engines::audit::log::in_entry_format;
use crate::engines::audit::log::note::TableIdentity;
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, Column, operators, quote_ident, quote_literal};
use crate::pg::claims;
use crate::pg::query::{self, Statement};
use pgrx::pg_sys::{self, Oid};
use serde_json::Value;
use std::borrow::Borrow;

/// The length of a hashed key: `sha256:` and 64 hex digits. A `varchar(n)` log column of at least
/// this length stores the hash of a key that it would otherwise truncate.
pub const HASH_LENGTH: i32 = 71;

pub struct RowKey {
    /// The value of each key column as the caller wrote it, such as `007`.
    pub texts: Vec<String>,
    /// The texts to search for in `record_id`: the normalized key, and for a long key also its
    /// hash, which an indexed or short log column may store instead.
    pub ids: Vec<String>,
    /// The JSON value of each key column as it appears in an image, such as the number 7.
    pub values: Vec<Value>,
}

pub struct KeyReader {
    table: String,
    owner: Oid,
    pub columns: Vec<Column>,
    /// One element per key column. It is `Some` for `citext`, nondeterministic collations and
    /// unconstrained `numeric`, where equal values can have different texts (1.5 and 1.50). It
    /// holds the COLLATE clause, which may be empty.
    pub loose: Vec<Option<String>>,
    convert: Statement,
}

/// Types for which a cast can truncate or round: `'abcd'::varchar(3)` would be the key of another
/// row. The column's length or precision is therefore applied only if it leaves the value equal.
const LIMITED: [Oid; 5] = [
    pg_sys::VARCHAROID,
    pg_sys::BPCHAROID,
    pg_sys::NUMERICOID,
    pg_sys::TIMESTAMPOID,
    pg_sys::TIMESTAMPTZOID,
];

const LOOSE: &str = "
SELECT coalesce('COLLATE ' || c.oid::regcollation, '') FROM pg_type t LEFT JOIN pg_collation c ON c.oid = $3
WHERE t.oid = $1 AND t.typtype = 'b'
  AND (t.oid = 'numeric'::regtype AND $2 < 0 OR t.typname = 'citext' OR t.typcategory = 'S' AND NOT c.collisdeterministic)";

impl KeyReader {
    /// Raises 22023 for a table without a primary key.
    pub fn of(table: &OpenRelation) -> KeyReader {
        let name = catalog::qualified_name(table);
        let columns: Vec<_> = TableIdentity::of(table)
            .key
            .iter()
            .map(|column| catalog::column(table, column))
            .collect();
        if columns.is_empty() {
            error::raise(error::audit::no_key(&name));
        }

        let loose = |column: &Column| {
            let arguments = [
                catalog::base_type(column.type_oid).into(),
                column.type_mod.into(),
                column.collation.into(),
            ];
            query::value(LOOSE, &arguments)
        };
        KeyReader {
            table: name,
            owner: catalog::owner(table),
            loose: columns.iter().map(loose).collect(),
            convert: Statement::new(conversion(&columns), &[pg_sys::TEXTARRAYOID]),
            columns,
        }
    }

    pub fn read(&self, text: &str) -> RowKey {
        let texts = self.split(text);
        if let Some((id, values)) = self.read_plain(&texts) {
            return RowKey {
                texts,
                ids: vec![id],
                values,
            };
        }

        let read = || {
            query::rows(&self.convert, &[texts.clone().into()], |row| {
                (
                    row.required::<String>(1),
                    row.required::<String>(2),
                    row.required::<String>(3),
                )
            })
        };
        let (id, hashed, array) = in_entry_format(self.owner, read).remove(0);

        let mut ids = vec![id, hashed];
        ids.dedup();
        let values =
            serde_json::from_str(&array).unwrap_or_else(|_| error::raise(error::too_deep()));
        RowKey { texts, ids, values }
    }

    pub fn names(&self) -> Vec<String> {
        self.columns
            .iter()
            .map(|column| column.name.clone())
            .collect()
    }

    /// Returns SQL that checks whether row `t` of the table has the primary key `key`.
    pub fn has_key(&self, key: &RowKey) -> String {
        let tests = self.columns.iter().zip(&key.texts).map(|(column, text)| {
            let value = format!("t.{}", quote_ident(&column.name));
            equals_sql(
                &value,
                catalog::base_type(column.type_oid),
                &quote_literal(text),
            )
        });
        tests.collect::<Vec<_>>().join(" AND ")
    }

    /// Converts a short key of `integer`, `bigint`, `uuid` and `text` columns without a query.
    /// Returns its text and its JSON values, or `None` if SQL has to convert it.
    fn read_plain(&self, texts: &[String]) -> Option<(String, Vec<Value>)> {
        let convert = |(column, text): (&Column, &String)| -> Option<Value> {
            match column.type_oid {
                pg_sys::INT4OID => Some(text.parse::<i32>().ok()?.into()),
                pg_sys::INT8OID => Some(text.parse::<i64>().ok()?.into()),
                pg_sys::UUIDOID => claims::uuid(text).map(|_| text.to_ascii_lowercase().into()),
                pg_sys::TEXTOID => Some(text.as_str().into()),
                _ => None,
            }
        };
        let values: Option<Vec<_>> = self.columns.iter().zip(texts).map(convert).collect();
        let values = values?;
        let id = text_of(&values.iter().map(Value::to_string).collect::<Vec<_>>());
        (id.len() <= HASH_LENGTH as usize).then_some((id, values))
    }

    fn split(&self, text: &str) -> Vec<String> {
        if self.columns.len() == 1 {
            return vec![text.to_owned()];
        }
        let values: Vec<Value> = serde_json::from_str(text).unwrap_or_default();
        let texts: Vec<_> = values
            .iter()
            .map(|value| value.as_str().map_or(value.to_string(), str::to_owned))
            .collect();
        if texts.len() == self.columns.len() && !texts.iter().any(|text| text.contains('\0')) {
            texts
        } else {
            error::raise(error::audit::wrong_key(
                &self.table,
                text,
                &self.names().join(", "),
            ))
        }
    }
}

/// Returns a query that casts the texts in $1 to the types of the key's columns. It selects the key
/// as entries store it, the same again but hashed if it is long, and a JSON array of its values.
fn conversion(columns: &[Column]) -> String {
    let value = |(number, column): (usize, &Column)| {
        let text = format!("$1[{number}]");
        let base = catalog::base_type(column.type_oid);
        let stored = format!(
            "{text}::{}",
            catalog::type_name(column.type_oid, column.type_mod)
        );
        if !LIMITED.contains(&base) {
            return stored;
        }
        let base = catalog::type_name(base, -1);
        format!(
            "CASE {text}::{base} WHEN {stored}::{base} THEN {stored}::{base} ELSE {text}::{base} END"
        )
    };

    let values: Vec<_> = (1..).zip(columns).map(value).collect();
    let array = format!("jsonb_build_array({})", values.join(", "));
    let id = if let [value] = &values[..] {
        value
    } else {
        &array
    };
    let hashed = hashed_if(&format!("length(({id})::text) > {HASH_LENGTH}"), id);
    format!("SELECT ({id})::text, {hashed}, {array}::text")
}

/// Formats the JSON values of a key's columns as `audit_history` accepts the key: a single value
/// without quotes, and several as a JSON array.
pub fn text_of<S: Borrow<str>>(values: &[S]) -> String {
    match values {
        [value] => image::plain_text(value.borrow()),
        _ => format!("[{}]", values.join(", ")),
    }
}

/// Returns the text of the key that `columns` form in an image, or `None` if one is missing or
/// null.
pub fn in_image(values: &image::Image, columns: &[String]) -> Option<String> {
    let parts = columns.iter().map(|name| {
        values
            .get(name)
            .map(String::as_str)
            .filter(|json| *json != "null")
    });
    let parts = parts.collect::<Option<Vec<_>>>()?;
    (!parts.is_empty()).then(|| text_of(&parts))
}

/// Returns SQL for the key that `columns` form in row `t`, as entries store it: `7` or `[7, "a"]`.
pub fn stored_sql(columns: &[String]) -> String {
    text_sql(columns, "")
}

/// Returns SQL for the key that `columns` form in row `t`, as [`KeyReader::read`] accepts it. Each
/// value is printed by its type's output function, so `1.50` stays a string and keeps its digits.
pub fn argument_sql(columns: &[String]) -> String {
    text_sql(columns, "concat")
}

/// `function` is applied to each column, unless it is empty.
fn text_sql(columns: &[String], function: &str) -> String {
    let part = |name: &String| format!("{function}(t.{})", quote_ident(name));
    match &columns.iter().map(part).collect::<Vec<_>>()[..] {
        [] => "NULL::text".to_owned(),
        [one] => format!("{one}::text"),
        parts => format!("jsonb_build_array({})::text", parts.join(", ")),
    }
}

/// Returns SQL that compares `value` with one part of a key. `text` is SQL for that part as text.
pub fn equals_sql(value: &str, base_type: Oid, text: &str) -> String {
    let equal = operators::equal(base_type, base_type).unwrap_or("=".to_owned());
    format!(
        "{value} {equal} {text}::{}",
        catalog::type_name(base_type, -1)
    )
}

/// Returns the texts to search for in the log's actor column: `actor` itself, and for a uuid also
/// its lower-case form, which the audit triggers write.
pub fn actor_spellings(actor: &str) -> Vec<String> {
    let mut texts = vec![actor.to_owned()];
    if claims::uuid(actor).is_some() {
        texts.push(actor.to_ascii_lowercase());
    }
    texts.dedup();
    texts
}

/// Returns SQL for a row's key as text, or for `sha256:<hex digits>` if the SQL condition `is_long`
/// finds the key too long for the log's column or index.
pub fn hashed_if(is_long: &str, key: &str) -> String {
    format!(
        "CASE WHEN {is_long}
              THEN 'sha256:' || encode(sha256(convert_to(({key})::text, 'UTF8')), 'hex') ELSE ({key})::text END"
    )
}
