//! Finds out which of the planned writes may run.
//!
//! 1. [`live_rows`] locks the rows, table by table, and [`deleted`] marks those that a later
//!    transaction has deleted. [`erased`] excludes the rows of erased people.
//! 2. [`live_rows`] and [`new_children`] find the [`conflicts`] with later changes. [`orphans`]
//!    finds references to deleted rows, which may become NULL, and [`interim_references`] avoids
//!    some that the request's older transactions replace anyway. [`violations`] predicts the errors
//!    of constraints. [`staying`] removes the writes of all these rows, and of their [`family`].
//! 3. After the writes, [`consent`] finds the consents that were restored, and [`trigger_values`]
//!    remembers what the application's triggers have set, which is no later change.
//! 4. After the call's last transaction, [`derived_consents`] refuses consents that no written row
//!    explains, and [`replaced_parents`] finds the referenced keys that other rows have taken.
//!    [`restored_consents`] and [`trees`] decide which confirmations they need.

pub mod conflicts;
pub mod consent;
pub mod deleted;
pub mod derived_consents;
pub mod erased;
pub mod family;
pub mod interim_references;
pub mod live_rows;
pub mod new_children;
pub mod orphans;
pub mod replaced_parents;
pub mod restored_consents;
pub mod staying;
pub mod trees;
pub mod trigger_values;
pub mod violations;
