//! The interface through which `maintain()` verifies an audit log or a rollup's parent in slices.
//!
//! Two positions are stored between calls. The *marks* are where the newly added rows begin, which
//! are verified first. The *place* cycles through the whole table, to verify older rows again.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// The number of verification failures in a slice. A method that returns this does not advance its
/// position, so the slice is checked again.
pub struct Faults(pub usize);

impl Faults {
    pub fn unless_zero(count: usize) -> Result<(), Faults> {
        match count {
            0 => Ok(()),
            _ => Err(Faults(count)),
        }
    }
}

pub trait Walk {
    /// The start of the new rows.
    type Marks: Serialize + DeserializeOwned;
    /// The start of the next slice. The default is the start of the table.
    type Place: Serialize + DeserializeOwned + Default;

    /// Returns the size of the work: the total length of a log's hash chains, or the estimated rows
    /// of the largest among a parent table and its children. `limit` counts the same kind of rows.
    fn rows(&self) -> i64;

    /// Returns marks at the current end of the table, so that only rows added later count as new.
    fn end(&self) -> Self::Marks;

    /// Checks about `limit` rows after the marks, and advances the marks. Returns whether more new
    /// rows follow.
    fn check_new(&self, marks: &mut Self::Marks, limit: i64) -> Result<bool, Faults>;

    /// Checks about `limit` rows from `place` on, and returns how many. At the end, `place` goes
    /// back to the start.
    fn check_next(&self, place: &mut Self::Place, limit: i64) -> Result<i64, Faults>;
}
