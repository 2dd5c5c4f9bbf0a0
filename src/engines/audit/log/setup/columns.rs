//! Checks that the columns of an application's own table can serve an audit log, at
//! `create_audit_log()` and after each migration of the log.

use crate::engines::audit::log::sealing::stamps;
use crate::engines::audit::log::{HAPPENED_AT, Log, find};
use crate::engines::audit::spec::AuditLog;
use crate::error;
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, Column, alter, columns, defaults};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::pg_sys::{self, Oid};

/// Raises an error if a column in `spec` is missing or unsuitable, such as an erasable column that
/// is NOT NULL, or a `chain_by` column that is not a uuid, integer or text.
pub fn check_columns(relation: &OpenRelation, spec: &AuditLog) {
    let name = &catalog::qualified_name(relation);
    catalog::column(relation, &spec.key);
    for time in &spec.times {
        if catalog::column(relation, time).type_oid != pg_sys::TIMESTAMPTZOID {
            error::raise(error::audit::wrong_time(name, time));
        }
    }

    for column in &spec.chain_by {
        let column = catalog::column(relation, column);
        if !ID_TYPES.contains(&column.type_oid) {
            let type_name = catalog::type_name(column.type_oid, column.type_mod);
            error::raise(error::audit::wrong_chain(name, &column.name, &type_name));
        }
    }

    for item in &spec.erasable {
        let has = |name: &str| {
            relation
                .tuple_desc()
                .iter()
                .any(|column| column.name() == name)
        };
        let column = match item.split_once('.') {
            Some((column, _key)) if !has(item) => column,
            _ => item,
        };
        let column = catalog::column(relation, column);

        let reason = match column {
            _ if column.name == spec.key || spec.chain_by.contains(&column.name) => {
                "names entries or chains"
            }
            _ if column.not_null => "is NOT NULL",
            _ => continue,
        };
        error::raise(error::audit::not_erasable(name, &column.name, reason));
    }
}

pub const ID_TYPES: [Oid; 6] = [
    pg_sys::UUIDOID,
    pg_sys::INT2OID,
    pg_sys::INT4OID,
    pg_sys::INT8OID,
    pg_sys::TEXTOID,
    pg_sys::VARCHAROID,
];

/// Returns the erasable columns that no erasure can clear, each with the reason. An earlier release
/// accepted them, so callers refuse only those that are new.
pub fn unerasable(log: &Log) -> Vec<(String, String)> {
    let all = columns::all(log.table);
    let is_erasable = |column: &&Column| {
        let mut items = log.spec.erasable.iter();
        items.any(|item| *item == column.name || item.split('.').next() == Some(&column.name))
    };

    let mut found = Vec::new();
    for column in all.iter().filter(is_erasable) {
        let mut refuse = |reason: String| found.push((column.name.clone(), reason));
        if column.generated.is_some() {
            refuse("is generated".to_owned());
        }
        if domain_refuses_null(log, column) {
            refuse("has a domain that refuses NULL".to_owned());
        }
        // An erasure would change the generated column, and its entry would differ from its seal.
        for other in &all {
            if defaults::inputs(log.table, other).contains(&column.name) {
                refuse(format!("feeds the generated column {}", other.name));
            }
        }
    }
    found
}

/// Tries the cast, because a domain can also refuse NULL by a CHECK constraint.
fn domain_refuses_null(log: &Log, column: &Column) -> bool {
    let sql = format!(
        "SELECT NULL::{} IS NULL",
        catalog::type_name(column.type_oid, -1)
    );
    catalog::base_type(column.type_oid) != column.type_oid
        && attempt_unless_locked(|| log.owner_switch().run(|| query::is_true(&sql, &[]))).is_err()
}

/// Returns the columns such as `created_at timestamptz(3)`, into which the log writes microseconds.
/// A restore would round them, and each entry would then differ from its seal.
pub fn imprecise_times(log: &Log) -> Vec<Column> {
    let mut all = columns::all(log.table);
    all.retain(|column| {
        column.type_oid == pg_sys::TIMESTAMPTZOID
            && (0..pg_sys::MAX_TIMESTAMP_PRECISION as i32).contains(&column.type_mod)
            && (log.spec.times.contains(&column.name)
                || column.name == HAPPENED_AT && stamps::is_default_log(log))
    });
    all
}

/// Gives the [`imprecise_times`] of an existing log the precision that their values already have.
pub fn widen_times(log: &Log) {
    for column in imprecise_times(log) {
        alter::remove_type_modifier(log.table, column.number);
        error::audit::time_widened(&log.name(), &column.name).report(pgrx::PgLogLevel::NOTICE);
    }
}

/// Calls [`widen_times`] for each log, for ALTER EXTENSION UPDATE. Skips a log whose definition is
/// unreadable, which its repair widens.
pub fn widen_times_of_all_logs() {
    for table in find::all() {
        if let Ok(Ok(log)) = attempt_unless_locked(|| Log::look_up(table)) {
            widen_times(&log);
        }
    }
}
