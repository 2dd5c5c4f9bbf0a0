//! Code that serves only the databases and dumps of earlier releases.

use super::registry;
use super::upgrading::migration::{grant_to_successors, numbers};
use crate::attachment::secrets;
use crate::{engines, state};

/// Functions and views that only the dumps of earlier releases have.
pub const RETIRED: [&str; 12] = [
    "erase_from_texts",
    "forget_guest",
    "is_server",
    "joined_spaces",
    "member_name",
    "prepare_aggregate",
    "pattern_for_evidence",
    "pattern_of",
    "pattern_of_name",
    "subscription_words",
    "withdraw_offers",
    "without_identity",
];

/// Checks whether the steps of [`run`] are due. Call it before the tables of `community_state` are brought up to date.
pub fn are_due() -> bool {
    state::has("module") && !state::has("erasure")
}

/// Accepts the secrets of a database from before 0.5.0, and names its changed defaults.
pub fn run() {
    secrets::accept_existing(&engines::all());
    engines::person::compat::warn_of_new_defaults();
}

/// Checks whether all due steps keep to the rule that an upgrade does not grow with the data.
pub fn can_be_brief(schema: &str) -> bool {
    registry::installed(schema)
        .is_some_and(|installed| numbers(&installed.version) >= numbers("0.3.0"))
}

/// Copies the grants of each function that the upgrade script has renamed to `"<name> replaced"`.
pub fn pass_on_extension_grants() {
    grant_to_successors("community_core", None);
}
