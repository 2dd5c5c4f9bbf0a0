//! Brings installed modules to this release, under short locks and without touching the owner's changes.

pub mod catch_up;
pub mod last_indexes;
pub mod lock_budget;
pub mod locks;
pub mod migration;
pub mod old_sessions;
pub mod own_changes;
pub mod rollup_triggers;
pub mod scope;
pub mod upgrade;
