//! Plans and runs the statements that bring a schema to its module's definition.

pub mod change;
pub mod install;
pub mod statements;
