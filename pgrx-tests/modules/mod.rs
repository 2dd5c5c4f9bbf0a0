//! Tests of the modules, a folder each.

pub mod forum;
pub mod founders;
pub mod identity;
pub mod leaving;
pub mod linkup;
pub mod spaces;
pub mod tenancy;
