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

/// Lists the recorded changes of one row, the oldest first. Reads the log with the caller's grants and policies.
///
/// - `target`: a recorded table with a primary key.
/// - `key`: the row's key as text; a JSON array for a key of several columns.
/// - `log`: needed only if the table is no longer recorded in it.
///
/// Result: one row for each change; what the log does not record is NULL. Stable. Errors: 22004 `target` or `key` NULL,
/// 22023 a table that is not recorded or an invalid key, 42501 no SELECT on the log.
///
/// ```sql
/// SELECT changed_at, actor, changed_columns FROM community_core.audit_history('customers', '42');
/// ```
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

/// Returns the recorded columns of a row as they were at the time `at`. NULL if the row did not exist then, was erased,
/// or has no entry that the caller may read. Other arguments and errors: as for `audit_history`. Stable.
///
/// ```sql
/// SELECT community_core.audit_row_at('customers', '42', now() - interval '1 day');
/// ```
#[pg_extern(stable)]
fn audit_row_at(
    target: Option<Regclass>,
    key: Option<&str>,
    at: Option<TimestampWithTimeZone>,
    log: default!(Option<Regclass>, "NULL"),
) -> Option<JsonbText> {
    replay::row_at(&find(target, key, log), required(at, "at")).map(jsonb)
}

/// Erases the values of one row from its entries, and seals an order that records it. Key, time and actor stay. Delete
/// the row first: that writes an entry, too. Arguments: as for `audit_history`.
///
/// Result: the number of entries that were `erased`, and of those `kept` because they were sealed without the option
/// `erasable` of `audit_changes`. Volatile. Errors: 22004, 22023, 42501 not the owner of the log.
///
/// ```sql
/// SELECT * FROM community_core.erase_audit_record('customers', '42');
/// ```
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
