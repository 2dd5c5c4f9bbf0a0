//! Supplies the values that the extension writes into each new row of an audit log, whatever the
//! INSERT says, so that they cannot be forged. Columns such as `created_at` get the start of the
//! transaction. In a default log, which `audit_tables()` or `audit_changes()` created,
//! `happened_at` also gets the current time, and `login` the session user.

use crate::engines::audit::log::{HAPPENED_AT, Log, Stamp};
use crate::error;
use crate::pg::catalog;
use crate::pg::rows::row::StoredColumn;
use crate::pg::transaction;
use crate::pg::writer;
use pgrx::IntoDatum;
use pgrx::pg_sys::{self, Datum};

/// The first columns of a default log, in order. They are the same in every release, so they serve
/// to recognize one.
const DEFAULT_LOG_COLUMNS: [&str; 8] = [
    "id",
    "created_at",
    "transaction_id",
    "table_schema",
    "table_name",
    "operation",
    "record_id",
    "old_record_id",
];

/// Returns the columns to overwrite in a new log row, each with its value.
pub fn values(log: &Log) -> impl Iterator<Item = (StoredColumn, Datum)> {
    let stamps = log.stamps.get_or_init(|| find(log)).iter();
    stamps.filter_map(|(column, stamp)| {
        let value = match stamp {
            Stamp::Start => transaction::start().into(),
            Stamp::Clock => transaction::clock().into(),
            Stamp::Login => writer::login().into_datum()?,
        };
        Some((*column, value))
    })
}

/// Finds the columns to overwrite. `happened_at` and `login` are special only in a default log,
/// because an application's own log table may use these names for its own values.
fn find(log: &Log) -> Vec<(StoredColumn, Stamp)> {
    let table = catalog::open(log.table);
    let typed = |name: &str, type_oid| {
        let column = catalog::has_column(&table, name).then(|| catalog::column(&table, name))?;
        (column.type_oid == type_oid).then(|| catalog::stored_column(&column))
    };
    let start = |name: &String| match typed(name, pg_sys::TIMESTAMPTZOID) {
        Some(column) => (column, Stamp::Start),
        None => error::raise(error::undefined_column(&log.name(), name)),
    };
    let mut stamps: Vec<_> = log.spec.times.iter().map(start).collect();

    if is_default_log(log) {
        if !log.spec.times.iter().any(|name| name == HAPPENED_AT) {
            let clock = typed(HAPPENED_AT, pg_sys::TIMESTAMPTZOID);
            stamps.extend(clock.map(|column| (column, Stamp::Clock)));
        }
        stamps.extend(typed("login", pg_sys::TEXTOID).map(|column| (column, Stamp::Login)));
    }
    stamps
}

/// Recognizes a default log by its columns and configuration, even if it was renamed.
pub fn is_default_log(log: &Log) -> bool {
    let has_place = |(number, name): (i16, &str)| {
        let mut columns = log.columns.iter();
        columns.any(|column| column.number == number && column.name == name)
    };
    let is_erasable = |name: &str| log.spec.erasable.iter().any(|own| own == name);
    log.spec.chain_by == ["table_name"]
        && ["actor_id", "context", "old_data", "new_data"]
            .into_iter()
            .all(is_erasable)
        && (1..).zip(DEFAULT_LOG_COLUMNS).all(has_place)
}
