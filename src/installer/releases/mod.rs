//! The one-time steps that bring the database or the restored dump of an earlier release up to date,
//! where neither a comparison nor an SQL migration can. Each file is named after the release that
//! made its steps necessary.
//!
//! A trigger runs before any of these steps, so it must accept the old data by itself.

pub mod engines;
pub mod plain_answers;
pub mod v0_12_0;
mod v0_13_0;
pub mod v0_14_0;
mod v0_15_0;
pub mod v0_3_0;
pub mod v0_4_0;
pub mod v0_5_0;
mod v0_6_0;
pub mod v0_9_0;

use crate::state;

/// Functions and views that a module had in an earlier release, and no longer has. (Another module
/// may still use the name.) The restore of an older dump must recognize them as the module's, to
/// revoke their default privileges.
pub const REMOVED_NAMES: [&str; 13] = [
    "erase_from_texts",
    "forget_guest",
    "is_server",
    "joined_spaces",
    "keep_last_purchase_date",
    "member_name",
    "prepare_aggregate",
    "pattern_for_evidence",
    "pattern_of",
    "pattern_of_name",
    "subscription_words",
    "withdraw_offers",
    "without_identity",
];

/// Creates the missing tables of `community_state`, and upgrades those of earlier releases. Must
/// run within `as_state_owner`.
pub fn update_state() {
    state::create();
    v0_3_0::migrate_registry();
    v0_12_0::add_column_for_marks();
    v0_13_0::comment_on_marks();
}
