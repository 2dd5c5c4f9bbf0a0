//! Erases personal values ([`erase`]) and prunes old entries ([`prune`]) in such a way that the log still verifies.
//! [`postponed`] stores the erasures that are deferred until a legal hold is lifted.
//! [`statistics`] replaces the planner's samples, which can contain erased values.

pub mod erase;
pub mod everywhere;
pub mod pack;
pub mod postponed;
pub mod prune;
pub mod statistics;
pub mod subjects;
