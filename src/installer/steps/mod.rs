//! The steps with which an upgrade or a repair changes a schema that already has data.
//!
//! [`migration`] runs a release's SQL for changes that a comparison cannot find, such as a rename.
//! [`scope`] limits the other changes: it excludes the owner's [`own_changes`] and scans of large
//! tables. [`rollup_triggers`] changes counters without a recount. Backfills, recounts and
//! validations are left to [`catch_up`], after the commit.

pub mod catch_up;
pub mod migration;
pub mod own_changes;
pub mod rollup_triggers;
pub mod scope;
