//! Deletes accounts that were soft-deleted, one at a time.

use crate::error::{self, person as errors};
use crate::pg::catalog;
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Uncached};
use crate::pg::transaction::deferred::{Stage, finishing};
use crate::pg::transaction::subtransaction::{attempt, message};
use pgrx::Uuid;
use pgrx::prelude::*;

/// The lock keeps an account from being restored between this query and its deletion.
const NEXT: &str = "SELECT (SELECT id FROM auth.users WHERE deleted_at < $1 AND ($2 IS NULL OR id > $2) ORDER BY id LIMIT 1 FOR UPDATE)";

/// Deletes the first due account behind `after`. Returns it, with the reason if it stays.
pub fn delete_next(
    cutoff: TimestampWithTimeZone,
    after: Option<Uuid>,
) -> Option<(Uuid, Option<String>)> {
    let accounts =
        catalog::find("auth", "users").unwrap_or_else(|| error::raise(errors::no_accounts()));
    let (caller, owner) = (
        catalog::current_user(),
        catalog::owner(&catalog::open(accounts)),
    );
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
        let refusal = match finishing(Stage::Erasure, || attempt(delete)) {
            Ok(Some(0)) => Some("a trigger or a policy skipped the deletion".to_owned()),
            Ok(_) => None,
            Err(failure) => Some(message(&failure)),
        };
        Some((account, refusal))
    })
}
