//! Errors and messages of a benchmark's option `brackets`.

errors! {
    target_is_view(view: &str) ERRCODE_WRONG_OBJECT_TYPE,
        "{view} is not a table, and create_bracket_view() cannot read a view",
        "Pass the view to benchmark_table(), and set the benchmark's option brackets in the same transaction.";
    too_narrow(name: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the values of benchmark {name} are integers, so each bracket of its option brackets must contain three integers",
        "Set the option to edges that are further apart. Brackets cannot protect star ratings or yes-or-no answers.";
    inaccurate(name: &str) ERRCODE_WARNING,
        "the brackets of benchmark {name} give inaccurate averages, because a bracket is too wide or the edges do not fit the values",
        "Before anybody reads the benchmark, set edges that cover the values: at least four equal brackets, or each edge at most 1.5 times the previous one.";
    cut_off(name: &str) ERRCODE_WARNING,
        "benchmark {name} publishes inaccurate averages, because more than a tenth of a group's sum lies beyond the edges of its brackets",
        "Set the option brackets to the same edges, with further ones that reach far beyond the values. They reveal an outlier's bracket, so add them to the consent text.";
    shifted(name: &str) ERRCODE_WARNING,
        "the new definition of benchmark {name} puts people into other brackets, so a reader of both versions can learn narrower brackets",
        "If anybody has read the benchmark, keep the former definition until people have consented to the new one.";
    switched_on(name: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "benchmark {name} now publishes brackets, and excludes the people whom it has published in blocks for a 30-day cooldown",
        "To see when each group returns, run SELECT * FROM community_core.benchmark_coverage({name})." quoting name;
    switched_off(name: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "benchmark {name} no longer publishes brackets, and publishes nothing for a 30-day cooldown",
        "To publish brackets again, set the option to the same edges.";
    kept(name: &str, edges: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "benchmark {name} keeps its option brackets, so it publishes the brackets {edges} and forms no blocks",
        "To publish blocks after a 30-day cooldown, run SELECT community_core.set_option({name}, 'brackets', NULL)." quoting name;
    // Readers receive this warning, so it must not quote the error of the source.
    failing_source(name: &str, source: &str) ERRCODE_WARNING,
        "benchmark {name} publishes nothing, because its source query fails",
        "As the owner, run SELECT * FROM {source} to see the error, and correct the data or the query.";
}
