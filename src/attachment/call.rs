//! Decides whether a create call, such as `create_rollup()`, sets up a new feature or repeats a
//! stored one. A call computes this once, before it changes anything, and passes it down.
//!
//! A refusal or default that a later release has added applies only to a new feature. Otherwise an
//! owner could not repair a feature that an earlier release accepted.

use super::module_script;
use crate::pg::catalog::lookup;
use crate::pg::writer;
use pgrx::pg_sys::Oid;

#[derive(Clone, Copy, PartialEq)]
pub enum CallKind {
    /// The installer is running a module's script.
    Module,
    /// The table has the feature.
    Repeated,
    /// The feature has lost its triggers, perhaps because its table was replaced by a different one.
    Recreated,
    /// The feature is unknown, and the session has the settings of a dump.
    Restore,
    New,
}

impl CallKind {
    /// For a feature that searches for its earlier definition itself. Others use [`CallKind::of`].
    pub fn new(table: Oid, is_stored: impl FnOnce() -> bool) -> CallKind {
        if module_script::is_running() {
            CallKind::Module
        } else if is_stored() {
            CallKind::Repeated
        } else if lookup::owner(table).is_some_and(writer::is_restore) {
            CallKind::Restore
        } else {
            CallKind::New
        }
    }

    /// Checks whether the owner is defining the feature for the first time.
    pub fn is_first(self) -> bool {
        matches!(self, CallKind::New | CallKind::Restore)
    }
}
