//! Reads and writes a trigger's one argument, a JSON text. With it a trigger describes itself, also in a dump.

use crate::error;
use crate::pg::{catalog, library};
use pgrx::PgTrigger;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// The text of a trigger's argument.
pub fn write(spec: &impl Serialize) -> String {
    serde_json::to_string(spec).expect("a spec consists of strings, numbers and lists")
}

/// Reads a trigger's arguments, or raises 39P01 with the name of the trigger.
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
