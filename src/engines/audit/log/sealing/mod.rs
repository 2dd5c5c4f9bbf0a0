//! Adds new entries to their hash chains.
//!
//! [`append`] hashes an entry when it is inserted, and [`unsealed`] keeps the result until the
//! commit, if necessary in a file of the [`spill_format`]. [`seal`] then uses [`heads`] to lock each
//! chain and to insert a hash record (seal) for each entry.
//!
//! [`stamps`] supplies an entry's true times before it is hashed. [`lane`] names the parallel
//! chains that let transactions commit concurrently. [`seal_shape`] records the columns that are
//! added to a log.

pub mod append;
pub mod heads;
pub mod lane;
pub mod seal;
pub mod seal_shape;
mod spill_format;
pub mod stamps;
pub mod unsealed;
