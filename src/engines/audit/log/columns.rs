//! Describes the columns of a log as they are sealed.

use super::personal::{PersonalColumn, ValueFormat};
use crate::pg::catalog::lookup::is_builtin;
use crate::pg::catalog::{self, Required, quote_ident};
use crate::pg::rows::sent_rows::Sending;
use pgrx::pg_sys::{self, Oid};

/// The way in which the values of a column become the bytes that are hashed.
pub enum Bytes {
    /// 8 bytes for an integer of this type.
    Integer(Oid),
    /// The value's text, for a type without a send function, or with one that writes OIDs, which differ after a restore.
    Text,
    /// The result of a send function: its OID, and its name as SQL writes it.
    Sent(Oid, String),
}

impl Bytes {
    /// Returns SQL for the bytes of a column of row `l`.
    pub fn sql(&self, column: &str) -> String {
        let column = quote_ident(column);
        match self {
            Bytes::Integer(_) => format!("pg_catalog.int8send(l.{column}::pg_catalog.int8)"),
            Bytes::Text => format!("pg_catalog.textsend(l.{column}::pg_catalog.text)"),
            Bytes::Sent(_, function) => format!("{function}(l.{column})"),
        }
    }

    /// Returns the way to get the bytes without SQL, if that runs no code of the owner.
    pub fn direct(&self) -> Option<Sending> {
        match self {
            Bytes::Integer(type_oid) => Some(Sending::Integer(*type_oid)),
            Bytes::Sent(function, _) if is_builtin(*function) => Some(Sending::like(*function)),
            _ => None,
        }
    }
}

/// The fourth column says whether a column is hashed as text.
const COLUMNS: &str = "
SELECT a.attname::text, t.oid, a.attnum,
       (p.oid IS NULL OR p.proname = 'record_send' OR p.proname LIKE 'reg%send' OR t.typelem >= 10000
        OR p.proname = 'array_send' AND (SELECT typsend::oid FROM pg_type WHERE oid = t.typelem) = 0
        OR t.typtype = 'd' AND (SELECT typtype FROM pg_type WHERE oid = p.proargtypes[0]) = 'p') IS TRUE,
       p.oid, quote_ident(n.nspname) || '.' || quote_ident(p.proname)
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_proc p ON p.oid = t.typsend LEFT JOIN pg_namespace n ON n.oid = p.pronamespace
WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated <> 'v'
ORDER BY a.attname::text COLLATE \"C\"";

/// Returns the columns in the order of their names.
pub fn of(table: Oid) -> Vec<(PersonalColumn, Bytes)> {
    let rows = catalog::rows(COLUMNS, &[table.into()], |row| {
        let type_oid = row.required(2)?;
        let bytes = match catalog::base_type(type_oid) {
            base @ (pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID) => Bytes::Integer(base),
            _ if row.required(4)? => Bytes::Text,
            _ => Bytes::Sent(row.required(5)?, row.required(6)?),
        };
        Ok((row.required(1)?, type_oid, row.required(3)?, bytes))
    });
    let described = |(name, type_oid, number, bytes)| {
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
            bytes,
        )
    };
    rows.into_iter().map(described).collect()
}

/// Returns a name that survives widening the type and renaming it. Digests cover these names, so they never change.
fn sealed_type(type_oid: Oid) -> String {
    let found = catalog::rows(TYPE, &[catalog::base_type(type_oid).into()], |row| {
        Ok((row.get::<Oid>(1)?, row.required::<String>(2)?))
    });
    match found.into_iter().next().unwrap_or_default() {
        (Some(element), _) => format!("{}[]", sealed_type(element)),
        (None, name) => name,
    }
}

const TYPE: &str = r#"
SELECT CASE typcategory WHEN 'A' THEN nullif(typelem, 0) END, CASE
    WHEN oid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) THEN 'integer'
    WHEN oid = 'varchar'::regtype THEN 'text'
    WHEN oid < 10000 THEN replace(format_type(oid, NULL), '"', '')
    ELSE CASE typtype WHEN 'e' THEN 'enum' WHEN 'c' THEN 'record' WHEN 'r' THEN 'range' WHEN 'm' THEN 'multirange' ELSE typname::text END END
FROM pg_type WHERE oid = $1"#;
