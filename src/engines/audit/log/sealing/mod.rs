//! Takes a new entry from its INSERT to its seal.

pub mod append;
pub mod heads;
pub mod lane;
pub mod seal;
pub mod seal_shape;
pub mod stamps;
pub mod unsealed;
