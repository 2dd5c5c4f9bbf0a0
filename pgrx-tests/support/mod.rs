//! Helpers that the tests share.

pub mod matrix;
pub mod request;
