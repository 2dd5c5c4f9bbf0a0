//! Finds out whether the result of an undo may differ from the earlier data. The caller must then
//! confirm an item such as `inexact public.albums`.
//!
//! - Before the writes, [`values`] finds lost secrets and large objects, and [`migrations`] finds
//!   backfills and foreign keys with another parent table. Planning has already found the dropped
//!   columns, and the values that the log has only as hashes.
//! - After the writes, [`read_back`], [`own_entries`], [`unaudited_writes`] and [`triggers`] find
//!   what the application's triggers have changed, or may change at the commit.
//! - At the end of the call, [`children`] finds the unaudited tables below the restored rows,
//!   [`other_entries`] finds the changes that the log lacks, and [`repeated_changes`] and
//!   [`coincidences`] find the later changes that comparing values cannot reveal.

pub mod children;
pub mod coincidences;
pub mod migrations;
pub mod other_entries;
mod own_entries;
pub mod read_back;
pub mod repeated_changes;
pub mod triggers;
pub mod unaudited_writes;
pub mod values;
