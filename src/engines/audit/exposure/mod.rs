//! Finds what a log shows against its owner's likely intent, for `status()`. These checks only ask, and change nothing.
//!
//! [`secrets`] names columns by their names and values, and [`readers`] names roles that pass row security by. The log's
//! option [`accepted`] ends both warnings.

pub mod accepted;
pub mod readers;
pub mod secrets;
