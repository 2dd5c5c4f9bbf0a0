//! Changes the extension's triggers and internal tables as a consequence of a user's DDL, as
//! PostgreSQL changes a table's indexes with the table. The user needs no privilege on the
//! extension.
//!
//! Writing `pg_trigger` directly is necessary until PostgreSQL can alter a trigger's arguments. The
//! test is `each_engine_follows_or_refuses_each_migration`.

use crate::pg::query::{self, Snapshot};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::transaction::table_lock::lock_all;
use crate::pg::utf8;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, LOCKMODE, Oid};
use std::ffi::CString;
use std::ptr::null_mut;

/// Runs `work` as the bootstrap superuser. It must access only PostgreSQL's catalog, so that no
/// user's code runs with these privileges.
fn as_superuser<T>(work: impl FnOnce() -> T) -> T {
    let superuser = Oid::from(pg_sys::BOOTSTRAP_SUPERUSERID);
    RoleSwitch::restricted(superuser)
        .with_settings(SAFE_PATH)
        .run(work)
}

/// Replaces the one argument of a trigger. CREATE OR REPLACE TRIGGER would also enable a disabled
/// trigger.
pub fn set_trigger_argument(table: Oid, trigger: Oid, argument: &str) {
    let update = "UPDATE pg_trigger SET tgargs = $2 WHERE oid = $1 AND tgnargs = 1";
    let argument = [argument.as_bytes(), &[0]].concat();
    update_trigger(table, update, &[trigger.into(), argument.into()]);
}

pub fn disable_trigger(table: Oid, trigger: Oid) {
    let update = "UPDATE pg_trigger SET tgenabled = 'D' WHERE oid = $1";
    update_trigger(table, update, &[trigger.into()]);
}

fn update_trigger(table: Oid, update: &str, arguments: &[DatumWithOid]) {
    lock_all(&[(table, pg_sys::ShareRowExclusiveLock as LOCKMODE)]);
    as_superuser(|| query::execute_on_latest(update, arguments));
    // SAFETY: raises an ordinary ERROR if the table is gone.
    unsafe {
        pg_sys::CacheInvalidateRelcacheByRelid(table);
        pg_sys::CommandCounterIncrement();
    }
}

/// Removes the modifier from a column's type, as from `timestamptz(3)`. ALTER COLUMN TYPE would
/// block readers, and fail if a view uses the column. The stored values need no change.
pub fn remove_type_modifier(table: Oid, column: i16) {
    let update = "UPDATE pg_attribute SET atttypmod = -1 WHERE attrelid = $1 AND attnum = $2";
    lock_all(&[(table, pg_sys::ShareUpdateExclusiveLock as LOCKMODE)]);
    // An UPDATE of pg_attribute invalidates the cached descriptions of the table by itself.
    as_superuser(|| query::execute_on_latest(update, &[table.into(), column.into()]));
    // SAFETY: only advances the command counter of this transaction.
    unsafe { pg_sys::CommandCounterIncrement() }
}

/// How a copy differs from its trigger.
#[derive(Clone, Copy)]
pub enum TriggerCopy<'a> {
    Same,
    AfterEachDelete,
    Named(&'a str),
    /// The copy of a row trigger, with this name.
    AfterEachInsert(&'a str),
}

/// Creates a copy of a trigger on `table`. Skips a trigger with a WHEN clause, which is a user's
/// code.
pub fn copy_trigger(trigger: Oid, table: Oid, copy: TriggerCopy) {
    let definition =
        "SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE oid = $1 AND tgqual IS NULL";
    for definition in
        Snapshot::Latest.run(|| query::values::<String>(definition, &[trigger.into()]))
    {
        let (sql, none) = (CString::new(definition).unwrap_or_default(), Oid::INVALID);
        // SAFETY: the text is one CREATE TRIGGER. CreateTrigger prefers the given table to the
        // statement's, and locks it.
        as_superuser(|| unsafe {
            let statements =
                pg_sys::raw_parser(sql.as_ptr(), pg_sys::RawParseMode::RAW_PARSE_DEFAULT);
            let raw = (*(*statements).elements)
                .ptr_value
                .cast::<pg_sys::RawStmt>();
            let statement = &mut *(*raw).stmt.cast::<pg_sys::CreateTrigStmt>();
            match copy {
                TriggerCopy::Same => (),
                TriggerCopy::AfterEachDelete => {
                    statement.row = true;
                    statement.timing = pg_sys::TRIGGER_TYPE_AFTER as i16;
                    statement.events = pg_sys::TRIGGER_TYPE_DELETE as i16;
                }
                TriggerCopy::Named(name) => statement.trigname = utf8::to_server(name),
                TriggerCopy::AfterEachInsert(name) => {
                    statement.trigname = utf8::to_server(name);
                    statement.timing = pg_sys::TRIGGER_TYPE_AFTER as i16;
                    statement.events = pg_sys::TRIGGER_TYPE_INSERT as i16;
                }
            }

            pg_sys::CreateTrigger(
                (*raw).stmt.cast(),
                sql.as_ptr(),
                table,
                none,
                none,
                none,
                none,
                none,
                null_mut(),
                false,
                false,
            );
            pg_sys::CommandCounterIncrement();
        });
    }
}

pub fn drop_trigger(trigger: Oid) {
    let address = pg_sys::ObjectAddress {
        classId: pg_sys::TriggerRelationId,
        objectId: trigger,
        objectSubId: 0,
    };
    // SAFETY: locks the trigger's table, and raises an ordinary ERROR if the trigger is gone.
    unsafe {
        pg_sys::performDeletion(
            &address,
            pg_sys::DropBehavior::DROP_RESTRICT,
            pg_sys::PERFORM_DELETION_INTERNAL as i32,
        );
        pg_sys::CommandCounterIncrement();
    }
}

/// Changes the owner of a relation, without checking the caller's privileges.
pub fn set_owner(relation: Oid, owner: Oid) {
    // SAFETY: ATExecChangeOwner opens the relation, and raises an ordinary ERROR if it is gone.
    // Passing `true` for `recursing` skips the privilege checks, as it does for a table's indexes.
    unsafe {
        pg_sys::ATExecChangeOwner(
            relation,
            owner,
            true,
            pg_sys::AccessExclusiveLock as LOCKMODE,
        );
        pg_sys::CommandCounterIncrement();
    }
}

/// Changes the owner of a schema, without checking the caller's privileges.
pub fn set_schema_owner(schema: Oid, owner: Oid) {
    let statement = "SELECT format('ALTER SCHEMA %s OWNER TO %s', $1::regnamespace, $2::regrole)";
    for statement in query::values::<String>(statement, &[schema.into(), owner.into()]) {
        as_superuser(|| query::execute_ddl(&statement));
    }
}
