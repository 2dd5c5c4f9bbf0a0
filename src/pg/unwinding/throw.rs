//! Sends the extension's errors, warnings and notices through PostgreSQL's `ThrowErrorData`.
//!
//! pgrx's own reports lack the table, column and constraint. It also holds interrupts while it
//! sends a warning, so a backend whose client has stopped reading could not be terminated. The tests
//! are `a_refusal_names_its_column_rule_and_constraint` and
//! `a_backend_that_waits_to_send_a_warning_can_be_terminated`.

use crate::error::ErrorReport;
use crate::pg::utf8;
use pgrx::PgLogLevel;
use pgrx::pg_sys::{self, AsPgCStr};

/// The source file that each of the extension's own errors reports as its origin.
pub const FILE: &str = "throw.rs";

/// Sends a message, or unwinds if `level` is ERROR. A pending interrupt also raises an ERROR.
#[cold]
pub fn send(report: &ErrorReport, level: PgLogLevel) {
    // Value rules work in every encoding, so they have converted their names to UTF-8.
    let encode = |text: &str| match report.violation {
        Some(_) => utf8::to_server(text),
        None => text.as_pg_cstr(),
    };
    let mut error = pg_sys::ErrorData {
        elevel: level as i32,
        sqlerrcode: report.code as i32,
        filename: c"throw.rs".as_ptr(),
        funcname: c"community_core".as_ptr(),
        message: encode(&report.message),
        detail: report.detail().map(encode).unwrap_or_default(),
        hint: report.hint().map(encode).unwrap_or_default(),
        ..Default::default()
    };
    if let Some(violation) = &report.violation {
        error.schema_name = encode(&violation.schema);
        error.table_name = encode(&violation.table);
        error.column_name = encode(&violation.column);
        error.constraint_name = encode(&violation.constraint);
    }

    // SAFETY: ThrowErrorData keeps the pointers to the two static texts, and copies the others,
    // each of which is NULL or NUL-terminated. FreeErrorData is not used, because it would free
    // `error` itself.
    unsafe {
        pg_sys::ThrowErrorData(&mut error);
        for text in [error.message, error.detail, error.hint] {
            if !text.is_null() {
                pg_sys::pfree(text.cast());
            }
        }
    }
}
