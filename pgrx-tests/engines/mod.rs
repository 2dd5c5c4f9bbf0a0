//! Tests of the engines, a folder each.

pub mod audit;
pub mod benchmark;
pub mod module;
pub mod pair;
pub mod protect;
pub mod retention;
pub mod rollup;
