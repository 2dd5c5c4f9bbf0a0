//! Reads and changes rows and their values: those of row triggers, of transition tables and of
//! query results.
//!
//! Row triggers use [`row`], and statement triggers [`changed_rows`] or [`sent_rows`].
//! [`transition_tables`], [`row_set`] and [`argument_rows`] make rows readable in SQL.
//! [`moved_rows`], [`partition_move`], [`referential_action`], [`reused_key`], [`unique_conflict`]
//! and [`upsert`] detect situations that PostgreSQL does not report to a trigger. Most other files
//! convert or measure values.

pub mod argument_rows;
pub mod array;
pub mod changed_rows;
pub mod check;
pub mod column_default;
pub mod column_order;
pub mod conflict_target;
pub mod jsonb_argument;
pub mod jsonb_extent;
pub mod jsonb_format;
pub mod jsonb_text;
pub mod materialized;
pub mod moved_rows;
pub mod partition_move;
pub mod record_jsonb;
pub mod referential_action;
pub mod reused_key;
pub mod row;
pub mod row_set;
pub mod row_trigger;
pub mod sent_rows;
pub mod spool;
pub mod stored_jsonb;
pub mod text_array;
pub mod transition_tables;
pub mod typed_datum;
pub mod unique_conflict;
pub mod upsert;
pub mod value;
pub(super) mod varlena_bytes;
