//! The cause of a problem. Code decides by the variant, and the sentence is written last.

use super::fix::Fix;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::unpinned::PathWarning;
use std::fmt;

#[derive(Clone, PartialEq)]
pub struct TriggerName {
    pub table: RelationName,
    pub name: String,
}

/// A column that looks like a secret, and that the owner has neither excluded nor accepted.
#[derive(Clone, PartialEq)]
pub struct ExposedSecret {
    pub sentence: String,
    /// The qualified name.
    pub column: String,
    /// Either "the audit log" or "the export".
    pub target: &'static str,
    /// The name is only weak evidence, so `status()` reports a warning and not an error.
    pub is_uncertain: bool,
    pub fixes: Vec<Fix>,
}

#[derive(Clone, PartialEq)]
pub enum Cause {
    DisabledTrigger(TriggerName),
    MissingTrigger(TriggerName),
    /// The partition has none of the attachment's triggers.
    PartitionWithoutTriggers(RelationName),
    /// A trigger of the application fails under the engine's search path.
    Unpinned(PathWarning),
    /// A flaw of the application's table or view, and the statement that ends it.
    Flaw {
        sentence: String,
        remedy: String,
    },
    Secret(ExposedSecret),
    /// A cause without a remedy of its own, as a sentence.
    Other(String),
}

impl Cause {
    pub fn is_disabled_trigger(&self) -> bool {
        matches!(self, Cause::DisabledTrigger(_))
    }

    /// Returns the engine's trigger that does not fire.
    pub fn trigger(&self) -> Option<&TriggerName> {
        match self {
            Cause::DisabledTrigger(trigger) | Cause::MissingTrigger(trigger) => Some(trigger),
            _ => None,
        }
    }

    pub fn secret(&self) -> Option<&ExposedSecret> {
        match self {
            Cause::Secret(secret) => Some(secret),
            _ => None,
        }
    }

    pub fn is_uncertain_secret(&self) -> bool {
        self.secret().is_some_and(|secret| secret.is_uncertain)
    }
}

/// Returns the fixes that belong to the causes themselves, whichever check reports them.
pub fn fixes(causes: &[Cause]) -> Vec<Fix> {
    let own = causes.iter().flat_map(|cause| match cause {
        Cause::Unpinned(PathWarning { remedy, .. }) | Cause::Flaw { remedy, .. } => {
            vec![Fix::repair("to fix it", remedy)]
        }
        Cause::Secret(secret) => secret.fixes.clone(),
        Cause::DisabledTrigger(_)
        | Cause::MissingTrigger(_)
        | Cause::PartitionWithoutTriggers(_)
        | Cause::Other(_) => Vec::new(),
    });
    let mut distinct = Vec::new();
    for fix in own {
        if !distinct.contains(&fix) {
            distinct.push(fix);
        }
    }
    distinct
}

impl fmt::Display for Cause {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Cause::DisabledTrigger(TriggerName { table, name }) => {
                write!(out, "trigger {name} on {table} is disabled")
            }
            Cause::MissingTrigger(TriggerName { table, name }) => {
                write!(out, "trigger {name} on {table} is missing")
            }
            Cause::PartitionWithoutTriggers(name) => {
                write!(out, "partition {name} has no triggers of its own")
            }
            Cause::Unpinned(trigger) => trigger.fmt(out),
            Cause::Flaw { sentence, remedy } => write!(out, "{sentence}: {remedy}"),
            Cause::Secret(ExposedSecret { sentence, .. }) | Cause::Other(sentence) => {
                out.write_str(sentence)
            }
        }
    }
}

/// Returns the sentences in one line, if there are any.
pub fn describe_all(causes: &[Cause]) -> Option<String> {
    causes
        .iter()
        .map(Cause::to_string)
        .reduce(|all, one| format!("{all}; {one}"))
}
