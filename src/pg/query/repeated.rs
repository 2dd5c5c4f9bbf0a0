//! Keeps the plans of generated SQL until the end of one function call.
//!
//! A revert of a script runs the same dozen statements for each of its thousands of transactions,
//! and each statement concerns one row. Planning them takes longer than running them.

use super::executor::{Execution, Query};
use super::statement::Statement;
use super::text::Uncached;
use rustc_hash::FxHashMap;
use std::cell::RefCell;
use std::mem::DropGuard;
use std::rc::Rc;

/// A statement is prepared after this many runs, so that a short call prepares nothing.
const UNPREPARED_RUNS: usize = 3;
/// Bounds the memory of the plans.
const MOST_STATEMENTS: usize = 500;

/// Has the number of runs and the statement, by SQL and number of input rows.
type KeptPlans = FxHashMap<(String, usize), (usize, Rc<Statement>)>;

backend_state! {
    /// Is `None` outside [`keeping_plans`].
    static KEPT: RefCell<Option<KeptPlans>> = RefCell::default();
}

/// SQL that gets a generic plan if it runs often within [`keeping_plans`], for few rows. Otherwise
/// it is planned for each call's arguments. Its arguments must always have the same types.
pub struct Repeated<'a> {
    sql: &'a str,
    rows: usize,
    is_pinned: bool,
}

impl<'a> Repeated<'a> {
    /// A statement for more rows is always planned anew, because its best plan depends on them.
    pub const MOST_ROWS: usize = 9;

    /// `rows` is the number of rows or keys that the statement gets as its input.
    pub fn new(sql: &'a str, rows: usize) -> Self {
        Repeated {
            sql,
            rows,
            is_pinned: true,
        }
    }

    /// Runs with the current search path. PostgreSQL replans the statement if that path changes, or
    /// if the role changes under row-level security.
    pub fn unpinned(mut self) -> Self {
        self.is_pinned = false;
        self
    }

    /// Counts this run, and returns the prepared statement if it has run often enough.
    fn kept_statement(&self, execution: &Execution) -> Option<Rc<Statement>> {
        KEPT.with_borrow_mut(|kept| {
            let kept = kept.as_mut()?;
            let key = (self.sql.to_owned(), self.rows);
            let is_full = kept.len() >= MOST_STATEMENTS && !kept.contains_key(&key);
            if self.rows > Self::MOST_ROWS || is_full {
                return None;
            }

            let new = || (0, Rc::new(Statement::like(self.sql, execution.arguments)));
            let (runs, statement) = kept.entry(key).or_insert_with(new);
            *runs += 1;
            (*runs > UNPREPARED_RUNS).then(|| statement.clone())
        })
    }
}

impl Query for Repeated<'_> {
    fn is_pinned(&self) -> bool {
        self.is_pinned
    }

    fn submit(&self, execution: &Execution) -> i32 {
        match self.kept_statement(execution) {
            Some(statement) => statement.as_ref().submit(execution),
            None => Uncached(self.sql).submit(execution),
        }
    }
}

/// Runs `work`, and then frees the plans of its [`Repeated`] queries, also after an error.
pub fn keeping_plans<T>(work: impl FnOnce() -> T) -> T {
    // A trigger of an enclosing call may have started this one.
    let enclosing = KEPT.replace(Some(KeptPlans::default()));
    let _restore = DropGuard::new(enclosing, |plans| KEPT.set(plans));
    work()
}
