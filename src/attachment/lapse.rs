//! A rule that has ended, although no call ended it. `status()` warns of it, with the calls that end the warning.

use super::argument;
use crate::pg::catalog::{self, quote_literal};
use serde::Serialize;

pub struct Lapse {
    pub object: String,
    pub detail: String,
    /// The call that ends the warning.
    pub hint: String,
}

/// The start of a hint that leaves the choice to the owner. Run unchanged, the hint does nothing.
pub const CHOOSE: &str = "SELECT 'Run the calls of one comment.'";

/// Returns one alternative of a hint, as a comment on a line of its own. `calls` are statements without the last semicolon.
pub fn offer(case: &str, calls: &str) -> String {
    // A literal in a call must neither open nor close a comment. SQL joins two literals across a line break.
    let words = format!("{case}: {calls};")
        .replace("/*", "/'\n'*")
        .replace("*/", "*'\n'/");
    format!("\n/* {words} */")
}

/// Writes texts as an argument of a call.
pub fn text_array<'a>(texts: impl IntoIterator<Item = &'a String>) -> String {
    let texts: Vec<_> = texts.into_iter().cloned().collect();
    catalog::values::<String>("SELECT quote_literal($1::text)", &[texts.into()]).concat()
}

/// Writes a text or NULL as an argument of a call.
pub fn nullable(text: Option<&String>) -> String {
    text.map_or("NULL".to_owned(), |text| quote_literal(text))
}

/// Writes a JSON document as an argument of a call.
pub fn document(value: &impl Serialize) -> String {
    quote_literal(&argument::write(value))
}
