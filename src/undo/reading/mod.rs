//! Reads the audit log.
//!
//! [`entries`] loads the log's rows for a transaction.
//! [`log_tables`] translates their values to the current
//! column names. [`later_entries`] searches for the changes of other transactions, and
//! [`responsible`] finds the entries that a revert reports as being in its way.
//! [`waiting_entries`] finds those that count as erased, because their person was deleted.
//! A revert can start from an [`entry_list`], and keeps small transactions in an [`entry_cache`].
//! [`undo_calls`] recognizes the entries of earlier undos.
//! At the end of a call, [`used_entries`] detects a concurrent erasure.

pub mod activity;
pub mod already_undone;
pub mod entries;
pub mod entry_cache;
pub mod entry_list;
pub mod later_entries;
pub mod log_tables;
pub mod responsible;
pub mod undo_calls;
pub mod used_entries;
pub mod waiting_entries;
