//! A row of `status`.

use crate::attachment::cause::{Cause, TriggerName};
use crate::pg::catalog::lookup::Name;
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
    /// The problems that the detail describes. This field and the next ones serve `remedy.rs`, and are no columns.
    pub causes: Vec<Cause>,
    /// The triggers that the hint brings back.
    pub triggers: Vec<TriggerName>,
    pub subject: Option<Subject>,
}

/// An attachment, by the object that its engine's own check has for it.
pub enum Subject {
    Recording(String),
    Rollup(String),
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
            causes: Vec::new(),
            triggers: Vec::new(),
            subject: None,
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

/// Runs a query that has the columns of `status`. An eighth column may list triggers, each as an array of schema, table and name.
pub fn query(check: impl Query, arguments: &[DatumWithOid]) -> Vec<Row> {
    catalog::rows(check, arguments, |row| {
        let names: Vec<String> = match row.columns() {
            8 => row.get(8)?.unwrap_or_default(),
            _ => Vec::new(),
        };
        let triggers = names.chunks_exact(3).map(|name| TriggerName {
            table: Name::new(&name[0], &name[1]),
            name: name[2].clone(),
        });
        Ok(Row {
            check: row.get(1)?.unwrap_or_default(),
            object: row.get(2)?,
            level: Severity::parse(row.get::<String>(3)?.as_deref()),
            value: row.get(4)?,
            unit: row.get(5)?,
            detail: row.get(6)?,
            hint: row.get(7)?,
            causes: Vec::new(),
            triggers: triggers.collect(),
            subject: None,
        })
    })
}
