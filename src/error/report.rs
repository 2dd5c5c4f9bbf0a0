//! The contents of an error, a warning or a notice.

use crate::pg::unwinding::throw;
use pgrx::{PgLogLevel, PgSqlErrorCode};

#[derive(Debug)]
pub struct ErrorReport {
    pub code: PgSqlErrorCode,
    pub message: String,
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
        throw::send(&self, level);
    }
}
