//! Reads the topic files of a module, and runs them in a schema.

pub mod defaults;
pub mod definition;
pub mod existing;
pub mod placeholders;
pub mod run_scripts;
pub mod script;
pub mod stand_in;
