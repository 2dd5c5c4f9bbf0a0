//! Prepared statements. Each keeps a generic plan, except those of [`Statement::once`]. A statement over transition
//! tables keeps one for each order of magnitude of their rows.

use crate::error;
use crate::pg::limited::Growth;
use crate::pg::plan::Plan;
use crate::pg::rows::record::{Receiver, Record};
use crate::pg::transaction::{self, latest_snapshot};
use pgrx::datum::DatumWithOid;
use pgrx::prelude::*;
use pgrx::spi::{self, SpiClient, SpiHeapTupleData};
use std::cell::OnceCell;
use std::ffi::CStr;

pub struct Statement {
    sql: String,
    parameters: Vec<pg_sys::Oid>,
    planner_options: u32,
    planner_settings: Vec<(&'static CStr, &'static str)>,
    /// For transition tables of less than 10, 100 and 1,000 rows.
    plans: [OnceCell<Plan>; 3],
}

impl Statement {
    /// `parameters` are the types of $1, $2 and so on.
    pub fn new(sql: String, parameters: &[pg_sys::Oid]) -> Statement {
        Statement {
            sql,
            parameters: parameters.to_vec(),
            planner_options: pg_sys::CURSOR_OPT_GENERIC_PLAN,
            planner_settings: Vec::new(),
            plans: Default::default(),
        }
    }

    /// Returns a statement for arguments of the types that these have.
    pub fn like(sql: &str, arguments: &[DatumWithOid]) -> Statement {
        let types: Vec<_> = arguments.iter().map(DatumWithOid::oid).collect();
        Statement::new(sql.to_owned(), &types)
    }

    /// Returns a statement that is planned for the values of its arguments, and may use parallel workers.
    pub fn once(sql: &str, arguments: &[DatumWithOid]) -> Statement {
        let mut statement = Statement::like(sql, arguments);
        statement.planner_options = pg_sys::CURSOR_OPT_CUSTOM_PLAN | pg_sys::CURSOR_OPT_PARALLEL_OK;
        statement
    }

    /// Has the generic plan made under these settings.
    pub fn planned_under(mut self, settings: Vec<(&'static CStr, &'static str)>) -> Statement {
        self.planner_settings = settings;
        self
    }

    pub fn sql(&self) -> &str {
        &self.sql
    }

    /// Runs a statement over transition tables of `rows` rows, and returns how many rows it processed.
    pub fn execute_sized(&self, client: &mut SpiClient, rows: i64) -> usize {
        transaction::current();
        self.each_sized(client, rows, &[], |_| ())
    }

    /// As [`Statement::execute_sized`], and passes each row to `read`. Takes no transaction id: a trigger has one. In a
    /// subtransaction without one, the statement can only read.
    pub fn each_sized(
        &self,
        client: &mut SpiClient,
        rows: i64,
        arguments: &[DatumWithOid],
        mut read: impl FnMut(&Record),
    ) -> usize {
        self.run(client, rows, arguments, Some(&mut Receiver::new(&mut read)))
    }

    /// Runs a statement that writes or locks, and returns how many rows it processed.
    pub fn execute(&self, client: &mut SpiClient, arguments: &[DatumWithOid]) -> usize {
        self.each(client, arguments, |_| ())
    }

    /// As [`Statement::execute`], and passes each row to `read` as the executor produces it.
    pub fn each(
        &self,
        client: &mut SpiClient,
        arguments: &[DatumWithOid],
        mut read: impl FnMut(&Record),
    ) -> usize {
        // With a transaction id, this statement and later queries see what the caller has written.
        transaction::current();
        self.run(client, 0, arguments, Some(&mut Receiver::new(&mut read)))
    }

    /// Runs a query and passes each row to `read`. Takes no transaction id.
    pub fn read(&self, arguments: &[DatumWithOid], mut read: impl FnMut(&Record)) {
        self.each_record(arguments, &mut read);
    }

    #[inline(never)]
    fn each_record(&self, arguments: &[DatumWithOid], read: &mut dyn FnMut(&Record)) {
        Spi::connect(|client| self.run(client, 0, arguments, Some(&mut Receiver::new(read))));
    }

