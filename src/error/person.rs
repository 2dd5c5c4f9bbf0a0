//! Errors of the map of personal data, the export and the redactor.

errors! {
    not_yours(person: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "you cannot export the data of {person}",
        "Sign in as that person, or call it as service_role.";
    unknown_choice(argument: &str, value: &str, known: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"{argument}\" cannot be \"{value}\"",
        "Pass one of {known}.";
    unfit_column(table: &str, column: &str, needed: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "column \"{column}\" of {table} cannot lead an export to a person's rows",
        "Name a column that has {needed}.";
    stays_without_reason(table: &str, column: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "column \"{column}\" of {table} stays after an erasure, but no reason is given",
        "Give the reason in the argument erasure.";
    incomplete_map(schema: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the module in schema {schema} lacks entries of the map of personal data",
        "Call community_core.install_module for this schema.";
    no_accounts() ERRCODE_UNDEFINED_TABLE,
        "table auth.users does not exist",
        "Install a module first.";
}
