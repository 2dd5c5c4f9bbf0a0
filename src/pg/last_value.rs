//! Keeps `lastval()` at the application's value when a feature's write calls `nextval`.
//!
//! An application inserts a customer, and reads her id with `lastval()`, as PHP's `lastInsertId()`
//! does. In between, the audit trigger has drawn an id for the log's entry. PostgreSQL cannot make
//! an earlier sequence the last used one again. So [`keep`] reads the value before the write, and
//! afterwards gives it to the spare sequence `community_core.last_value_keeper`.
//!
//! Reading the value locks the session's last sequence, which an unrelated migration may hold. A
//! plain UPDATE or DELETE must not wait for that, so a transaction keeps the value only after
//! [`note_write`] has seen a write that the application may follow with `lastval()`.
//!
//! The test is `an_application_sees_the_same_with_every_feature`.

use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, columns, scan, triggers};
use crate::pg::role_switch::RoleSwitch;
use crate::pg::transaction::rollback;
use crate::pg::trees::nodes::is_a;
use crate::pg::{OpenRelation, rollup_write, writer};
use pgrx::PgSqlErrorCode::{ERRCODE_INTERNAL_ERROR, ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE};
use pgrx::pg_sys::CommandTag::{CMDTAG_DELETE, CMDTAG_TRUNCATE_TABLE, CMDTAG_UPDATE};
use pgrx::pg_sys::{self, Oid};
use pgrx::{IntoDatum, PgTrigger, PgTryBuilder, direct_function_call};
use std::cell::Cell;

/// A feature's write: the INSERT into a log or a table of matches, or the UPDATE of a rollup's
/// parent.
#[derive(Clone, Copy)]
pub enum FeatureWrite {
    Insert(Oid),
    Update(Oid),
}

/// Tells which writes to a table may call `nextval`.
struct SequenceUse {
    /// The table, with its partitions and inheritance children.
    tables: Vec<Oid>,
    at_insert: bool,
    at_update: bool,
}

backend_state! {
    static USES: &'static TriggerCache<SequenceUse> = TriggerCache::leak();
    /// The running transaction keeps the value.
    static IS_KEEPING: Cell<bool> = {
        rollback::subscribe(|first| IS_KEEPING.set(first != 0 && IS_KEEPING.get()));
        Cell::new(false)
    };
}

/// Makes [`keep`] work for the rest of the transaction.
pub fn start_keeping() {
    IS_KEEPING.set(true);
}

/// Calls [`start_keeping`], unless the client's own command is an UPDATE, DELETE or TRUNCATE. Even
/// then, an INSERT may have fired the trigger, or a statement of another trigger.
pub fn note_write(trigger: &PgTrigger) {
    // SAFETY: PortalRun sets `ActivePortal` while that portal runs, and restores it afterwards.
    let portal = unsafe { pg_sys::ActivePortal.as_ref() };
    // A pinned portal is not the client's, but that of a loop in PL/pgSQL.
    let command = portal
        .filter(|one| !one.portalPinned)
        .map(|one| one.commandTag);
    if trigger.event().fired_by_insert()
        || !matches!(
            command,
            Some(CMDTAG_UPDATE | CMDTAG_DELETE | CMDTAG_TRUNCATE_TABLE)
        )
        || writer::trigger_depth() > 1 && !rollup_write::is_rollup_write()
    {
        start_keeping();
    }
}

/// Runs `work`, which makes `write`. Afterwards `lastval()` returns what it did before, or 0 if it
/// was undefined. `work` only runs if the spare sequence is missing, as before ALTER EXTENSION
/// UPDATE, or if a read-only transaction, which may write temporary tables, cannot use it.
pub fn keep<T>(write: FeatureWrite, work: impl FnOnce() -> T) -> T {
    // SAFETY: reads a variable of this backend.
    if !IS_KEEPING.get() || unsafe { pg_sys::XactReadOnly } || !write.may_call_nextval() {
        return work();
    }
    let Some(spare) = catalog::find_named(c"community_core", c"last_value_keeper") else {
        return work();
    };

    // The writer needs no privilege on the sequence of an identity column, but `lastval` does.
    let superuser = RoleSwitch::unrestricted(pg_sys::BOOTSTRAP_SUPERUSERID.into());
    let value = superuser.run(read);
    let result = work();
    // Restore an equal value too. It may now come from the log's sequence, which the application
    // may not read.
    superuser.run(|| restore(spare, value));
    result
}

