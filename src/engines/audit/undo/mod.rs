//! Undoes what a transaction or a request did to the tables of a log, or [`restore`]s one row. The writes have the caller's
//! privileges, and any error rolls back all of them.
//!
//! [`call`] resolves the [`arguments`], and runs these steps for each transaction, newest first:
//!
//! 1. [`entries`] reads the transaction's entries, and [`log_tables`] finds their tables.
//! 2. [`plan`] turns each row's [`net`] change into one write. From here on, the [`writer`] also serves `restore_row`.
//! 3. [`checks`] locks the rows, table by table and in the order of their keys. [`keep`] removes the columns that keep their later
//!    values, and then [`erased`] excludes the rows of erased people. The remaining [`deleted`] rows may stay deleted.
//! 4. Any other later change is one of the [`conflicts`], unless it is [`bookkeeping`]. So are [`orphans`].
//! 5. [`constraints`] finds the dependencies between the writes, [`schedule`] orders them, and [`statements`] runs them.
//! 6. [`consent`] verifies that no consent was restored. [`checks`] reads the rows back, since the application's triggers can
//!    change what was written.

pub mod arguments;
pub mod call;
mod checking;
mod guards;
mod planning;
#[cfg(test)]
mod properties;
mod reading;
pub mod restore;
mod transaction;
mod warnings;
mod writing;
