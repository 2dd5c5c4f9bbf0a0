//! Writes the SQL that computes figures and applies changes to them.

pub mod changes;
pub mod child_query;
pub mod figure;
pub mod group;
pub mod one_child;
