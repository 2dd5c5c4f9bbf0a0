//! Errors of the event triggers.

errors! {
    breaks(engine: &str, problem: &str, undo: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {engine}: {problem}",
        "Run this before the migration: {undo}";
    breaks_benchmark(engine: &str, problem: &str, undo: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "this migration breaks the {engine}: {problem}",
        "Dropping the benchmark forgets who was published in the last 30 days, so a new one within that time can reveal their values. If you accept that, run this before the migration: {undo}";
    detach_concurrently(engine: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "the {engine} cannot follow DETACH PARTITION CONCURRENTLY",
        "Detach the partition without CONCURRENTLY.";
}
