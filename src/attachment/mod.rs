//! The parts that all engines share. An attachment is one engine on one table.

pub mod argument;
