//! Deletes accounts that were soft-deleted, one at a time.

use crate::error::{self, person as errors};
use crate::pg::catalog;
use crate::pg::context::with_settings;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Uncached};
use crate::pg::transaction::deferred::{Stage, finishing};
use crate::pg::transaction::subtransaction::{attempt, attempt_unless_locked, message};
use pgrx::Uuid;
use pgrx::prelude::*;

/// The lock keeps an account from being restored between this query and its deletion.
const NEXT: &str = "SELECT (SELECT id FROM auth.users WHERE deleted_at < $1 AND ($2 IS NULL OR id > $2) ORDER BY id LIMIT 1 FOR UPDATE)";

/// What happens if a deletion fails with a lock timeout or a deadlock.
#[derive(Clone, Copy)]
pub enum OnLockError {
    ReturnAsRefusal,
    Raise,
}

/// As [`delete_next`], but raises 55P03 if another transaction holds a lock for long. The timeout is
/// far below the default `deadlock_timeout`, so that PostgreSQL does not abort that transaction.
pub fn try_delete_next(
    cutoff: TimestampWithTimeZone,
    after: Option<Uuid>,
) -> Option<(Uuid, Option<String>)> {
    with_settings(&[(c"lock_timeout", "50ms")], || {
        delete_next(cutoff, after, OnLockError::Raise)
    })
}

/// Deletes the first due account behind `after`. Returns it, with the reason if it stays.
pub fn delete_next(
    cutoff: TimestampWithTimeZone,
    after: Option<Uuid>,
    on_lock_error: OnLockError,
) -> Option<(Uuid, Option<String>)> {
    let accounts =
        catalog::find("auth", "users").unwrap_or_else(|| error::raise(errors::no_accounts()));
    let caller = catalog::current_user();
    let owner = catalog::owner(&catalog::open(accounts));
    // The owner's triggers must not run with a superuser's rights.
    let role = if catalog::has_privileges_of(caller, owner) {
        owner
    } else {
        caller
    };
    // A deferred refusal would end the whole run at the commit.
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
