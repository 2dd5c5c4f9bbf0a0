//! One thing that an installation would do, or be stopped by.

use crate::error;
use crate::installer::compare::describe::FactKey;
use pgrx::prelude::*;

#[derive(Clone, Copy, PartialEq)]
pub enum Effect {
    /// An obstacle, with its SQLSTATE.
    Stop(PgSqlErrorCode),
    /// The installation passes, but the application may fail or leak afterwards.
    Warn,
    /// Stored values change.
    Overwrite,
    /// The module leaves out a policy or grant that would open the application's columns.
    Omit,
    Replace,
    Add,
}

impl Effect {
    pub fn name(self) -> &'static str {
        match self {
            Effect::Stop(_) => "stop",
            Effect::Warn => "warn",
            Effect::Overwrite => "overwrite",
            Effect::Omit => "omit",
            Effect::Replace => "replace",
            Effect::Add => "add",
        }
    }

    pub fn of(self, key: &FactKey, detail: String) -> Finding {
        Finding {
            effect: self,
            key: key.clone(),
            detail,
        }
    }
}

pub struct Finding {
    pub effect: Effect,
    pub key: FactKey,
    pub detail: String,
}

/// Raises one error that names all obstacles, if there are any.
pub fn refuse_obstacles(schema: &str, findings: &[Finding]) {
    let obstacles = findings.iter().filter_map(|finding| match finding.effect {
        Effect::Stop(code) => Some((code, finding.detail.as_str())),
        _ => None,
    });
    let (codes, details): (Vec<_>, Vec<_>) = obstacles.unzip();
    if let Some(code) = codes.first() {
        error::raise(error::module::obstacles(*code, schema, &details));
    }
}

pub fn warn(findings: &[Finding]) {
    for finding in findings {
        if matches!(finding.effect, Effect::Warn | Effect::Overwrite) {
            error::module::danger(&finding.detail).report(PgLogLevel::WARNING);
        }
    }
}
