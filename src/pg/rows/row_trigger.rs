//! Exports a BEFORE INSERT OR UPDATE row trigger under the C symbol of its own name, which released
//! versions have stored in `pg_proc`. `#[pg_trigger]` would append `_wrapper` to it.

use super::row::TriggerTuple;
use crate::error;
use crate::pg::query::Snapshot;
use pgrx::prelude::*;

/// The work of a trigger. It gets the old and the new row, and returns the row to store.
type Work =
    for<'a> fn(&'a PgTrigger<'a>, Option<TriggerTuple<'a>>, TriggerTuple<'a>) -> TriggerTuple<'a>;

/// Exports `$work` as a function to be declared with `LANGUAGE c`.
macro_rules! row_trigger {
    ($name:ident, $work:path) => {
        const _: () = {
            use pgrx::pg_sys;

            // SAFETY: the names of SQL functions are unique in this library.
            #[unsafe(export_name = concat!("pg_finfo_", stringify!($name)))]
            extern "C" fn convention() -> &'static pg_sys::Pg_finfo_record {
                &pg_sys::Pg_finfo_record { api_version: 1 }
            }

            #[unsafe(no_mangle)]
            unsafe extern "C-unwind" fn $name(call: pg_sys::FunctionCallInfo) -> pg_sys::Datum {
                let run = || $crate::pg::rows::row_trigger::run(call, $work);
                // SAFETY: PostgreSQL calls this function, which owns nothing.
                unsafe { pg_sys::panic::pgrx_extern_c_guard(run) }
            }
        };
    };
}
pub(crate) use row_trigger;

pub fn run(call: pg_sys::FunctionCallInfo, work: Work) -> pg_sys::Datum {
    let _snapshot = Snapshot::PerQuery.enter();
    let misplaced = || -> ! { error::raise(error::input::misplaced_trigger()) };
    // SAFETY: PostgreSQL passes a valid call. `from_fcinfo` checks that it is a trigger's.
    let trigger = unsafe { PgTrigger::from_fcinfo(&*call) }.unwrap_or_else(|_| misplaced());
    if trigger.trigger_data().tg_trigtuple.is_null() {
        misplaced();
    }
    let (old, Some(new)) = TriggerTuple::old_and_new(&trigger) else {
        misplaced()
    };
    work(&trigger, old, new).into_result().into_pg().into()
}
