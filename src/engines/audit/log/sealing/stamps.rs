//! The columns of an entry that the engine fills itself, whatever the INSERT says.

use crate::engines::audit::log::{HAPPENED_AT, Log, Stamp};
use crate::error;
use crate::pg::catalog;
use crate::pg::rows::row::StoredColumn;
use crate::pg::transaction;
use crate::pg::writer;
use pgrx::IntoDatum;
use pgrx::pg_sys::{self, Datum};

/// The first columns of a ready-made log, in every release.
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

/// Returns each such column with its value for an entry that is written now.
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

/// A log of the application keeps the `happened_at` and `login` that the application writes.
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
    if is_ready_made(log) {
        if !log.spec.times.iter().any(|name| name == HAPPENED_AT) {
            let clock = typed(HAPPENED_AT, pg_sys::TIMESTAMPTZOID);
            stamps.extend(clock.map(|column| (column, Stamp::Clock)));
        }
        stamps.extend(typed("login", pg_sys::TEXTOID).map(|column| (column, Stamp::Login)));
    }
    stamps
}

/// Recognizes the log that `audit_changes` creates, under any name.
pub fn is_ready_made(log: &Log) -> bool {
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
