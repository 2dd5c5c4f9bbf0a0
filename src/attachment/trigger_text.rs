//! Reads and writes a trigger of the extension as `pg_get_triggerdef` prints it. The registry of modules stores that text.

use super::feature::FeatureSpec;
use serde::de::DeserializeOwned;

const CALL: &str = " EXECUTE FUNCTION community_core.";

#[derive(Clone, Copy)]
pub struct TriggerText<'a> {
    /// The events, the table and the condition.
    pub head: &'a str,
    pub function: &'a str,
    /// The argument as an SQL literal. It is empty if the trigger has none.
    pub literal: &'a str,
}

impl<'a> TriggerText<'a> {
    /// Returns `None` unless the trigger calls the extension.
    pub fn parse(definition: &'a str) -> Option<TriggerText<'a>> {
        let (head, call) = definition.split_once(CALL)?;
        let (function, literal) = call.strip_suffix(')')?.split_once('(')?;
        Some(TriggerText {
            head,
            function,
            literal,
        })
    }

    /// Returns the argument, if the trigger is one of this kind.
    pub fn spec<K: FeatureSpec + DeserializeOwned>(self) -> Option<K> {
        self.argument(K::engine().functions)
    }

    /// Returns the argument, if the trigger calls one of the functions. Unit tests cannot link an engine, so their code calls this.
    pub fn argument<T: DeserializeOwned>(self, functions: &[&str]) -> Option<T> {
        if !functions.contains(&self.function) {
            return None;
        }
        let quoted = self.literal.strip_prefix('\'')?.strip_suffix('\'')?;
        serde_json::from_str(&quoted.replace("''", "'")).ok()
    }

    /// Returns the definition with another argument.
    pub fn with(self, spec: &dyn FeatureSpec) -> String {
        let quoted = spec.text().replace('\'', "''");
        format!("{}{CALL}{}('{quoted}')", self.head, self.function)
    }
}
