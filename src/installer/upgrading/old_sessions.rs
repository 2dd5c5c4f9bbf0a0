//! Warns of sessions that may still run the previous release's library. A session loads the library
//! only once, so it must reconnect.

use crate::error;
use crate::pg::library;
use pgrx::PgLogLevel;

pub fn warn() {
    let count = library::older_sessions().len() as i64;
    if count > 0 {
        error::module::old_sessions(count).report(PgLogLevel::WARNING);
    }
}
