//! Reads what PostgreSQL has parsed: statements for the event triggers, and the expressions that users write.

pub mod aggregate_call;
pub mod clock;
pub mod column_origin;
pub mod constant;
pub mod ddl_command;
pub mod expression;
mod own_name;
pub mod parser;
pub mod tree;
pub mod trigger_command;
pub mod unindexed;
pub mod view_inputs;
