//! Errors, warnings and notices of the procedures that commit between batches.

errors! {
    cannot_commit(procedure: &str) ERRCODE_INVALID_TRANSACTION_TERMINATION,
        "{procedure} commits between batches, so it cannot run inside a transaction block or a function",
        "Send the CALL as a statement of its own, with autocommit on.";
    lock_is_held(procedure: &str) ERRCODE_LOCK_NOT_AVAILABLE,
        "{procedure} cannot get a lock that another transaction holds",
        "Call it again when that transaction has ended.";
    search_blocked_session(log: &str) ERRCODE_T_R_SERIALIZATION_FAILURE,
        "the search for leftover entries in {log} was cancelled, because it blocked another session",
        "Call maintain() again when the migration has ended.";
    restore_is_running(pid: i32) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot run maintenance: pg_restore is connected to this database (process {pid})",
        "Call maintain() again when the restore has finished.";
    restore_is_incomplete(table: &str, add_keys: &str) ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE,
        "cannot run maintenance: table community_state.{table} has no primary key, so a restore is running or has failed",
        "Complete the restore, including its post-data section. \
         Only if the restore has ended and nothing else is missing, run:\n{add_keys};";
    already_running() ERRCODE_SUCCESSFUL_COMPLETION,
        "maintain() is running in another session, so this call does nothing",
        "Schedule maintain() in only one place.";
    out_of_time(tasks: usize) ERRCODE_SUCCESSFUL_COMPLETION,
        "maintain() has reached its time limit, and leaves {tasks} tasks to its next call",
        "Call maintain() again.";
    unfinished_task(statement: &str, obstacle: &str) ERRCODE_SUCCESSFUL_COMPLETION,
        "maintain() did not finish {statement}: {obstacle}",
        "Call maintain() again.";
    unlisted_tasks(reason: &str) ERRCODE_WARNING,
        "maintain() leaves out some tasks: {reason}",
        "Run SELECT community_core.doctor() to see what is overdue.";
    failed_rows(policy: &str, table: &str, reason: &str) ERRCODE_WARNING,
        "retention policy {policy} of {table}: {reason}",
        "Run SELECT community_core.doctor() to see what is overdue.";
}
