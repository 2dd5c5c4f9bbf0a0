//! Stateless SQL functions that are implemented in Rust, mainly for the modules' SQL to call.
//!
//! [`identity`] reads the caller of a request, [`policy`] speeds up row-level security, and
//! [`search`] provides full-text search. [`linkup`] and [`spaces`] each serve the module of that
//! name. They do not depend on one another.

mod identity;
mod linkup;
mod policy;
mod search;
mod spaces;
