//! Describes a schema as a list of facts, and compares two such lists. A fact is one object, such as a column, policy
//! or grant, with its definition as PostgreSQL prints it.

pub mod comments;
pub mod describe;
pub mod difference;
pub mod facts;
pub mod kind;
pub mod rollup_list;
pub mod sql_names;
pub mod value_list;
