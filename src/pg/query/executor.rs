//! Connects to SPI, and runs a [`Query`] with its search path and the current snapshot mode.

#![allow(clippy::disallowed_types)]

use super::record::{self, Receiver, Record};
use super::snapshot::{self, Snapshot};
use crate::error;
use crate::pg::context::{self, SAFE_SEARCH_PATH, SettingsLevel, with_variable};
use crate::pg::unwinding::callbacks::Watch;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Datum, Oid, SPIExecuteOptions};
use pgrx::spi::{self, Spi};
use std::ffi::{CString, c_char};
use std::ptr::{null, null_mut};

/// SQL that can be run. The heading of [`crate::pg::query`] lists the kinds.
pub trait Query {
    /// Checks whether the query runs with `search_path = pg_catalog, pg_temp`.
    fn is_pinned(&self) -> bool {
        true
    }

    /// Plans and runs the query, and returns SPI's status.
    fn submit(&self, execution: &Execution) -> i32;
}

/// The inputs for one run of a query. It exists only while SPI is connected.
pub struct Execution<'a> {
    pub(super) arguments: &'a [DatumWithOid<'a>],
    pub(super) options: SPIExecuteOptions,
}

/// An open SPI connection. Only statements that run in it see the transition tables that were
/// registered with it.
pub struct Connection(());

/// Runs `work` in a new connection. Its end frees what `work` has allocated in PostgreSQL's memory,
/// such as the arguments of queries.
pub fn connect<T>(work: impl FnOnce(&Connection) -> T) -> T {
    let _watch = Watch::begin();
    // SAFETY: `work` closes the connections that it opens. After an ERROR, another connection can
    // be current, so the abort must close this one.
    unsafe {
        pg_sys::SPI_connect();
        let result = work(&Connection(()));
        pg_sys::SPI_finish();
        result
    }
}

impl Connection {
    /// Runs a statement that writes or locks, under a new snapshot. Returns its row count.
    pub fn execute(&self, query: impl Query, arguments: &[DatumWithOid]) -> usize {
        Snapshot::PerQuery.run(|| self.stream(&query, arguments, &mut |_| ()))
    }

    /// Passes each row to `read` as the executor produces it. Returns the number of rows.
    pub fn for_each(
        &self,
        query: impl Query,
        arguments: &[DatumWithOid],
        mut read: impl FnMut(&Record),
    ) -> usize {
        self.stream(&query, arguments, &mut read)
    }

    /// Runs a statement with the current search path, under a snapshot that shows every commit so
    /// far. Returns its row count.
    pub fn execute_unpinned_on_latest(&self, sql: &str, arguments: &[DatumWithOid]) -> usize {
        let sql = CString::new(sql).unwrap_or_default();
        let mut types: Vec<_> = arguments.iter().map(DatumWithOid::oid).collect();
        let mut values = Vec::new();
        let mut nulls = Vec::new();
        for argument in arguments {
            let datum = argument.datum().map(|datum| datum.sans_lifetime());
            values.push(datum.unwrap_or(Datum::null()));
            nulls.push(if datum.is_some() { b' ' } else { b'n' } as c_char);
        }

        // SAFETY: SPI is connected, and its connection frees the plan. The three arrays have one
        // length.
        processed_rows(without_jit(|| unsafe {
            let plan = pg_sys::SPI_prepare(sql.as_ptr(), types.len() as i32, types.as_mut_ptr());
            pg_sys::SPI_execute_snapshot(
                plan,
                values.as_mut_ptr(),
                nulls.as_ptr(),
                pg_sys::GetLatestSnapshot(),
                null_mut(),
                false,
                true,
                0,
            )
        }))
    }

    #[inline(never)]
    fn stream(
        &self,
        query: &dyn Query,
        arguments: &[DatumWithOid],
        read: &mut dyn FnMut(&Record),
    ) -> usize {
        let _path = pin_search_path(query);
        self.run(query, arguments, Some(&mut Receiver::new(read)))
    }

    /// Runs a query and returns its rows, which SPI keeps until the connection ends.
    fn store(&self, query: &dyn Query, arguments: &[DatumWithOid]) -> &pg_sys::SPITupleTable {
        self.run(query, arguments, None);
        // SAFETY: the query has just set this pointer, to NULL if it returns no result.
        let table = unsafe { pg_sys::SPI_tuptable.as_ref() };
        table.unwrap_or_else(|| error::spi(spi::Error::NoTupleTable))
    }

    fn run(
        &self,
        query: &dyn Query,
        arguments: &[DatumWithOid],
        receiver: Option<&mut Receiver>,
    ) -> usize {
        let options = SPIExecuteOptions {
            params: parameter_list(arguments),
            read_only: snapshot::is_read_only(),
            dest: receiver.map_or(null_mut(), Receiver::as_ptr),
            ..Default::default()
        };
        let execution = Execution { arguments, options };
        processed_rows(without_jit(|| query.submit(&execution)))
    }
}

