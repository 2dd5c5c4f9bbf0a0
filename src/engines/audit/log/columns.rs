//! Describes the columns of a log as they are sealed.

use super::personal::{Column, Kind};
use crate::pg::catalog;
use pgrx::pg_sys::{self, Oid};

/// Types whose send function depends on OIDs, which differ after a restore, are hashed as text. So are those without one.
const COLUMNS: &str = "
SELECT a.attname::text, t.oid, a.attnum, CASE
    WHEN p.proname IN ('int2send', 'int4send', 'int8send')
        THEN format('pg_catalog.int8send(l.%I::pg_catalog.int8)', a.attname)
    WHEN p.oid IS NULL OR p.proname = 'record_send' OR p.proname LIKE 'reg%send' OR t.typelem >= 10000
         OR p.proname = 'array_send' AND (SELECT typsend::oid FROM pg_type WHERE oid = t.typelem) = 0
         OR t.typtype = 'd' AND (SELECT typtype FROM pg_type WHERE oid = p.proargtypes[0]) = 'p'
        THEN format('pg_catalog.textsend(l.%I::pg_catalog.text)', a.attname)
    ELSE format('%I.%I(l.%I)', n.nspname, p.proname, a.attname) END
FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
LEFT JOIN pg_proc p ON p.oid = t.typsend LEFT JOIN pg_namespace n ON n.oid = p.pronamespace
WHERE a.attrelid = $1 AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated <> 'v'
ORDER BY a.attname::text COLLATE \"C\"";

/// Returns the columns in the order of their names, each with SQL for its bytes in row `l`.
pub fn of(table: Oid) -> Vec<(Column, String)> {
    let rows = catalog::rows(COLUMNS, &[table.into()], |row| {
        Ok((row.get(1)?, row.get(2)?, row.get(3)?, row.get(4)?))
    });
    let columns = rows
        .into_iter()
        .filter_map(|(name, type_oid, number, bytes)| {
            let kind = match type_oid? {
                pg_sys::UUIDOID => Kind::Uuid,
                pg_sys::TEXTOID | pg_sys::VARCHAROID => Kind::Text,
                pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID => Kind::Integer,
                pg_sys::JSONBOID => Kind::Document(1),
                pg_sys::JSONOID => Kind::Document(0),
                _ => Kind::Other,
            };
            Some((
                Column {
                    name: name?,
                    number: number?,
                    type_name: sealed_type(type_oid?),
                    kind,
                },
                bytes?,
            ))
        });
    columns.collect()
}

/// Returns a name that survives widening the type and renaming it. Digests cover these names, so they never change.
fn sealed_type(type_oid: Oid) -> String {
    let found = catalog::rows(TYPE, &[catalog::base_type(type_oid).into()], |row| {
        Ok((row.get::<Oid>(1)?, row.get::<String>(2)?))
    });
    match found.into_iter().next().unwrap_or_default() {
        (Some(element), _) => format!("{}[]", sealed_type(element)),
        (None, name) => name.unwrap_or_default(),
    }
}

const TYPE: &str = r#"
SELECT CASE typcategory WHEN 'A' THEN nullif(typelem, 0) END, CASE
    WHEN oid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype) THEN 'integer'
    WHEN oid = 'varchar'::regtype THEN 'text'
    WHEN oid < 10000 THEN replace(format_type(oid, NULL), '"', '')
    ELSE CASE typtype WHEN 'e' THEN 'enum' WHEN 'c' THEN 'record' WHEN 'r' THEN 'range' WHEN 'm' THEN 'multirange' ELSE typname::text END END
FROM pg_type WHERE oid = $1"#;
