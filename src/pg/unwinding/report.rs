//! Sends the extension's errors, warnings and notices through PostgreSQL's `ThrowErrorData`.
//!
//! pgrx's own reports lack the table, column and constraint. It also holds interrupts while it
//! sends a warning, so a backend whose client has stopped reading could not be terminated. The tests
//! are `a_refusal_names_its_column_rule_and_constraint` and
//! `a_backend_that_waits_to_send_a_warning_can_be_terminated`.

use crate::pg::utf8;
use pgrx::pg_sys::{self, AsPgCStr};
use pgrx::{PgLogLevel, PgSqlErrorCode};

/// The source file that each of the extension's own errors reports as its origin.
pub const FILE: &str = "report.rs";

#[derive(Debug)]
pub struct ErrorReport {
    code: PgSqlErrorCode,
    message: String,
    detail: Option<String>,
    hint: Option<String>,
    pub violation: Option<Violation>,
}

/// The names by which a client recognizes a violated constraint.
#[derive(Debug)]
pub struct Violation {
    pub schema: String,
    pub table: String,
    pub column: String,
    pub constraint: String,
}

impl ErrorReport {
    pub fn new(code: PgSqlErrorCode, message: impl Into<String>) -> ErrorReport {
        ErrorReport {
            code,
            message: message.into(),
            detail: None,
            hint: None,
            violation: None,
        }
    }

    pub fn set_detail(mut self, detail: impl Into<String>) -> ErrorReport {
        self.detail = Some(detail.into());
        self
    }

    pub fn set_hint(mut self, hint: impl Into<String>) -> ErrorReport {
        self.hint = Some(hint.into());
        self
    }

    pub fn message(&self) -> &str {
        &self.message
    }

    pub fn detail(&self) -> Option<&str> {
        self.detail.as_deref()
    }

    pub fn hint(&self) -> Option<&str> {
        self.hint.as_deref()
    }

    /// Sends the report to the client and the server's log. An ERROR does not return.
    pub fn report(self, level: PgLogLevel) {
        send(&self, level);
    }
}

/// Sends a message, or unwinds if `level` is ERROR. A pending interrupt also raises an ERROR.
#[cold]
fn send(report: &ErrorReport, level: PgLogLevel) {
    // Value rules work in every encoding, so they have converted their names to UTF-8.
    let encode = |text: &str| match report.violation {
        Some(_) => utf8::to_server(text),
        None => text.as_pg_cstr(),
    };
    let mut error = pg_sys::ErrorData {
        elevel: level as i32,
        sqlerrcode: report.code as i32,
        filename: c"report.rs".as_ptr(),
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
