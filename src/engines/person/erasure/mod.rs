//! Erases a person's rows from the logs.

pub mod attribution;
pub mod deletion;
pub mod discovery;
pub mod due;
pub mod found;
pub mod job;
pub mod logged_rows;
pub mod notes;
pub mod request;
