//! Determines how an audit log's columns are hashed. The hash of an entry (a log row) covers each
//! column's name, type name and value, and must stay the same after a dump and restore.

use super::personal::{PersonalColumn, ValueFormat};
use crate::pg::catalog::lookup::is_builtin;
use crate::pg::catalog::types::{self, PgFunction, PgType};
use crate::pg::catalog::{self, Column, columns, quote_ident, quote_qualified};
use crate::pg::rows::sent_rows::SendMethod;
use pgrx::pg_sys::{self, Oid};

/// The way in which the values of a column become the bytes that are hashed.
pub enum HashEncoding {
    /// Always 8 bytes, so that widening `integer` to `bigint` changes no hash. The OID is the
    /// column's base type.
    Integer(Oid),
    /// The value's text. Used if the type has no usable binary send function, or if its binary form
    /// contains OIDs that can differ after a restore.
    Text,
    /// The output of the type's binary send function, given by its OID and its quoted name.
    Sent(Oid, String),
}

impl HashEncoding {
    fn of(type_oid: Oid) -> HashEncoding {
        if let base @ (pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID) =
            catalog::base_type(type_oid)
        {
            return HashEncoding::Integer(base);
        }

        let PgType {
            send: Some(send),
            kind,
            element,
            ..
        } = PgType::of(type_oid)
        else {
            return HashEncoding::Text;
        };
        let PgFunction {
            schema,
            name,
            first_argument,
        } = PgFunction::of(send);

        let writes_oids = name == "record_send"
            || name.starts_with("reg") && name.ends_with("send")
            || element.is_some_and(|element| !is_builtin(element));
        let cannot_send = name == "array_send"
            && element.is_some_and(|element| PgType::of(element).send.is_none())
            || kind == pg_sys::TYPTYPE_DOMAIN
                && first_argument
                    .is_some_and(|taken| PgType::of(taken).kind == pg_sys::TYPTYPE_PSEUDO);
        if writes_oids || cannot_send {
            HashEncoding::Text
        } else {
            HashEncoding::Sent(send, quote_qualified(&schema, &name))
        }
    }

    /// Returns an SQL expression for the bytes to hash, such as `pg_catalog.uuid_send(l.id)`. The
    /// query must give the log the alias `l`.
    pub fn sql(&self, column: &str) -> String {
        let column = quote_ident(column);
        match self {
            HashEncoding::Integer(_) => format!("pg_catalog.int8send(l.{column}::pg_catalog.int8)"),
            HashEncoding::Text => format!("pg_catalog.textsend(l.{column}::pg_catalog.text)"),
            HashEncoding::Sent(_, function) => format!("{function}(l.{column})"),
        }
    }

    /// Returns how to compute the bytes without a query. Returns `None` for a cast to text or a
    /// send function that is not built in, since these may run user-defined code.
    pub fn direct(&self) -> Option<SendMethod> {
        match self {
            HashEncoding::Integer(type_oid) => Some(SendMethod::Integer(*type_oid)),
            HashEncoding::Sent(function, _) if is_builtin(*function) => {
                Some(SendMethod::like(*function))
            }
            _ => None,
        }
    }
}

/// Returns the hashed columns, sorted by name. Virtual generated columns are not hashed.
pub fn of(table: Oid) -> Vec<(PersonalColumn, HashEncoding)> {
    let mut all = columns::all(table);
    all.retain(|column| !column.is_virtual());
    all.sort_by(|one, other| one.name.cmp(&other.name));

    let described = |Column {
                         name,
                         type_oid,
                         number,
                         ..
                     }| {
        let kind = match type_oid {
            pg_sys::UUIDOID => ValueFormat::Uuid,
            pg_sys::TEXTOID | pg_sys::VARCHAROID => ValueFormat::Text,
            pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID => ValueFormat::Integer,
            pg_sys::JSONBOID => ValueFormat::Document(1),
            pg_sys::JSONOID => ValueFormat::Document(0),
            _ => ValueFormat::Other,
        };
        (
            PersonalColumn {
                name,
                number,
                type_name: sealed_type(type_oid),
                kind,
            },
            HashEncoding::of(type_oid),
        )
    };
    all.into_iter().map(described).collect()
}

/// Returns the type name that is hashed, such as `integer` for `bigint`, or `enum` for any enum. It
/// thus survives widening or renaming those types. Changing a name here would break stored hashes.
fn sealed_type(type_oid: Oid) -> String {
    let base = catalog::base_type(type_oid);
    let PgType {
        name,
        kind,
        category,
        element,
        ..
    } = PgType::of(base);
    if let Some(element) = element
        && category == pg_sys::TYPCATEGORY_ARRAY
    {
        return format!("{}[]", sealed_type(element));
    }

    let name = match (base, kind) {
        (pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID, _) => "integer",
        (pg_sys::VARCHAROID | pg_sys::TEXTOID, _) => "text",
        _ if is_builtin(base) => return types::bare_name(base).replace('"', ""),
        (_, pg_sys::TYPTYPE_ENUM) => "enum",
        (_, pg_sys::TYPTYPE_COMPOSITE) => "record",
        (_, pg_sys::TYPTYPE_RANGE) => "range",
        (_, pg_sys::TYPTYPE_MULTIRANGE) => "multirange",
        _ => &name,
    };
    name.to_owned()
}
