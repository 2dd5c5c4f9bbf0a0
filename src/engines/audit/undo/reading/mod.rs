//! The reading step of an undo.

pub mod already_undone;
pub mod entries;
pub mod later_entries;
pub mod log_tables;
pub mod packed_row;
