//! Generates the SQL that recomputes a rollup column or updates it incrementally.
//!
//! [`rollup_sql`] has the expressions for one rollup, and [`child_query`] the subquery that reads
//! one parent's child rows. They are combined into statements by [`group`] for a recount, by
//! [`changes`] for any number of changed rows, and by [`one_child`] for a single row.
//! [`extreme`] compares one row with a stored minimum or maximum, and [`indexes`] finds the child
//! table's indexes that these statements can use.

pub mod changes;
pub mod child_query;
pub mod extreme;
pub mod group;
pub mod indexes;
pub mod one_child;
pub mod rollup_sql;
