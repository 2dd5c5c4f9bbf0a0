//! Keeps an error in a benchmark's view, such as a failed cast of one person's answer, from failing
//! the application's writes. While the view cannot be read, nobody can tell who has withdrawn. So
//! readers get an error until a refresh succeeds, which starts no cooldown by itself.
//!
//! The state is a row of `<name>_withdrawn` whose `subject` is NULL, which hides everything, and
//! whose `kept` is NaN, which distinguishes it from the row of a TRUNCATE.

use super::PersonView;
use crate::engines::benchmark::objects::name::BenchmarkName;
use crate::error::{self, benchmark as errors};
use crate::pg::query;
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use pgrx::PgLogLevel;

/// Inserts the row even if there is one. A running refresh may delete that one without having seen
/// this transaction's writes.
const HIDE: &str = "INSERT INTO <withdrawn> (subject, kept) VALUES (NULL, '{NaN}')";
const FAILURES: &str = "FROM <withdrawn> WHERE subject IS NULL AND kept = '{NaN}'";

/// Reads the view as a refresh does, and so raises its error.
pub const READ_SOURCE: &str = "SELECT count(source) FROM <source> AS source";

pub fn hide_benchmark(name: &BenchmarkName) {
    query::execute(&name.sql(HIDE), &[]);
}

pub fn is_hidden(name: &BenchmarkName) -> bool {
    query::is_true(
        &name.sql(&format!("SELECT EXISTS (SELECT {FAILURES})")),
        &[],
    )
}

/// Raises 55000 while the benchmark is hidden, because a program could not tell an empty result
/// from a benchmark without groups.
pub fn require_readable(name: &BenchmarkName) {
    if is_hidden(name) {
        error::raise(errors::hidden_by_failure(&name.view()));
    }
}

/// Runs `refresh`, and returns whether it has succeeded. Over a view, a failure becomes a warning,
/// because an error would also roll back the row that hides the benchmark.
pub fn run_refresh(name: &BenchmarkName, refresh: impl FnOnce()) -> bool {
    if PersonView::of(name).is_none() {
        refresh();
        return true;
    }

    let Err(reason) = attempt_unless_locked(refresh) else {
        return true;
    };

    // Replace the earlier rows, so that they do not accumulate while the source is broken.
    query::execute(&name.sql(&format!("DELETE {FAILURES}")), &[]);
    hide_benchmark(name);
    errors::failed_refresh(&name.view(), &reason).report(PgLogLevel::WARNING);
    false
}
