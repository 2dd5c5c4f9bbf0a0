//! The refresh, which retires, renews and forms blocks.

pub mod blocks;
pub mod daily;
pub mod deal;
pub mod first;
pub mod form;
pub mod labels;
pub mod refresh;
pub mod renewal;
pub mod statements;
pub mod waiting;
