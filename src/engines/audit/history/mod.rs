//! The SQL functions about one row of a recorded table.

pub mod erase;
pub mod record;
pub mod replay;
pub mod spelling;
pub mod trail;

use crate::error::required;
use crate::pg::arguments::Regclass;
use crate::pg::catalog;
use crate::pg::jsonb_text::JsonbText;
use pgrx::prelude::*;
use record::{Image, Record};

#[pg_extern(stable)]
fn audit_history(
    target: Option<Regclass>,
    key: Option<&str>,
    log: default!(Option<Regclass>, "NULL"),
) -> TableIterator<
    'static,
    (
        name!(entry, String),
        name!(changed_at, Option<TimestampWithTimeZone>),
        name!(actor, Option<String>),
        name!(operation, String),
        name!(changed_columns, Vec<String>),
        name!(old_data, Option<JsonbText>),
        name!(new_data, Option<JsonbText>),
        name!(transaction_id, Option<String>),
        name!(context, Option<String>),
    ),
> {
    let changes = replay::changes(&find(target, key, log));
    TableIterator::new(changes.into_iter().map(|change| {
        let columns = replay::changed_columns(&change);
        (
            change.entry,
            change.time,
            change.actor,
            change.operation,
            columns,
            change.old.map(jsonb),
            change.new.map(jsonb),
            change.transaction,
            change.context,
        )
    }))
}

#[pg_extern(stable)]
fn audit_row_at(
    target: Option<Regclass>,
    key: Option<&str>,
    at: Option<TimestampWithTimeZone>,
    log: default!(Option<Regclass>, "NULL"),
) -> Option<JsonbText> {
    replay::row_at(&find(target, key, log), required(at, "at")).map(jsonb)
}

#[pg_extern]
fn erase_audit_record(
    target: Option<Regclass>,
    key: Option<&str>,
    log: default!(Option<Regclass>, "NULL"),
) -> TableIterator<'static, (name!(erased, i64), name!(kept, i64))> {
    let record = find(target, key, log);
    catalog::require_owner(&catalog::open(record.log.table));
    let records = spelling::as_in_log(record);
    let counts = records.iter().map(erase::erase_record);
    TableIterator::once(counts.fold((0, 0), |sum, (erased, kept)| (sum.0 + erased, sum.1 + kept)))
}

fn find(target: Option<Regclass>, key: Option<&str>, log: Option<Regclass>) -> Record {
    spelling::as_in_table(Record::find(
        required(target, "target").oid(),
        required(key, "key"),
        log.map(Regclass::oid),
    ))
}

fn jsonb(image: Image) -> JsonbText {
    JsonbText(replay::json(&image))
}
