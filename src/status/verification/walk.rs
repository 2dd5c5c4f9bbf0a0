//! The way through the rows of a table that is verified in slices.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// The number of faults in a slice. A check that finds faults leaves its marks and its place as they were.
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

    fn rows(&self) -> i64;

    /// Returns the marks behind which no row lies yet.
    fn end(&self) -> Self::Marks;

    /// Checks about `limit` rows behind the marks, and moves the marks. Returns whether more new rows follow.
    fn check_new(&self, marks: &mut Self::Marks, limit: i64) -> Result<bool, Faults>;

    /// Checks about `limit` rows from `place` on, and returns how many. At the end, `place` goes back to the start.
    fn check_next(&self, place: &mut Self::Place, limit: i64) -> Result<i64, Faults>;
}
