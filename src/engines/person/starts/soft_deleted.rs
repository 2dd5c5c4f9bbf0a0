//! Permanently deletes the accounts in `auth.users` whose `deleted_at` is before a cutoff, one at a
//! time.

use crate::error::{self, person as errors};
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Uncached};
use crate::pg::transaction::deferred::{Stage, finishing};
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked, message};
use pgrx::Uuid;
use pgrx::prelude::*;

/// FOR UPDATE prevents another session from clearing `deleted_at` between this query and the
/// DELETE.
const NEXT: &str = "SELECT (SELECT id FROM auth.users WHERE deleted_at < $1 AND ($2 IS NULL OR id > $2) ORDER BY id LIMIT 1 FOR UPDATE)";

/// Whether a lock timeout or deadlock in the DELETE is returned as the reason why the account
/// remains, or is raised as an error.
#[derive(Clone, Copy)]
pub enum OnLockError {
    ReturnAsRefusal,
    Raise,
}

/// Deletes the next account with [`delete_next`], but raises 55P03 after waiting 50 ms for a lock.
/// That is far below the default `deadlock_timeout`, so in a deadlock this call fails, and not the
/// application's transaction.
pub fn try_delete_next(
    cutoff: TimestampWithTimeZone,
    after: Option<Uuid>,
) -> Option<(Uuid, Option<String>)> {
    with_settings(&[(c"lock_timeout", "50ms")], || {
        delete_next(cutoff, after, OnLockError::Raise)
    })
}

/// Deletes the due account with the lowest id greater than `after`. Returns its id, with the reason
/// if it could not be deleted, or `None` if no account is due.
pub fn delete_next(
    cutoff: TimestampWithTimeZone,
    after: Option<Uuid>,
    on_lock_error: OnLockError,
) -> Option<(Uuid, Option<String>)> {
    let accounts =
        catalog::find("auth", "users").unwrap_or_else(|| error::raise(errors::no_accounts()));
    let caller = catalog::current_user();
    let owner = catalog::owner(&catalog::open(accounts));
    // Delete as the owner of `auth.users` if the caller has that role's privileges, so that the
    // owner's triggers never run as a calling superuser.
    let role = if catalog::has_privileges_of(caller, owner) {
        owner
    } else {
        caller
    };

    // Check deferred constraints at the DELETE, where a violation is caught for this one account.
    // At the commit, it would abort the whole run.
    query::execute_ddl("SET CONSTRAINTS ALL IMMEDIATE");
    as_owner(role, || {
        let account: Uuid = query::value(Uncached(NEXT), &[cutoff.into(), after.into()])?;
        let delete = "WITH gone AS (DELETE FROM auth.users WHERE id = $1 RETURNING 1) SELECT count(*) FROM gone";
        let delete = || query::value::<i64>(Uncached(delete), &[account.into()]);
        let outcome = finishing(Stage::Erasure, || match on_lock_error {
            OnLockError::ReturnAsRefusal => attempt(delete).map_err(|failure| message(&failure)),
            OnLockError::Raise => attempt_unless_locked(delete),
        });

        let refusal = match outcome {
            Ok(Some(0)) => Some("a trigger or a policy skipped the deletion".to_owned()),
            Ok(_) => None,
            Err(reason) => Some(reason),
        };
        Some((account, refusal))
    })
}
