//! The one-time steps for a database of a release before 0.5.0: they accept its secrets and name its changed defaults.

use crate::attachment::secrets;
use crate::{engines, state};

/// Checks whether the steps are due. Call it before the tables of `community_state` are brought up to date.
pub fn are_due() -> bool {
    state::has("module") && !state::has("erasure")
}

pub fn run() {
    secrets::accept_existing(&engines::all());
    engines::person::compat::warn_of_new_defaults();
}
