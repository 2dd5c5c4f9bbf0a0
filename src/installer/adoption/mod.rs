//! Judges the application's existing objects before an installation, and adopts its tables.

pub mod addresses;
pub mod adopt;
pub mod clashes;
pub mod dangers;
pub mod finding;
pub mod obstacles;
pub mod open_columns;
pub mod plan;
pub mod shapes;
pub mod superseded;
pub mod table_access;
pub mod usage;
