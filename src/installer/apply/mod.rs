//! Plans and runs the statements that make a schema match its module's definition.
//!
//! [`install`] determines the definition, and installs it directly in an empty schema. Otherwise
//! [`change`] plans and applies the differences, using the module's own SQL where possible and
//! generated [`statements`] for the remainder.

pub mod change;
pub mod install;
pub mod statements;