    /// Runs a query and returns what `read` makes of each row. Takes no transaction id.
    pub fn select<T>(
        &self,
        arguments: &[DatumWithOid],
        mut read: impl FnMut(SpiHeapTupleData) -> spi::Result<T>,
    ) -> Vec<T> {
        let mut all = Vec::new();
        self.each_tuple(arguments, &mut |row| read(row).map(|value| all.push(value)));
        all
    }

    #[inline(never)]
    fn each_tuple(
        &self,
        arguments: &[DatumWithOid],
        read: &mut dyn FnMut(SpiHeapTupleData) -> spi::Result<()>,
    ) {
        Spi::connect(|client| {
            let rows = self.run(client, 0, arguments, None);
            // SAFETY: the query has just left `rows` tuples in this table, which lives as long as the connection.
            let table = unsafe { pg_sys::SPI_tuptable.as_ref() }.ok_or(spi::Error::NoTupleTable)?;
            let mut growth = Growth::default();
            // SAFETY: as above.
            let row = |i| unsafe {
                let tuple = *table.vals.add(i);
                growth.add(4 * (*tuple).t_len as usize);
                SpiHeapTupleData::new(table.tupdesc, tuple)
            };
            let mut rows = (0..rows).map(row).filter_map(Result::transpose);
            rows.try_for_each(|row| read(row?))
        })
        .unwrap_or_else(|failure| error::spi(failure))
    }

    /// A transaction that has not written yet keeps the snapshot of the calling statement.
    fn run(
        &self,
        _connected: &SpiClient,
        transition_rows: i64,
        arguments: &[DatumWithOid],
        receiver: Option<&mut Receiver>,
    ) -> usize {
        let for_many = OnceCell::new();
        let kept = self.plans.get(transition_rows.max(1).ilog10() as usize);
        let prepare = || Plan::prepare(&self.sql, &self.parameters, self.planner_options);
        let plan = kept.unwrap_or(&for_many).get_or_init(prepare);
        if !self.planner_settings.is_empty() {
            plan.make_under(&self.planner_settings);
        }
        // SAFETY: SPI is connected, and the executor compares the types of the arguments with the plan's. The receiver
        // outlives the call.
        let (status, rows) = unsafe {
            let options = pg_sys::SPIExecuteOptions {
                params: parameter_list(arguments),
                read_only: latest_snapshot::is_active()
                    || pg_sys::GetCurrentTransactionIdIfAny() == pg_sys::InvalidTransactionId,
                dest: receiver.map_or(std::ptr::null_mut(), Receiver::as_ptr),
                ..Default::default()
            };
            let status = plan.run(|plan| pg_sys::SPI_execute_plan_extended(plan, &options));
            (status, pg_sys::SPI_processed as usize)
        };
        Spi::check_status(status).unwrap_or_else(|failure| error::spi(failure));
        rows
    }
}

/// Lists the arguments as the executor reads them, in the current memory context.
pub(super) fn parameter_list(arguments: &[DatumWithOid]) -> pg_sys::ParamListInfo {
    // SAFETY: the list has room for each argument.
    unsafe {
        let params = pg_sys::makeParamList(arguments.len() as i32);
        let slots = (*params).params.as_mut_ptr();
        for (place, argument) in arguments.iter().enumerate() {
            let datum = argument.datum().map(|datum| datum.sans_lifetime());
            slots.add(place).write(pg_sys::ParamExternData {
                value: datum.unwrap_or(pg_sys::Datum::null()),
                isnull: datum.is_none(),
                pflags: pg_sys::PARAM_FLAG_CONST as u16,
                ptype: argument.oid(),
            });
        }
        params
    }
}

/// Runs a statement once and passes each row to `read`, which must not write: parallel workers may be running. Holds one
/// row at a time, and takes no transaction id.
pub fn each_row(sql: &str, arguments: &[DatumWithOid], read: impl FnMut(&Record)) {
    Statement::once(sql, arguments).read(arguments, read);
}