/// Runs a statement that writes or locks, under a snapshot that shows every commit so far. Under
/// REPEATABLE READ it would otherwise miss the rows that were committed while its caller waited for
/// a lock.
pub fn execute_on_latest(sql: &str, arguments: &[DatumWithOid]) -> usize {
    let _path = context::apply(&[SAFE_SEARCH_PATH]);
    connect(|connection| connection.execute_unpinned_on_latest(sql, arguments))
}

/// Runs the commands of `work` as one statement: their AFTER triggers, and so the checks of foreign
/// keys and of deferrable constraints, fire only after the last. A foreign key's cascade runs in
/// the same way. `work` gets the function that runs a command, with the current search path.
pub fn as_one_statement(work: impl FnOnce(&dyn Fn(&Connection, &str))) {
    let execute = |_connected: &Connection, sql: &str| {
        let sql = CString::new(sql).unwrap_or_default();
        // SAFETY: SPI is connected, and its connection frees the plan. Without `fire_triggers`, the
        // command adds its events to the query level that is opened below.
        processed_rows(without_jit(|| unsafe {
            let plan = pg_sys::SPI_prepare(sql.as_ptr(), 0, null_mut());
            let snapshot = null_mut();
            pg_sys::SPI_execute_snapshot(
                plan,
                null_mut(),
                null(),
                snapshot,
                snapshot,
                false,
                false,
                0,
            )
        }));
    };

    // The AFTER triggers fire under the statement's snapshot, which precedes all its commands.
    let _snapshot = Snapshot::New.enter();
    // SAFETY: the calls are paired, and the abort closes the level after an ERROR. Without an
    // executor state, afterTriggerInvokeEvents creates and frees its own, as at a commit.
    unsafe {
        pg_sys::AfterTriggerBeginQuery();
        work(&execute);
        pg_sys::AfterTriggerEndQuery(null_mut());
    }
}

// The next two functions are not generic, so that hundreds of callers share their code.

#[inline(never)]
pub(super) fn stream(
    query: &dyn Query,
    arguments: &[DatumWithOid],
    read: &mut dyn FnMut(&Record),
) -> usize {
    connect(|connection| connection.stream(query, arguments, read))
}

#[inline(never)]
pub(super) fn buffer(query: &dyn Query, arguments: &[DatumWithOid], read: &mut dyn FnMut(&Record)) {
    let _path = pin_search_path(query);
    connect(|connection| record::read_stored(connection.store(query, arguments), read));
}

pub(super) fn describe(query: &dyn Query) -> Vec<(String, Oid)> {
    let _path = pin_search_path(query);
    connect(|connection| record::stored_columns(connection.store(query, &[])))
}

fn pin_search_path(query: &dyn Query) -> Option<SettingsLevel> {
    if query.is_pinned() {
        context::apply(&[SAFE_SEARCH_PATH])
    } else {
        None
    }
}

/// Runs `work` so that none of the plans that it makes is JIT-compiled. The planner overestimates
/// the cost of our queries, and compiling one can take fifty times as long as running it.
///
/// This changes `jit_above_cost` and not `jit`, because functions in `sql/` have `SET jit = off`.
/// After an error in one of them, PostgreSQL would restore our temporary value for the session.
pub(super) fn without_jit<T>(work: impl FnOnce() -> T) -> T {
    // SAFETY: this is the variable of a setting without hooks. standard_planner sets no JIT flags
    // if it is negative.
    unsafe { with_variable(&raw mut pg_sys::jit_above_cost, -1.0, work) }
}

/// Returns the row count of the statement that has just returned `status`.
fn processed_rows(status: i32) -> usize {
    Spi::check_status(status).unwrap_or_else(|failure| error::spi(failure));
    // SAFETY: reads a variable of this backend.
    unsafe { pg_sys::SPI_processed as usize }
}

/// Lists the arguments as the executor reads them, in the current memory context.
///
/// No arguments give NULL, as in PostgreSQL's own SPI. Citus would crash on an empty list, because
/// it reads the result of `copyParamList`, which is NULL for such a list.
pub fn parameter_list(arguments: &[DatumWithOid]) -> pg_sys::ParamListInfo {
    if arguments.is_empty() {
        return std::ptr::null_mut();
    }

    // SAFETY: the list has room for each argument.
    unsafe {
        let params = pg_sys::makeParamList(arguments.len() as i32);
        let slots = (*params).params.as_mut_ptr();
        for (place, argument) in arguments.iter().enumerate() {
            let datum = argument.datum().map(|datum| datum.sans_lifetime());
            slots.add(place).write(pg_sys::ParamExternData {
                value: datum.unwrap_or(Datum::null()),
                isnull: datum.is_none(),
                pflags: pg_sys::PARAM_FLAG_CONST as u16,
                ptype: argument.oid(),
            });
        }
        params
    }
}
