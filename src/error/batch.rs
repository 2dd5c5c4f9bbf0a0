//! Errors of the procedures that commit between batches.

errors! {
    cannot_commit(procedure: &str) ERRCODE_INVALID_TRANSACTION_TERMINATION,
        "{procedure} commits between batches, so it cannot run inside a transaction block or a function",
        "Send the CALL as a statement of its own, with autocommit on.";
    lock_is_held(procedure: &str) ERRCODE_LOCK_NOT_AVAILABLE,
        "{procedure} cannot get a lock that another transaction holds",
        "Call it again when that transaction has ended.";
}
