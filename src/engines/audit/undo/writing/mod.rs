//! The writing step of an undo.

pub mod bookkeeping;
pub mod constraints;
pub mod schedule;
pub mod statements;
pub mod writer;
