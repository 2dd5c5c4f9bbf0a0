//! The triggers that update rollup columns when child or parent rows are written. The parent module describes the steps.

pub mod child_triggers;
pub mod extreme;
pub mod levels;
pub mod new_parent;
pub mod orphans;
pub mod queue;
pub mod single;
pub mod target;
