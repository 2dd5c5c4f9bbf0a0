//! Formats values as SQL literals, for the statements that hints suggest.

use super::argument;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use serde::Serialize;

/// Returns an array literal, such as `'{email,phone}'`.
pub fn text_array<'a>(texts: impl IntoIterator<Item = &'a String>) -> String {
    let texts: Vec<_> = texts.into_iter().cloned().collect();
    query::values::<String>("SELECT quote_literal($1::text)", &[texts.into()]).concat()
}

pub fn nullable(text: Option<&String>) -> String {
    text.map_or("NULL".to_owned(), |text| quote_literal(text))
}

/// Returns the value's JSON as a string literal.
pub fn document(value: &impl Serialize) -> String {
    quote_literal(&argument::write(value))
}
