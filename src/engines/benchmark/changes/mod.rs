//! Reacts to the application's writes between two refreshes.

pub mod hidden;
mod relevance;
pub mod report;
pub mod rest;
