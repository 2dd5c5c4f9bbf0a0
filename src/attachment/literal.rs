//! Writes values as SQL literals, for the calls that hints offer.

use super::argument;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use serde::Serialize;

/// Writes texts as an argument of a call.
pub fn text_array<'a>(texts: impl IntoIterator<Item = &'a String>) -> String {
    let texts: Vec<_> = texts.into_iter().cloned().collect();
    query::values::<String>("SELECT quote_literal($1::text)", &[texts.into()]).concat()
}

/// Writes a text or NULL as an argument of a call.
pub fn nullable(text: Option<&String>) -> String {
    text.map_or("NULL".to_owned(), |text| quote_literal(text))
}

/// Writes a JSON document as an argument of a call.
pub fn document(value: &impl Serialize) -> String {
    quote_literal(&argument::write(value))
}
