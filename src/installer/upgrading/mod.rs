//! Upgrades installed modules to this release, with short locks and preserving the owner's changes.
//!
//! [`upgrade`] first plans each module within a [`scope`], which excludes the owner's
//! [`own_changes`] and scans of large tables. It then acquires the plans' [`locks`] within one
//! [`lock_budget`], runs the [`migration`] steps and applies the plans. [`rollup_triggers`] changes
//! counters without a recount, and [`last_indexes`] may build new indexes at the end. Backfills,
//! recounts and validations are left to [`catch_up`], after the commit. [`old_sessions`] warns of
//! sessions that must reconnect, and [`missing_consents`] refuses an upgrade that would cancel
//! meetings in linkup.

pub mod catch_up;
pub mod last_indexes;
pub mod lock_budget;
pub mod locks;
pub mod migration;
pub mod missing_consents;
pub mod old_sessions;
pub mod own_changes;
pub mod rollup_triggers;
pub mod scope;
pub mod upgrade;
