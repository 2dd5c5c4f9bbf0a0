//! Native functions without state.

mod identity;
mod linkup;
mod policy;
mod search;
mod spaces;
