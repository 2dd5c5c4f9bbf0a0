//! The cause of a problem. Code decides by the variant, and the sentence is written last.

use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::unpinned::Unpinned;
use std::fmt;

#[derive(Clone, PartialEq)]
pub struct TriggerName {
    pub table: Name,
    pub name: String,
}

#[derive(Clone, PartialEq)]
pub enum Cause {
    DisabledTrigger(TriggerName),
    MissingTrigger(TriggerName),
    /// The partition has none of the attachment's triggers.
    BarePartition(Name),
    /// A trigger of the application fails under the engine's search path.
    Unpinned(Unpinned),
    /// A flaw of the application's table or view, and the statement that ends it.
    Flaw {
        sentence: String,
        remedy: String,
    },
    /// A guess, which `status()` reports as a warning and not as an error.
    Doubt(String),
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

    /// Returns the statement that ends this cause, whichever engine reports it.
    pub fn remedy(&self) -> Option<&str> {
        match self {
            Cause::Unpinned(trigger) => Some(&trigger.remedy),
            Cause::Flaw { remedy, .. } => Some(remedy),
            _ => None,
        }
    }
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
            Cause::BarePartition(name) => {
                write!(out, "partition {name} has no triggers of its own")
            }
            Cause::Unpinned(trigger) => trigger.fmt(out),
            Cause::Flaw { sentence, remedy } => write!(out, "{sentence}: {remedy}"),
            Cause::Doubt(sentence) | Cause::Other(sentence) => out.write_str(sentence),
        }
    }
}

/// Returns the sentences in one line, if there are any.
pub fn line(causes: &[Cause]) -> Option<String> {
    causes
        .iter()
        .map(Cause::to_string)
        .reduce(|all, one| format!("{all}; {one}"))
}
