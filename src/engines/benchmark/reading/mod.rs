//! Computes what readers see. [`sums`] adds up the published values of each group, and [`read`]
//! decides which groups are shown. [`coverage`]
//! explains missing groups, and [`position`] ranks the caller within a group. [`aggregate`] has the
//! `k_anonymous_*` aggregates, which work without a benchmark. [`states`] counts people for the
//! owner.

pub mod aggregate;
pub mod coverage;
pub mod position;
pub mod read;
pub mod states;
pub mod sums;
