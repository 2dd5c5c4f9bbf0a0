//! Tracks the statements that are writing a table. A statement is *open* from its BEFORE STATEMENT
//! trigger to its AFTER STATEMENT trigger. Each feature tracks its own, under the name `engine`.
//!
//! Several are open at once in an upsert, a MERGE, a cascade, or while a trigger writes its own
//! table. Their AFTER triggers then fire in another order than the rows were written in.

use crate::pg::catalog::triggers::own_function;
use crate::pg::transaction::savepoint_list::SavepointList;
use pgrx::PgTrigger;
use pgrx::pg_sys::{self, CommandId, Oid};

struct Open {
    engine: &'static str,
    /// The table, or the partitioned table above it.
    table: Oid,
    /// The trigger's own table and operation. `None` marks no statement, but a feature that is
    /// applying the table's changes in [`during`].
    statement: Option<(Oid, u32)>,
    /// The command id of the query that contains the statement.
    command: CommandId,
}

static OPEN: SavepointList<Open> = SavepointList::empty();

fn push(engine: &'static str, table: Oid, statement: Option<(Oid, u32)>) {
    OPEN.push(Open {
        engine,
        table,
        statement,
        command: statement.map_or(0, |_| command()),
    });
}

/// Returns the command id of the query whose trigger is running. Queries that the trigger starts
/// have greater ids.
pub fn command() -> CommandId {
    // SAFETY: the active snapshot is read only if there is one.
    unsafe {
        if pg_sys::ActiveSnapshotSet() {
            (*pg_sys::GetActiveSnapshot()).curcid
        } else {
            pg_sys::GetCurrentCommandId(false)
        }
    }
}

fn remove(engine: &str, table: Oid, statement: Option<(Oid, u32)>) {
    OPEN.remove_last(|one| (one.table, one.statement, one.engine) == (table, statement, engine));
}

fn statement_of(trigger: &PgTrigger) -> (Oid, u32) {
    let data = trigger.trigger_data();
    // SAFETY: the relation of a trigger is open while the trigger runs.
    let table = unsafe { (*data.tg_relation).rd_id };
    (table, data.tg_event & pg_sys::TRIGGER_EVENT_OPMASK)
}

/// Checks whether the trigger fired before a statement.
pub fn is_start(trigger: &PgTrigger) -> bool {
    let mask = pg_sys::TRIGGER_EVENT_TIMINGMASK | pg_sys::TRIGGER_EVENT_ROW;
    trigger.trigger_data().tg_event & mask == pg_sys::TRIGGER_EVENT_BEFORE
}

/// Returns the functions of the enabled AFTER STATEMENT triggers for the trigger's operation, in
/// the order of firing.
fn after_triggers<'a>(trigger: &'a PgTrigger) -> impl Iterator<Item = Oid> + 'a {
    let wanted = match statement_of(trigger).1 {
        pg_sys::TRIGGER_EVENT_INSERT => pg_sys::TRIGGER_TYPE_INSERT,
        pg_sys::TRIGGER_EVENT_UPDATE => pg_sys::TRIGGER_TYPE_UPDATE,
        pg_sys::TRIGGER_EVENT_DELETE => pg_sys::TRIGGER_TYPE_DELETE,
        _ => 0,
    };

    // SAFETY: the relation is open while its trigger runs, and its descriptor lists as many
    // triggers as it says. The callers take no lock while they iterate, so no invalidation replaces
    // the descriptor.
    let all = unsafe {
        let all = (*trigger.trigger_data().tg_relation).trigdesc.as_ref();
        all.map(|all| std::slice::from_raw_parts(all.triggers, all.numtriggers as usize))
    };

    let other_kinds = pg_sys::TRIGGER_TYPE_ROW | pg_sys::TRIGGER_TYPE_BEFORE;
    let fires = move |other: &&pg_sys::Trigger| {
        let kind = other.tgtype as u32;
        kind & wanted != 0
            && kind & other_kinds == 0
            && matches!(other.tgenabled as u8, b'O' | b'A')
    };
    all.unwrap_or_default()
        .iter()
        .filter(fires)
        .map(|one| one.tgfoid)
}

/// Marks the statement of a BEFORE trigger as open, unless no enabled AFTER trigger with the same
/// function would end it.
pub fn start(engine: &'static str, table: Oid, trigger: &PgTrigger) {
    if after_triggers(trigger).any(|function| function == trigger.trigger().tgfoid) {
        push(engine, table, Some(statement_of(trigger)));
    }
}

/// Checks whether an AFTER STATEMENT trigger of the application fires later than `trigger`. If
/// `trigger` is a row trigger, all of them do.
pub fn has_later_trigger(trigger: &PgTrigger) -> bool {
    let own = trigger.trigger().tgfoid;
    let is_per_row = trigger.trigger_data().tg_event & pg_sys::TRIGGER_EVENT_ROW != 0;
    let later: Vec<_> = after_triggers(trigger)
        .skip_while(|function| !is_per_row && *function != own)
        .collect();
    later
        .into_iter()
        .any(|function| own_function(function).is_none())
}

/// Ends the statement of an AFTER trigger.
pub fn end(engine: &str, table: Oid, trigger: &PgTrigger) {
    remove(engine, table, Some(statement_of(trigger)));
}

/// Runs `work`, in which a feature applies the changes of `tables`. They count as open meanwhile,
/// although no statement needs to be writing them.
pub fn during(engine: &'static str, tables: &[Oid], work: impl FnOnce()) {
    tables.iter().for_each(|table| push(engine, *table, None));
    work();
    tables.iter().for_each(|table| remove(engine, *table, None));
}

/// Runs `work` as if one UPDATE were writing all `tables` from its start to its end. The feature
/// then buffers the changes of the statements in `work`, and the caller must have them applied.
pub fn as_one_statement<T>(engine: &'static str, tables: &[Oid], work: impl FnOnce() -> T) -> T {
    let statement = Some((pg_sys::InvalidOid, pg_sys::TRIGGER_EVENT_UPDATE));
    for table in tables {
        push(engine, *table, statement);
    }
    let result = work();
    for table in tables {
        remove(engine, *table, statement);
    }
    result
}

pub fn is_open(engine: &str, table: Oid) -> bool {
    any(engine, table, |_| true)
}

/// Checks whether the query of the running trigger has another open statement on any table, as in a
/// cascade or a WITH.
pub fn query_goes_on(engine: &str) -> bool {
    OPEN.any(|one| one.statement.is_some() && one.engine == engine && one.command >= command())
}

/// Checks whether the feature is applying the table's changes while no statement is writing it.
/// That is so in a trigger of `posts` that a rollup's UPDATE fires, if `table` is `likes`.
pub fn is_only_applying(engine: &str, table: Oid) -> bool {
    is_open(engine, table) && !any(engine, table, |one| one.statement.is_some())
}

/// Checks whether a statement other than an INSERT is open on the table, or the feature is applying
/// its changes.
pub fn may_remove_rows(engine: &str, table: Oid) -> bool {
    any(engine, table, |one| {
        !matches!(one.statement, Some((_, pg_sys::TRIGGER_EVENT_INSERT)))
    })
}

fn any(engine: &str, table: Oid, counts: impl Fn(&Open) -> bool) -> bool {
    OPEN.any(|one| one.table == table && one.engine == engine && counts(one))
}
