//! Finds the spelling under which the audit log stores a primary key. The log's rows (*entries*)
//! are searched by text, but equal keys can differ as text, as `Ada` and `ada` do in `citext`.

use super::audited_row::AuditedRow;
use crate::engines::audit::log::{in_entry_format, table_name};
use crate::engines::audit::operation::Operation;
use crate::engines::audit::reading::key;
use crate::engines::audit::source::Source;
use crate::pg::catalog::{self, quote_ident, quote_literal};
use crate::pg::query::{self, Snapshot};
use crate::pg::transaction::subtransaction::{attempt, sql_error_code};
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys;

/// Replaces the caller's spelling of the key with that of the equal row in the table. Keeps it if
/// it has entries of its own, or if there is no such row.
pub fn as_in_table(audited_row: AuditedRow) -> AuditedRow {
    let other = key_in_table(&audited_row).map(|key| respelled(&audited_row, &key));
    other
        .filter(|other| other.key.ids != audited_row.key.ids && !has_entries(&audited_row))
        .unwrap_or(audited_row)
}

/// If the key `ADA` has no entries, scans the whole log and returns each equal key that has some,
/// such as `Ada` and `ada`. A composite key, or one whose type has only one spelling, is returned
/// unchanged.
pub fn as_in_log(audited_row: AuditedRow) -> Vec<AuditedRow> {
    let reader = &audited_row.reader;
    let log = &reader.log;
    let id = reader.recording.column_of(&[Source::Key]);
    let ([column], [Some(collate)], [text], Some(id)) = (
        &reader.key.columns[..],
        &reader.key.loose[..],
        &audited_row.key.texts[..],
        id,
    ) else {
        return vec![audited_row];
    };
    if has_entries(&audited_row) {
        return vec![audited_row];
    }

    let base = catalog::base_type(column.type_oid);
    let id = format!("l.{}::text", quote_ident(id));
    // The log also has the keys of other tables, such as uuids, whose cast to `numeric` would fail.
    // Cast only those that look like numbers.
    let readable = match base {
        pg_sys::NUMERICOID => format!("CASE WHEN {id} ~ '^-?[0-9]+([.][0-9]+)?$' THEN {id} END"),
        _ => id.clone(),
    };
    let value = format!("({readable})::{} {collate}", catalog::type_name(base, -1));
    let sql = format!(
        "SELECT DISTINCT {id} FROM ONLY {} l WHERE {}",
        log.name(),
        key::equals_sql(&value, base, &quote_literal(text))
    );

    let keys = log
        .owner_switch()
        .run(|| query::values::<String>(&sql, &[]));
    keys.iter()
        .map(|key| respelled(&audited_row, key))
        .collect()
}

/// Ignores the table's TRUNCATE entries, which are part of the history of every key.
fn has_entries(audited_row: &AuditedRow) -> bool {
    let changes = audited_row.unparsed_changes();
    changes
        .iter()
        .any(|one| one.operation != Operation::Truncate)
}

fn respelled(audited_row: &AuditedRow, key: &str) -> AuditedRow {
    AuditedRow::new(audited_row.reader.clone(), key)
}

fn key_in_table(audited_row: &AuditedRow) -> Option<String> {
    let _snapshot = Snapshot::Active.enter();
    let reader = &audited_row.reader;
    if reader.key.loose.iter().all(Option::is_none) {
        return None;
    }

    let sql = format!(
        "SELECT {} FROM {} t WHERE {} LIMIT 1",
        key::argument_sql(&reader.key.names()),
        table_name(reader.table),
        reader.key.has_key(&audited_row.key)
    );
    let read = || query::value::<String>(&sql, &[]);
    match attempt(|| in_entry_format(reader.owner, read)) {
        Ok(key) => key,
        // If the table's owner lacks the privilege to read it, keep the caller's spelling, so that
        // the history can still be read.
        Err(failure)
            if sql_error_code(&failure) == PgSqlErrorCode::ERRCODE_INSUFFICIENT_PRIVILEGE =>
        {
            None
        }
        Err(failure) => failure.rethrow(),
    }
}
