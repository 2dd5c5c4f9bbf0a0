//! The statistics of one *group*, which is a row of a benchmark's view, such as that of Oslo.

use super::sums::LabelTexts;
use crate::engines::benchmark::arithmetic::brackets::BracketCounts;
use pgrx::prelude::*;

/// The reason why a group is not shown although it has at least k published people.
#[derive(Clone, Copy)]
pub enum HiddenReason {
    /// The reading transaction has withdrawn a member of the group, and has not committed yet.
    Withheld,
    /// A consent may have ended since the last refresh.
    Overdue,
    Unanimous,
    LowCoverage,
    WideMargin,
    WideBrackets,
    BeyondEdges,
}

#[derive(Default)]
pub struct GroupStatistics {
    pub label: LabelTexts,
    pub people: i64,
    /// How many of the group's people are not in its statistics. For blocks, these are the people
    /// of the last refresh.
    pub missing: i64,
    /// The number of people that readers see, rounded down to a multiple of `band` (k by default).
    pub contributors: i64,
    /// The average, the median and the quantiles 0.25, 0.75 and 0.9.
    pub values: [Option<f64>; 5],
    /// The quantiles 0.25 and 0.75 for `benchmark_position()`. With brackets, `values` may omit
    /// them.
    pub quartiles: [Option<f64>; 2],
    /// The people in each bracket, if the benchmark has the option `brackets`.
    pub brackets: Option<BracketCounts>,
    pub released_at: Option<TimestampWithTimeZone>,
}

pub type JudgedGroup = (GroupStatistics, Option<HiddenReason>);
