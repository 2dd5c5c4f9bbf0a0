//! Reacts to the application's writes between two refreshes.

pub mod hidden;
pub mod report;
pub mod rest;
