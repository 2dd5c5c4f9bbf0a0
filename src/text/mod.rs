//! Pure text functions, free of PostgreSQL.

pub mod clean;
pub mod excerpt;
pub mod fold;
pub mod json;
pub mod link;
pub mod phone;
pub mod query;
pub mod redact;
pub mod secret;
pub mod sql_layout;
pub mod template;
pub mod terms;
pub mod words;

#[cfg(test)]
mod properties;
