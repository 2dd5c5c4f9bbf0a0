//! Explains what to do if a rollup's expression reads another table, as a count of `taggings` does
//! with the filter `threads.deleted_at IS NULL`. A second rollup must first copy that value into
//! the child table.

use crate::engines::rollup::registry;
use crate::error::{self, rollup as errors};
use crate::pg::catalog::constraints;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::{literal_list, quote_literal};
use crate::pg::transaction::subtransaction::{attempt, message, sql_error_code};
use crate::pg::trees::expression::has_word;
use pgrx::PgSqlErrorCode;
use pgrx::pg_sys::Oid;

const EXAMPLE: &str = "create_rollup('taggings', 'is_live', 'max(deleted_at IS NULL)', 'threads', \
                       child_key => '{id}', parent_key => '{thread_id}', at_commit => true)";

/// Runs `parse` for the user's `sql` over `child`, and adds a hint to PostgreSQL's error about an
/// unknown table.
pub fn with_hint<T>(sql: &str, child: Oid, parse: impl FnOnce() -> T) -> T {
    attempt(parse).unwrap_or_else(|failure| {
        if sql_error_code(&failure) != PgSqlErrorCode::ERRCODE_UNDEFINED_TABLE {
            failure.rethrow();
        }
        let call = copying_call(sql, child);
        error::raise(errors::other_table(&message(&failure), &call))
    })
}

/// Returns the call that copies a value into `child` from a table that `sql` mentions. Returns a
/// fixed example if `child` has no foreign key to such a table.
pub fn copying_call(sql: &str, child: Oid) -> String {
    let name = |table| RelationName::of(table).unwrap_or_default();
    let mut keys = constraints::foreign_keys(child).into_iter();
    let Some(key) = keys.find(|key| has_word(sql, &name(key.referenced).relation)) else {
        return EXAMPLE.to_owned();
    };

    let literal = |table| quote_literal(&name(table).to_string());
    // `at_commit` prevents deadlocks between transactions that add several links, but causes them
    // if the table has another rollup without it.
    let others = registry::of_parent(child);
    let at_commit = others.iter().all(|(_, other)| other.at_commit);
    format!(
        "create_rollup({}, 'new_column', 'max(expression)', {}, child_key => ARRAY[{}], parent_key => ARRAY[{}], at_commit => {at_commit})",
        literal(child),
        literal(key.referenced),
        literal_list(key.referenced_names()),
        literal_list(key.column_names())
    )
}
