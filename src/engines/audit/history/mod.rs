//! Reads the history of an audited table from its log. This file has the SQL functions.
//!
//! An *entry* is a row of the audit log, and its *images* are the changed row as JSON before and
//! after the change. A cached [`HistoryReader`] has the table's previous names and the prepared
//! [`statements`]. [`AuditedRow`] finds the entries of one row, and [`order`] sorts them.
//!
//! [`instant`] decides which entries had taken effect at a given time, and [`replay`] applies them
//! to rebuild a [`row`] or a whole [`table`]. [`version`] rebuilds a row for `restore_row`.
//! [`feed`] lists the changes of many rows page by page.

pub(super) mod audited_row;
mod breaks;
mod column_trail;
mod eulerian_trail;
mod feed;
pub(super) mod former_logs;
mod instant;
pub(super) mod live_row;
pub(super) mod order;
#[cfg(test)]
mod properties;
pub(super) mod reader;
mod removals;
mod replay;
mod round_trips;
mod row;
pub mod spelling;
mod statements;
mod table;
pub mod version;

use super::log::audited_tables::refuse_partition;
use super::reading::entry::timestamp;
use super::reading::image;
use super::reading::scope;
use crate::error::required;
use crate::pg::arguments::Regclass;
use crate::pg::limited::Short;
use crate::pg::query::Snapshot;
use crate::pg::rows::jsonb_text::JsonbText;
use crate::pg::rows::materialized;
use crate::pg::rows::stored_jsonb::StoredJsonb;
use crate::pg::rows::text_array::TextArray;
use crate::pg::utf8::Utf8;
use audited_row::AuditedRow;
use feed::{Feed, FeedRequest};
use pgrx::prelude::*;
use reader::HistoryReader;
use std::rc::Rc;

#[pg_extern(stable)]
fn audit_history(
    target: Option<Regclass>,
    key: Option<Short>,
    log: default!(Option<Regclass>, "NULL"),
) -> materialized::TableIterator<
    'static,
    (
        name!(entry, String),
        name!(changed_at, Option<TimestampWithTimeZone>),
        name!(actor, Option<String>),
        name!(operation, String),
        name!(changed_columns, TextArray),
        name!(old_data, Option<StoredJsonb>),
        name!(new_data, Option<StoredJsonb>),
        name!(transaction_id, Option<String>),
        name!(context, Option<String>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let audited_row = find(required(target, "target"), &required(key, "key"), log);
    let changes = order::stored_changes(&audited_row);
    materialized::TableIterator::new(changes.into_iter().map(|change| {
        let word = change.operation_name().to_owned();
        // Only an undo needs the mark of JSON's null, which `reading/image.rs` describes.
        let images = [change.old, change.new].map(|one| one.map(StoredJsonb::without_empty_key));
        let columns = TextArray(StoredJsonb::differing_keys(&images));
        let [old, new] = images;
        let origin = Rc::unwrap_or_clone(change.origin);
        (
            change.id,
            timestamp(origin.time),
            origin.actor,
            word,
            columns,
            old,
            new,
            origin.transaction,
            origin.context,
        )
    }))
}

#[pg_extern(stable)]
fn audit_feed(
    target: Option<Regclass>,
    key: default!(Option<Short>, "NULL"),
    actor: default!(Option<Short>, "NULL"),
    context: default!(Option<Short>, "NULL"),
    operation: default!(Option<Short>, "NULL"),
    since: default!(Option<TimestampWithTimeZone>, "NULL"),
    transaction_id: default!(Option<Short>, "NULL"),
    before: default!(Option<Short>, "NULL"),
    page_size: default!(Option<i32>, "50"),
) -> TableIterator<
    'static,
    (
        name!(entry, String),
        name!(changed_at, Option<TimestampWithTimeZone>),
        name!(version_at, Option<TimestampWithTimeZone>),
        name!(actor, Option<Utf8>),
        name!(context, Option<Utf8>),
        name!(transaction_id, Option<String>),
        name!(table_name, Option<String>),
        name!(key, Option<Utf8>),
        name!(operation, String),
        name!(changes, Option<JsonbText>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let request = FeedRequest {
        key: key.as_deref(),
        actor: actor.as_deref(),
        context: context.as_deref(),
        operation: operation.as_deref(),
        since,
        transaction: transaction_id.as_deref(),
        before: before.as_deref(),
        page_size,
    };

    let feed = Feed::open(required(target, "target").oid(), request);
    TableIterator::new(Snapshot::Active.iterate(feed).map(|line| {
        let word = line.entry.operation_name().to_owned();
        let origin = Rc::unwrap_or_clone(line.entry.origin);
        (
            line.entry.id,
            timestamp(origin.time),
            timestamp(line.version_at),
            origin.actor.map(Utf8),
            origin.context.map(Utf8),
            origin.transaction,
            line.table,
            line.entry.key.map(Utf8),
            word,
            line.changes.map(JsonbText),
        )
    }))
}

#[pg_extern(stable)]
fn audit_row_at(
    target: Option<Regclass>,
    key: Option<Short>,
    at: Option<TimestampWithTimeZone>,
    log: default!(Option<Regclass>, "NULL"),
) -> Option<JsonbText> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let target = required(target, "target");
    // `audit_feed` has no key for a TRUNCATE, which must not fail a join with this function.
    let row = row::row_at(&find(target, &key?, log), required(at, "at"))?;
    Some(JsonbText(image::json(&row)))
}

#[pg_extern(stable)]
fn audit_table_at(
    target: Option<Regclass>,
    at: Option<TimestampWithTimeZone>,
) -> SetOfIterator<'static, StoredJsonb> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let rows = table::rows_at(required(target, "target").oid(), required(at, "at"));
    SetOfIterator::new(Snapshot::Active.iterate(rows))
}

#[pg_extern(stable)]
fn verify_recording(
    target: Option<Regclass>,
) -> TableIterator<
    'static,
    (
        name!(key, String),
        name!(entry, String),
        name!(columns, Vec<String>),
    ),
> {
    let _snapshot = Snapshot::showing_own_writes().enter();
    let differences = table::differences(required(target, "target").oid());
    TableIterator::new(Snapshot::Active.iterate(differences))
}

fn find(target: Regclass, key: &str, log: Option<Regclass>) -> AuditedRow {
    let log = log.map(Regclass::oid);
    refuse_partition(target.oid(), log);
    let reader = HistoryReader::of(target.oid(), log);
    scope::require_visible(reader.log.table, reader.table, &reader.timeline);
    spelling::as_in_table(AuditedRow::new(reader, key))
}
