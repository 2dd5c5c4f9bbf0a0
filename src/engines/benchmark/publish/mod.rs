//! Refreshes a benchmark. A *block* is a fixed set of at least k people who are published and
//! suppressed together.
//!
//! [`refresh`] reads the changed people and suppresses the blocks that lost a member, and
//! [`renewal`] publishes changed values. [`waiting`] then forms new blocks: [`labels`] chooses
//! their groups, [`distribution`] their members, and [`assignment`] stores them. All steps share
//! [`blocks`] and the SQL in [`statements`].
//!
//! [`scan`] finds the changed people for a full refresh, which [`daily`] schedules. [`checksum`]
//! usually spares it that work. [`first_build`] is a faster path for an empty benchmark.

pub mod assignment;
pub mod blocks;
pub mod checksum;
pub mod daily;
pub mod distribution;
pub mod first_build;
pub mod labels;
pub mod refresh;
pub mod renewal;
pub mod scan;
pub mod statements;
pub mod waiting;
