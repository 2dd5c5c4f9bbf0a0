//! Keeps the figures right while children and parents are written.

pub mod child_triggers;
pub mod extreme;
pub mod levels;
pub mod new_parent;
pub mod orphans;
pub mod queue;
pub mod single;
pub mod target;
