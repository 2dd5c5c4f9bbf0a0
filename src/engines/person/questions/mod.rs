//! Finds what the map cannot know, and words it for `status()`.
//!
//! `gaps` surveys the map from each table of people, and `accounts` from `auth.users`. Both ask `paths` for the places where an
//! erasure or an export stops early. `wording` gives each question the calls that answer it.

mod accounts;
pub mod gaps;
mod paths;
pub mod unerasable;
pub mod wording;
