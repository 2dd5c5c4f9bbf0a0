//! Release 0.5.0 began to look for secrets among the columns of audited and exported tables.

use crate::attachment::secrets;
use crate::{engines, state};

/// Checks whether `community_state` is from a release before 0.5.0, which added its table
/// `erasure`. Call this before `update_state`, which creates the missing tables.
pub fn is_due() -> bool {
    state::has_table("module") && !state::has_table("erasure")
}

/// Since 0.5.0, a new column of an audited or exported table is reported if it looks like a
/// password or token. This accepts the existing columns that the name lists of 0.6.0 match.
pub fn accept_existing_secrets() {
    secrets::accept_existing(&engines::all());
}
