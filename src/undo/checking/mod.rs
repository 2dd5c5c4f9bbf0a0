//! The third step of an undo: decides whether the planned writes may run, and verifies their
//! result.
//!
//! 1. [`live_rows`] locks the rows, table by table, and [`deleted`] marks those that a later
//!    transaction has deleted.
//! 2. [`keep_later`] removes the columns that keep their later values, and then [`erased`] excludes
//!    the rows of erased people.
//! 3. [`live_rows`] finds other later changes, [`new_children`] finds references to rows that would
//!    be deleted, and [`orphans`] finds references to deleted rows, which may become NULL.
//!    [`interim_references`] avoids some that the request's older transactions replace anyway.
//!    [`conflicts`] reports the conflicts in one error, and [`violations`] predicts the errors of
//!    constraints. In a revert, or with `table.*` in `keep_later`, [`staying`] removes the writes
//!    of such rows.
//! 4. After the writes, [`live_rows`] reads the rows back. In a table without a primary key,
//!    [`keyless`] counts them instead. [`triggers`] finds what the application's triggers have
//!    changed, and [`consent`] finds the consents that were restored.
//! 5. After the call's last transaction, [`derived_consents`] refuses consents that no written row
//!    explains. [`restored_consents`] and [`trees`] decide which [`confirmations`] are needed.

pub mod confirmations;
pub mod conflicts;
pub mod consent;
pub mod deleted;
pub mod derived_consents;
pub mod erased;
pub mod interim_references;
pub mod keep_later;
pub mod keyless;
pub mod live_rows;
pub mod new_children;
pub mod orphans;
pub mod restored_consents;
pub mod staying;
pub mod trees;
pub mod triggers;
pub mod violations;
