//! Errors of value rules and quotas. They never show a rejected value, which may be huge or secret.

errors! {
    generated(column: &str, table: &str) ERRCODE_GENERATED_ALWAYS,
        "column \"{column}\" of {table} is generated, so no rule sees its value",
        "Give the rule to the columns from which it is computed. To end a stored rule, call drop_value_rules first.";
    refused(column: &str, table: &str, rule: &str) ERRCODE_CHECK_VIOLATION,
        "column \"{column}\" of {table} {rule}",
        "Change the value of {column}.";
    unknown_rule(rule: &str, known: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "\"{rule:.60}\" is not a value rule",
        "Write one of {known}; a limit may follow, as in \"text 500\".";
    weaker_than_module(column: &str, given: &str, rule: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the rule \"{given}\" for column \"{column}\" would weaken its module's rule \"{rule}\"",
        "Omit the column, or give it the module's kind of rule with a lower limit.";
    other_quota_than_module(quota: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the table's module counts its rows against the quota \"{quota}\"",
        "Omit the argument \"quota\".";
    wrong_type(column: &str, rule: &str) ERRCODE_DATATYPE_MISMATCH,
        "rule \"{rule}\" does not fit the type of column \"{column}\"",
        "Choose json for jsonb, list for an array, finite for a number or a time, and another rule for text.";
    not_texts(argument: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"{argument}\" must be a JSON object of strings",
        "Pass an object such as {{\"title\": \"text 300\"}}.";
    invalid_sentence(constraint: &str, table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the error message for constraint \"{constraint}\" does not begin with a column of {table}",
        "Write it like \"end_at must be after start_at\".";
    misplaced_trigger() ERRCODE_E_R_I_E_TRIGGER_PROTOCOL_VIOLATED,
        "value rules need a row trigger on INSERT or UPDATE",
        "Drop the trigger and call create_value_rules.";
    no_quota_usage(table: &str) ERRCODE_UNDEFINED_TABLE,
        "the schema of {table} has no table quota_usage of the same owner",
        "To use a quota, move the table into a module's schema. Otherwise omit the argument quota.";
    quota_exceeded(quota: &str, limit: i32, time: &str) ERRCODE_RAISE_EXCEPTION,
        "the quota of {limit} {quota} a day is used up; try again at {time}",
        "Wait until then, or ask the operator to raise community_core.quota_{quota}.";
    above_quota(quota: &str, limit: i32, rows: i64) ERRCODE_RAISE_EXCEPTION,
        "the statement adds {rows} {quota}, and the quota is {limit} a day",
        "Try again with at most {limit} now, and with more after 24 hours.";
}
