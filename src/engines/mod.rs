//! The engines. Each has a folder, whose `mod.rs` states its promise and defines its SQL functions.

pub mod audit;
pub mod benchmark;
pub mod counter;
pub mod input;
pub mod pair;
pub mod person;
pub mod protect;
pub mod retention;
