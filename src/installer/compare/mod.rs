//! Describes schemas as facts, and finds the differences between two descriptions.

pub mod comments;
pub mod describe;
pub mod difference;
pub mod facts;
pub mod kind;
pub mod rollup_list;
pub mod value_list;
pub mod wording;
