//! Errors of the event triggers, and of the locks for migrations and setup calls.

/// The hint of 55P03 for a `create_rollup` that counts the existing rows.
pub const VALIDATE_LATER: &str = "Pass validate => false, which needs a weaker lock, and then call \
    community_core.validate_rollups(). Or set a long lock_timeout, such as '2min', to keep trying for that long.";

errors! {
    breaks(engine: &str, problem: &str, detach_call: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {engine}: {problem}",
        "Run this before the migration: {detach_call}";
    breaks_at_a_cost(engine: &str, problem: &str, cost: &str, detach_call: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {engine}: {problem}",
        "{cost} If you accept that, run this before the migration: {detach_call}";
    chained_renames(title: &str, holder: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {title}: it would switch to {holder}, which such a feature used under another name before the renames",
        "Run each rename in a transaction of its own.";
    suspended(engine: &str, problem: &str, detach_call: &str) ERRCODE_WARNING,
        "the {engine} has stopped: {problem}",
        "Repeat the call that configured this feature, or remove it: {detach_call}";
    detach_concurrently(engine: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "the {engine} cannot follow DETACH PARTITION CONCURRENTLY",
        "Detach the partition without CONCURRENTLY.";
    outdated_view(title: &str, view: &str, column: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {title}: view {view} still reads the former {column}",
        "Run CREATE OR REPLACE VIEW {view} again at the end of the same transaction, with its definition and its options, such as security_invoker.";
    tables_too_busy(table: &str) ERRCODE_LOCK_NOT_AVAILABLE,
        "could not lock table {table} together with the other tables, because concurrent transactions keep using them in different orders",
        "Try again at a quieter time, or set a long lock_timeout, such as '2min', to keep trying for that long. \
         With audit_tables(), you can instead pass one table per transaction.";
    cascaded(title: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "drop cascades to the {title}",
        "To keep it, roll the transaction back.";
    dropped_column(column: &str, table: &str, feature: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "column \"{column}\" of {table} leaves the {feature}, and a new column of that name needs the create call again",
        "Repeat that call if you add the column again.";
}
