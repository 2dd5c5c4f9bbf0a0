//! Errors and warnings of audit logs and audited tables.

errors! {
    append_only(table: &str, operation: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "{operation} of audit log {table} is not allowed",
        "An audit log is append-only. To erase a row's logged values, call community_core.erase_audit_record with the audited table and the row's key.";
    compact_seals_before_update() ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot enable compact_seals: the extension in this database is older than version 0.8.0",
        "Run ALTER EXTENSION community_core UPDATE first.";
    compact_seals_with_old_sessions(process_ids: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot enable compact_seals: sessions that began before the library was installed are still connected (process IDs {process_ids})",
        "Reconnect these sessions, including those of a connection pool.";
    unreadable_seals(log: &str, count: usize, first: &str) ERRCODE_WARNING,
        "the erasure skipped {count} entries of audit log {log}, beginning with entry {first}: column \"personal\" of their seals is unreadable",
        "Repeat the erasure after you have restored these seals from a backup.";
    protected(table: &str, operation: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "{operation} of {table} is not allowed",
        "Leave this table to the extension, which uses it to prove that the log is unchanged.";
    not_a_log(table: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "table {table} is not an audit log",
        "Pass a table that community_core.audit_logs() lists. create_audit_log turns an append-only table into a log.";
    table_for_log(table: &str, log_literal: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "table {table} is not an audit log",
        "Pass {log_literal}, which is the table's audit log.";
    option_of_log(table: &str, name: &str, log_literal: &str, known: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "{table} has no option \"{name}\", which belongs to its audit log; its options are {known}",
        "Pass {log_literal}, which is the table's audit log.";
    recorded_log(table: &str, log: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "table {table} cannot be an audit log, because its changes are recorded in {log}",
        "SELECT community_core.stop_audit_changes({table}) /* Only if this table is to become append-only. Otherwise pass its log. */" quoting table;
    accounts_not_erased(log: &str, role: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "a deleted account would not be erased from audit log {log}, because role {role} has no TRIGGER privilege on auth.users",
        "GRANT USAGE ON SCHEMA auth TO {role}; GRANT TRIGGER ON auth.users TO {role} /* Run this as their owner, and repeat the call. */";
    unsealed_entries(log: &str, count: i64) ERRCODE_WARNING,
        "{count} entries of audit log {log} have no seal",
        "After you have reviewed them with community_core.verify_audit, call community_core.seal_audit({log})." quoting log;
    unsealed_shape(log: &str, reason: &str) ERRCODE_WARNING,
        "the shape of audit log {log} is not sealed: {reason}",
        "Correct that cause, and call community_core.seal_audit_shape({log})." quoting log;
    was_pruned(log: &str, seals: i64) ERRCODE_SUCCESSFUL_COMPLETION,
        "audit log {log} was pruned: its {seals} oldest seals have no entries",
        "To verify those entries, use an export from before the pruning.";
    checkpoint_failed(log: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot create a checkpoint of audit log {log}: {reason}",
        "SELECT community_core.create_audit_log({log}) /* This repairs the log. Until then, pass each other log by name. */" quoting log;
    chain_after_checkpoint(chain: &str) ERRCODE_WARNING,
        "the checkpoint has no line about chain \"{chain}\", and proves nothing about it",
        "Pass a checkpoint that is newer than the chain's first entry.";
    entries_kept(table: &str, count: i64) ERRCODE_WARNING,
        "{count} log entries keep values of {table}, because they were not sealed as erasable, or may be about another row",
        "List the remaining values with community_core.audit_feed({table})." quoting table;
    hold_before_update(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "audit log {log} is on hold, and the extension in this database is too old to defer the erasure",
        "Run ALTER EXTENSION community_core UPDATE first.";
    recorded_without_key(table: &str) ERRCODE_WARNING,
        "table {table} has no primary key, so audit_history and an erasure cannot find the entries of a row",
        "Add a primary key.";
    unerasable_people(table: &str, literal: &str) ERRCODE_WARNING,
        "audited table {table} has people's rows and is not erasable, so the log keeps their values after they are deleted",
        "SELECT community_core.audit_changes({literal}, erasable => true) /* This covers new entries. To keep all entries on purpose, pass false. */";
    unerasable_without_key(table: &str, literal: &str) ERRCODE_WARNING,
        "audited table {table} has people's rows and cannot be erasable, because the table has no primary key",
        "SELECT community_core.audit_changes({literal}, erasable => false) /* This keeps all entries. Otherwise add a primary key, and pass true. */";
    dropped_type(oid: u32) ERRCODE_UNDEFINED_OBJECT,
        "another transaction has dropped the type or function with OID {oid}",
        "Run the statement again.";
    unknown_schema(schema: &str) ERRCODE_INVALID_SCHEMA_NAME,
        "schema \"{schema}\" does not exist",
        "Give argument \"schema\" the name as it is stored, without quotes.";
    no_current_schema() ERRCODE_INVALID_SCHEMA_NAME,
        "the search path has no schema whose tables could be recorded",
        "Name one, as in schema => 'public'.";
    unknown_table(argument: &str, table: &str, schema: &str) ERRCODE_UNDEFINED_TABLE,
        "argument \"{argument}\" names \"{table}\", which is not a table of schema \"{schema}\"",
        "Give the name as it is stored, without quotes and without its schema, which argument \"schema\" takes.";
    named_and_skipped(table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the arguments \"tables\" and \"skip\" both name \"{table}\"",
        "Remove it from one of them.";
    wrong_exclusion(item: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"exclude\" has \"{item}\", which does not begin with a table that this call audits",
        "Write table.column, with the names as they are stored, without quotes and without a schema.";
    choice_for_partition(partition: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "partition {partition} is recorded with its table, so \"skip\" and \"exclude\" cannot name it",
        "Name the partitioned table.";
    several_logs(schema: &str, logs: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the tables of schema \"{schema}\" are recorded in several logs: {logs}",
        "Choose the log for newly audited tables with argument \"log\".";
    long_log_schema(schema: &str) ERRCODE_NAME_TOO_LONG,
        "the log's schema \"{schema}\" would have a name of more than 63 bytes",
        "Set community_core.side_schema to a shorter name.";
    unordered_log(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "audit log {log} cannot be paged, because its entries have neither a number nor a time",
        "Add a column created_at timestamptz DEFAULT now(), with an index.";
    unindexed_feed(log: &str, time: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "audit log {log} cannot be paged, because its primary key is not a number and no index begins with {time}",
        "CREATE INDEX CONCURRENTLY ON {log} ({time})";
    empty_filter(argument: &str) ERRCODE_WARNING,
        "argument \"{argument}\" is an empty text, which matches only entries with an empty {argument}",
        "Pass NULL to list the entries of every {argument}.";
    unrecorded_filter(log: &str, argument: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "audit log {log} has no column by which argument \"{argument}\" could choose entries",
        "Omit \"{argument}\".";
    key_without_table(log: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"key\" needs a recorded table, and {log} is a log",
        "Pass the row's table as \"target\".";
    wrong_cursor(log: &str, entry: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"before\" is not an entry of audit log {log}: \"{entry:.100}\"",
        "Pass the last entry of the previous page.";
    wrong_page_size(size: i32) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"page_size\" must be at least 1, not {size}",
        "Pass a positive number, or NULL for all entries.";
    unknown_operation(word: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"operation\" is not an operation: \"{word:.100}\"",
        "Pass INSERT, UPDATE, DELETE or TRUNCATE.";
    wrong_table(table: &str, reason: &str) ERRCODE_INVALID_TABLE_DEFINITION,
        "table {table} cannot be an audit log because it {reason}",
        "Use an ordinary table with a primary key of one uuid, integer or text column, without partitions and children.";
    wrong_foreign_key(table: &str, constraint: &str) ERRCODE_INVALID_TABLE_DEFINITION,
        "foreign key {constraint} of {table} would change or delete entries",
        "Drop it, or give it ON DELETE NO ACTION and ON UPDATE NO ACTION.";
    wrong_chain(table: &str, column: &str, type_name: &str) ERRCODE_DATATYPE_MISMATCH,
        "column {column} of {table} has type {type_name}, which cannot name a chain",
        "Chain by columns of type uuid, smallint, integer, bigint, text or varchar.";
    not_erasable(table: &str, column: &str, reason: &str) ERRCODE_INVALID_TABLE_DEFINITION,
        "column {column} of {table} cannot be erasable because it {reason}",
        "List nullable columns other than the primary key, those of chain_by, and generated columns with their inputs.";
    imprecise_time(table: &str, column: &str) ERRCODE_INVALID_TABLE_DEFINITION,
        "column {column} of {table} cannot hold the time of each entry, because it has fewer than 6 fractional digits",
        "ALTER TABLE {table} ALTER {column} TYPE timestamptz";
    time_widened(log: &str, column: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "column {column} of audit log {log} now has the type timestamptz, so that a restore keeps its microseconds",
        "Remove the precision from the column's definition in your schema tool.";
    other_definition(table: &str, argument: &str, before: &str, given: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot change {argument} of audit log {table} from {before} to {given}",
        "Omit {argument} to keep it, or start a new log.";
    conflict(log: &str) ERRCODE_T_R_SERIALIZATION_FAILURE,
        "could not erase from audit log {log} because another transaction has added entries to erase",
        "Run the transaction again, or use READ COMMITTED.";
    missing_side_table(table: &str, log: &str) ERRCODE_UNDEFINED_TABLE,
        "table {table} of audit log {log} does not exist",
        "Call community_core.create_audit_log({log}) again." quoting log;
    large_image(most: u32) ERRCODE_PROGRAM_LIMIT_EXCEEDED,
        "the recorded values of a row exceed the {most} bytes that an entry can hold",
        "Call community_core.audit_changes with its largest columns and all those already excluded in exclude.";
    long_value(table: &str, column: &str, most: usize) ERRCODE_PROGRAM_LIMIT_EXCEEDED,
        "the text of a new value in column \"{column}\" of {table} would exceed the {most} bytes that the audit log accepts",
        "Store a smaller value. A number such as 1e100000 counts with all of its digits.";
    altered_side_table(table: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot write to table {table}: {reason}",
        "Undo the change of this table, which the extension maintains.";
    since_with_lanes(log: &str, chain: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "chain \"{chain}\" of audit log {log} has lanes, so one number cannot say where an export begins",
        "Call community_core.export_audit_since with a checkpoint.";
    not_in_checkpoint(log: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the checkpoint has no line about audit log {log}",
        "Pass a text that community_core.audit_checkpoint returned for this log.";
    log_left_out(log: &str, owner: &str) ERRCODE_WARNING,
        "audit log {log} was left out of the erasure, because it belongs to role {owner}",
        "Run the call as {owner}.";
    no_own_log(log: &str, owner: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "must be owner of table {log}",
        "Erase from this audit log as role {owner}, for example through a SECURITY DEFINER function that it owns.";
    erasure_failed(log: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "could not erase the person from audit log {log}: {reason}",
        "Correct that cause, and repeat the call.";
    log_not_erased(log: &str, reason: &str) ERRCODE_WARNING,
        "audit log {log} still names a person who was erased: {reason}",
        "Correct that cause, and call community_core.erase_audit_actor for the person.";
    log_not_audited(log: &str, owner: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "audit log {log} belongs to role {owner}, and the current role is not its auditor",
        "Pass one log, or ask {owner} to set this log's option auditor to your role.";
    empty_note() ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"note\" must have 1 to 10,000 bytes of text",
        "Say in a few sentences what happened.";
    note_on_replica(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot add a note to audit log {log} or change its keep or hold, because it is a logical replica",
        "Run the call on the publisher.";
    unsealed_gap(table: &str, detail: &str, reason: &str) ERRCODE_WARNING,
        "the recording of {table} has a gap ({detail}), and no note of it could be sealed: {reason}",
        "Correct that cause, then describe the gap with community_core.seal_audit_note.";
    cut_on_replica(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot prune audit log {log}, because it is a logical replica",
        "Run the call on the publisher.";
    cut_without_keep(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot prune audit log {log}: no retention period (option \"keep\") is set",
        "Set a retention period, as in community_core.set_option({log}, 'keep', '7 years')." quoting log;
    drop_on_hold(log: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot drop audit log {log} during its legal hold, because the deferred erasures would be lost",
        "To lift the legal hold, call community_core.set_option({log}, 'hold', NULL)." quoting log;
    erased_on_hold(log: &str) ERRCODE_WARNING,
        "audit log {log} is on hold, and this erasure removes values from it",
        "To defer erasures during a hold, call community_core.set_option({log}, 'on_hold', NULL)." quoting log;
    cut_on_hold(log: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "audit log {log} is on hold: {reason}",
        "To lift the legal hold, call community_core.set_option({log}, 'hold', NULL)." quoting log;
    cut_too_recent(log: &str, keep: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "audit log {log} keeps its entries for {keep}, and argument \"before\" is more recent",
        "Pass an earlier time, or NULL for the latest that the retention period allows.";
    cut_of_fault(log: &str, fault: &str, detail: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot prune audit log {log}, because it has the fault \"{fault}\": {detail}",
        "List the faults with community_core.verify_audit({log})." quoting log;
    cut_in_snapshot() ERRCODE_INVALID_TRANSACTION_STATE,
        "an audit log can only be pruned under READ COMMITTED",
        "Set default_transaction_isolation to 'read committed', and call it in a new transaction.";
    partition_without_past(partition: &str, table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "partition {partition} has no history of its own, because its changes are logged with those of table {table}",
        "Pass {table} instead of the partition.";
    unknown_past(table: &str, reason: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the rows of {table} at that time are unknown: {reason}",
        "Ask for a later time, or list the changes of one row with community_core.audit_history.";
    partial_past(table: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "the log has only some columns of this row of {table}, and the live row cannot supply the others",
        "Ask for a time after the last gap or pruning, as a role that may select this row from {table}.";
    dropped_past(table: &str, column: &str) ERRCODE_WARNING,
        "column \"{column}\" of {table} is left out, because it was dropped or excluded later",
        "Read its logged values with community_core.audit_history.";
    erased_past(table: &str, rows: i64) ERRCODE_WARNING,
        "{rows} rows of {table} are left out, because their past values were erased",
        "community_core.audit_history still lists when they were changed.";
    filtered_rows(table: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "row security hides rows of {table} from the current role",
        "Run the call as a role with BYPASSRLS, or as the owner if row-level security is not forced.";
    bypassed_policy(table: &str, log: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "row-level security limits the current role on {table}, but audit log {log} would show it the entries of all rows",
        "ALTER TABLE {log} ENABLE ROW LEVEL SECURITY /* Then add a policy for this role. If it may read all entries, list it in the log's option accepted instead. */";
    bypassed_forced_policy(table: &str, log: &str, acceptance: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "row-level security limits the current role on {table}, but audit log {log} would show its owner the entries of all rows",
        "ALTER TABLE {log} ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY /* Then add a policy for this role. If it may read all entries, run this instead: {acceptance}; */";
    unreadable_table(table: &str) ERRCODE_INSUFFICIENT_PRIVILEGE,
        "permission denied for table {table}",
        "Run the call as a role with SELECT on {table}.";
    secret_excluded(table: &str, column: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "column \"{column}\" of {table} looks like a secret, and is excluded from the audit log",
        "To log it, list it in the log's option accepted, and call community_core.audit_changes({table})." quoting table;
    secret_key(table: &str, column: &str, acceptance: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "cannot audit {table}: column \"{column}\" looks like a secret, and its entries would need it as their key or for their mapping",
        "{acceptance} /* This lets the log keep these values for good. Then repeat your statement. */";
    wrong_mapping(reason: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the mapping is invalid: {reason}",
        "Map columns of the log to operation, table, schema, old, new, old.changed, new.changed, user, role, key, old.key, transaction, context or row.<column>.";
    switch_while_off(table: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot change the option record of {table} while a trigger of its recording is missing or disabled",
        "Call community_core.audit_changes({table}) first." quoting table;
    malformed_claims(table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "cannot log who changes {table}: request.jwt.claims is not a valid jsonb object of at most 1 MB with the user's id in the key \"sub\"",
        "Set it to an object such as {{\"sub\": \"7\"}}, where sub is null if no user acts.";
    audited_log(table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "cannot audit {table}, because it belongs to an audit log, and the copies of its entries could not be erased",
        "Pass one of your own tables as the table to audit. community_core.verify_audit detects changes to a log.";
    bypassed_by_parent(table: &str, parent: &str, calls: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "cannot audit {table} without its parent table {parent}, because writes through the parent would not be logged",
        "{calls}";
    unerasable_recording(table: &str, reason: &str, call: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "cannot audit {table}: it has people's rows, and these could never be erased from the log, because {reason}",
        "SELECT community_core.{call} /* This keeps all entries on purpose. */";
    empty_checkpoint() ERRCODE_INVALID_PARAMETER_VALUE,
        "the checkpoint is empty, so nothing can be compared with it",
        "Pass the text that community_core.audit_checkpoint returned.";
    wrong_time(table: &str, column: &str) ERRCODE_DATATYPE_MISMATCH,
        "column {column} of {table} holds the time of each entry, and is not of type timestamptz",
        "Give it the type timestamptz.";
    newer_rows(table: &str) ERRCODE_T_R_SERIALIZATION_FAILURE,
        "could not seal table {table} because another transaction has changed its rows",
        "Run the transaction again, or use READ COMMITTED.";
    refused_change(log: &str, reason: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "cannot change audit log {log} in this way: {reason}",
        "Add a new column instead. The change is allowed after community_core.drop_audit_log({log}), which turns the log into an ordinary table." quoting log;
    unfilled_column(log: &str, column: &str, table: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "column {column} of audit log {log} would be NOT NULL without a default, and the recording of {table} does not fill it",
        "Give it a default, or call community_core.stop_audit_changes({table}) first." quoting table;
    unfit_type(table: &str, reason: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "the changes of table {table} could no longer be recorded: {reason}",
        "Call community_core.stop_audit_changes({table}) first." quoting table;
    history_restarts(table: &str) ERRCODE_WARNING,
        "the primary key of audited table {table} has changed, so the history of each row starts again under its new key",
        "Read the earlier entries with SELECT * FROM community_core.audit_feed({table})" quoting table;
    undated_key(table: &str, log: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "cannot replace the primary key of {table}, because audit log {log} does not record when each entry was written",
        "ALTER TABLE {log} ADD happened_at timestamptz DEFAULT clock_timestamp()";
    missing_key(table: &str, columns: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot record a change of {table}: its primary key ({columns}) and one of these columns were dropped",
        "Add a primary key.";
    null_key(table: &str, column: &str) ERRCODE_NOT_NULL_VIOLATION,
        "cannot record a row of \"{table}\" with NULL in \"{column}\", which identifies its rows until it has a primary key again",
        "Give the column a value.";
    exclusion_ended(table: &str, column: &str, call: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "this call would log column \"{column}\" of {table}, which has been excluded from the audit log",
        "SELECT community_core.{call} /* This keeps it excluded. To log it, first list it in the log's option accepted. */";
    late_exclusion(table: &str, columns: &str) ERRCODE_WARNING,
        "older entries of {table} keep any recorded values of {columns}",
        "If these are secrets, follow \"A secret is in the log\" in docs/runbook.md.";
    still_recording(log: &str, table: &str) ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST,
        "audit log {log} still records table {table}",
        "Call community_core.stop_audit_changes({table}) first." quoting table;
    not_recorded(table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "the changes of table {table} are not recorded",
        "Pass an audited table, not its log. To audit a table, list it in community_core.audit_tables.";
    missing_excluded(table: &str, column: &str) ERRCODE_UNDEFINED_COLUMN,
        "the recording of {table} excludes column \"{column}\", which no longer exists",
        "Call community_core.audit_changes again with the current names in exclude.";
    records_not_erasable(log: &str, reason: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "records cannot be erased from audit log {log} because {reason}",
        "Give the table a primary key, and use a log that has a column record_id and lists old_data and new_data in erasable. To keep all entries, pass erasable => false.";
    undated(log: &str, column: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "an entry of audit log {log} has no time, and two columns of its table have had the name \"{column}\"",
        "Read the entry in the log, and restore its values with an UPDATE.";
    /// Raised if an UPDATE moves an audited row to another partition, where a BEFORE INSERT trigger
    /// discards it. The audit entries would pair old and new versions of different rows, and
    /// undoing them would destroy a row.
    skipped_move(table: &str) ERRCODE_FEATURE_NOT_SUPPORTED,
        "a trigger discards a row that this UPDATE moves to another partition of {table}, which a recording cannot follow",
        "Remove that row with DELETE, and then update the others.";
    no_history(log: &str, what: &str, column: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "audit log {log} does not record {what}",
        "Audit the table in a log with the column {column}.";
    no_key(table: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "table {table} has no primary key that identifies its rows",
        "Add a primary key.";
    wrong_key(table: &str, key: &str, columns: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "\"{key}\" is not a key of table {table}",
        "Pass a JSON array with the values of {columns}.";
    unreadable_spool() ERRCODE_IO_ERROR,
        "could not read the temporary file of the entries that wait for their seals",
        "Check the disk that holds the server's temporary files.";
    negative_sequence(since: i64) ERRCODE_INVALID_PARAMETER_VALUE,
        "argument \"since\" must not be negative: {since}",
        "Pass the sequence number of the last entry that you have, or 0 for all.";
    wrong_checkpoint(number: usize, line: &str) ERRCODE_INVALID_PARAMETER_VALUE,
        "line {number} of the checkpoint is invalid: {line}",
        "Pass the text that community_core.audit_checkpoint returned.";
}
