//! Errors and warnings of `undo_transaction`.

errors! {
    no_entry(log: &str, entry: &str, table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "audit log {log} has no entry \"{entry}\" about table {table}",
        "Pass a value of the column entry of community_core.audit_history for this table.";
    missing_source(log: &str, source: &str, column: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot undo a transaction of audit log {log}, which has no column for the source \"{source}\"",
        "For later transactions, add the column {column} and pass the log to community_core.audit_changes again.";
    no_transaction(log: &str, entry: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "entry {entry} of audit log {log} has no transaction_id",
        "Read its old values with community_core.audit_history, and write them yourself.";
    other_mapping(log: &str, table: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot tell which entries of audit log {log} a transaction wrote about table {table}",
        "Map transaction, table, schema, operation, old and new to the same columns for each table of the log.";
    cut(entry: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the transaction of entry {entry} may have lost entries to a cut: {reason}",
        "Read its entries in an export from before the cut.";
    refused_table(table: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot undo the changes of table {table}: {reason}",
        "Read the transaction's entries in the log, and write the values that should return.";
    refused_row(table: &str, key: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot undo the change of row {key} of {table}: {reason}",
        "List the row's changes with community_core.audit_history, and undo any later transaction first.";
    unrestorable_row(table: &str, key: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot undo the change of row {key} of {table}: {reason}",
        "Read the transaction's entries in the log, and write the values that should return.";
    person(table: &str, key: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot undo the insert of row {key} of {table}: deleting from a table of people erases the person",
        "To erase the person, delete the row yourself.";
    of_module(table: &str, module: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot undo the changes of table {table}, which belongs to module {module}",
        "Call the module's own functions, which keep its rules.";
    hidden_entries(log: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "row security of audit log {log} hides entries of the transaction from the current role",
        "Run the call as a role that may read all of them.";
    hidden_row(table: &str, key: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "row security keeps the current role from changing row {key} of {table}",
        "Run the call as a role that may change each row of the transaction.";
    default_taken(table: &str, column: &str, reason: &str) ERRCODE_WARNING,
        "column \"{column}\" of the restored rows of {table} has its default, because {reason}",
        "Set its values with an UPDATE.";
    unknown_bounds(table: &str, column: &str) ERRCODE_WARNING,
        "the log does not hold the subscripts of the arrays in column \"{column}\" of {table}, and a restored array starts at 1",
        "If these arrays started at another subscript, set it with an UPDATE.";
    unrecorded_cascade(table: &str) ERRCODE_WARNING,
        "a cascade of the undone transaction may have reached table {table}, which the log did not record",
        "To undo such changes in future, record {table} in the same log with community_core.audit_changes.";
}
