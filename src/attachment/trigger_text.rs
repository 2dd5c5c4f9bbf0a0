//! Parses and edits a trigger of the extension as `pg_get_triggerdef` prints it. The installer
//! stores that text in `community_state.module_object`.

use super::feature::FeatureSpec;
use serde::de::DeserializeOwned;

const CALL: &str = " EXECUTE FUNCTION community_core.";

#[derive(Clone, Copy)]
pub struct TriggerText<'a> {
    /// Everything before EXECUTE FUNCTION, such as the events and the table.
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

    /// Returns the parsed argument, if the trigger belongs to feature `K`.
    pub fn spec<K: FeatureSpec + DeserializeOwned>(self) -> Option<K> {
        self.argument(K::engine().functions)
    }

    /// Returns the parsed argument, if the trigger calls one of `functions`. Code with unit tests
    /// uses this instead of [`TriggerText::spec`], because `K::engine()` cannot be linked without
    /// PostgreSQL.
    pub fn argument<T: DeserializeOwned>(self, functions: &[&str]) -> Option<T> {
        if !functions.contains(&self.function) {
            return None;
        }
        self.any_argument()
    }

    pub fn any_argument<T: DeserializeOwned>(self) -> Option<T> {
        let quoted = self.literal.strip_prefix('\'')?.strip_suffix('\'')?;
        serde_json::from_str(&quoted.replace("''", "'")).ok()
    }

    /// Returns the trigger's definition with `spec` as its argument.
    pub fn with(self, spec: &dyn FeatureSpec) -> String {
        let quoted = spec.text().replace('\'', "''");
        format!("{}{CALL}{}('{quoted}')", self.head, self.function)
    }
}
