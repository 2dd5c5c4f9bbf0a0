//! Describes why a row or some of its values *stay* as they are instead of being reverted.
//!
//! If a mistake set `notes.language` in row 3, and somebody has changed it again, the reason is
//! `Changed`, and the cause is that column of row 3. `revert_changes` uses the cause to find the
//! responsible entry in the audit log.

use super::assumed_key::AssumedKey;
use super::assumed_reference::AssumedReference;
use super::packed_row::PackedRow;
use super::target::UndoTarget;
use pgrx::pg_sys::Oid;
use rustc_hash::FxHashSet;
use std::rc::Rc;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum StayReason {
    Changed,
    Deleted,
    /// Another row has the primary key.
    KeyTaken,
    /// Another row has a unique value.
    Taken,
    Referenced,
    ParentMissing,
    CheckViolated,
    Erased,
    /// The entries belong to a deleted person whose erasure the log option `erase_after` delays.
    ErasureWaiting,
    Consent,
    Person,
    Unaudited,
    WithParent,
    WithTransaction,
    /// The value or row is as the revert would write it, so it holds nothing else back.
    AlreadyReverted,
    /// The same, but no undo has put it back, and `exactness/coincidences.rs` asks about it.
    Coincidence,
}

impl StayReason {
    /// Returns the value of the column `outcome` of `revert_changes`.
    pub fn outcome(self) -> &'static str {
        match self {
            StayReason::Changed => "changed since",
            StayReason::Deleted => "deleted since",
            StayReason::KeyTaken | StayReason::Taken => "value taken",
            StayReason::Referenced => "still referenced",
            StayReason::ParentMissing => "parent missing",
            StayReason::CheckViolated => "check violated",
            StayReason::Erased => "erased",
            StayReason::ErasureWaiting => "erasure waiting",
            StayReason::Consent => "consent",
            StayReason::Person => "person",
            StayReason::Unaudited => "not audited",
            StayReason::WithParent => "stays with parent",
            StayReason::WithTransaction => "stays with transaction",
            StayReason::AlreadyReverted => "already reverted",
            StayReason::Coincidence => "inexact",
        }
    }
}

/// A row whose later insertion, deletion or change of `columns` is in the way of a write.
#[derive(Clone)]
pub struct StayCause {
    pub table: Oid,
    /// The values that identify the row: its primary key, or those that a foreign key references.
    pub row: PackedRow,
    pub columns: Vec<String>,
}

impl StayCause {
    pub fn of(target: &UndoTarget, row: &PackedRow, columns: &[String]) -> StayCause {
        StayCause {
            table: target.table.oid,
            row: target.key_of(row),
            columns: columns.to_vec(),
        }
    }
}

/// The children that stay with a parent share its list of causes, which can be long: a topic that
/// has gained 1,000 replies has a cause for each.
pub type StayCauses = Rc<[StayCause]>;

/// Identifies a shared list for as long as it exists.
pub fn address_of(causes: &StayCauses) -> usize {
    Rc::as_ptr(causes).addr()
}

/// Concatenates the lists. A list that is shared several times counts once.
pub fn joined_causes<'a>(lists: impl Iterator<Item = &'a StayCauses>) -> StayCauses {
    let mut seen = FxHashSet::default();
    lists
        .filter(|causes| seen.insert(address_of(causes)))
        .flat_map(|causes| causes.iter().cloned())
        .collect()
}

#[derive(Clone)]
pub struct Stay {
    pub reason: StayReason,
    /// The columns that stay. Empty if a row is not restored or not removed.
    pub columns: Vec<String>,
    pub causes: StayCauses,
    /// The references without a constraint on which the reason depends, for a warning.
    pub assumed: Vec<Rc<AssumedReference>>,
}

impl Stay {
    /// Creates a stay for which no later entry is responsible.
    pub fn new(reason: StayReason) -> Stay {
        Stay::sharing(reason, StayCauses::default())
    }

    pub fn caused_by(reason: StayReason, cause: StayCause) -> Stay {
        Stay::sharing(reason, Rc::new([cause]))
    }

    pub fn sharing(reason: StayReason, causes: StayCauses) -> Stay {
        Stay {
            reason,
            columns: Vec::new(),
            causes,
            assumed: Vec::new(),
        }
    }

    /// Records the key on which the reason depends, if that key is only assumed.
    pub fn through(mut self, key: Option<&AssumedKey>) -> Stay {
        self.assumed.extend(key.map(|key| key.reference.clone()));
        self
    }

    pub fn of_columns(&self, columns: Vec<String>) -> Stay {
        Stay {
            reason: self.reason,
            columns,
            causes: self.causes.clone(),
            assumed: self.assumed.clone(),
        }
    }

    pub fn is_already_reverted(&self) -> bool {
        matches!(
            self.reason,
            StayReason::AlreadyReverted | StayReason::Coincidence
        )
    }
}
