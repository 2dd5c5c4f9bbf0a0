//! Up to release 0.14.0, keys such as `orders.user_id` were exported without a stored answer. This
//! stores the plain answers once for each table of people that such a release has declared.

use crate::attachment::feature::FeatureHooks;
use crate::attachment::fix::select;
use crate::attachment::table::Table;
use crate::attachment::{partitions, store};
use crate::engines::person::declarations::plain;
use crate::engines::person::map::{
    self, foreign_keys::ColumnRef, foreign_keys::ForeignKeys, former,
};
use crate::engines::person::spec::{Entry, People};
use crate::pg::catalog::lookup;
use crate::pg::{query, transaction};
use crate::{engines, error, state};
use pgrx::PgLogLevel;
use pgrx::pg_sys::{LOCKMODE, Oid, ShareRowExclusiveLock};

/// Lists the columns that were exported without an answer when their link ended.
const ENDED_KEYS: &str = "
SELECT DISTINCT link -> 'table' ->> -1, link -> 'columns' ->> 0 FROM community_state.former_link
WHERE link @> '{\"was_exported\": true}' AND NOT link @> '{\"is_forgotten\": true}'";

fn tables_of_people() -> Vec<store::Attachment> {
    let mut all = store::all::<People>();
    all.retain(|one| {
        let is_due = one
            .typed()
            .is_some_and(|people: &People| !people.has_plain_answers);
        is_due && one.table.is_owned_by_caller()
    });
    all
}

/// Returns the locks that [`store_once`] needs.
pub fn locks() -> Vec<(Oid, LOCKMODE)> {
    let mut tables = Vec::new();
    for people in tables_of_people() {
        let keys = plain::keys(&people.table, &engines::all());
        tables.push(people.table.oid);
        tables.extend(lookup::partitions(people.table.oid));
        tables.extend(keys.iter().map(|key| key.table.oid));
    }
    let mode = ShareRowExclusiveLock as LOCKMODE;
    tables.into_iter().map(|table| (table, mode)).collect()
}

pub fn store_once() {
    let due = tables_of_people();
    // PostgreSQL hides notices while the extension's script runs, so send this one at the commit.
    if !due.is_empty() {
        transaction::before_commit(print_answers);
    }

    for mut attachment in due {
        for key in plain::keys(&attachment.table, &engines::all()) {
            plain::store(&key.table, &key.column.name);
        }
        keep_asking_about_lost_keys(&attachment.table);

        if let Some(people) = attachment.typed::<People>() {
            attachment.spec = Box::new(People {
                has_plain_answers: true,
                ..people.clone()
            });
            partitions::write(&attachment);
            attachment.rule_key().rewrite(&*attachment.spec);
        }
    }
}

fn print_answers() {
    let mut statements = Vec::new();
    for one in store::all::<Entry>() {
        let plain = one.typed::<Entry>().filter(|entry| entry.is_plain);
        let call = plain.and_then(|entry| entry.create_call(&one.table));
        statements.extend(call.map(|call| select(&call) + ";"));
    }
    error::person::plain_answers_stored(&statements.join("\n")).report(PgLogLevel::NOTICE);
}

/// A plain answer on a column without a foreign key exports nothing, and raises the question that
/// 0.14.0 asked about a key that a migration had taken out of the export.
fn keep_asking_about_lost_keys(people: &Table) {
    let read = || {
        query::rows(ENDED_KEYS, &[], |row| {
            (row.required::<String>(1), row.required::<String>(2))
        })
    };
    for (table, name) in state::as_owner_of(former::TABLE, read).unwrap_or_default() {
        if let Some(table) = Table::parse(&table)
            && table.owner == people.owner
            && table.column(&name).is_some()
            && map::declared(table.oid, &name).is_none()
            && let column = ColumnRef::new(table.oid, &name)
            && ForeignKeys::of_table(table.oid).action(&column).is_none()
        {
            plain::store(&table, &name);
        }
    }
}
