//! Checks, creates and drops rollups.

pub mod advice;
pub mod attach;
pub mod checks;
pub mod exact;
pub mod indexes;
pub mod request;
