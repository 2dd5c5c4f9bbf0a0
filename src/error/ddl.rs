//! Errors of the event triggers.

errors! {
    breaks(engine: &str, problem: &str, detach_call: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {engine}: {problem}",
        "Run this before the migration: {detach_call}";
    breaks_at_a_cost(engine: &str, problem: &str, cost: &str, detach_call: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {engine}: {problem}",
        "{cost} If you accept that, run this before the migration: {detach_call}";
    suspended(engine: &str, problem: &str, detach_call: &str) ERRCODE_WARNING,
        "the {engine} has stopped: {problem}",
        "Call its create function again, or remove it: {detach_call}";
    detach_concurrently(engine: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "the {engine} cannot follow DETACH PARTITION CONCURRENTLY",
        "Detach the partition without CONCURRENTLY.";
    outdated_view(title: &str, view: &str, column: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {title}: view {view} still reads the former {column}",
        "Run CREATE OR REPLACE VIEW {view} with its definition again, at the end of the same transaction.";
}
