//! Errors of `protect_columns`.

errors! {
    listed_twice(column: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "column \"{column}\" is protected in two ways",
        "List each column once.";
    invalid_functions(value: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"functions\" must be a JSON object of strings, not {value}",
        "Pass an object from columns to functions, such as {{\"status\": \"publish_post(id)\"}}.";
    immutable(column: &str, table: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "column \"{column}\" of {table} cannot be changed",
        "Send the value that the row has, or omit the column.";
    has_function(column: &str, table: &str, function: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "column \"{column}\" of {table} cannot be changed directly",
        "Call {function}.";
    ended_conflict(column: &str, table: &str) ERRCODE_UNIQUE_VIOLATION,
        "a new row of {table} repeats a unique key with the protected column \"{column}\"",
        "Save an existing row with UPDATE, and insert a new one without {column}.";
    unknown_key(column: &str, table: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "the upsert finds no row of {table} with the value in column \"{column}\", which a client cannot choose for a new row",
        "Insert the row without {column}, and use the value that RETURNING gives you.";
    unchecked_conflict(column: &str, table: &str) ERRCODE_UNIQUE_VIOLATION,
        "a new row of {table} repeats a unique key with the protected column \"{column}\", and the protection is not set up for upserts on that key",
        "As the table's owner, repeat the call of community_core.protect_columns.";
    not_a_trigger() ERRCODE_FEATURE_NOT_SUPPORTED,
        "protect_row can only be called as a trigger",
        "Call protect_columns.";
    starts_at_default(column: &str, table: &str) ERRCODE_CHECK_VIOLATION,
        "a new row of {table} must have the default value in column \"{column}\"",
        "Insert the row without {column}, then change it.";
}
