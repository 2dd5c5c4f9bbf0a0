//! Release 0.12.0 added marked people, and enforces the consents of linkup's users. A user without
//! one of the three required consents is treated like a suspended one, so `maintain()` cancels the
//! user's upcoming LinkUps for good. An adopted table `users` may never have stored the consents.

use crate::error;
use crate::installer::registry;
use crate::installer::steps::migration::is_older_than;
use crate::pg::catalog::{self, quote_ident};
use crate::pg::query::{self, Uncached};
use pgrx::PgLogLevel;

const TABLES: [&str; 4] = ["users", "linkups", "linkup_participants", "linkup_invites"];
/// The most user ids that the error lists.
const LISTED: usize = 100;

/// Refuses to upgrade linkup from a release before 0.12.0 while a user without a consent has an
/// upcoming LinkUp, place or invite. Otherwise it warns of the active users without one. It reads
/// the whole table `users`, so call it before the upgrade acquires its locks.
pub fn check_consents(schema: &str) {
    if !is_older_than(schema, "0.12.0")
        || registry::installed(schema).is_none_or(|found| found.module.name != "linkup")
        || TABLES
            .iter()
            .any(|table| catalog::find(schema, table).is_none())
    {
        return;
    }

    let schema = quote_ident(schema);
    let lacking = include_str!("missing_consents.sql").replace("@schema@", &schema);
    let (active, expected): (i64, Vec<String>) =
        query::rows(Uncached(&lacking), &[], |row| (row.value(1), row.value(2))).remove(0);

    if !expected.is_empty() {
        let ids = expected[..expected.len().min(LISTED)].join(", ");
        error::raise(error::module::meetings_without_consent(
            expected.len(),
            &schema,
            &ids,
        ));
    }
    if active > 0 {
        error::module::users_without_consent(active, &schema).report(PgLogLevel::WARNING);
    }
}

pub fn add_column_for_marks() {
    let table = catalog::find("community_state", "waiting_erasure");
    if table.is_some_and(|table| catalog::columns::named(table, "is_mark").is_none()) {
        query::execute_ddl(
            "ALTER TABLE community_state.waiting_erasure ADD is_mark boolean NOT NULL DEFAULT false",
        );
    }
}
