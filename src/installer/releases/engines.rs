//! Runs the one-time steps of features (*engines*), such as benchmarks, before those of the modules.

use super::{v0_6_0, v0_14_0, v0_15_0};
use crate::engines::benchmark::setup::views;
use crate::installer::steps::migration;
use crate::pg::catalog;
use crate::pg::owner_rights::as_owner;
use crate::pg::query;
use pgrx::pg_sys::{LOCKMODE, Oid};

/// Runs the features' steps on all tables whose owner's privileges the current user has, if that
/// owner has been granted the use of the extension.
pub fn migrate() {
    // Record each audit log's column names and types in its hash chain. A step would run as the
    // log's owner, who may lack EXECUTE on this newer function, so call it as the current user.
    let may_seal = "SELECT has_function_privilege(to_regprocedure('community_core.seal_audit_shape(regclass)'), 'EXECUTE')";
    if query::is_true(may_seal, &[]) {
        query::execute_ddl("SELECT community_core.seal_audit_shape()");
    }

    change_definitions();
    v0_6_0::apply_missed_withdrawals();
}

pub fn locks() -> Vec<(Oid, LOCKMODE)> {
    migration::locks_of(change_definitions)
}

fn change_definitions() {
    migration::run_steps_of_engines();
    as_owner(catalog::current_user(), || {
        views::secure_all_sources();
        v0_14_0::empty_misread_views();
        v0_15_0::migrate_benchmarks();
    });
}
