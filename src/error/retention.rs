//! Errors and warnings of retention policies.

errors! {
    cascades(table: &str, reached: &str) ERRCODE_WARNING,
        "a policy of {table} also deletes rows of {reached} by cascade, whatever their age, and does not count them",
        "To keep such rows, exclude their parents with the argument \"condition\".";
    audit_log(table: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot use a retention policy on {table}, because it is an audit log",
        "To delete old entries, set the log's retention period (option \"keep\") with community_core.set_option.";
    invalid_action(action: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "action \"{action}\" is unknown, or does not match the arguments \"columns\" and \"summary\"",
        "Use 'delete' without columns, 'null' with a list of columns, 'anonymize' with an object that maps columns to expressions, or 'summarize' with such an object and a summary table.";
    keep_nothing(keep: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "rows cannot be kept for \"{keep}\"",
        "Pass an interval such as '90 days', whose parts are positive.";
    misread_keep(keep: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "rows cannot be kept for only {keep}: a number without a unit means seconds, and \"m\" means minutes",
        "Spell out the unit, as in '30 days' or '12 months'. A period must be at least an hour, and whole minutes if it is under a day.";
    ends_other_policy(table: &str, policy: &str) ERRCODE_DUPLICATE_OBJECT,
        "table {table} already has an unnamed retention policy for this action, with other columns or another condition",
        "To keep both, pass a new name as the argument \"name\". To replace the existing policy, pass name => {policy}." quoting policy;
    summary_misses_cascade(table: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "a summary of {table} would miss the rows that ON DELETE CASCADE deletes from the same table",
        "Give that foreign key ON DELETE SET NULL instead.";
    invalid_name(name: &str, longest: usize) ERRCODE_INVALID_PARAMETER_VALUE,
        "a retention policy cannot be called \"{name}\"",
        "Pass a name of 1 to {longest} bytes.";
    not_an_age(table: &str, column: &str, type_name: &str) ERRCODE_DATATYPE_MISMATCH,
        "column \"{column}\" of table {table} has type {type_name}, so the age of a row cannot be computed from it",
        "Pass a column of type timestamptz, timestamp or date.";
    not_nullable(table: &str, column: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "column \"{column}\" of table {table} is NOT NULL",
        "Use the action 'anonymize' with a replacement value for this column.";
    unfit_value(table: &str, column: &str, sql: &str, reason: &str) ERRCODE_DATATYPE_MISMATCH,
        "column \"{column}\" of table {table} cannot be set to {sql}: {reason}",
        "Pass an expression of the column's type.";
    no_key(table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the argument \"columns\" has no grouping column for summary table {table}",
        "Add a grouping column that is not an aggregate, such as a day.";
    log_of_another(log: &str, table: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "{log} does not belong to the owner of {table}",
        "Choose another log: create_retention_policy(…, log => 'name').";
    not_a_log(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "table {log} exists and is not a retention log",
        "Choose another log: create_retention_policy(…, log => 'name').";
    no_such_policy(table: &str, policy: &str) ERRCODE_UNDEFINED_OBJECT,
        "table {table} has no retention policy \"{policy}\"",
        "List the policies with community_core.retention_policies().";
    invalid_batch(rows: i32) ERRCODE_INVALID_PARAMETER_VALUE,
        "a batch cannot have {rows} rows",
        "Pass a batch size of at least 1.";
    rewrites_rows(table: &str, column: &str, better: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the policy would rewrite all old rows of {table} in every run, because the expression for column \"{column}\" reads the current time",
        "To record when a row was anonymized, use {better}.";
    not_idempotent(table: &str, policy: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "retention policy \"{policy}\" of table {table} gives a row another value each time",
        "Use an expression that leaves an already anonymized row unchanged, such as a constant.";
}
