//! Reads and writes a trigger's only argument: a JSON text with the configuration of its feature,
//! such as the columns of a rollup. A dump includes it as part of CREATE TRIGGER.

use crate::error;
use crate::pg::{catalog, library};
use pgrx::PgTrigger;
use serde::Serialize;
use serde::de::DeserializeOwned;

pub fn write(spec: &impl Serialize) -> String {
    serde_json::to_string(spec).expect("a spec consists of strings, numbers and lists")
}

/// Parses the first of a trigger's arguments. Raises 39P01 if it is missing or invalid.
pub fn read<T: DeserializeOwned>(trigger: &str, table: &str, arguments: &[String]) -> T {
    let text = arguments.first().map_or("", String::as_str);
    serde_json::from_str(text).unwrap_or_else(|failure| {
        error::raise(library::with_version_hint(error::invalid_trigger(
            trigger,
            table,
            &failure.to_string(),
        )))
    })
}

/// Reads the argument of the trigger that fired.
pub fn of<T: DeserializeOwned>(trigger: &PgTrigger) -> T {
    let table = catalog::qualified_name(&catalog::trigger_identity(trigger).relation);
    let arguments = trigger.extra_args().unwrap_or_default();
    read(trigger.name().unwrap_or_default(), &table, &arguments)
}
