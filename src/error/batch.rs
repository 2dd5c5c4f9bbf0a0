//! Errors of the procedures that commit between batches.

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
}
