//! Switches row-level security off again on a table that had none before a module adopted it,
//! unless the owner has come to rely on it.
//!
//! For example, the owner may since have granted SELECT on `community_posts` to members, with a
//! policy for their own rows. Without row-level security, each member would read all rows.

use crate::error::removal as errors;
use crate::installer::adoption::adopt::KEPT_ACCESS;
use crate::installer::compare::describe::SchemaDescription;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::run;
use crate::pg::query;
use pgrx::PgLogLevel;

/// Call this after the module's policies and grants are dropped. `table` is the qualified name of
/// `relation`. `before` describes the adopted tables at their adoption, and `theirs` the objects
/// that the application has now.
pub fn restore(
    table: &str,
    relation: &str,
    before: &SchemaDescription,
    theirs: &SchemaDescription,
) {
    let has_new_policy = theirs.of_kind(ObjectKind::Policy).any(|(key, definition)| {
        let conditions = definition.split_once(" (").map(|(_, rest)| rest);
        let keeps_all_rows =
            KEPT_ACCESS.contains(&key.name.as_str()) && conditions == Some("true)");
        key.relation == relation && !keeps_all_rows && before.get(key) != Some(definition)
    });
    let restricts_a_grantee =
        query::is_true(include_str!("restricted_grants.sql"), &[table.into()]);

    if has_new_policy || restricts_a_grantee {
        errors::row_security_stays(table).report(PgLogLevel::NOTICE);
        return;
    }

    run(
        &format!("ALTER TABLE IF EXISTS {table} DISABLE ROW LEVEL SECURITY"),
        &[],
    );
    for policy in KEPT_ACCESS {
        run(&format!("DROP POLICY IF EXISTS {policy} ON {table}"), &[]);
    }
}
