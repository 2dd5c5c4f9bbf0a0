//! A row of `status`.

use crate::pg::catalog::{self, Query};
use pgrx::AnyNumeric;
use pgrx::datum::DatumWithOid;

/// The column `level`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Severity {
    Ok,
    Warn,
    Error,
}

impl Severity {
    pub fn name(self) -> &'static str {
        match self {
            Severity::Ok => "ok",
            Severity::Warn => "warn",
            Severity::Error => "error",
        }
    }

    /// Reads the level that a query returned. An unknown level counts as an error.
    fn parse(name: Option<&str>) -> Severity {
        match name {
            Some("ok") => Severity::Ok,
            Some("warn") => Severity::Warn,
            _ => Severity::Error,
        }
    }
}

pub struct Row {
    pub check: String,
    pub object: Option<String>,
    pub level: Severity,
    pub value: Option<AnyNumeric>,
    pub unit: Option<String>,
    pub detail: Option<String>,
    pub hint: Option<String>,
}

impl Row {
    /// Returns a row without a value and a hint.
    pub fn new(level: Severity, check: &str, object: String, detail: String) -> Row {
        Row {
            check: check.to_owned(),
            object: Some(object),
            level,
            value: None,
            unit: None,
            detail: Some(detail),
            hint: None,
        }
    }

    pub fn warning(check: &str, object: String, detail: String) -> Row {
        Row::new(Severity::Warn, check, object, detail)
    }

    pub fn with_value(mut self, value: impl Into<AnyNumeric>, unit: &str) -> Row {
        self.value = Some(value.into());
        self.unit = Some(unit.to_owned());
        self
    }

    pub fn with_hint(mut self, hint: impl Into<Option<String>>) -> Row {
        self.hint = hint.into();
        self
    }
}

/// Runs a query that has the columns of `status`.
pub fn query(check: impl Query, arguments: &[DatumWithOid]) -> Vec<Row> {
    catalog::rows(check, arguments, |row| {
        Ok(Row {
            check: row.get(1)?.unwrap_or_default(),
            object: row.get(2)?,
            level: Severity::parse(row.get::<String>(3)?.as_deref()),
            value: row.get(4)?,
            unit: row.get(5)?,
            detail: row.get(6)?,
            hint: row.get(7)?,
        })
    })
}
