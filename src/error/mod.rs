//! The errors that Rust code raises. Each has a SQLSTATE, a message, and a hint that says what to
//! do. Each feature has its own file, and the shared errors are here.
//!
//! A function such as [`not_owner`] only builds a report. The caller passes it to [`raise`], or
//! emits it as a warning or notice with `ErrorReport::report`.

use pgrx::prelude::*;

/// Defines a function that returns an `ErrorReport` for each entry of the form
/// `name(table: &str) SQLSTATE, "message", "hint";`. Both texts can use an argument as `{table}`.
///
/// With `quoting table` after the hint, the hint shows that argument as an SQL string literal:
/// `it's` becomes `'it''s'`.
macro_rules! errors {
    ($($(#[$doc:meta])* $name:ident($($argument:ident: $type:ty),*) $code:ident,
       $message:literal, $hint:literal $(quoting $($quoted:ident),+)?;)*) => {$(
        $(#[$doc])*
        #[cold]
        pub fn $name($($argument: $type),*) -> crate::error::ErrorReport {
            let hint = format!($hint $($(, $quoted = pgrx::spi::quote_literal($quoted))+)?);
            crate::error::report(pgrx::PgSqlErrorCode::$code, format!($message), hint)
        }
    )*};
}

pub mod attachment;
pub mod audit;
pub mod batch;
pub mod benchmark;
pub mod brackets;
pub mod ddl;
pub mod input;
pub mod linkup;
pub mod module;
pub mod pair;
pub mod person;
pub mod protect;
pub mod removal;
pub mod retention;
pub mod rollup;
pub mod spaces;
pub mod undo;

pub use crate::pg::unwinding::report::{ErrorReport, Violation};

/// Raises the report as an ERROR. A trigger must use this: the `Err` of a `#[pg_trigger]` loses
/// its SQLSTATE and hint.
#[cold]
pub fn raise(report: ErrorReport) -> ! {
    report.report(PgLogLevel::ERROR);
    unreachable!("an ERROR does not return")
}

#[inline(never)]
pub fn report(
    code: PgSqlErrorCode,
    message: impl Into<String>,
    hint: impl Into<String>,
) -> ErrorReport {
    ErrorReport::new(code, message).set_hint(hint)
}

errors! {
    removed_function(name: &str, hint: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "function community_core.{name} has been removed",
        "{hint}";
    not_owner(table: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "must be owner of table {table}",
        "Run this as the owner of {table} or as a superuser.";
    unknown_setting(name: &str, known: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "there is no setting \"{name}\"",
        "The settings are {known}.";
    misspelled_setting(name: &str, nearest: &str) ERRCODE_WARNING,
        "there is no setting \"{name}\", so its value has no effect",
        "Correct the name. The most similar setting is {nearest}.";
    invalid_condition(argument: &str, reason: &str) ERRCODE_SYNTAX_ERROR,
        "argument \"{argument}\" is not a condition: {reason}",
        "Write only what follows WHERE, as in {argument} => 'deleted_at IS NULL'.";
    frozen_time(argument: &str, word: &str) ERRCODE_INVALID_OBJECT_DEFINITION,
        "the literal \"{word}\" in argument \"{argument}\" would be stored as a fixed time, which does not advance",
        "Write an explicit date if you mean a fixed time. Otherwise use now() or current_date, or in a rollup a column that a scheduled job updates, such as is_expired.";
    fragile_distinct(type_name: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "IS DISTINCT FROM cannot use the = operator of type {type_name} in a stored expression",
        "Write (a = b) IS NOT TRUE for a IS DISTINCT FROM b, and add AND num_nonnulls(a, b) > 0 if both can be NULL. Negate the whole for IS NOT DISTINCT FROM.";
    fragile_nullif(type_name: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "NULLIF cannot use the = operator of type {type_name} in a stored expression",
        "Write CASE WHEN a = b THEN NULL ELSE a END for NULLIF(a, b).";
    fragile_case(type_name: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "CASE x WHEN cannot use the = operator of type {type_name} in a stored expression",
        "Write CASE WHEN x = y THEN for CASE x WHEN y THEN.";
    fragile_row(type_name: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "a row comparison cannot use the operators of type {type_name} in a stored expression",
        "Compare one column at a time, as in a < x OR a = x AND b < y for (a, b) < (x, y).";
    fragile_using(type_name: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "a join with USING or NATURAL cannot use the = operator of type {type_name} in a stored expression",
        "Join with ON a.x = b.x.";
    undefined_column(table: &str, column: &str) ERRCODE_UNDEFINED_COLUMN,
        "column \"{column}\" of table {table} does not exist",
        "Pass the name as \\d {table} lists it, with its capitals and without double quotes.";
    unquoted_column(reason: &str, quoted: &str) ERRCODE_UNDEFINED_COLUMN,
        "{reason}",
        "Write {quoted} with its double quotes, because PostgreSQL converts other names to lower case.";
    closed_cursor() ERRCODE_INVALID_CURSOR_STATE,
        "the cursor of a function of community_core was closed before its last row",
        "Call the function in FROM, which reads all rows at once.";
    retyped_own_column(table: &str, column: &str, wanted: &str) ERRCODE_DATATYPE_MISMATCH,
        "column \"{column}\" of table {table} must have type {wanted}",
        "Revert the change to this table, which the extension maintains.";
    not_a_table(name: &str) ERRCODE_WRONG_OBJECT_TYPE,
        "{name} is not a table",
        "Specify an ordinary or partitioned table.";
    unknown_consent_gate(name: &str, known: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "community_core.consent_gates names \"{name}\", which is not a consent category",
        "The categories are {known}.";
    rewritten_table(table: &str) ERRCODE_T_R_SERIALIZATION_FAILURE,
        "could not read table {table} because another transaction has rewritten it",
        "Run the transaction again.";
    undefined_relation(oid: u32) ERRCODE_UNDEFINED_TABLE,
        "there is no relation with OID {oid}",
        "Specify an existing table, for example 'public.posts'.";
    null_element() ERRCODE_NULL_VALUE_NOT_ALLOWED,
        "an array of names contains NULL",
        "Remove the NULL from the array.";
    not_an_expression(table: &str, sql: &str) ERRCODE_SYNTAX_ERROR,
        "\"{sql}\" is not a single expression over the columns of {table}",
        "Write it as after WHERE or SELECT, for example 'deleted_at IS NULL'.";
    forbidden_condition(oid: u32) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "there is no function with OID {oid} that you may call",
        "Grant EXECUTE on the function and USAGE on its schema.";
    not_a_condition(oid: u32) ERRCODE_INVALID_PARAMETER_VALUE,
        "the function with OID {oid} is not a condition on a uuid",
        "Specify a STABLE function that takes one uuid and returns boolean.";
    too_many_digits(limit: usize) ERRCODE_STRING_DATA_RIGHT_TRUNCATION,
        "the numbers in a jsonb argument have more than {limit} digits when they are written out",
        "Pass numbers with smaller exponents.";
    argument_too_large(size: usize, limit: usize, unit: &str) ERRCODE_STRING_DATA_RIGHT_TRUNCATION,
        "an argument has {size} {unit}, and the limit is {limit}",
        "Pass a shorter value.";
    out_of_memory(bytes: usize) ERRCODE_OUT_OF_MEMORY,
        "out of memory: the call may need {bytes} more bytes",
        "Pass less data to one call.";
    too_deep() ERRCODE_STATEMENT_TOO_COMPLEX,
        "a JSON document is nested deeper than 127 levels",
        "Pass a flatter document.";
    misplaced_trigger(table: &str) ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED,
        "table {table} has a community_core trigger without its transition table",
        "Drop the trigger, and repeat the call that configured its feature.";
    merge_moves_row(table: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "this MERGE moves a row to another partition of {table}, which rollups and recordings cannot follow",
        "Move the row with UPDATE.";
    endless_changes(table: &str) ERRCODE_STATEMENT_TOO_COMPLEX,
        "the changes to {table} keep causing further changes to it",
        "Remove the cycle from its rows or from its triggers.";
    altered_with_buffered_rows(table: &str) ERRCODE_OBJECT_IN_USE,
        "a column of {table} was altered while changes to its rows waited for the commit",
        "Write the rows and alter the table in separate transactions.";
    written_too_late(table: &str) ERRCODE_INVALID_TRANSACTION_TERMINATION,
        "table {table} was written after the deferred triggers, so its changes cannot be applied",
        "Move that write out of the code that runs during COMMIT.";
    invalid_trigger(trigger: &str, table: &str, reason: &str) ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED,
        "trigger {trigger} on {table} has invalid arguments: {reason}",
        "Drop the trigger, and repeat the call that configured its feature.";
    outside_aggregate() ERRCODE_FEATURE_NOT_SUPPORTED,
        "this function can only be called by its aggregate",
        "Call the aggregate instead.";
    set_not_accepted() ERRCODE_FEATURE_NOT_SUPPORTED,
        "a set-returning function was called in a context that cannot accept a set",
        "Call the function in a FROM clause.";
    unexpected_null(column: usize) ERRCODE_INTERNAL_ERROR,
        "column {column} of one of community_core's own queries is NULL",
        "Please report this as a bug of community_core.";
    null_argument(argument: &str) ERRCODE_NULL_VALUE_NOT_ALLOWED,
        "argument \"{argument}\" must not be NULL",
        "Pass a value for {argument}.";
}

/// Raises XX000 for an error of pgrx's SPI wrapper, such as reading a column as the wrong Rust
/// type. That indicates a bug in this extension.
#[cold]
pub fn spi(failure: pgrx::spi::Error) -> ! {
    raise(report(
        PgSqlErrorCode::ERRCODE_INTERNAL_ERROR,
        format!("community_core could not run one of its own queries: {failure}"),
        "Please report this as a bug of community_core.",
    ))
}

/// Returns the value of an SQL argument. If it is NULL, raises 22004 with the argument's name.
pub fn required<T>(argument: Option<T>, name: &str) -> T {
    argument.unwrap_or_else(|| raise(null_argument(name)))
}
