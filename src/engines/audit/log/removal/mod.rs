//! Erases personal values and cuts old entries, so that the log still verifies.

pub mod cut;
pub mod erase;
pub mod everywhere;
pub mod pack;
pub mod postponed;
pub mod subjects;
