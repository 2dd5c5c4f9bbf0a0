//! Generates the SQL that recomputes a rollup column or updates it incrementally.

pub mod changes;
pub mod child_query;
pub mod group;
pub mod one_child;
pub mod rollup_sql;
