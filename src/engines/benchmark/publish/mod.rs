//! The steps of a refresh, which `calls::refresh` runs.
//!
//! [`renewal`] publishes changed values. [`waiting`] then forms new blocks, and [`assignment`]
//! stores them. All steps share [`blocks`]. [`drift`] and [`excluded`] store what readers need for
//! the margin of error, and [`replaced_ids`] notices that people have got other ids.
//!
//! [`scan`] finds the changed people for a full refresh. [`checksum`] usually spares it that work.
//! [`first_build`] is a faster path for an empty benchmark.

pub mod assignment;
pub mod blocks;
pub mod checksum;
pub mod drift;
pub mod excluded;
pub mod first_build;
pub mod renewal;
pub mod replaced_ids;
pub mod scan;
pub mod waiting;
