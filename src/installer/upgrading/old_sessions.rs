//! Warns of sessions that may still run the library of the release before. A session loads the library only once.

use crate::error;
use crate::pg::{catalog, library};
use pgrx::PgLogLevel;

/// Counts the other sessions that began before the file $1 was installed. Packages keep the time of the last modification.
const OLDER: &str = "
SELECT count(*) FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()
  AND backend_start < (SELECT coalesce(change, creation) + interval '1 second' FROM pg_stat_file($1, true))";

const MAY_ASK: &str = "SELECT has_function_privilege('pg_stat_file(text, boolean)', 'EXECUTE')";

pub fn warn() {
    if let Some(file) = library::file()
        && catalog::values::<bool>(MAY_ASK, &[]) == [true]
        && let Some(count @ 1..) = catalog::values::<i64>(OLDER, &[file.into()]).pop()
    {
        error::module::old_sessions(count).report(PgLogLevel::WARNING);
    }
}
