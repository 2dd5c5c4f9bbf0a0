//! Calls to PostgreSQL's C functions. No other folder has `unsafe` code.
//!
//! Read [`catalog`], [`context`] and [`statement`] first: most engines use them.

pub mod advisory_lock;
pub mod aggregate;
pub mod alter;
pub mod arguments;
pub mod backtrace;
pub mod catalog;
pub mod check;
pub mod claims;
pub mod column_default;
pub mod column_order;
pub mod constant;
pub mod context;
pub mod cursor;
pub mod ddl_command;
pub mod deadline;
pub mod direct_table;
pub mod expression;
#[cfg(any(test, feature = "pg_test"))]
pub mod heap;
pub mod invalidation;
pub mod jsonb_text;
pub mod keeper;
pub mod latest_snapshot;
pub mod limited;
pub mod lookup;
pub mod maintenance_lock;
pub mod memoized;
pub mod operators;
pub mod parser;
mod plan;
pub mod record;
pub mod refusal;
pub mod removal;
pub mod row;
pub mod sent_rows;
pub mod side_table;
pub mod spool;
pub mod statement;
pub mod subtransaction;
pub mod table_lock;
pub mod text_search;
pub mod transaction;
pub mod transition_tables;
pub mod tree;
pub mod trigger_cache;
pub mod trigger_command;
pub mod unpinned;
pub mod upkeep;
pub mod utf8;
pub mod value;
pub mod writer;
