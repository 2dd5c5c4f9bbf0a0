//! Computes figures for readers, members and the owner.

pub mod accuracy;
pub mod aggregate;
pub mod coverage;
pub mod figures;
pub mod position;
pub mod read;
