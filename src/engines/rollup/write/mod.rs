//! The triggers that update rollup columns when child or parent rows are written.
//!
//! [`child_triggers`] and [`new_parent`] collect the changed rows. [`levels`] chooses the order of
//! the parent tables, and [`target`] locks and updates the rows of each. [`single`] and
//! [`queue`] speed up single-row writes, and [`orphans`] locks the keys of missing parents. [`plan`]
//! caches a child table's rollups, and [`recount`] recomputes parents that cannot be updated
//! incrementally.

pub mod child_triggers;
pub mod levels;
pub mod new_parent;
pub mod orphans;
pub mod plan;
pub mod queue;
pub mod recount;
pub mod single;
pub mod target;
