//! Upgrades installed modules to this release, with short locks and preserving the owner's changes.
//!
//! [`upgrade`] first plans each module. It then acquires the plans' [`locks`] within one
//! [`lock_budget`], runs the release's migration steps and applies the plans. [`last_indexes`] may
//! build new indexes at the end. [`old_sessions`] warns of sessions that must reconnect.

pub mod last_indexes;
pub mod lock_budget;
pub mod locks;
pub mod old_sessions;
pub mod upgrade;
