//! Reacts to the application's writes between two refreshes. The triggers run [`report`], which queues the changed people
//! if [`relevance`] finds that the write can affect them. [`hidden`] finds the blocks that withdrawals suppress, and [`cooldown`]
//! starts a cooldown for everybody.

pub mod cooldown;
pub mod hidden;
mod relevance;
pub mod report;
