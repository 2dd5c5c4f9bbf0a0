//! The part of the health check `audit_erasable` that reports columns of an audit log itself, whose
//! values `erase_audit_actor` leaves behind: an added `client_ip` that is not in the log's list
//! `erasable`, and an actor column whose type is a domain.

use crate::attachment::finding::Finding;
use crate::attachment::fix::{Fix, select};
use crate::attachment::guard;
use crate::attachment::literal::text_array;
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::accepted;
use crate::engines::audit::log::access;
use crate::engines::audit::log::sealing::stamps;
use crate::engines::audit::tables;
use crate::pg::catalog::{self, Column, column_value, columns, quote_ident};
use pgrx::pg_sys;

const ONLY_LATER: &str = "Existing entries keep their values.";

pub fn findings() -> Vec<Finding> {
    guard::each(access::owned(None), |log| {
        let Ok(log) = Log::look_up(log) else {
            return Vec::new();
        };
        let mut findings = personal_columns(&log);
        findings.extend(actor_of_domain(&log));
        findings
    })
}

fn qualified(log: &Log, column: &Column) -> String {
    format!("{}.{}", log.name(), quote_ident(&column.name))
}

/// Reports log columns whose names suggest personal data, but that are not in the list `erasable`.
/// Inspects only logs that the extension created, because the owner of any other log knew its
/// columns when choosing that list.
fn personal_columns(log: &Log) -> Vec<Finding> {
    if !stamps::is_default_log(log) {
        return Vec::new();
    }
    let table = Table::existing(log.table);
    let mut personal = columns::all(log.table);
    personal.retain(|column| {
        tables::is_personal(&column.name)
            && column.type_oid != pg_sys::BOOLOID
            && !log.spec.erasable.contains(&column.name)
            && !accepted::columns(log.table, &table).contains(&column.name)
    });

    // All findings get the same repair, because `create_audit_log` needs the whole list `erasable`.
    // Insert the new columns directly after its first item, the actor. At the end of
    // `{user_id, admin_id}`, `client_ip` would be erased with the admin instead of the user.
    let mut erasable = log.spec.erasable.clone();
    erasable.splice(1..1, personal.iter().map(|column| column.name.clone()));
    let mut repair = String::new();
    for column in personal.iter().filter(|column| column.not_null) {
        let name = quote_ident(&column.name);
        repair += &format!("ALTER TABLE {} ALTER {name} DROP NOT NULL; ", table.name);
    }
    repair += &select(&format!(
        "create_audit_log({}, erasable => {})",
        table.literal(),
        text_array(&erasable)
    ));

    let finding = |column| {
        let name = qualified(log, column);
        Finding::warning(
            &name,
            "its name suggests personal data, but it is not erasable",
        )
        .with_fixes([
            Fix::repair("to erase it from later entries with their actor", &repair),
            Fix::choice("to keep its values", accepted::call(log.table, &name)),
            Fix::advice(ONLY_LATER),
        ])
    };
    personal.iter().map(finding).collect()
}

/// The first erasable column identifies the person who owns an entry's personal values, but only if
/// its type is a plain uuid, integer, string or JSON.
fn actor_of_domain(log: &Log) -> Option<Finding> {
    let first = log.spec.erasable.first()?;
    // An item such as `data.user_id` refers to a key in the JSON column `data`.
    let column = columns::named(log.table, first)
        .or_else(|| columns::named(log.table, first.split_once('.')?.0))?;
    let (base, type_mod) = column_value::base_type(column.type_oid, column.type_mod);
    if base == column.type_oid {
        return None;
    }

    let repair = format!(
        "ALTER TABLE {} ALTER {} TYPE {}",
        log.name(),
        quote_ident(&column.name),
        catalog::type_name(base, type_mod)
    );
    let detail = "its type is a domain, so an erasure cannot find a person by this column";
    Some(
        Finding::warning(qualified(log, &column), detail).with_fixes([
            Fix::repair(
                "to make later entries erasable, which locks the log",
                repair,
            ),
            Fix::advice(ONLY_LATER),
        ]),
    )
}
