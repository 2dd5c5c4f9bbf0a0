//! Stores all erasures that are not finished, in three tables of `community_state`.
//!
//! | file | table | one row for each |
//! |---|---|---|
//! | [`people`] | `erasure` | removed person, who is in one [`state`] |
//! | [`waiting`] | `waiting_erasure` | deadline of such a person |
//! | [`postponed`] | `postponed_erasure` | actor or row that a legal hold keeps in one log |
//!
//! All of them are *queued*. The engine `person` runs them for `maintain()`.

pub mod people;
pub mod postponed;
pub mod state;
pub mod waiting;
