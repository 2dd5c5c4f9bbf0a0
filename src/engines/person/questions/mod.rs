//! Finds what the personal data map cannot infer from the schema, and turns it into questions for the owner.
//!
//! `gaps` inspects the map from each table of people, and `accounts` from `auth.users`. Both ask `paths` where an erasure or
//! an export stops early, and `mentions` which rows belong to nobody. `wording` gives each question the calls that answer
//! it, which `status()` lists. For `doctor()`, `questionnaire` combines the questions of one `form` into a single statement.

mod accounts;
mod form;
pub mod gaps;
mod mentions;
mod paths;
pub mod questionnaire;
pub mod unerasable;
pub mod wording;
