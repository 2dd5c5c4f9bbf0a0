//! The planning step of an undo.

pub mod column;
pub mod net_change;
pub mod plan;
pub mod target;
pub mod write;
