//! The notices of `remove_module()`.

errors! {
    dropping_tables(tables: usize, rows: i64, schema: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "dropping {tables} tables with about {rows} rows in schema {schema}",
        "To keep them, roll the transaction back.";
    dropping_rules(objects: &str, schema: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "dropping {objects} in schema {schema}; tables and rows stay",
        "To drop the tables too, call remove_module with drop_data => true.";
    schema_stays(schema: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "schema {schema} is not dropped, because it contains objects that the module did not create",
        "If you no longer need the schema, drop or move these objects, and run DROP SCHEMA {schema}.";
    row_security_stays(table: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "table {table} keeps its row-level security, because you have changed its policies or grants since the installation",
        "Check that its remaining policies admit each role that needs the table.";
}
