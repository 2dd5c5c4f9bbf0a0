//! One thing that an installation would do, or be stopped by.

use crate::error;
use crate::installer::compare::describe::FactKey;
use pgrx::prelude::*;

#[derive(Clone, Copy, PartialEq)]
pub enum InstallEffect {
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

impl InstallEffect {
    pub fn name(self) -> &'static str {
        match self {
            InstallEffect::Stop(_) => "stop",
            InstallEffect::Warn => "warn",
            InstallEffect::Overwrite => "overwrite",
            InstallEffect::Omit => "omit",
            InstallEffect::Replace => "replace",
            InstallEffect::Add => "add",
        }
    }

    pub fn of(self, key: &FactKey, detail: String) -> InstallFinding {
        InstallFinding {
            effect: self,
            key: key.clone(),
            detail,
        }
    }
}

pub struct InstallFinding {
    pub effect: InstallEffect,
    pub key: FactKey,
    pub detail: String,
}

/// Raises one error that names all obstacles, if there are any.
pub fn refuse_obstacles(schema: &str, findings: &[InstallFinding]) {
    let obstacles = findings.iter().filter_map(|finding| match finding.effect {
        InstallEffect::Stop(code) => Some((code, finding.detail.as_str())),
        _ => None,
    });
    let (codes, details): (Vec<_>, Vec<_>) = obstacles.unzip();
    if let Some(code) = codes.first() {
        error::raise(error::module::obstacles(*code, schema, &details));
    }
}

pub fn warn(findings: &[InstallFinding]) {
    for finding in findings {
        if matches!(
            finding.effect,
            InstallEffect::Warn | InstallEffect::Overwrite
        ) {
            error::module::danger(&finding.detail).report(PgLogLevel::WARNING);
        }
    }
}
