//! Implements the calls that change the personal data map.
//!
//! [`people`] stores a table of people, and [`declare`] a column that links rows to them. [`answer`]
//! turns the one-word answers of `declare_rows` into such declarations, and [`column_answer`] has
//! the answers for a column that is no key. [`migrations`] detects DDL that removes a link.
//! [`plain`] has the answers that `declare_people` stores, and `exclusions` makes exclusions last.

pub mod answer;
pub mod column_answer;
pub mod declare;
mod exclusions;
pub mod migrations;
pub mod people;
pub mod plain;
