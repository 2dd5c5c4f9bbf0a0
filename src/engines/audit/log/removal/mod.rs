//! Erases personal values from an audit log and prunes its old entries, in such a way that the log
//! still verifies.
//!
//! [`subjects`] finds the entries of a person or an audited row, and [`erase`] removes their
//! values. [`everywhere`] does that for one person in several logs. [`postponed`] stores the
//! erasures that are deferred until a legal hold is lifted, and [`waiting`] those that the option
//! `erase_after` delays. [`statistics`] replaces the planner's samples, which can contain erased
//! values.
//!
//! [`prune`] deletes entries after their retention period, and [`pack`] compresses their hash
//! records.

pub mod erase;
pub mod everywhere;
pub mod pack;
pub mod postponed;
pub mod prune;
pub mod statistics;
pub mod subjects;
pub mod waiting;
