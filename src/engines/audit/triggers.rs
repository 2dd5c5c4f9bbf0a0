//! The trigger functions of audit logs and of audited tables. An entry is a row of a log, and
//! sealing it adds it to the log's hash chain.

use super::log::removal::everywhere;
use super::log::sealing::append;
use super::log::sealing::seal;
use super::log::sealing::stamps;
use super::log::{Log, LogRow, UTF8_CLIENT, find};
use super::operation::Operation;
use super::recording::capture;
use crate::error;
use crate::pg::catalog::{self, qualified_name};
use crate::pg::context::with_settings;
use crate::pg::query::{self, Record, Snapshot};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::rows::moved_rows;
use crate::pg::rows::row;
use crate::pg::rows::sent_rows::each_new_row;
use crate::pg::rows::transition_tables::{count_rows, has_unpaired_row, with_transition_tables};
use pgrx::Uuid;
use pgrx::prelude::*;

type AuditTriggerResult<'a> = Result<Option<PgHeapTuple<'a, AllocatedByRust>>, PgHeapTupleError>;

/// AFTER INSERT on a log: hashes the new entries, and schedules their sealing for the commit.
#[pg_trigger]
fn audit_append<'a>(trigger: &'a PgTrigger<'a>) -> AuditTriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    let log = Log::open(relation(trigger).oid());
    let recorded = capture::erasable_of(log.table);
    let erasable = recorded.as_deref().unwrap_or(&log.erasable);
    append::seal_rows(&log, erasable, |add| match &log.direct {
        Some(columns) => with_settings(&[UTF8_CLIENT], || {
            each_new_row(trigger, columns, |values| add(LogRow::of(&log, values)))
        }),
        None => with_transition_tables(trigger, |connection| {
            let read = |row: &Record| add(LogRow::read(&log, row, 1));
            log.owner_switch()
                .run(|| connection.for_each(log.inserted.sized(count_rows(trigger)), &[], read));
        }),
    });
    Ok(None)
}

/// BEFORE INSERT on a log: overwrites columns such as `created_at` with their true values, so that
/// a writer cannot backdate an entry. See [`stamps`] for the columns.
#[pg_trigger]
fn audit_time<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    let _snapshot = Snapshot::PerQuery.enter();
    let log = Log::open(relation(trigger).oid());
    Ok(row::TriggerTuple::old_and_new(trigger).1.map(|mut entry| {
        let stamps = stamps::values(&log).map(|(column, value)| (column, Some(value)));
        let invented: Vec<_> = stamps
            .filter(|(column, value)| entry.value(*column) != *value)
            .collect();
        entry.replace(&invented);
        entry.into_result()
    }))
}

/// BEFORE UPDATE, DELETE or TRUNCATE on a log: raises an error, unless the extension itself is
/// erasing personal values or pruning old entries.
#[pg_trigger]
fn audit_append_only<'a>(trigger: &'a PgTrigger<'a>) -> AuditTriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    let table = name(trigger);
    if !seal::is_changing(&table) {
        error::raise(error::audit::append_only(&table, operation(trigger).name()));
    }
    Ok(None)
}

/// BEFORE UPDATE, DELETE or TRUNCATE on `<log>_seal` and `<log>_head`: raises an error, unless the
/// extension itself is erasing personal values or pruning old entries.
#[pg_trigger]
fn audit_protect<'a>(trigger: &'a PgTrigger<'a>) -> AuditTriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    let table = name(trigger);
    if !seal::is_changing(&table) {
        error::raise(error::audit::protected(&table, operation(trigger).name()));
    }
    Ok(None)
}

/// AFTER DELETE on auth.users: erases the person from the logs that have erasable columns. A legal
/// hold can postpone that.
#[pg_trigger]
fn audit_erase_person<'a>(trigger: &'a PgTrigger<'a>) -> AuditTriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    let id = trigger.old().map(|old| old.get_by_name::<Uuid>("id"));
    if let Some(Ok(Some(person))) = id {
        erase_rows_of(person);
        everywhere::erase_from(find::all(), &person.to_string());
    }
    Ok(None)
}

/// Calls `account_deleted()`, which queues the erasure of the logged values of the account's rows
/// in other tables, such as its orders. Does nothing if ALTER EXTENSION UPDATE has not yet created
/// that function.
fn erase_rows_of(account: Uuid) {
    let may_call = "SELECT has_function_privilege($1, to_regproc('community_core.account_deleted'), 'EXECUTE')";
    let role = catalog::role(c"pg_database_owner").unwrap_or_default();
    RoleSwitch::unrestricted(role).run(|| {
        if query::is_true(may_call, &[role.into()]) {
            // Search under the snapshot of the DELETE on `auth.users`, which still shows the
            // account's rows that ON DELETE CASCADE has removed.
            let call = "SELECT community_core.account_deleted($1)";
            Snapshot::Active.run(|| query::values::<bool>(call, &[account.into()]));
        }
    });
}

/// Trigger on an audited table: writes the changes of a statement to the log.
#[pg_trigger]
fn audit_record<'a>(trigger: &'a PgTrigger<'a>) -> AuditTriggerResult<'a> {
    let _snapshot = Snapshot::PerQuery.enter();
    if has_unpaired_row(trigger) {
        error::raise(error::audit::skipped_move(&name(trigger)));
    }
    if !moved_rows::watch(trigger) {
        capture::record(trigger, &relation(trigger), operation(trigger));
    }
    Ok(None)
}

fn relation(trigger: &PgTrigger) -> crate::pg::OpenRelation {
    catalog::trigger_identity(trigger).relation
}

fn name(trigger: &PgTrigger) -> String {
    qualified_name(&relation(trigger))
}

fn operation(trigger: &PgTrigger) -> Operation {
    match trigger.op() {
        Ok(PgTriggerOperation::Update) => Operation::Update,
        Ok(PgTriggerOperation::Delete) => Operation::Delete,
        Ok(PgTriggerOperation::Truncate) => Operation::Truncate,
        _ => Operation::Insert,
    }
}
