//! Stateless SQL functions that are implemented in Rust.

mod identity;
mod linkup;
mod policy;
mod search;
mod spaces;
