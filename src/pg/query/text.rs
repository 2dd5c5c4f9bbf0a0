//! Implements [`Query`] for SQL that is given as a string.

use super::executor::{Execution, Query};
use super::statement::Statement;
use pgrx::pg_sys;
use rustc_hash::FxHashMap;
use std::cell::RefCell;
use std::ffi::CString;

/// SQL that is planned at each call, for the values of its arguments. It may use parallel workers,
/// and may consist of several statements.
pub struct Uncached<'a>(pub &'a str);

/// As [`Uncached`], but runs with the current search path. This is for SQL that a user or a module
/// has written, and for callers that have set a path themselves.
pub struct Unpinned<'a>(pub &'a str);

/// A constant is planned once per backend, because planning a query of the catalog takes longer
/// than running it. It may contain `@triggers@`; see [`with_triggers`].
impl Query for &'static str {
    fn submit(&self, execution: &Execution) -> i32 {
        backend_state! {
            static KEPT: RefCell<FxHashMap<&'static str, &'static Statement>> = RefCell::default();
        }
        let prepare = || {
            let statement = Statement::like(&with_triggers(self), execution.arguments);
            &*Box::leak(Box::new(statement))
        };
        let statement = KEPT.with_borrow_mut(|kept| *kept.entry(self).or_insert_with(prepare));
        statement.submit(execution)
    }
}

impl Query for &String {
    fn submit(&self, execution: &Execution) -> i32 {
        Uncached(self).submit(execution)
    }
}

impl Query for Uncached<'_> {
    fn submit(&self, execution: &Execution) -> i32 {
        let sql = CString::new(self.0).unwrap_or_default();
        // SAFETY: SPI is connected. The parser takes the types of $1, $2 and so on from the
        // parameter list, through the hook that makeParamList has set.
        unsafe { pg_sys::SPI_execute_extended(sql.as_ptr(), &execution.options) }
    }
}

impl Query for Unpinned<'_> {
    fn is_pinned(&self) -> bool {
        false
    }

    fn submit(&self, execution: &Execution) -> i32 {
        Uncached(self.0).submit(execution)
    }
}

/// Replaces `@triggers@` in a constant query by the subquery that lists all triggers.
pub fn with_triggers(query: &'static str) -> String {
    query.replace(
        "@triggers@",
        concat!("(", include_str!("../catalog/triggers.sql"), ")"),
    )
}
