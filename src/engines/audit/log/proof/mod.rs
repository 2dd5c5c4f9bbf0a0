//! Verifies a log, and writes the checkpoints and exports that an auditor keeps.

pub mod chain;
pub mod checkpoint;
pub mod entries;
pub mod export;
pub mod fault;
pub mod pruned_ranges;
pub mod scope;
pub mod verify;

#[cfg(test)]
mod properties;
