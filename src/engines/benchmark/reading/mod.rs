//! Computes what readers see. [`sums`] adds up the published values of each group, and [`read`]
//! decides which groups are shown. [`coverage`]
//! explains missing groups, and [`position`] ranks the caller within a group. [`aggregate`] has the
//! `k_anonymous_*` aggregates, which work without a benchmark. [`states`] counts people for the
//! owner. With the option `brackets`, [`brackets`] replaces the sums, and [`histogram`] shows more.

pub mod aggregate;
mod brackets;
pub mod coverage;
mod group;
pub mod histogram;
pub mod position;
pub mod read;
pub mod states;
pub mod sums;
