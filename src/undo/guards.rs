//! Checks whether the caller may use an undo or `restore_row`, and whether the table allows it.

use crate::attachment::store;
use crate::engines::audit::spec::{AuditLog, Recording};
use crate::engines::audit::{self, Log, OpenLog, table_name};
use crate::error::{self, undo as errors};
use crate::pg::catalog::lookup;
use crate::pg::query;
use crate::state::module_tables;
use pgrx::pg_sys::Oid;

/// Returns the audit log and the audit configuration of a table. Any role may call an undo, so this
/// first raises an error unless the caller may select at least one column of the log.
pub fn open_log(table: Oid) -> (OpenLog, Recording) {
    let log = audit::current_log(table);
    if let Some(log) = log.filter(|log| !has_privilege(*log, "SELECT")) {
        error::raise(error::audit::unreadable_table(&table_name(log)));
    }
    refuse_module(table);
    let Some((log, recording)) = log.zip(store::read::<Recording>(table)) else {
        error::raise(error::audit::not_recorded(&table_name(table)))
    };
    (Log::open(log), recording)
}

/// If `target` is an audit log, returns one of its audited tables. Returns `target` itself if it is
/// another table, or a log without audited tables.
pub fn table_of_log(target: Oid) -> Oid {
    if !store::has::<AuditLog>(target) {
        return target;
    }
    let tables = audit::tables_of(target);
    tables.first().map_or(target, |(table, _)| *table)
}

/// Checks whether the caller has one of `privileges`, such as `INSERT, UPDATE`, on at least one
/// column of the table.
pub fn has_privilege(table: Oid, privileges: &str) -> bool {
    let sql = "SELECT has_any_column_privilege($1, $2)";
    query::is_true(sql, &[table.into(), privileges.into()])
}

/// Raises 42501 if the caller may neither read nor write any part of the table.
pub fn require_any_privilege(table: Oid) {
    let sql = "SELECT has_any_column_privilege($1, 'SELECT, INSERT, UPDATE') OR has_table_privilege($1, 'DELETE')";
    if !query::is_true(sql, &[table.into()]) {
        error::raise(errors::inaccessible_table(&table_name(table)));
    }
}

/// Checks whether the table stores people, like `auth.users`, so that deleting a row erases that
/// person's data.
pub fn has_people(attachments: &[store::Attachment], table: Oid) -> bool {
    let tables = [vec![table], lookup::ancestors(table)].concat();
    let is_declared =
        |one: &store::Attachment| one.spec.has_people() && tables.contains(&one.table.oid);
    attachments.iter().any(is_declared) || audit::erases_accounts(table)
}

/// Refuses a table of an installed module, such as `spaces`. Writing it directly would bypass the
/// rules that the module's functions enforce.
pub fn refuse_module(table: Oid) {
    let name = lookup::RelationName::of(table).unwrap_or_default();
    if let Some(module) = module_tables::installed_module(&name) {
        error::raise(errors::of_module(&name.to_string(), &module));
    }
}
