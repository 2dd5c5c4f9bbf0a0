//! Plans and runs the statements that make a schema match its module's definition.
//!
//! [`install`] determines the definition, and installs it directly in an empty schema. Otherwise
//! [`change`] plans and applies the differences, using the module's own SQL where possible.
//! [`existing`] selects the statements of that SQL that have work to do, and [`run_scripts`] runs
//! them. [`comments`] are compared and applied separately.

pub mod change;
pub mod comments;
pub mod existing;
pub mod install;
pub mod run_scripts;
