//! Decides when an erasure runs. `erasure` then does the work.
//!
//! The commit of a [`deletion`] starts one, and so do a [`request`] by `erase_person` and the
//! [`queue`] of `maintain()`. [`marks`] implements the option `deleted_if`. [`deadlines`] resumes the
//! erasures that it, or the log option `erase_after`, has delayed, and [`preview`] tells an undo what
//! they will erase. [`reloads`] recognizes people who have returned unchanged, and [`late_writes`]
//! follows a marked person after their erasure. [`soft_deleted`] deletes expired accounts.

pub mod deadlines;
pub mod deletion;
pub mod discards;
pub mod late_writes;
pub mod marks;
pub mod preview;
pub mod queue;
pub mod reloads;
pub mod request;
pub mod soft_deleted;
