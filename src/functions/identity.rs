//! SQL functions that return the caller of a request, from the setting `request.jwt.claims`. A
//! malformed claim makes the request anonymous. It never raises an error or selects another user.
//! `is_service` ignores the claims, and checks the caller's database role. `is_living_account`
//! checks the account, because a token stays valid after its account is deleted.

use crate::pg::query::Snapshot;
use crate::pg::{account, catalog, claims, owner_rights};
use crate::settings;
use pgrx::prelude::*;
use pgrx::{JsonB, Uuid};
use serde_json::Value;

// A test build begins with `pgrx-tests/support/prepare_test_build.sql` instead.
#[cfg(not(any(test, feature = "pg_test")))]
extension_sql_file!(
    "../../sql/extension/prepare.sql",
    name = "prepare",
    bootstrap
);
extension_sql_file!("../../sql/extension/realtime.sql", name = "realtime");
extension_sql_file!(
    "../../sql/extension/refusals.sql",
    name = "refusals",
    // Emit `refusals.sql` after `identity.sql`. If both only required the same function, pgrx could
    // emit them in either order, and the extension's script would differ between builds.
    requires = ["identity_comments"]
);

#[pg_extern(stable, parallel_safe)]
fn request_claims() -> JsonB {
    JsonB(Value::Object(claims::claims().unwrap_or_default()))
}

#[pg_extern(stable, parallel_safe)]
fn request_user() -> Option<Uuid> {
    claims::user()
}

#[pg_extern(stable, parallel_safe, strict)]
fn is_living_account(account_id: Uuid) -> Option<bool> {
    let _snapshot = Snapshot::Active.enter();
    account::is_living(account_id)
}

#[pg_extern(stable, parallel_safe)]
fn is_living_caller() -> bool {
    let _snapshot = Snapshot::Active.enter();
    !settings::is_anonymous_guest() && account::is_caller_living()
}

#[pg_extern(stable, parallel_restricted)]
fn is_service() -> bool {
    let registry = catalog::find_named(c"community_state", c"module");
    owner_rights::is_service(registry.map_or(pg_sys::InvalidOid, |table| {
        catalog::owner(&catalog::open(table))
    }))
}

extension_sql_file!(
    "../../sql/extension/identity.sql",
    name = "identity_comments",
    requires = [
        request_claims,
        request_user,
        is_living_account,
        is_living_caller,
        is_service,
        clean_value,
        signup_name,
        signup_picture
    ]
);
