//! Erases personal values from an audit log and prunes its old entries, in such a way that the log
//! still verifies.
//!
//! [`subjects`] finds the entries of a person or an audited row, and [`erase`] removes their
//! values. [`everywhere`] does that for one person in several logs. [`queue`] stores the
//! erasures that are not finished. [`statistics`] replaces the planner's samples, which can contain
//! erased values.
//!
//! [`prune`] deletes entries after their retention period, and [`pack`] compresses their hash
//! records.

pub mod erase;
pub mod everywhere;
pub mod pack;
pub mod prune;
pub mod queue;
pub mod statistics;
pub mod subjects;
