//! Errors and messages of a benchmark's option `brackets`.

errors! {
    target_is_view(view: &str) ERRCODE_WRONG_OBJECT_TYPE,
        "{view} is not a table, and create_bracket_view() cannot read a view",
        "Pass the view to benchmark_brackets().";
    too_narrow(name: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the values of benchmark {name} are integers, so each bracket of its option brackets must contain three integers",
        "Set the option to edges that are further apart. Brackets cannot protect star ratings or yes-or-no answers.";
    narrow_range(name: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the range of benchmark {name} spans less than 30, so brackets of a ninth of it could reveal exact values",
        "Keep the blocks, because brackets cannot protect star ratings or yes-or-no answers. For fractional values, set the option to edges of your own.";
    splits_brackets(name: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the new edges split a bracket that benchmark {name} has published, so a reader of both versions could learn narrower brackets",
        "Run SELECT community_core.drop_benchmark({name}), and create it again with the new edges. It then stays empty for 30 days." quoting name;
    splits_brackets_under_view(name: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the new edges split a bracket that benchmark {name} has published, so a reader of both versions could learn narrower brackets",
        "Run SELECT community_core.set_option({name}, 'brackets', NULL), and then set the new edges. The benchmark then stays empty for 30 days." quoting name;
    shifted(name: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "the new definition of benchmark {name} puts people into other brackets, so it publishes nothing for a 30-day cooldown",
        "To avoid the cooldown, roll back and keep the former value.";
    switched_on(name: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "benchmark {name} now publishes brackets, and excludes the people whom it has published in blocks or in wider brackets for a 30-day cooldown",
        "To see when each group returns, run SELECT * FROM community_core.benchmark_coverage({name})." quoting name;
    switched_off(name: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "benchmark {name} no longer publishes brackets, and publishes nothing for a 30-day cooldown",
        "To publish brackets again, set the option to the same edges.";
    kept(name: &str, edges: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "benchmark {name} keeps its option brackets with the value {edges}, and forms no blocks",
        "To publish blocks after a 30-day cooldown, run SELECT community_core.set_option({name}, 'brackets', NULL)." quoting name;
    period_is_not_unique(table: &str, columns: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "table {table} can have several rows for one subject and period, because it has no unique index on ({columns})",
        "Run CREATE UNIQUE INDEX ON {table} ({columns})";
    period_needs_brackets(name: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "benchmark {name} has a period, so it cannot publish blocks",
        "To publish exact statistics of each closed period, drop the benchmark and use benchmark_once().";
    histogram_of_blocks(name: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "benchmark {name} publishes blocks, so it has no histogram: two of its bars could differ by one person",
        "If people have consented to brackets, repeat its create call as benchmark_brackets(), which excludes the published people for 30 days.";
    subjects_may_be_no_users(name: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the subjects of benchmark {name} are not uuids, so the caller's id may belong to another subject, such as a company",
        "Use benchmark_position_of(). Only if the claim sub is the id of a subject, run as the owner: SELECT community_core.set_option({name}, 'subjects_are_users', 'on')" quoting name;
    position_of_others(name: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "only the owner of benchmark {name} and service_role may ask for the position of a subject",
        "Call benchmark_position_of() in a SECURITY DEFINER function of the owner that looks up the caller's subject.";
    mostly_beyond_edges(name: &str) ERRCODE_WARNING,
        "benchmark {name} hides most of its statistics, because values are beyond its edges or outside its range",
        "Add edges at either end, and widen minimum and maximum. If a range has default edges, drop the benchmark first, which empties it for 30 days.";
    mostly_too_wide(name: &str) ERRCODE_WARNING,
        "benchmark {name} hides most of its statistics, because its brackets are too wide for its values",
        "Drop the benchmark, and call benchmark_brackets() without edges, minimum and maximum. It then stays empty for 30 days. For integers below 6, use benchmark_table() instead.";
    // Readers receive this error, so it must not quote the error of the source.
    failing_source(name: &str, source: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "benchmark {name} cannot be read, because its source query fails",
        "As the owner, run SELECT * FROM {source} to see the error, and correct the data or the query.";
}
