//! The result of a health check for one object, with the ways to fix it. `status()` and `doctor()`
//! both print findings.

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
    /// The column `value` of `status()`, in the unit that `status/checks.rs` declares for the
    /// check.
    pub value: Option<AnyNumeric>,
    /// The column `detail` of `status()`. Programs may match this text, so a released wording never
    /// changes.
    pub detail: String,
    pub fixes: Vec<Fix>,
    /// This finding only says that the check hit a lock timeout or an error, and skipped some
    /// objects.
    pub is_unchecked: bool,
    /// Replaces the title of the check in `doctor()`.
    pub heading: Option<String>,
    /// If set, `doctor()` prints this instead of `<object>: <detail>`.
    pub explanation: Option<String>,
    /// If set, replaces "The runbook explains each \[check\]." in the summary of `doctor()`.
    pub closing: Option<&'static str>,
    /// If set, `doctor()` prints these findings instead of this one. To print three unaudited
    /// tables as one section, the first table's finding lists that section, and the others list
    /// nothing.
    pub parts: Option<Vec<Finding>>,
    /// The problems that `detail` describes, such as a disabled trigger. `status/remedy.rs`
    /// compares them to give two findings about the same problem the same fixes.
    pub causes: Vec<Cause>,
    /// The missing or disabled triggers that `fixes` restore.
    pub triggers: Vec<TriggerName>,
    pub subject: Option<FindingSubject>,
}

/// The benchmark, audited table or rollup column that a finding of the general check `attachment`
/// is about. The name equals the `object` of the feature's own check, such as `counter_problem`, so
/// that the two findings can be matched.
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
