//! Excludes Supabase's anonymous sign-ins from benchmarks. A statistic describes at least k people,
//! so a reader could create k - 1 such accounts and learn one member's value.

use super::name::{BenchmarkName, fill_placeholder};
use super::person_id::IdType;
use crate::pg::catalog;
use crate::pg::query;
use crate::settings;
use pgrx::pg_sys::{BOOLOID, Oid, UUIDOID};

const MAY_READ: &str =
    "SELECT has_column_privilege($1, $2, 'SELECT') AND has_schema_privilege('auth', 'USAGE')";

const PERMANENT: &str = "(SELECT * FROM <consenting> AS source WHERE NOT EXISTS (SELECT FROM auth.users AS account WHERE account.id = subject AND account.is_anonymous))";

/// Queues the anonymous accounts again for the next refresh, because no trigger reports that an
/// account has become permanent.
pub const ENQUEUE: &str = "
INSERT INTO <queue> SELECT DISTINCT subject FROM <consenting> AS source
WHERE <changed> AND EXISTS (SELECT FROM auth.users AS account WHERE account.id = subject AND account.is_anonymous)";

/// Checks whether anonymous accounts are excluded: `community_core.allow_anonymous_sign_ins` is
/// off, the ids are uuids, and the current user can read `id` and `is_anonymous` of `auth.users`.
pub fn are_excluded(name: &BenchmarkName) -> bool {
    !settings::allows_anonymous_sign_ins() && are_known(name)
}

/// Checks whether anonymous accounts can be recognized, whatever the setting is.
pub fn are_known(name: &BenchmarkName) -> bool {
    name.id_type() == IdType::Uuid && can_read_accounts()
}

/// Returns a condition for a stored view, which is true if the SQL expression `id` is an excluded
/// account. The view reads the setting itself, so that a later change of it takes effect.
pub fn condition(id: &str, type_oid: Oid) -> String {
    if IdType::of(type_oid) != Some(IdType::Uuid) || !can_read_accounts() {
        return "false".to_owned();
    }
    format!(
        "{id} IN (SELECT id FROM auth.users WHERE is_anonymous
                  AND NOT (SELECT current_setting('community_core.allow_anonymous_sign_ins')::boolean))"
    )
}

fn can_read_accounts() -> bool {
    let are_marked = |users| {
        [("id", UUIDOID), ("is_anonymous", BOOLOID)]
            .into_iter()
            .all(|(name, wanted)| {
                catalog::columns::named(users, name).is_some_and(|column| column.type_oid == wanted)
                    && query::is_true(MAY_READ, &[users.into(), name.into()])
            })
    };
    catalog::find("auth", "users").is_some_and(are_marked)
}

/// Adds a filter against anonymous accounts to the placeholder `<consenting>`, which stands for the
/// consenting people's rows. Returns `statement` unchanged if such accounts are not excluded.
pub fn exclude(name: &BenchmarkName, statement: &str) -> String {
    if are_excluded(name) {
        fill_placeholder(statement, "consenting", PERMANENT)
    } else {
        statement.to_owned()
    }
}
