//! A row of `plan_module()`: a change that installing a module would make, a warning, or an
//! *obstacle* that prevents the installation.

use crate::error;
use crate::installer::compare::describe::FactKey;
use pgrx::prelude::*;

#[derive(Clone, Copy, PartialEq)]
pub enum InstallEffect {
    /// The installation fails with this SQLSTATE, for example because rows violate a new
    /// constraint.
    Stop(PgSqlErrorCode),
    /// The installation succeeds, but may make the application's writes fail or expose its data.
    Warn,
    /// Stored values change, for example because an existing column becomes a counter.
    Overwrite,
    /// A policy or grant of the module is not created, because the table has columns of the
    /// application that clients must not reach.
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

/// Raises one error that lists all obstacles, if there are any. It has the first one's SQLSTATE.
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
