//! Tests of what a role must not be able to read, write or run.

mod attacks;
mod catalog;
