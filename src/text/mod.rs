//! String functions that need no PostgreSQL server.
//!
//! - [`fold`] and [`word_boundaries`] define when two spellings are equal, and where a word ends.
//! - [`clean`], [`phone`] and [`link`] normalize and check input for value rules.
//! - [`terms`], [`query`] and [`excerpt`] prepare documents, queries and results for search.
//! - [`redact`] removes a person's identifiers from a text.
//! - [`words`] has the lists of words for all guesses by name.
//! - [`secret`] guesses from a column's name whether it stores a password or token.
//! - [`table_name`] recognizes a table in the name of its model, and [`generic_key`] the columns of
//!   Django's generic foreign key.
//! - [`json`] parses users' documents, [`template`] fills placeholders in SQL, and [`sql_layout`]
//!   wraps it for a terminal.

pub mod clean;
pub mod excerpt;
pub mod fold;
pub mod generic_key;
pub mod json;
pub mod link;
pub mod literals;
pub mod phone;
pub mod query;
pub mod redact;
pub mod secret;
pub mod sql_layout;
pub mod table_name;
pub mod template;
pub mod terms;
pub mod word_boundaries;
pub mod words;

#[cfg(test)]
mod properties;
