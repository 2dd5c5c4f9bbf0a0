//! Erases a person or a record from logs. The values and their salts are deleted. The commitments stay, so every hash
//! still verifies, and without the salts they reveal nothing. A sealed order records what was erased.

use crate::attachment::argument;
use crate::engines::audit::log::note;
use crate::engines::audit::log::personal::{Secret, Values, erase};
use crate::engines::audit::log::proof::chain::Order;
use crate::engines::audit::log::sealing::seal;
use crate::engines::audit::log::sealing::unsealed;
use crate::engines::audit::log::statements;
use crate::engines::audit::log::{Log, Row};
use crate::error;
use crate::pg::catalog::{Required, quote_ident, quote_literal};
use crate::pg::context::message_start;
use crate::pg::rows::record::Record;
use crate::pg::transaction::latest_snapshot;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{Oid, TimestampTz};
use pgrx::prelude::*;
use pgrx::spi::{self, SpiHeapTupleData};
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The keys of the entries to which an erasure is limited, if it is.
type Only<'a> = Option<&'a BTreeSet<String>>;

fn is_among(entry: &Option<String>, only: Only) -> bool {
    only.is_none_or(|only| entry.as_ref().is_some_and(|entry| only.contains(entry)))
}

/// Erases a person or a record from sealed and unsealed entries, and returns their number.
pub fn erase_subject(log: &Log, subject: &str, only: Only) -> i64 {
    seal::changing(log, || {
        erase_sealed(log, subject, only) + erase_unsealed(log, subject, only)
    })
}

/// Erases the person from the entries that are sealed, and has the orders sealed.
fn erase_sealed(log: &Log, person: &str, only: Only) -> i64 {
    let store = log.sql(statements::STORE_PERSONAL);
    let found = write(
        &log.sql(statements::LOCK_PERSONAL),
        &[person.into()],
        |row| {
            Ok((
                row.required::<String>(1)?,
                row.required::<i64>(2)?,
                row.get::<String>(3)?,
                row.get::<String>(4)?,
            ))
        },
    );
    let (found, others): (Vec<_>, Vec<_>) = found
        .into_iter()
        .partition(|(_, _, entry, _)| is_among(entry, only));
    let mut orders: BTreeMap<String, Order> = BTreeMap::new();
    let count = found.len() as i64;
    if count > 0 {
        warn_of_hold(log);
    }
    for (chain, sequence, entry, secrets) in found {
        let mut secrets = Secret::list(secrets);
        let before = secrets.clone();
        erase_entry(log, entry.as_deref(), &mut secrets, person);
        let gone = secrets
            .iter()
            .zip(&before)
            .filter(|(after, before)| after != before);
        let gone = gone
            .filter_map(|(after, _)| after.commitment.clone())
            .collect();
        write(
            &store,
            &[
                chain.as_str().into(),
                sequence.into(),
                argument::write(&secrets).into(),
            ],
            |_| Ok(()),
        );
        let order = orders.entry(chain).or_insert_with(|| Order {
            by: note::role(),
            erased: BTreeMap::new(),
        });
        order.erased.insert(sequence, gone);
    }
    // The transaction's snapshot hides entries that were committed after it began.
    let left = || latest_snapshot::execute(&log.sql(statements::FIND_PERSONAL), &[person.into()]);
    if latest_snapshot::is_needed() && Spi::connect_mut(|_| left()) > others.len() {
        error::raise(error::audit::conflict(&log.name()));
    }
    seal::later(
        log,
        orders
            .into_iter()
            .map(|(chain, order)| seal::text_item(log, &chain, argument::write(&order))),
    );
    count
}

/// Warns that a log on hold loses values, once for each message of the client.
fn warn_of_hold(log: &Log) {
    backend_state! {
        static CHECKED: Cell<Option<(TimestampTz, Oid)>> = const { Cell::new(None) };
    }
    let now = Some((message_start(), log.table));
    if CHECKED.replace(now) != now && note::is_held(log) {
        warning!(
            "audit log {} is on hold, and this erasure removes values from it",
            log.name()
        );
    }
}

/// Erases the person from the entries that this transaction wrote. Nothing of the person was sealed, so they need no
/// order.
pub fn erase_unsealed(log: &Log, person: &str, only: Only) -> i64 {
    let named = unsealed::portions(log.table, Some(person)).flatten();
    let mut count = 0;
    for mut item in named
        .filter(|item| is_among(&item.entry, only))
        .map(Rc::unwrap_or_clone)
    {
        let left = erase_entry(log, item.entry.as_deref(), &mut item.secrets, person);
        item.secrets.retain(|secret| secret.salt.is_some());
        if let Some(values) = left {
            item.digest = log.digest(&values, &item.secrets);
        }
        unsealed::replace(item);
        count += 1;
    }
    count
}

/// Takes the person's values out of an entry. Returns what is left of it.
fn erase_entry(
    log: &Log,
    entry: Option<&str>,
    secrets: &mut [Secret],
    person: &str,
) -> Option<Values<'static>> {
    let read = || {
        let mut found = None;
        let read = |row: &Record| {
            let values = Row::read(log, row, 1).values.into_iter();
            found = Some(
                values
                    .map(|value| Some(value?.into_owned().into()))
                    .collect(),
            );
        };
        Spi::connect_mut(|client| log.by_key.each(client, &[entry.into()], read));
        found
    };
    let values = read().unwrap_or_default();
    let changes = erase(&log.columns, &values, secrets, person);
    if changes.is_empty() {
        return None;
    }
    let set = changes.iter().map(|(column, value)| {
        let value = value.as_deref().map_or("NULL".to_owned(), quote_literal);
        format!("{} = {value}", quote_ident(column))
    });
    let update = format!(
        "UPDATE ONLY {} l SET {} WHERE {} = $1::{}",
        log.name(),
        set.collect::<Vec<_>>().join(", "),
        log.key(),
        log.key_type().sql(),
    );
    write(&update, &[entry.into()], |_| Ok(()));
    read()
}

fn write<T>(
    sql: &str,
    arguments: &[DatumWithOid],
    read: impl FnMut(SpiHeapTupleData) -> spi::Result<T>,
) -> Vec<T> {
    let rows = Spi::connect_mut(|client| -> spi::Result<Vec<T>> {
        client.update(sql, None, arguments)?.map(read).collect()
    });
    rows.unwrap_or_else(|failure| error::spi(failure))
}
