//! The checking step of an undo.

pub mod conflicts;
pub mod consent;
pub mod deleted;
pub mod erased;
pub mod keep_later;
pub mod keyless;
pub mod live_rows;
pub mod orphans;
