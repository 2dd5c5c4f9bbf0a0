//! Calls to PostgreSQL's C functions. No other folder has `unsafe` code.
//!
//! Read [`catalog`], [`context`] and [`statement`] first: most engines use them.

pub mod advisory_lock;
pub mod aggregate;
pub mod arguments;
pub mod backtrace;
pub mod catalog;
pub mod claims;
pub mod column_default;
pub mod context;
pub mod expression;
#[cfg(any(test, feature = "pg_test"))]
pub mod heap;
pub mod invalidation;
pub mod keeper;
pub mod latest_snapshot;
pub mod operators;
pub mod parser;
pub mod record;
pub mod row;
pub mod side_table;
pub mod statement;
pub mod subtransaction;
pub mod table_lock;
pub mod transaction;
pub mod transition_tables;
pub mod trigger_cache;
pub mod triggers;
pub mod upkeep;