/// Checks whether any session has drawn a value from the sequence since its creation or restart.
pub fn was_used(sequence: Oid) -> bool {
    let arguments = [sequence.into_datum()];
    // SAFETY: the function takes a regclass, and returns a bigint or NULL.
    unsafe { direct_function_call::<i64>(pg_sys::pg_sequence_last_value, &arguments).is_some() }
}

fn read() -> i64 {
    // SAFETY: `lastval` looks at no argument. It raises the first ERROR before it locks anything,
    // if the value is undefined or its sequence was dropped. It raises the second if the sequence
    // was dropped while it waited, and then holds only that lock, which belongs to the top
    // transaction. So neither leaves anything for a subtransaction to release.
    PgTryBuilder::new(|| unsafe { pg_sys::lastval(std::ptr::null_mut()) }.value() as i64)
        .catch_when(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE, |_| 0)
        .catch_when(ERRCODE_INTERNAL_ERROR, |_| 0)
        .execute()
}

fn restore(spare: Oid, value: i64) {
    let spare = spare.into_datum();
    // SAFETY: the arguments have the types that these functions declare.
    unsafe {
        // Only `nextval` makes a sequence the last used one.
        direct_function_call::<i64>(pg_sys::nextval_oid, &[spare]);
        direct_function_call::<i64>(pg_sys::setval_oid, &[spare, value.into_datum()]);
        // Hide the value from other sessions. With `is_called` false, this one keeps it.
        let unused = [spare, 1_i64.into_datum(), false.into_datum()];
        direct_function_call::<i64>(pg_sys::setval3_oid, &unused);
    }
}

impl FeatureWrite {
    fn may_call_nextval(self) -> bool {
        let known = |table| USES.with(|uses| uses.get(table, || SequenceUse::of(table)));
        match self {
            FeatureWrite::Insert(table) => known(table).at_insert,
            FeatureWrite::Update(table) => known(table).at_update,
        }
    }
}

impl SequenceUse {
    fn of(table: Oid) -> SequenceUse {
        let tables = scan::with_descendants(table);
        let functions = |event| triggers::own_functions(&tables, event).into_iter();
        let relation = catalog::open(table);
        let has_sequence = columns::all(table)
            .iter()
            .any(|column| column.identity.is_some() || may_draw(&relation, column.number));

        // Our own triggers keep the value themselves. But those of a table of matches would then
        // wait at the second yes only, and reveal the first.
        let writes = |name: String| name == "audit_record" || name.starts_with("maintain_");
        SequenceUse {
            at_insert: has_sequence
                || functions(pg_sys::TRIGGER_TYPE_INSERT).any(|own| own.is_none_or(writes)),
            at_update: functions(pg_sys::TRIGGER_TYPE_UPDATE).any(|own| own.is_none()),
            tables,
        }
    }
}

impl Cacheable for SequenceUse {
    fn depends_on(&self, table: Oid) -> bool {
        self.tables.contains(&table)
    }
}

/// Checks whether the default of a column, or of its domain, may call `nextval`.
fn may_draw(table: &OpenRelation, column: i16) -> bool {
    // SAFETY: the table is open and has the column. The default is NULL or an analyzed expression,
    // whose tag tells its struct. Neither function evaluates it.
    unsafe {
        let default = pg_sys::build_column_default(table.as_ptr(), column.into());
        let is_harmless = is_a(default, pg_sys::NodeTag::T_FuncExpr)
            && [pg_sys::F_GEN_RANDOM_UUID, pg_sys::F_CLOCK_TIMESTAMP]
                .contains(&(*default.cast::<pg_sys::FuncExpr>()).funcid.to_u32());
        !is_harmless && pg_sys::contain_volatile_functions(default)
    }
}
