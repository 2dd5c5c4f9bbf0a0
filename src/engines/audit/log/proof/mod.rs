//! Verifies an audit log, and writes the checkpoints and exports that an auditor keeps.
//!
//! [`verify`] runs three checks on the hash chains that [`scope`] selects. [`entries`] compares
//! each log row with its hash record (seal), [`chain`] checks the links between seals, and
//! [`pruned_ranges`] checks that no rows were pruned too early. Each failure is a [`fault`].
//!
//! A log that was rewritten with all its hashes passes these checks. [`checkpoint`] detects that
//! with hashes that were stored outside the database, and [`export`] lets an auditor verify the log
//! on another machine.

pub mod chain;
pub mod checkpoint;
pub mod entries;
pub mod export;
mod export_line;
pub mod fault;
pub mod pruned_ranges;
pub mod scope;
pub mod verify;

#[cfg(test)]
mod properties;
