//! Finds the spelling that entries have for a key. Equal keys can differ as text, as `Ada` and `ada` do in `citext`.

use super::record::Record;
use crate::engines::audit::log::{DATE_SETTINGS, TEXT_SETTINGS, table_name};
use crate::engines::audit::recording::{Identity, column_of};
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::context::with_settings;
use crate::pg::subtransaction::{attempt, sql_error_code};
use crate::pg::{keeper, operators};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::{self, Oid};

/// Returns the record under the key of the table's equal row, unless the caller's spelling has entries of its own.
pub fn as_in_table(record: Record) -> Record {
    let other = key_in_table(&record).map(|key| respelled(&record, &key));
    other
        .filter(|other| other.id != record.id && record.changes().is_empty())
        .unwrap_or(record)
}

/// Returns the record under each spelling that the log has, if its own has no entries. Reads the whole log then.
pub fn as_in_log(record: Record) -> Vec<Record> {
    let (key, log) = (Identity::of(&record.table).key, &record.log);
    let ([column], [text], Some(id)) = (
        &key[..],
        &record.texts[..],
        column_of(&record.recording, &["key"]),
    ) else {
        return vec![record];
    };
    let Some(collate) = loose_collation(&record, column).filter(|_| record.changes().is_empty())
    else {
        return vec![record];
    };
    let base = catalog::base_type(catalog::column(&record.table, column).type_oid);
    let id = format!("l.{}::text", quote_ident(id));
    // The log also has the keys of other tables.
    let readable = match base {
        pg_sys::NUMERICOID => format!("CASE WHEN {id} ~ '^-?[0-9]+([.][0-9]+)?$' THEN {id} END"),
        _ => id.clone(),
    };
    let value = format!("({readable})::{} {collate}", catalog::type_name(base, -1));
    let sql = format!(
        "SELECT DISTINCT {id} FROM ONLY {} l WHERE {}",
        log.name(),
        is_equal(&value, base, text)
    );
    let keys = log.as_owner(|| catalog::values::<String>(&sql, &[]));
    keys.iter().map(|key| respelled(&record, key)).collect()
}

fn respelled(record: &Record, key: &str) -> Record {
    Record::find(record.table.oid(), key, Some(record.log.table))
}

fn key_in_table(record: &Record) -> Option<String> {
    let key = Identity::of(&record.table).key;
    key.iter()
        .find_map(|column| loose_collation(record, column))?;
    let of_row = |column: &String| format!("r.{}", quote_ident(column));
    let texts = Vec::from_iter(key.iter().map(|column| of_row(column) + "::text"));
    let tests = key.iter().zip(&record.texts).map(|(column, text)| {
        let base = catalog::base_type(catalog::column(&record.table, column).type_oid);
        is_equal(&of_row(column), base, text)
    });
    let sql = format!(
        "SELECT {} FROM {} r WHERE {} LIMIT 1",
        match &texts[..] {
            [text] => text.clone(),
            _ => format!("jsonb_build_array({})::text", texts.join(", ")),
        },
        table_name(record.table.oid()),
        Vec::from_iter(tests).join(" AND ")
    );
    let settings = [&DATE_SETTINGS[..], &TEXT_SETTINGS].concat();
    let read = || with_settings(&settings, || catalog::values::<String>(&sql, &[]).pop());
    match attempt(|| keeper::as_owner(catalog::owner(&record.table), read)) {
        Ok(key) => key,
        // The history stays readable if the owner may not read the table.
        Err(failure)
            if sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_INSUFFICIENT_PRIVILEGE =>
        {
            None
        }
        Err(failure) => failure.rethrow(),
    }
}

fn is_equal(value: &str, base_type: Oid, text: &str) -> String {
    format!(
        "{value} {} {}::{}",
        operators::equal(base_type, base_type).unwrap_or("=".to_owned()),
        quote_literal(text),
        catalog::type_name(base_type, -1)
    )
}

/// Returns the column's COLLATE clause, or an empty text, if its equal values can have several spellings.
fn loose_collation(record: &Record, column: &str) -> Option<String> {
    let column = catalog::column(&record.table, column);
    let arguments = [
        catalog::base_type(column.type_oid).into(),
        column.type_mod.into(),
        column.collation.into(),
    ];
    catalog::values(LOOSE, &arguments).pop()
}

const LOOSE: &str = "
SELECT coalesce('COLLATE ' || c.oid::regcollation, '') FROM pg_type t LEFT JOIN pg_collation c ON c.oid = $3
WHERE t.oid = $1 AND t.typtype = 'b'
  AND (t.oid = 'numeric'::regtype AND $2 < 0 OR t.typname = 'citext' OR t.typcategory = 'S' AND NOT c.collisdeterministic)";
