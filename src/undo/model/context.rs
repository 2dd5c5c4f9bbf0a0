//! Gives the writes of an undo or `restore_row` a context in the audit log, such as
//! "undo of entry 7". A later undo recognizes them by it.

use crate::engines::audit::TEXT_SETTINGS;
use crate::pg::context::with_settings;
use crate::pg::query;

pub const UNDO_CONTEXT: &str = "undo of";
pub const RESTORE_CONTEXT: &str = "restore of";

/// Runs `work` with the log's output settings, such as `IntervalStyle`, but with the session's time
/// zone and date style. Its changes are audited with `context`, unless the session has set
/// `community_core.audit_context`.
pub fn run_in<T>(context: &str, work: impl FnOnce() -> T) -> T {
    let mut settings = TEXT_SETTINGS.to_vec();
    if of_session().is_none() {
        settings.push((c"community_core.audit_context", context));
    }
    with_settings(&settings, work)
}

pub fn of_session() -> Option<String> {
    let sql = "SELECT context FROM current_setting('community_core.audit_context') context WHERE context <> ''";
    query::value(sql, &[])
}
