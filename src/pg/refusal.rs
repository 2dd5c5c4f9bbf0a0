//! Raises check violations with their table, column and constraint. pgrx's own reports lack these
//! fields, so the trigger returns its refusal, and the error is raised outside pgrx's guard.
//!
//! This is needed until pgrx's reports have these fields. The test is
//! `a_refusal_names_its_column_rule_and_constraint`.

use crate::pg::query::Snapshot;
use crate::pg::rows::row::TriggerTuple;
use crate::pg::utf8;
use pgrx::pg_sys::panic::{ErrorReport, pgrx_extern_c_guard};
use pgrx::prelude::*;

pub struct Refusal {
    pub report: ErrorReport,
    pub column: String,
    pub constraint: String,
}

/// The new row, or the reason to refuse it.
pub type Verdict<'a> = Result<TriggerTuple<'a>, Refusal>;

/// The work of a trigger, given the old and the new row.
type Judge =
    for<'a> fn(&'a PgTrigger<'a>, Option<TriggerTuple<'a>>, TriggerTuple<'a>) -> Verdict<'a>;

unsafe extern "C-unwind" {
    fn ThrowErrorData(error: *mut pg_sys::ErrorData);
}

/// Exports a function for BEFORE INSERT OR UPDATE row triggers, to be declared with `LANGUAGE c`.
macro_rules! refusing_trigger {
    ($name:ident, $judge:path) => {
        const _: () = {
            // SAFETY: the names of SQL functions are unique in this library.
            #[unsafe(export_name = concat!("pg_finfo_", stringify!($name)))]
            extern "C" fn convention() -> &'static pgrx::pg_sys::Pg_finfo_record {
                &pgrx::pg_sys::Pg_finfo_record { api_version: 1 }
            }

            #[unsafe(no_mangle)]
            unsafe extern "C-unwind" fn $name(
                call: pgrx::pg_sys::FunctionCallInfo,
            ) -> pgrx::pg_sys::Datum {
                // SAFETY: PostgreSQL calls this function, which owns nothing.
                unsafe { $crate::pg::refusal::run(call, $judge) }
            }
        };
    };
}
pub(crate) use refusing_trigger;

/// # Safety
/// `call` comes from PostgreSQL's function manager, and the calling Rust frames have nothing to
/// drop.
pub unsafe fn run(call: pg_sys::FunctionCallInfo, judge: Judge) -> pg_sys::Datum {
    // SAFETY: `call` is valid, and the calling frames have nothing to drop. This frame's values are
    // dropped when the guard returns, before the error jumps.
    unsafe {
        let outcome = pgrx_extern_c_guard(|| {
            let _snapshot = Snapshot::PerQuery.enter();
            let misplaced =
                || -> ! { crate::error::raise(crate::error::input::misplaced_trigger()) };
            let trigger = PgTrigger::from_fcinfo(&*call).unwrap_or_else(|_| misplaced());
            if trigger.trigger_data().tg_trigtuple.is_null() {
                misplaced();
            }
            let (old, Some(new)) = TriggerTuple::old_and_new(&trigger) else {
                misplaced()
            };

            match judge(&trigger, old, new) {
                Ok(row) => Ok(pg_sys::Datum::from(row.into_result().into_pg())),
                Err(refusal) => Err(error_data(&trigger, &refusal)),
            }
        });

        outcome.unwrap_or_else(|mut error| {
            ThrowErrorData(&mut error);
            pg_sys::Datum::null()
        })
    }
}

fn error_data(trigger: &PgTrigger, refusal: &Refusal) -> pg_sys::ErrorData {
    let table = crate::pg::catalog::trigger_identity(trigger).relation;
    pg_sys::ErrorData {
        elevel: PgLogLevel::ERROR as i32,
        sqlerrcode: PgSqlErrorCode::ERRCODE_CHECK_VIOLATION as i32,
        filename: c"refusal.rs".as_ptr(),
        funcname: c"community_core".as_ptr(),
        message: utf8::to_server(refusal.report.message()),
        hint: utf8::to_server(refusal.report.hint().unwrap_or_default()),
        schema_name: utf8::to_server(&table.namespace()),
        table_name: utf8::to_server(&table.name()),
        column_name: utf8::to_server(&refusal.column),
        constraint_name: utf8::to_server(&refusal.constraint),
        ..Default::default()
    }
}
