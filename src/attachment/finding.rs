//! The result of a health check for one object, with the ways to fix it. `status()` and `doctor()` both print findings.

use super::cause::{Cause, TriggerName};
use super::fix::Fix;
use pgrx::AnyNumeric;

/// The column `level` of `status()`.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    #[default]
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
    pub fn parse(name: Option<&str>) -> Severity {
        match name {
            Some("ok") => Severity::Ok,
            Some("warn") => Severity::Warn,
            _ => Severity::Error,
        }
    }
}

#[derive(Clone, Default)]
pub struct Finding {
    pub object: String,
    pub level: Severity,
    /// A number in the unit that the list of checks declares.
    pub value: Option<AnyNumeric>,
    /// Programs may match this text, so a released wording never changes.
    pub detail: String,
    pub fixes: Vec<Fix>,
    /// The check met a lock or an error, and has no result for some objects.
    pub is_unchecked: bool,
    /// Replaces the title of the check in `doctor()`.
    pub heading: Option<String>,
    /// Replaces the object and the detail in `doctor()`.
    pub explanation: Option<String>,
    /// Replaces the advice in the last line of `doctor()`.
    pub closing: Option<&'static str>,
    /// `doctor()` prints these findings instead of this one. The list is empty if the parts of
    /// another finding already cover this one.
    pub parts: Option<Vec<Finding>>,
    /// The problems that the detail describes. With the next two fields, they identify findings about the same fault.
    pub causes: Vec<Cause>,
    /// The triggers that the fixes restore.
    pub triggers: Vec<TriggerName>,
    pub subject: Option<FindingSubject>,
}

/// An attachment, identified by the object that the check of its own feature reports.
#[derive(Clone)]
pub enum FindingSubject {
    Benchmark(String),
    Recording(String),
    Rollup(String),
}

impl Finding {
    /// Returns a finding with the value 1 and no fixes.
    pub fn new(level: Severity, object: impl ToString, detail: impl ToString) -> Finding {
        Finding {
            object: object.to_string(),
            level,
            value: Some(1.into()),
            detail: detail.to_string(),
            ..Finding::default()
        }
    }

    pub fn warning(object: impl ToString, detail: impl ToString) -> Finding {
        Finding::new(Severity::Warn, object, detail)
    }

    pub fn with_value(mut self, value: i64) -> Finding {
        self.value = Some(value.into());
        self
    }

    pub fn with_fix(self, fix: Fix) -> Finding {
        self.with_fixes([fix])
    }

    pub fn with_fixes(mut self, fixes: impl IntoIterator<Item = Fix>) -> Finding {
        self.fixes.extend(fixes);
        self
    }

    pub fn with_heading(mut self, heading: &str) -> Finding {
        self.heading = Some(heading.to_owned());
        self
    }

    pub fn with_explanation(mut self, explanation: impl ToString) -> Finding {
        self.explanation = Some(explanation.to_string());
        self
    }
}
